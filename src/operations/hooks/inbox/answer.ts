/**
 * Handles one call of the failover hook, from its arguments to its exit code (see the table in its `--help`). Synchronous;
 * the caller limits its time.
 */
import { closeSync, constants, fstatSync, openSync, readFileSync, readSync } from 'node:fs';
import { messageOf } from '../../../lib/message.ts';
import { type HookEvent, makeEvent } from '../events/event.ts';
import { phaseOf, phases } from '../events/phases.ts';
import { decideVeto, takeoverVeto, vetoRemark } from '../events/veto.ts';
import { storeEvent } from './store.ts';

export interface HookCall {
  readonly argv: readonly string[];
  readonly env: { readonly [name: string]: string | undefined };
  /** ms since the Unix epoch. */
  readonly at: number;
  readonly pid: number;
  /** Hex; makes the event's name unique. */
  readonly random: string;
  /** Where events go unless argv or env says otherwise. */
  readonly inbox: string;
  readonly veto: string;
}

export interface HookAnswer {
  /** 4 only where the table allows a veto. 64 only for a call by hand, never in a recovery. */
  readonly code: 0 | 4 | 64;
  /** `lost` asks the launcher to log the event to the system journal instead. */
  readonly kept: 'stored' | 'lost' | 'none';
  readonly line: string;
}

const usage = `usage: agent failover-hook --phase ${phases.map((p) => p.name).join('|')} [--inbox DIR]`;

const optionOf = (argv: readonly string[], name: string): string | undefined => {
  const inline = argv.find((a) => a.startsWith(`--${name}=`));
  if (inline !== undefined) return inline.slice(name.length + 3);
  const at = argv.indexOf(`--${name}`);
  return at < 0 ? undefined : argv[at + 1];
};

const maxVetoBytes = 4096;

/** The file is ignored if anybody but root could have written it. */
const readVeto = (path: string): string => {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stat = fstatSync(fd);
    if (!stat.isFile() || stat.uid !== 0 || (stat.mode & 0o022) !== 0 || stat.size > maxVetoBytes) return '';
    const bytes = Buffer.alloc(maxVetoBytes);
    return bytes.toString('utf8', 0, readSync(fd, bytes));
  } finally {
    closeSync(fd);
  }
};

/** ms since boot, including time spent suspended, like CLOCK_BOOTTIME. */
const bootMs = (): number => Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0]) * 1000;

/** Any error means no veto, so that the recovery goes on. */
const vetoOf = (event: HookEvent, path: string): string | undefined => {
  if (phaseOf(event.phase)?.veto !== 'recovery') return undefined;
  try {
    return decideVeto(event, readVeto(path), bootMs());
  } catch {
    return undefined;
  }
};

/** An unknown phase is a usage error, unless Orchestrator is the caller. Then the event must be kept and nothing aborted. */
const isCalledByHand = (phase: string, env: HookCall['env']): boolean =>
  phaseOf(phase) === undefined && !Object.keys(env).some((name) => name.startsWith('ORC_'));

const remarksOf = (event: HookEvent): string => {
  const faults = event.invalid.length === 0 ? '' : ` (${event.invalid.length} values invalid)`;
  return faults + vetoRemark(event);
};

export const answerHook = (call: HookCall): HookAnswer => {
  const phase = optionOf(call.argv, 'phase') ?? '';
  if (isCalledByHand(phase, call.env)) {
    const line = `agent failover-hook: unknown phase ${JSON.stringify(phase)}, nothing stored; ${usage}`;
    return { code: 64, kept: 'none', line };
  }
  const root = optionOf(call.argv, 'root') ?? '';
  const inbox =
    optionOf(call.argv, 'inbox') || (root === '' && call.env['HOSTKEEL_INBOX']) || `${root}${call.inbox}`;
  const name = `${call.at}-${call.pid}-${call.random}.json`;
  const event = makeEvent(phase, call.env, call.at, call.pid);
  const veto =
    takeoverVeto(event) ??
    (call.argv.includes('--no-veto') ? undefined : vetoOf(event, `${root}${call.veto}`));
  const marked = veto === undefined ? {} : { veto };
  const content = (limit?: number): string =>
    `${JSON.stringify({ ...(limit === undefined ? event : makeEvent(phase, call.env, call.at, call.pid, limit)), ...marked })}\n`;
  const code = veto === undefined ? 0 : 4;
  const tail = remarksOf({ ...event, ...marked });
  try {
    storeEvent(inbox, name, content);
  } catch (error) {
    const why = messageOf(error);
    return {
      code,
      kept: 'lost',
      line: `agent failover-hook: ${event.phase} NOT stored in ${inbox}: ${why}${tail}`,
    };
  }
  return { code, kept: 'stored', line: `agent failover-hook: ${event.phase} stored as ${name}${tail}` };
};
