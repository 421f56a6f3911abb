/**
 * Decides whether a hook aborts what Orchestrator is about to do: every takeover, and a recovery during a maintenance (the veto rule in
 * docs/internals/protocol.md). The hook makes no requests, so the agent declares a maintenance in a small file. The file expires, so a
 * dead agent blocks nothing for long. Pure.
 */
import { isFields, parseJson } from '../../../lib/json.ts';
import type { Instant } from '../../../model/time.ts';
import { type HookEvent, maxMessage } from './event.ts';
import { phaseOf } from './phases.ts';
import { printable } from './shapes.ts';

/** Longest time that the file stays valid after it is written, ms. The agent renews it in each cycle. */
export const vetoLifeMs = 120_000;

/** A pause of the cluster, as somebody declared it. */
export interface Maintenance {
  readonly reason: string;
  readonly by: string;
  /** ms since the Unix epoch; absent: until somebody ends it. */
  readonly until?: number;
}

interface Veto {
  readonly v: 1;
  readonly reason: string;
  readonly by: string;
  /** ms since boot (CLOCK_BOOTTIME), which cannot be set. */
  readonly until: number;
}

/** The veto file's content; undefined if the file must not exist. */
export const vetoContent = (maintenance: Maintenance | undefined, at: Instant): string | undefined => {
  if (maintenance === undefined) return undefined;
  const left = Math.min(vetoLifeMs, (maintenance.until ?? Number.POSITIVE_INFINITY) - at.wall);
  if (!(left > 0)) return undefined;
  const veto: Veto = {
    v: 1,
    reason: printable(maintenance.reason, maxMessage),
    by: printable(maintenance.by, 64),
    until: Math.floor(at.mono + left),
  };
  return `${JSON.stringify(veto)}\n`;
};

const isVeto = (x: unknown): x is Veto =>
  isFields(x) &&
  x.v === 1 &&
  typeof x.reason === 'string' &&
  typeof x.by === 'string' &&
  Number.isFinite(x.until);

const useSwitchover = 'takeovers are refused; to move the primary, run: agent switchover';

/** Whether somebody has asked Orchestrator for a takeover, graceful or forced. */
export const isOfTakeover = ({ phase, values }: Pick<HookEvent, 'phase' | 'values'>): boolean =>
  phaseOf(phase)?.veto === 'takeover' || /takeover/.test(values['COMMAND'] ?? '');

/** Orchestrator puts the hook's output into its answer, so the person who asked reads this. */
export const takeoverVeto = (event: Pick<HookEvent, 'phase' | 'values'>): string | undefined =>
  phaseOf(event.phase)?.nonZero === 'aborts' && isOfTakeover(event) ? useSwitchover : undefined;

/** The end of an event's line. */
export const vetoRemark = ({ veto }: Pick<HookEvent, 'veto'>): string => {
  if (veto === undefined) return '';
  return veto === useSwitchover ? `; ${veto}` : `; stopped by a declared maintenance: ${veto}`;
};

/** /proc/uptime is truncated to hundredths of a second. */
const slackMs = 20;

/**
 * The maintenance for which this hook aborts a recovery. Undefined lets it go on, which is also the answer to any invalid
 * input. `content`: the veto file's content. `bootMs`: the current time since boot.
 */
export const decideVeto = (
  event: Pick<HookEvent, 'phase' | 'values'>,
  content: string,
  bootMs: number,
): string | undefined => {
  if (phaseOf(event.phase)?.veto !== 'recovery') return undefined;
  const veto = parseJson(content);
  if (!isVeto(veto) || bootMs >= veto.until || veto.until > bootMs + vetoLifeMs + slackMs) return undefined;
  return `${printable(veto.by, 64)}: ${printable(veto.reason, maxMessage - 70)}`;
};
