/** Decides whether a requested switchover may run, to which replica, and what will happen (docs/failover.md). Pure. */

import { nameOfVoter, quorumOf } from '../../cluster/members/digest.ts';
import { clusterPause, describeClusterPause } from '../../cluster/pause.ts';
import { acknowledgedUnder, activationOf, highestClaim } from '../../cluster/record/epochs.ts';
import { whyUnreadable } from '../../cluster/record/unreadable.ts';
import { raftReport } from '../../cluster/reports/raft.ts';
import { newestVoters } from '../../cluster/voters/listed.ts';
import { known, lastKnown } from '../../model/reading.ts';
import { rejoinRaft, restoreAccess, settleRecovery } from '../../model/remedies.ts';
import type { RoleRecord, Voter } from '../../model/roles.ts';
import type { Objection, Place, SwitchoverDecision } from '../../model/switchover.ts';
import { isRunning, successorOf, unsettled } from '../arbiter/recoveries.ts';
import { serverReport, serviceOf } from '../role/server-report.ts';
import { isTerminated } from '../role/voters.ts';
import {
  publishedOf,
  type SwitchoverInput,
  type SwitchoverSnapshot,
  seenAt,
  statusesOf,
  viewBeside,
  viewOfAgents,
} from './snapshot.ts';
import { decideTarget, hasJustChanged, noConnectionOn, withErrant } from './target.ts';

const unknown = (because: string, remedy: string) => ({
  kind: 'unknown' as const,
  because,
  remedy,
});

export const refuse = (...reasons: readonly Objection[]) => ({ kind: 'refuse' as const, reasons });

/** Gathers what a switchover is decided from. All of it must be known and current. */
export const switchoverSnapshotOf = (
  input: SwitchoverInput,
): SwitchoverSnapshot | Exclude<SwitchoverDecision, { readonly kind: 'plan' }> => {
  const { facts, own, errant, target } = input;
  const { roles, arbiter } = facts;
  if (roles.kind === 'unknown')
    return unknown(`the role store: ${roles.because}`, roles.remedy ?? restoreAccess);
  if (roles.value.foreign.length > 0) {
    const { because, remedy } = whyUnreadable(roles.value);
    return unknown(because, remedy);
  }
  const service = serviceOf(own);
  if (service === undefined && facts.election !== undefined)
    return unknown('this host has no data at the moment', 'run it on another host');
  const byAgents = serverReport.anyAge(own, service ?? '').elects === 'first';
  if ((arbiter === undefined && !byAgents) || service === undefined)
    return refuse({
      because: 'this host does not run a server and an Orchestrator',
      remedy: 'run it on a host that runs both, or set failover: agents in the options of mysql',
    });
  if (arbiter?.kind === 'unknown') return unknown(`Orchestrator: ${arbiter.because}`, rejoinRaft);
  const list = newestVoters(roles.value);
  const top = highestClaim(roles.value);
  const writer = list?.members.find((voter) => voter.instance === top?.holder.instance);
  if (list === undefined || top === undefined || writer === undefined)
    return refuse({
      because: 'no voter is recorded as the primary',
      remedy: 'wait until the cluster is formed: agent status',
    });
  const statuses = statusesOf(input);
  return {
    facts,
    view: arbiter?.value ?? viewOfAgents(facts, statuses, service),
    byAgents,
    list,
    top,
    writer,
    service,
    statuses,
    errant,
    ...(target === undefined ? {} : { target }),
  };
};

/** The voters whose agents leave switchovers to Orchestrator. */
const forTakeover = (input: SwitchoverInput, service: string): readonly Voter[] => {
  const record = lastKnown(input.facts.roles)?.value;
  const statuses = statusesOf(input);
  return ((record && newestVoters(record))?.members ?? []).filter(({ instance }) => {
    const { server, switchesOver } = serverReport.anyAge(statuses.get(instance), service);
    return server !== undefined && !switchesOver;
  });
};

/** The snapshot for the way that a switchover would take. Beside Orchestrator, the agents perform it if all that answer agree. */
export const plannedSnapshotOf: typeof switchoverSnapshotOf = (input) => {
  const { facts, own } = input;
  const service = serviceOf(input.own) ?? '';
  if (!serverReport.anyAge(own, service).switchesOver || forTakeover(input, service).length > 0)
    return switchoverSnapshotOf(input);
  const view = viewBeside(viewOfAgents(facts, statusesOf(input), service), facts.arbiter);
  const snapshot = switchoverSnapshotOf({ ...input, facts: { ...facts, arbiter: known(view, facts.at) } });
  return 'kind' in snapshot ? snapshot : { ...snapshot, facts, byAgents: true };
};

/** The veto of Orchestrator's hook before a takeover holds for the agents too. */
const vetoed = ({ byAgents, facts, statuses }: SwitchoverSnapshot): readonly Objection[] => {
  const pause = clusterPause(facts.roles, facts.at);
  const vetoes = [...statuses.values()].some(({ services }) =>
    raftReport.ofEach(services).some(({ vetoesSwitchover }) => vetoesSwitchover),
  );
  if (!byAgents || pause === undefined || !vetoes) return [];
  const because = `hooks.veto.graceful forbids it while the cluster is ${describeClusterPause(pause)}`;
  return [{ because, remedy: 'agent resume --cluster' }];
};

/** Objects if a failover or another switchover is already in progress. */
export const moving = (
  record: RoleRecord,
  { top, view, statuses }: SwitchoverSnapshot,
): readonly Objection[] => {
  const newest = Math.max(...[...statuses.values()].map((status) => status.acknowledged));
  if (activationOf(record, top.epoch) === undefined || newest > top.epoch)
    return [
      {
        because: `epoch ${Math.max(newest, top.epoch)} is not active yet: a switchover or failover is already in progress`,
        remedy: 'wait until it is active: agent failovers',
      },
    ];
  const ordered = [...statuses.values()].find((status) => status.switchover?.epoch === top.epoch);
  if (ordered !== undefined)
    return [
      {
        because: `a switchover that ${ordered.instance} asked for is under way`,
        remedy: 'wait until it has ended',
      },
    ];
  const failed = [...statuses.values()].find((status) => status.failedSwitchover === top.epoch);
  if (failed !== undefined)
    return [
      {
        because: `a switchover that ${failed.instance} asked for has just failed, and is being undone`,
        remedy: 'wait a minute',
      },
    ];
  const busy = unsettled(record, view).find(
    (r) =>
      !r.acknowledged &&
      r.kind !== 'other' &&
      (isRunning(r) || (successorOf(r) !== undefined && r.kind !== 'intermediate')),
  );
  return busy === undefined
    ? []
    : [
        {
          because: `recovery ${busy.uid} of ${busy.failed.host} is not settled`,
          remedy: settleRecovery(busy.uid),
        },
      ];
};

/** Without Orchestrator's word, a takeover may have made a silent server writable, and the successor would wait that out. */
const unaccounted = (snapshot: SwitchoverSnapshot): readonly Objection[] => {
  const { byAgents, facts, list } = snapshot;
  const silent = list.members.filter(
    ({ instance }) =>
      publishedOf(snapshot, instance).readOnly === undefined && !isTerminated(facts, instance),
  );
  if (!byAgents || facts.arbiter?.kind !== 'unknown' || silent.length === 0) return [];
  const names = silent.map(nameOfVoter).join(', ');
  return [
    {
      because: `neither Orchestrator nor the server of ${names} answers, so writes would stop for over 30 s`,
      remedy: `systemctl restart orchestrator # on the hosts that run; or bring ${names} back`,
    },
  ];
};

/** The old primary must be healthy, so that its agent fences it and reports that. Otherwise all wait for its lease. */
const aboutPrimary = (snapshot: SwitchoverSnapshot): readonly Objection[] => {
  const { writer, top, statuses } = snapshot;
  const name = nameOfVoter(writer);
  const status = statuses.get(writer.instance);
  const remedy = 'check that host: agent status';
  if (status === undefined) return [{ because: `the agent of the primary ${name} does not answer`, remedy }];
  const { server, readOnly, full } = publishedOf(snapshot, writer.instance);
  if (server !== top.holder.server)
    return [{ because: `the server of ${name} is not the one that holds epoch ${top.epoch}`, remedy }];
  if (status.acknowledged !== top.epoch)
    return [{ because: `the agent of the primary ${name} has not acknowledged epoch ${top.epoch}`, remedy }];
  if (snapshot.byAgents && status.ballot === undefined)
    return [{ because: `the agent of the primary ${name} does not have failover: agents`, remedy }];
  if (snapshot.byAgents && status.paused === true)
    return [
      {
        because: `the agent of the primary ${name} is paused`,
        remedy: `on ${writer.instance}: agent resume`,
      },
    ];
  const seen = seenAt(snapshot, writer.address);
  if (readOnly === undefined && full) return [noConnectionOn(name)];
  if (readOnly !== false) return [{ because: `the primary ${name} is read-only or unreachable`, remedy }];
  if (seen?.alive !== true)
    return [{ because: `Orchestrator does not see the primary ${name} alive and writable`, remedy }];
  // The primary became writable after Orchestrator's last poll.
  if (seen.readOnly)
    return [
      {
        because: `Orchestrator has not seen yet that the primary ${name} is writable`,
        remedy: 'try again in a few seconds',
      },
    ];
  return [];
};

/** A claim needs the acknowledgement of a majority. */
const quorum = ({ list, top, statuses }: SwitchoverSnapshot): readonly Objection[] => {
  const epochOf = acknowledgedUnder(list, [...statuses.values()]);
  const missing = list.members.filter((voter) => epochOf(voter) !== top.epoch);
  const needed = quorumOf(list.members.length);
  const answer = list.members.length - missing.length;
  if (answer >= needed) return [];
  return [
    {
      because: `${answer} of ${list.members.length} voters' agents have acknowledged epoch ${top.epoch}, ${needed} are needed; missing: ${missing.map(nameOfVoter).join(', ')}`,
      remedy: 'start the other agents: agent peers',
    },
  ];
};

/** Messages about dead replicas, which Orchestrator cannot move below the new primary. The takeover goes on without them. */
const leftOut = ({ view, list, writer }: SwitchoverSnapshot, target: Voter): readonly string[] =>
  view.servers
    .filter(({ master, alive }) => master?.host === writer.address && !alive)
    .filter(({ address }) => address.host !== target.address)
    .map(({ address: { host } }) => {
      const voter = list.members.find(({ address }) => address === host);
      const name = voter === undefined ? host : nameOfVoter(voter);
      return `${name} does not answer Orchestrator: the switchover goes ahead without it, and its agent repoints it to ${nameOfVoter(target)} when it is back`;
    });

const byOrchestrator = (snapshot: SwitchoverSnapshot, target: Voter, claim: string): readonly string[] => {
  const from = nameOfVoter(snapshot.writer);
  const to = nameOfVoter(target);
  return [
    `Orchestrator repoints the other replicas to ${to}, and sets ${from} read_only: writes fail from then on`,
    `when ${to} has applied everything, Orchestrator makes it writable; its agent ${claim}`,
    `once the agent of ${from} reports it fenced, /primary is 200 at ${to}; clients reconnect`,
    `${from} replicates from ${to}`,
    `if Orchestrator gives up, the agent of ${from} makes it writable again as soon as all other servers replicate from it`,
    ...leftOut(snapshot, target),
  ];
};

const byTheAgents = (snapshot: SwitchoverSnapshot, target: Voter, claim: string): readonly string[] => {
  const from = nameOfVoter(snapshot.writer);
  const to = nameOfVoter(target);
  return [
    `${from} becomes read-only and disconnects its clients: writes fail from then on`,
    `when ${to} has applied everything, its agent ${claim}`,
    `${to} becomes writable, and /primary is 200 there; clients reconnect`,
    `${from} and the other servers replicate from ${to}`,
    `if ${from} cannot be made read-only, or ${to} has not caught up two seconds later, ${from} stays the primary`,
  ];
};

/** What `switchover: orchestrator` costs. */
const withoutTakeover = (snapshot: SwitchoverSnapshot): readonly string[] =>
  !snapshot.byAgents && publishedOf(snapshot, snapshot.writer.instance).elects === 'backstop'
    ? [
        'a hung Orchestrator can stop the writes for minutes; switchover: agents in the options of mysql, on every host, limits that to 10 s',
      ]
    : [];

const sentencesOf = (snapshot: SwitchoverSnapshot, target: Voter): readonly string[] => {
  const { top, list, writer } = snapshot;
  const to = nameOfVoter(target);
  const others = list.members.filter(
    ({ instance }) => ![writer.instance, target.instance].includes(instance),
  );
  const claim = `claims the epoch after ${top.epoch}, which ${quorumOf(list.members.length)} of ${list.members.length} voters acknowledge`;
  return [
    ...(snapshot.byAgents ? byTheAgents : byOrchestrator)(snapshot, target, claim),
    ...others.flatMap((voter) => {
      const errant = withErrant(snapshot, voter);
      return errant === undefined ? [] : [`${errant.because}; it may be unable to replicate from ${to}`];
    }),
    ...withoutTakeover(snapshot),
  ];
};

export const placeOf = (snapshot: SwitchoverSnapshot, voter: Voter): Place => ({
  ...voter,
  port: seenAt(snapshot, voter.address)?.address.port ?? 3306,
});

export const decideSwitchover = (input: SwitchoverInput): SwitchoverDecision => {
  const snapshot = plannedSnapshotOf(input);
  if ('kind' in snapshot) return snapshot;
  const record = lastKnown(input.facts.roles)?.value;
  const against =
    record === undefined
      ? []
      : [
          ...vetoed(snapshot),
          ...unaccounted(snapshot),
          ...moving(record, snapshot),
          ...aboutPrimary(snapshot),
          ...quorum(snapshot),
        ];
  const to = decideTarget(snapshot);
  const reasons = 'instance' in to ? against : [...against, ...to.reasons];
  if (!('instance' in to) || reasons.length > 0) {
    const isEarly = [...snapshot.statuses.values()].some(hasJustChanged);
    return { kind: 'refuse', reasons, ...(isEarly && { isEarly }) };
  }
  return {
    kind: 'plan',
    epoch: snapshot.top.epoch,
    from: placeOf(snapshot, snapshot.writer),
    to: placeOf(snapshot, to),
    ...(snapshot.byAgents ? { byAgents: true } : {}),
    ...(publishedOf(snapshot, snapshot.writer.instance).checkpoint && { checkpoints: true }),
    sentences: sentencesOf(snapshot, to),
  };
};
