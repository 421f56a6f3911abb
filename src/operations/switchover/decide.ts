/** Decides whether a requested switchover may run, to which replica, and what will happen (docs/failover.md). Pure. */

import { raftReport } from '../../cluster/reports/raft.ts';
import { known, lastKnown } from '../../model/reading.ts';
import { rejoinRaft, restoreAccess } from '../../model/remedies.ts';
import type { RoleRecord, Voter } from '../../model/roles.ts';
import type { Objection, Place, SwitchoverDecision } from '../../model/switchover.ts';
import { recoveryObjections } from '../../protocol/arbiter/recoveries.ts';
import { nameOfVoter, quorumOf } from '../../protocol/record/digest.ts';
import { acknowledgedUnder, activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { clusterPause, describeClusterPause } from '../../protocol/record/pause.ts';
import { whyUnreadable } from '../../protocol/record/unreadable.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { serverReport, serviceOf } from '../../protocol/terms/server-report.ts';
import { isTerminated } from '../../protocol/terms/voters.ts';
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

/** The snapshot for a switchover. It rests on the agents' reports, also beside an Orchestrator, which need not answer. */
export const plannedSnapshotOf: typeof switchoverSnapshotOf = (input) => {
  const { facts } = input;
  if (facts.arbiter === undefined) return switchoverSnapshotOf(input);
  const service = serviceOf(input.own) ?? '';
  const view = viewBeside(viewOfAgents(facts, statusesOf(input), service), facts.arbiter);
  const snapshot = switchoverSnapshotOf({ ...input, facts: { ...facts, arbiter: known(view, facts.at) } });
  return 'kind' in snapshot ? snapshot : { ...snapshot, facts, byAgents: true };
};

/** Orchestrator's option `hooks.veto.graceful` forbids a switchover during a pause. */
const vetoed = ({ facts, statuses }: SwitchoverSnapshot): readonly Objection[] => {
  const pause = clusterPause(facts.roles, facts.at);
  const vetoes = [...statuses.values()].some(({ services }) =>
    raftReport.ofEach(services).some(({ vetoesSwitchover }) => vetoesSwitchover),
  );
  if (pause === undefined || !vetoes) return [];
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
  return recoveryObjections(record, view);
};

/** Without Orchestrator's word, a takeover may have made a silent server writable, and the successor would wait that out. */
const unaccounted = (snapshot: SwitchoverSnapshot): readonly Objection[] => {
  const { facts, list } = snapshot;
  const silent = list.members.filter(
    ({ instance }) =>
      publishedOf(snapshot, instance).readOnly === undefined && !isTerminated(facts, instance),
  );
  if (facts.arbiter?.kind !== 'unknown' || silent.length === 0 || snapshot.top.noTakeovers) return [];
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
  if (status.paused === true)
    return [
      {
        because: `the agent of the primary ${name} is paused`,
        remedy: `on ${writer.instance}: agent resume`,
      },
    ];
  if (readOnly === undefined && full) return [noConnectionOn(name)];
  if (readOnly !== false) return [{ because: `the primary ${name} is read-only or unreachable`, remedy }];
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

/** An agent that takes no part would neither drain nor hold its Orchestrator back. */
const withoutPart = (snapshot: SwitchoverSnapshot): readonly Objection[] =>
  snapshot.list.members
    .filter(({ instance }) => {
      const { server, elects, switchesOver } = publishedOf(snapshot, instance);
      return server !== undefined && elects !== 'first' && !switchesOver;
    })
    .map((voter) => ({
      because: `the agent of ${nameOfVoter(voter)} takes no part in switchovers`,
      remedy: 'upgrade that agent, and give mysql there the same option failover as on the other hosts',
    }));

const sentencesOf = (snapshot: SwitchoverSnapshot, target: Voter): readonly string[] => {
  const { top, list, writer } = snapshot;
  const from = nameOfVoter(writer);
  const to = nameOfVoter(target);
  const others = list.members.filter(
    ({ instance }) => ![writer.instance, target.instance].includes(instance),
  );
  const claim = `claims the epoch after ${top.epoch}, which ${quorumOf(list.members.length)} of ${list.members.length} voters acknowledge`;
  return [
    `${from} becomes read-only and disconnects its clients: writes fail from then on`,
    `when ${to} has applied everything, its agent ${claim}`,
    `${to} becomes writable, and /primary is 200 there; clients reconnect`,
    `${from} and the other servers replicate from ${to}`,
    `if ${from} cannot be made read-only, or ${to} has not caught up two seconds later, ${from} stays the primary`,
    ...others.flatMap((voter) => {
      const errant = withErrant(snapshot, voter);
      return errant === undefined ? [] : [`${errant.because}; it may be unable to replicate from ${to}`];
    }),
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
          ...withoutPart(snapshot),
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
    ...(publishedOf(snapshot, snapshot.writer.instance).checkpoint && { checkpoints: true }),
    sentences: sentencesOf(snapshot, to),
  };
};
