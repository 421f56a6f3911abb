/**
 * Checks that systemd is set up to fence this host's server if the agent dies or hangs (the lease rule in
 * docs/internals/protocol.md). The next primary relies on that, so there is no lease without it.
 */
import type { Clock } from '../host/clock/port.ts';
import type { Units } from '../host/units/port.ts';
import { messageOf } from '../lib/message.ts';
import type { Guarded } from '../model/lease.ts';
import { startAgent } from '../model/remedies.ts';
import type { UnitCommands } from '../model/units.ts';

type Asked = Pick<Units, 'commands'>;
export type Environment = { readonly [name: string]: string | undefined };

const fencingUnit = 'hostkeel-close.service';
const own = 'hostkeel.service';
/** Interval between checks, ms. Each check makes systemd read a unit file. */
const checkMs = 5_000;
/** Timeout for systemd's answer, ms. A busy machine may need this long. */
const askMs = 5_000;

interface UnitCheck {
  readonly at: number;
  readonly answer: Promise<void>;
  /** Undefined while nothing is missing, or nothing is known yet. */
  missing?: string;
  /** Why nothing is known yet, although systemd was asked. */
  doubt?: string;
}

const unitChecks = new WeakMap<Asked, UnitCheck>();

/** Matches any path and any wrapper. Later versions must keep these words: a running agent outlives its unit files. */
const closes = /\bclose-after-lease\b/;
const startsFenceUnit = /\b(re)?start\b.*\bhostkeel-close\b/s;

const undone = (unit: string): string =>
  `remove the drop-in that changes it (systemctl cat ${unit}), then systemctl daemon-reload`;

const faultOf = ({ load, start }: UnitCommands): readonly [what: string, remedy: string] | undefined => {
  if (load === 'masked') return ['is masked', `systemctl unmask ${fencingUnit}`];
  if (load === 'not-found') return ['is not-found', 'install the package again'];
  // A unit without any command loads as bad-setting.
  if (load !== 'loaded') return [`is ${load}`, undone(fencingUnit)];
  return start.some((command) => closes.test(command))
    ? undefined
    : ['does not run agent close-after-lease', undone(fencingUnit)];
};

/** A unit masked or removed while running has no commands. That is no fault: hostkeel-end.service handles its end. */
const startsNoFenceUnit = ({ load, stopPost }: UnitCommands): boolean =>
  load === 'loaded' && !stopPost.some((command) => startsFenceUnit.test(command));

const lackOf = async (units: Asked): Promise<string | undefined> => {
  const limits = { signal: AbortSignal.timeout(askMs), deadlineMs: askMs };
  const [closer, agent] = await units.commands([fencingUnit, own], limits);
  const fault = closer && faultOf(closer);
  const consequence = 'so nothing would fence the server after the agent exits';
  if (fault !== undefined) return `${fencingUnit} ${fault[0]}, ${consequence}: ${fault[1]}`;
  return agent !== undefined && startsNoFenceUnit(agent)
    ? `${own} does not start ${fencingUnit} when it stops, ${consequence}: ${undone(own)}`
    : undefined;
};

const checkUnits = (units: Asked, now: number): UnitCheck => {
  const before = unitChecks.get(units);
  if (before !== undefined && now - before.at < checkMs) return before;
  const snapshot: UnitCheck = {
    at: now,
    ...(before?.missing === undefined ? {} : { missing: before.missing }),
    answer: lackOf(units).then(
      (missing) => {
        if (missing === undefined) delete snapshot.missing;
        else snapshot.missing = missing;
      },
      (error: unknown) => {
        // The previous result still applies.
        if (before === undefined || before.doubt !== undefined)
          snapshot.doubt = `the state of ${fencingUnit} could not be read: ${messageOf(error)}`;
      },
    ),
  };
  unitChecks.set(units, snapshot);
  return snapshot;
};

/** For a Type=notify unit, systemd says in the environment whether the watchdog is on. */
const unwatched = ({ NOTIFY_SOCKET, WATCHDOG_USEC }: Environment): string | undefined => {
  if (NOTIFY_SOCKET === undefined)
    return `this agent runs outside of ${own}, so nothing would fence the server if the agent exits or hangs: stop it, then ${startAgent}`;
  return WATCHDOG_USEC === undefined
    ? `systemd does not watch the agent, so nothing would fence the server if the agent hangs: remove WatchdogSec= from the drop-ins of ${own}`
    : undefined;
};

/** What is missing from the units, if anything. A late answer never fences a writable server, but a read-only one waits for it. */
export const missingFenceUnit = async (
  units: Asked,
  { open }: Pick<Guarded, 'open'>,
  clock: Pick<Clock, 'now'>,
  environment: Environment,
): Promise<string | undefined> => {
  const snapshot = checkUnits(units, clock.now().mono);
  if (!open) await snapshot.answer;
  return unwatched(environment) ?? snapshot.missing ?? (open ? undefined : snapshot.doubt);
};

/** The same check for display. It has its own cache, so that no lease depends on an answer fetched for display. */
export const fenceUnitCheck = (units: Asked, clock: Pick<Clock, 'now'>, environment: Environment) => {
  const apart: Asked = { commands: (names, limits) => units.commands(names, limits) };
  return async (): Promise<string | undefined> => {
    const snapshot = checkUnits(apart, clock.now().mono);
    await snapshot.answer;
    return unwatched(environment) ?? snapshot.missing;
  };
};
