/** Says of each start of the agent or of a service why the process before it ended. Pure. */
import type { ClusterEvent, RestartCause } from '../../model/event.ts';
import type { LoadedRecord } from '../../model/state.ts';
import type { FenceCause, FenceMark, UnitEnd, UnitState } from '../../model/units.ts';

type Explained = Pick<ClusterEvent, 'summary' | 'cause' | 'downSince'>;

interface Reason {
  readonly cause: RestartCause;
  readonly text: string;
}

/** By systemd's `Result`. */
const failures: ReadonlyMap<string, Reason> = new Map([
  [
    'watchdog',
    { cause: 'watchdog', text: "systemd's watchdog had killed it, because it hung or got no processor time" },
  ],
  ['oom-kill', { cause: 'out-of-memory', text: 'the kernel had killed it for lack of memory' }],
  ['signal', { cause: 'crash', text: 'it had crashed, or was killed' }],
  ['core-dump', { cause: 'crash', text: 'it had crashed' }],
  ['exit-code', { cause: 'crash', text: 'it had ended with an error' }],
  ['timeout', { cause: 'timeout', text: 'systemd had killed it, because it did not start or stop in time' }],
]);

const reasonOf = ({ result, isBeforeBoot }: UnitEnd): Reason => {
  if (result === 'host-lost') return { cause: result, text: 'its host had lost power, or crashed' };
  if (result !== 'success')
    return failures.get(result) ?? { cause: 'crash', text: `it had failed (${result})` };
  return isBeforeBoot
    ? { cause: 'reboot', text: 'its host had been shut down' }
    : { cause: 'stopped', text: 'it had been stopped in order' };
};

const fenceReason = ({ cause }: FenceMark, isKilled: boolean): Reason => {
  const ended = isKilled ? 'killed' : 'stopped';
  const reasons: { readonly [K in FenceCause]: Reason } = {
    switchover: { cause: 'switchover', text: `its agent had ${ended} it for a switchover` },
    fence: { cause: 'fence', text: `its agent had ${ended} it to keep it from taking writes` },
    unattended: { cause: 'fence', text: `it had been ${ended}, because no agent ran to renew its lease` },
  };
  return reasons[cause] ?? reasons.fence;
};

/** A server that was crashing anyway ends with an error, whatever signal it gets. A slow stop can end just before the kill. */
const isEndedBy = ({ start, by }: FenceMark, { invocation, result }: UnitEnd): boolean =>
  start === invocation && (result === 'success' || (by === 'kill' && result === 'signal'));

const explained = (started: string, { cause, text }: Reason, end: UnitEnd): Explained => ({
  summary: `${started}: ${text}`,
  cause,
  ...(cause === 'host-lost' && { downSince: end.at }),
});

export const agentStart = (version: string, end: UnitEnd | undefined): Explained => {
  const started = `the agent started (${version})`;
  return end === undefined ? { summary: started } : explained(started, reasonOf(end), end);
};

export interface ServiceStart {
  readonly unit: UnitState;
  readonly loaded: LoadedRecord;
  /** What the unit's previous process had loaded, if this agent saw one. */
  readonly before: LoadedRecord | undefined;
  readonly end: UnitEnd | undefined;
  readonly fence: FenceMark | undefined;
}

export const serviceStart = ({ unit, loaded, before, end, fence }: ServiceStart): Explained => {
  const started = `${unit.name} started`;
  if (end !== undefined && fence !== undefined && isEndedBy(fence, end))
    return explained(started, fenceReason(fence, end.result === 'signal'), end);
  // systemd counts its own restarts, and begins again at a start that was asked for.
  const wasAskedFor = unit.restarts === 0 && (end?.result ?? 'success') === 'success';
  // After a fence, systemd and the agent may each start the server. The process in between is not listed.
  if (wasAskedFor && end !== undefined && fence !== undefined && fence.start === before?.invocation)
    return explained(started, fenceReason(fence, fence.by === 'kill'), end);
  if (wasAskedFor && before !== undefined && before.cold !== loaded.cold)
    return { summary: `${unit.name} restarted with changed settings`, cause: 'settings' };
  if (end !== undefined) return explained(started, reasonOf(end), end);
  if (unit.restarts > 0) return { summary: `${unit.name} had ended, and was restarted` };
  return { summary: before === undefined ? started : `${unit.name} restarted` };
};

/** The agent's own starts have ids that begin with this. */
export const agentStartPrefix = 'agent/';

/** One event if the last losses of all these hosts overlap. */
export const allHostsLost = (
  log: readonly ClusterEvent[],
  hosts: readonly string[],
): readonly ClusterEvent[] => {
  const returns = hosts
    .flatMap(
      (host) =>
        log.findLast(
          ({ id, instance, cause }) =>
            instance === host && cause === 'host-lost' && id.startsWith(agentStartPrefix),
        ) ?? [],
    )
    .toSorted((a, b) => a.at - b.at);
  const [first] = returns;
  if (first === undefined || hosts.length < 2 || returns.length < hosts.length) return [];
  const downSince = Math.max(...returns.map((event) => event.downSince ?? event.at));
  if (downSince >= first.at) return [];
  const summary = `all ${hosts.length} hosts had lost power or crashed, and were down at the same time`;
  return [
    { id: `all/${first.id}`, at: first.at - 1, kind: 'restart', summary, cause: 'all-hosts-lost', downSince },
  ];
};
