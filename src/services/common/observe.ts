/** Inspects a service from outside: its unit, its directories, and whether its programs are installed. */

import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { Files } from '../../host/files/port.ts';
import type { Units } from '../../host/units/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError, UntrustedLink } from '../../model/errors.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import type { Instant } from '../../model/time.ts';
import type { UnitState } from '../../model/units.ts';
import { heading } from './desired-files.ts';
import { type ListenOptions, listensAt, type Names, placesIn } from './desired-listens.ts';

/** Gives one of several calls its own timeout, so that a hung server does not hide the other results. */
export const within = (ctx: CallContext, ms: number): CallContext => {
  const deadlineMs = Math.min(ms, ctx.deadlineMs);
  return { signal: AbortSignal.any([ctx.signal, AbortSignal.timeout(deadlineMs)]), deadlineMs };
};

/** Like `within`, with the caller's `startupMs` added. */
export const withinAfterStartup = (ctx: CallContext, ms: number): CallContext => {
  const { startupMs } = ctx;
  return startupMs === undefined ? within(ctx, ms) : { ...within(ctx, ms + startupMs), startupMs };
};

export const attempt = async <T>(at: Instant, run: () => Promise<T>): Promise<Reading<T>> => {
  try {
    return known(await run(), at);
  } catch (error) {
    return unknown(error instanceof UntrustedLink ? `${error.message}: ${error.remedy}` : messageOf(error));
  }
};

/** Asks a service for its own state. `said`: its answer. `silent`: the call timed out, whether or not the service accepted the request. */
export const queryOwnState = async <T>(
  at: Instant,
  ask: () => Promise<T>,
): Promise<{ readonly said: Reading<T>; readonly silent: boolean }> => {
  try {
    return { said: known(await ask(), at), silent: false };
  } catch (error) {
    const silent = error instanceof ProviderError && error.fault === 'timeout';
    return { said: unknown(messageOf(error)), silent };
  }
};

export const unitOf = async (units: Units, name: string, ctx: CallContext): Promise<UnitState> => {
  const [state] = await units.states([name], ctx);
  if (state === undefined) throw new Error(`${name}: systemd reported no state`);
  return state;
};

/** For a pass of the roles: `earlier`, if that start is still active. */
export const unitAgain = async (
  units: Units,
  name: string,
  earlier: Reading<UnitState> | undefined,
  ctx: CallContext,
): Promise<UnitState> => {
  const state = earlier?.kind === 'known' && earlier.value.active === 'active' ? earlier.value : undefined;
  return state?.name === name && (await units.isActiveAs?.(name, state.invocation, ctx))
    ? state
    : unitOf(units, name, ctx);
};

/** A service's process as it was started. Its options may have changed since. */
export interface Started<P extends ListenOptions> {
  readonly unit: Reading<UnitState>;
  /** The settings file as an earlier pass wrote it; empty when the agent has not written one. */
  readonly settings: string;
  readonly listens: P;
}

interface Wanted<P extends ListenOptions> {
  readonly service: string;
  readonly unitName: string;
  /** The path of the settings file. */
  readonly path: string;
  readonly names: Names<P>;
  /** Where the process should listen. */
  readonly listens: P;
}

/** Reads the unit's state and the settings that its process started with. Never throws, unless the caller aborts. */
export const observeProcess = async <P extends ListenOptions>(
  { service, unitName, path, names, listens: wanted }: Wanted<P>,
  { at, state }: BaseFacts,
  { units, files }: ServicePorts,
  ctx: CallContext,
): Promise<Started<P>> => {
  const [unit, text] = await Promise.all([
    attempt(at, () => unitOf(units, unitName, ctx)),
    attempt(at, () => files.read(path)),
  ]);
  const found = lastKnown(text)?.value;
  const settings = found?.startsWith(heading) === true ? found : '';
  const written = placesIn(settings, names, wanted);
  return { unit, settings, listens: listensAt(service, unit, state, { wanted, written }) };
};

/** The sorted entries of a directory; empty when it does not exist. */
export const listIf = async (files: Files, path: string): Promise<readonly string[]> => {
  const { type } = await files.inspect(path);
  if (type === 'absent') return [];
  if (type !== 'directory' && type !== 'link') throw new Error(`${path} is not a directory`);
  return (await files.list(path)).toSorted();
};

/** The paths in `needed` that do not exist or cannot be checked. */
export const missingOf = async (files: Files, needed: readonly string[]): Promise<readonly string[]> => {
  const there = await Promise.all(needed.map((path) => files.exists(path).catch(() => false)));
  return needed.filter((_, i) => there[i] !== true);
};

/** The type is the caller's own: only its profile has written that observation. */
export const earlierIn = <Observed>({ earlier }: { readonly earlier?: unknown }): Observed | undefined =>
  earlier as Observed | undefined;
