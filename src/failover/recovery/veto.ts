/**
 * What may stop a takeover or a recovery (the veto rule in docs/roles.md): a maintenance that the agent has declared in a
 * small file, because the hook asks nobody. The file runs out by itself: an agent that died stops nothing for long. Pure.
 */
import type { Instant } from '../../model/time.ts';
import { type HookEvent, maxWords } from './event.ts';
import { phaseOf } from './phases.ts';
import { isPrintable, printable } from './shapes.ts';

/** Longest time that one writing of the file holds, ms. The agent renews it in each cycle. */
export const vetoLifeMs = 120_000;

/** A pause of the cluster, as somebody declared it. */
export interface Maintenance {
  readonly reason: string;
  readonly by: string;
  /** ms since the epoch; absent: until somebody ends it. */
  readonly until?: number;
}

interface Veto {
  readonly v: 1;
  readonly reason: string;
  readonly by: string;
  /** ms since boot (CLOCK_BOOTTIME), which nobody can set. */
  readonly until: number;
}

/** The file's content; undefined: there must be none. */
export const vetoContent = (maintenance: Maintenance | undefined, at: Instant): string | undefined => {
  if (maintenance === undefined) return undefined;
  const left = Math.min(vetoLifeMs, (maintenance.until ?? Number.POSITIVE_INFINITY) - at.wall);
  if (!(left > 0)) return undefined;
  const veto: Veto = {
    v: 1,
    reason: printable(maintenance.reason, maxWords),
    by: printable(maintenance.by, 64),
    until: Math.floor(at.mono + left),
  };
  return `${JSON.stringify(veto)}\n`;
};

const isVeto = (x: unknown): x is Veto => {
  if (typeof x !== 'object' || x === null) return false;
  const fields: { readonly [name in keyof Veto]?: unknown } = x;
  return (
    fields.v === 1 &&
    typeof fields.reason === 'string' &&
    typeof fields.by === 'string' &&
    Number.isFinite(fields.until)
  );
};

const parse = (content: string): Veto | undefined => {
  try {
    const raw: unknown = JSON.parse(content);
    return isVeto(raw) ? raw : undefined;
  } catch {
    return undefined;
  }
};

/** A takeover that somebody asked for and that has begun must go on: stopped now, it would leave no writer at all. */
const isOwnRecovery = ({ values }: Pick<HookEvent, 'values'>): boolean => {
  const command = values['COMMAND'];
  return command !== undefined && isPrintable(command) && !/graceful/i.test(command);
};

/** /proc/uptime counts hundredths of a second, and those it cuts off. */
const slackMs = 20;

/**
 * Why this hook stops what Orchestrator is about to do; undefined: it goes on, as it does whenever anything is not as
 * it should be. `content` is the file's, `bootMs` the time since boot now.
 */
export const decideVeto = (
  event: Pick<HookEvent, 'phase' | 'values'>,
  content: string,
  bootMs: number,
): string | undefined => {
  const may = phaseOf(event.phase)?.veto ?? 'never';
  if (may === 'never' || (may === 'recovery' && !isOwnRecovery(event))) return undefined;
  const veto = parse(content);
  if (veto === undefined || bootMs >= veto.until || veto.until > bootMs + vetoLifeMs + slackMs)
    return undefined;
  return `${printable(veto.by, 64)}: ${printable(veto.reason, maxWords - 70)}`;
};
