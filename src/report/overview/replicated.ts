/** A cluster with one primary: who writes, who streams, and whether the primary's loss would be survived. Pure. */
import { outlookOf } from '../../failover/drill/outlook.ts';
import { highestWriter, openedOf } from '../../failover/record/epochs.ts';
import { quorumOf } from '../../membership/digest.ts';
import { newestVoters } from '../../membership/listed.ts';
import type { Problem } from '../../model/overview.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Objection } from '../../model/switchover.ts';
import { isStuck } from './ailments.ts';
import type { Host, Judged, OverviewInput } from './input.ts';
import { coveredChecks, failsCheck, primaryOf, replicaOf, type Server } from './servers.ts';

/** `intended`: the configuration wants no more. */
type Survival =
  | { readonly survives: true }
  | { readonly survives: false; readonly intended: string }
  | { readonly survives: false | undefined; readonly reason: Objection };

const unexplained: Objection = { because: 'no reason is known', remedy: 'agent drill' };

/** An agent stores its acknowledgement in a cycle: not while its cycles fail, on a full disk for instance, or one hangs. */
const canVote = ({ status }: Host): boolean =>
  status !== undefined && status.about?.failing !== true && !isStuck(status);

/** By what its agent tells: without a quorum, Orchestrator itself tells nothing. */
const lacksOrchestrator = ({ profiles }: OverviewInput, host: Host): boolean =>
  Object.entries(profiles).some(
    ([service, profile]) => profile === 'orchestrator' && failsCheck(host, service, 'process'),
  );

const foreseen = (input: OverviewInput, replicas: readonly Server[], voters: number): Survival => {
  const no = (because: string): Survival => ({
    survives: false,
    reason: { because, remedy: 'mend the hosts above' },
  });
  const able = replicas.filter(({ host }) => canVote(host));
  if (able.length < quorumOf(voters))
    return no(
      `${able.length} of ${voters} agents would be left that can vote, and a quorum is ${quorumOf(voters)}`,
    );
  if (!replicas.some(({ serves }) => serves)) return no('no replica has what the primary writes');
  const outlook = outlookOf({ ...input.failover, facts: input.facts, own: input.own });
  const [block] = outlook.kind === 'seen' ? outlook.blocks : [];
  if (block !== undefined) return { survives: false, reason: block };
  const left = replicas.filter(({ host }) => !lacksOrchestrator(input, host)).length;
  if (left < quorumOf(voters))
    return no(`${left} of ${voters} Orchestrators would be left, and a quorum is ${quorumOf(voters)}`);
  if (outlook.kind === 'unknown') return { survives: undefined, reason: outlook.reasons[0] ?? unexplained };
  const named = replicas.filter(({ host }) =>
    outlook.successors.some(({ instance }) => instance === host.member.id),
  );
  // Orchestrator chooses, and knows nothing of these.
  const trap = named.find(
    ({ host, serves }) => serves && (!canVote(host) || host.status?.about?.unfenced === true),
  );
  if (trap !== undefined) return no(`Orchestrator may promote ${trap.host.name}, which would stay read-only`);
  return named.some(({ sound }) => sound)
    ? { survives: true }
    : no('no replica that may be promoted is sound');
};

const survivalOf = (input: OverviewInput, replicas: readonly Server[], voters: number): Survival => {
  if (voters === 1 && replicas.length === 0) return { survives: false, intended: 'it is the only server' };
  if (!Object.values(input.profiles).includes('orchestrator'))
    return { survives: false, intended: 'no Orchestrator is configured' };
  return foreseen(input, replicas, voters);
};

const survivalText = (survival: Survival): string => {
  if (survival.survives === true) return 'would be survived';
  if ('intended' in survival) return `would not be survived: ${survival.intended}`;
  return `${survival.survives === false ? 'would NOT be survived' : 'may or may not be survived'}: ${survival.reason.because}`;
};

const survivalProblems = (survival: Survival): readonly Problem[] => {
  if (!('reason' in survival)) return [];
  const { because, remedy } = survival.reason;
  return survival.survives === false
    ? [{ severity: 'degraded', because: `no failover now: ${because}`, remedy }]
    : [{ severity: 'unknown', because: `no failover is certain now: ${because}`, remedy }];
};

const streamText = (replicas: readonly Server[]): string => {
  if (replicas.length === 0) return '';
  const count = replicas.filter(({ serves }) => serves).length;
  return `, ${count} of ${replicas.length} ${replicas.length === 1 ? 'replica streams' : 'replicas stream'}`;
};

type Whole = Pick<Judged, 'serves' | 'sentence' | 'survives' | 'problems' | 'moving'>;

/** A host that hears no majority may itself be the one that is cut off. */
const withoutWrites = (primary: Server, servers: readonly Server[], voters: number): Whole => {
  const { name, status } = primary.host;
  if (status?.serving?.silent === 'slow')
    return {
      serves: undefined,
      sentence: `The primary ${name} did not answer within half a second: it is very busy, or hangs.`,
      problems: [],
    };
  const heard = servers.filter(({ host }) => host.status !== undefined).length;
  if (status === undefined && heard < quorumOf(voters)) {
    const sentence = `This host hears ${heard} of ${voters} agents, no quorum, and not that of the primary ${name}: whether anybody takes writes cannot be told from here.`;
    return { serves: undefined, sentence, problems: [] };
  }
  const why =
    status === undefined
      ? `the agent of the primary ${name} does not answer, and without it that server goes read-only within seconds`
      : `the primary ${name} is ${primary.row.state}`;
  return {
    serves: false,
    survives: false,
    sentence: `Nobody is known to take writes: ${why}.`,
    problems: [],
  };
};

/** While the writes change hands; undefined at other times. */
const moving = (
  input: OverviewInput,
  hosts: readonly Host[],
  primary: Server | undefined,
): Whole | undefined => {
  const record = lastKnown(input.facts.roles)?.value;
  const top = record && highestWriter(record);
  const serves = primary?.serves === true;
  const told = (because: string, sentence: string): Whole => ({
    serves,
    survives: false,
    moving: true,
    sentence,
    problems: [
      {
        severity: serves ? 'degraded' : 'fail',
        because,
        remedy: 'agent status --watch # afterwards: agent failovers',
      },
    ],
  });
  const to = hosts.find(({ member }) => hosts.some(({ status }) => status?.about?.switchesTo === member.id));
  if (to !== undefined && to !== primary?.host)
    return told(
      'a switchover is under way',
      `The writes are moving from ${primary?.host.name} to ${to.name}, and stand still for some seconds.`,
    );
  if (record === undefined || top === undefined) return undefined;
  const newest = Math.max(...hosts.map(({ status }) => status?.acknowledged ?? 0));
  if (newest > top.epoch)
    return told(
      `epoch ${newest} is claimed, which this host has not read yet`,
      'The writes are moving to another host.',
    );
  return openedOf(record, top.epoch) === undefined
    ? told(
        `epoch ${top.epoch} is not open yet`,
        `${primary?.host.name ?? top.holder.instance} is becoming the primary.`,
      )
    : undefined;
};

const withoutPrimary = ({ facts }: OverviewInput, holder: string | undefined): Whole => {
  if (lastKnown(facts.roles) === undefined)
    return {
      serves: undefined,
      sentence: 'Who is the primary is not known: the role record was not read yet.',
      problems: [],
    };
  const sentence =
    holder === undefined
      ? 'There is no primary yet: the cluster is forming.'
      : `Nobody takes writes: the primary ${holder} has left the group, and has no successor yet.`;
  const problems =
    holder === undefined
      ? []
      : [
          {
            severity: 'fail',
            because: 'there is no primary',
            remedy: 'agent explain # as a last resort: agent promote --writer-gone',
          } as const,
        ];
  return { serves: false, survives: false, sentence, problems };
};

export const judgeReplicated = (input: OverviewInput, hosts: readonly Host[], service: string): Judged => {
  const record = lastKnown(input.facts.roles)?.value;
  const top = record && highestWriter(record);
  const voting = (record && newestVoters(record))?.members.map(({ instance }) => instance) ?? [];
  const holder = hosts.find(({ member }) => member.id === top?.holder.instance);
  const primary = holder && primaryOf(holder, service);
  const replicas = hosts
    .filter((host) => host !== holder && (service in host.services || voting.includes(host.member.id)))
    .map((host) => replicaOf(host, service, holder, hosts));
  const servers = [...(primary === undefined ? [] : [primary]), ...replicas];
  const steady = (): Whole => {
    if (primary === undefined) return withoutPrimary(input, top?.holder.instance);
    if (!primary.serves) return withoutWrites(primary, servers, voting.length);
    const voters = replicas.filter(({ host }) => voting.includes(host.member.id));
    const survival = survivalOf(input, voters, voting.length);
    return {
      serves: true,
      sentence: `${primary.host.name} takes the writes${streamText(replicas)}, and the loss of ${primary.host.name} ${survivalText(survival)}.`,
      ...(survival.survives === undefined ? {} : { survives: survival.survives }),
      problems: survivalProblems(survival),
    };
  };
  const whole = moving(input, hosts, primary) ?? steady();
  return {
    ...whole,
    ...(top && { epoch: top.epoch }),
    rows: new Map(servers.map(({ host, row }) => [host.member.id, row])),
    // While the writes move, servers stop and change their source as they should.
    problems: [...(whole.moving ? [] : servers.flatMap(({ problems }) => problems)), ...whole.problems],
    covers: coveredChecks.map((check) => `${service}/${check}`),
  };
};
