/** Whether the loss of a writable primary would be survived now, and the sentence for it. Pure. */

import type { Block } from '../../model/drill.ts';
import { docPage, runCycle } from '../../model/remedies.ts';
import { electedLate } from '../../operations/drill/backstop.ts';
import { type Outlook, outlookOf } from '../../operations/drill/decide.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import { notLosslessYet } from '../../protocol/succession/election/outage.ts';
import { adminPortReport } from '../../protocol/terms/admin-port-report.ts';
import { serverReport, serviceOf } from '../../protocol/terms/server-report.ts';
import { type Cause, type Finding, on } from './causes.ts';
import { type Host, hostsOf, type OverviewInput, onHost } from './input.ts';
import { isStuck } from './problems.ts';
import { goesOn } from './remedies.ts';
import { failsCheck, type Server } from './servers.ts';

/** `intended`: the configuration wants no more. `late`: why the agents would have to elect in Orchestrator's place. */
export type Survival =
  | { readonly survives: true; readonly late?: Late }
  | { readonly survives: false; readonly intended: string }
  | { readonly survives: false | undefined; readonly reason: Block };

interface Late {
  readonly reason: Block;
  /** Orchestrator does not answer, for an unknown reason. */
  readonly isUnknown: boolean;
}

const unexplained: Block = { because: 'no reason is known', remedy: goesOn };

/** An agent stores its acknowledgement in a cycle: not while its cycles fail, on a full disk for instance, or one hangs. */
const canVote = ({ status }: Host): boolean =>
  status !== undefined && status.about?.failing !== true && !isStuck(status);

/** Uses the agent's check, because Orchestrator reports nothing without a quorum. */
const lacksOrchestrator = ({ profiles }: OverviewInput, host: Host): boolean =>
  Object.entries(profiles).some(
    ([service, profile]) => profile === 'orchestrator' && failsCheck(host, service, 'process'),
  );

const idsOf = (servers: readonly Server[]): readonly string[] => servers.map(({ host }) => host.member.id);

/** The remedy of the first of them. A problem of that host that explains the block has the last word. */
const onFirst = (command: string, [first]: readonly Server[]): string =>
  first === undefined ? 'add hosts to the group: a failover needs three' : onHost(command, first.host);

const withoutRaft = (
  input: OverviewInput,
  replicas: readonly Server[],
  voters: number,
): Block | undefined => {
  const lacking = replicas.filter(({ host }) => lacksOrchestrator(input, host));
  const left = replicas.length - lacking.length;
  if (left >= quorumOf(voters)) return undefined;
  const because = `${left} of ${voters} Orchestrators would be left, and a quorum is ${quorumOf(voters)}`;
  return { because, remedy: onFirst(runCycle, lacking), part: 'raft', instances: idsOf(replicas) };
};

const outlookFor = ({ failover, facts, own }: OverviewInput, down?: Block): Outlook =>
  outlookOf({ ...failover, facts, own }, down);

/** It counts every replica that does not answer as lost. */
const foreseen = (input: OverviewInput, replicas: readonly Server[], voters: number): Survival => {
  const no = (
    because: string,
    part: Block['part'] & {},
    blamed = replicas,
    remedy = onFirst(runCycle, blamed),
  ) => ({
    survives: false as const,
    reason: { because, remedy, part, instances: idsOf(blamed) },
  });
  const quorum = `a quorum is ${quorumOf(voters)}`;
  const able = replicas.filter(({ host }) => canVote(host));
  if (able.length < quorumOf(voters))
    return no(
      `${able.length} of ${voters} agents would be left that can vote, and ${quorum}`,
      'agents',
      replicas,
      onFirst(
        'systemctl restart --no-block hostkeel',
        replicas.filter(({ host }) => !canVote(host)),
      ),
    );
  if (!replicas.some(({ serves }) => serves))
    return replicas.some(({ host }) => host.status?.serving?.receives === true)
      ? { ...no('no replica applies what it receives, and a successor must', 'servers'), survives: undefined }
      : no('no replica has what the primary writes', 'servers');
  const down = withoutRaft(input, replicas, voters);
  const outlook = outlookFor(input, down);
  const [block] = outlook.kind === 'seen' ? outlook.blocks : [];
  if (block !== undefined) return { survives: false, reason: block };
  const backstop = outlook.kind === 'seen' ? outlook.backstop : undefined;
  if (down !== undefined && backstop === undefined) return { survives: false, reason: down };
  if (outlook.kind === 'unknown') return { survives: undefined, reason: outlook.reasons[0] ?? unexplained };
  const named = replicas.filter(({ host }) =>
    outlook.successors.some(({ instance }) => instance === host.member.id),
  );
  // Orchestrator chooses, and knows nothing of these.
  const trap = named.find(
    ({ host, serves }) => serves && (!canVote(host) || host.status?.about?.unfenced === true),
  );
  if (trap !== undefined)
    return no(
      `${input.failover.settings.byAgents || backstop ? 'the agents' : 'Orchestrator'} may promote ${trap.host.name}, which would stay read-only`,
      'agents',
      [trap],
    );
  if (!named.some(({ sound }) => sound)) return no('no replica that may be promoted is healthy', 'servers');
  if (outlook.doubt !== undefined) return { survives: undefined, reason: outlook.doubt };
  if (backstop === undefined) return { survives: true };
  return { survives: true, late: { reason: electedLate(backstop), isUnknown: !backstop.arbiter && !down } };
};

/**
 * The replicas that do not answer this host, and may still take part in a failover. Either another replica does not miss them, or they
 * are a majority by themselves, and this host may be the one that is cut off.
 */
const outOfSight = (replicas: readonly Server[], voters: number): readonly Server[] => {
  const silent = replicas.filter(
    ({ host }) => host.status === undefined && host.member.machine === undefined,
  );
  const beyond = silent.filter(({ host }) => host.isUnreachable);
  const views = replicas.flatMap(({ host }) => (host.self ? [] : (host.status?.about ?? [])));
  return silent.filter(
    (one) =>
      views.some(({ misses }) => !misses?.includes(one.host.member.id)) ||
      (beyond.includes(one) && beyond.length >= quorumOf(voters)),
  );
};

/** The forecast, without a denial that rests on replicas which this host cannot see. */
const asFarAsSeen = (input: OverviewInput, replicas: readonly Server[], voters: number): Survival => {
  const survival = foreseen(input, replicas, voters);
  const unseen = outOfSight(replicas, voters);
  const ids = idsOf(unseen);
  const restsOnUnseen = ({ instances = [] }: Block): boolean => instances.some((id) => ids.includes(id));
  if (!('reason' in survival) || !restsOnUnseen(survival.reason)) return survival;
  if (replicas.filter(({ host }) => canVote(host)).length + unseen.length < quorumOf(voters)) return survival;
  const outlook = outlookFor(input);
  const certain = outlook.kind === 'seen' ? outlook.blocks.find((block) => !restsOnUnseen(block)) : undefined;
  if (certain !== undefined) return { survives: false, reason: certain };
  const names = unseen.map(({ host }) => host.name).join(', ');
  return {
    survives: undefined,
    reason: {
      because: `this host gets no answer from ${names}, which the other replicas may still reach`,
      remedy: 'agent status # on a host that reaches all members',
      part: 'agents',
      instances: ids,
    },
  };
};

/** PostgreSQL's agent and replicas log in as WAL senders, which `max_connections` does not count. */
const shutsAgentOut = ({ status }: Host): boolean => {
  if (status?.serving?.full !== true) return false;
  const service = serviceOf(status) ?? '';
  const { dialect } = serverReport.anyAge(status, service);
  return dialect !== 'postgresql' && !adminPortReport.anyAge(status, service).adminPort;
};

/** A failover needs the word of the replicas' servers, and the primary has to be fenced. The agent may still get in by chance. */
const withoutAdminPort = (hosts: readonly Host[]): Survival | undefined => {
  const full = hosts.filter(shutsAgentOut);
  const [first] = full;
  if (first === undefined) return undefined;
  const names = full.map(({ name }) => name).join(', ');
  return {
    survives: false,
    reason: {
      because: `clients use all connections of ${names}, where the agent has no admin port`,
      remedy: `${onHost('ss -tnp state established', first)} # lists the clients; shrink their pools, then see ${docPage('mysql/connections')}`,
    },
  };
};

/** `replicas`: those that vote. */
export const survivalOf = (input: OverviewInput, replicas: readonly Server[], voters: number): Survival => {
  if (voters === 1 && replicas.length === 0) return { survives: false, intended: 'it is the only server' };
  if (!Object.values(input.profiles).includes('orchestrator') && input.failover.settings.byAgents !== true)
    return { survives: false, intended: 'it has no automatic failover' };
  if (input.facts.election?.forbidden === notLosslessYet)
    return { survives: false, intended: notLosslessYet };
  const primaries = hostsOf(input).filter(({ status }) => status?.serving?.primary === true);
  const needed = [...replicas.map(({ host }) => host), ...primaries];
  return withoutAdminPort(needed) ?? asFarAsSeen(input, replicas, voters);
};

/** `losses`: what a failover would give up. */
export const survivalText = (survival: Survival, losses: readonly string[]): string => {
  if (survival.survives === true) {
    const how = survival.late === undefined ? '' : ' without Orchestrator';
    return `would be survived${how}${losses.length === 0 ? '' : `, but ${losses.join(', and ')}`}`;
  }
  if ('intended' in survival) return `would not be survived: ${survival.intended}`;
  return `${survival.survives === false ? 'would NOT be survived' : 'may or may not be survived'}: ${survival.reason.because}`;
};

const causesOf = ({ part, instances = [] }: Block): readonly Cause[] => {
  if (part === undefined) return [];
  const causes: { readonly [name in typeof part]: readonly Cause[] } = {
    store: ['role store'],
    recoveries: ['cluster pause'],
    agents: on(instances, 'silent', 'agent', 'unfenced'),
    raft: on(instances, 'silent', 'process'),
    servers: on(instances, 'silent', 'server', 'paused', 'agent', 'disk'),
  };
  return causes[part];
};

export const survivalProblems = (survival: Survival, service: string): readonly Finding[] => {
  if (survival.survives === true && survival.late !== undefined) {
    const { reason, isUnknown } = survival.late;
    const { because, remedy } = reason;
    return [{ severity: isUnknown ? 'unknown' : 'degraded', because, remedy, after: causesOf(reason) }];
  }
  if (!('reason' in survival)) return [];
  const { because, remedy, witnesses, instances = [] } = survival.reason;
  const after = causesOf(survival.reason);
  // A replica's stage waits until it is a witness.
  const is = witnesses ? on(instances, `role ${service}`) : [];
  return survival.survives === false
    ? [{ severity: 'degraded', because: `no failover now: ${because}`, remedy, after, is }]
    : [{ severity: 'unknown', because: `a failover might not succeed now: ${because}`, remedy, after, is }];
};
