/** Which voters may become the primary in a switchover, and which is best: one that stays, and that clients reach. Pure. */

import { raftReport } from '../../cluster/reports/raft.ts';
import { isDue, noticeText } from '../../model/notice.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import type { Objection } from '../../model/switchover.ts';
import { isOutdatedAgent } from '../../protocol/record/change-over.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { compareRanks, seriesOf } from '../../protocol/succession/election/candidates.ts';
import { whyLastChoice } from '../../protocol/terms/premises-report.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { isLeaving, successorLagSeconds } from '../../protocol/terms/voters.ts';
import { upgradeStatusReport } from '../upgrade/order.ts';
import { comparisonRank } from './comparison.ts';
import { slotsMissingAt } from './slots.ts';
import { errantAt, publishedOf, type SwitchoverSnapshot, seenAt } from './snapshot.ts';

/** A switchover must gain at least this much time, ms. */
const gainMs = 60_000;
/** A load balancer may take this long to check a host that went into service, ms. */
const registrationMs = 4 * 60_000;

/** Objects to a target whose own loss is announced. The primary moves only to a host that is lost later, so it never moves back. */
const byNotice = ({ facts, statuses, writer }: SwitchoverSnapshot, voter: Voter): string | undefined => {
  const [own, ofPrimary] = [voter, writer].map(({ instance }) => statuses.get(instance)?.notice);
  if (own === undefined || ![own, ofPrimary].some((notice) => isDue(notice, facts.at.wall))) return undefined;
  const outlasts = own.kind !== 'shutdown' && ofPrimary !== undefined && own.time - ofPrimary.time >= gainMs;
  return outlasts ? undefined : `it ${noticeText(own)}`;
};

/** As the primary, it would need another switchover for its restart. */
const awaitsRestart = ({ statuses }: SwitchoverSnapshot, { instance }: Voter): boolean => {
  const { wants = [], scheduled } = statuses.get(instance)?.governor ?? {};
  return wants.length > 0 || scheduled === true;
};

/** Lower is better, and the first difference decides. */
const rankOf = (snapshot: SwitchoverSnapshot, voter: Voter): readonly number[] => {
  const { facts, statuses, writer } = snapshot;
  const list = lastKnown(facts.members)?.value;
  const [own, ofPrimary] = [voter, writer].map(({ instance }) =>
    list?.members.find(({ id }) => id === instance),
  );
  const isNew = own?.inServiceSince !== undefined && facts.at.wall - own.inServiceSince < registrationMs;
  return [
    comparisonRank(snapshot, voter.instance),
    Number(publishedOf(snapshot, voter.instance).lacks.length > 0),
    slotsMissingAt(snapshot, writer.instance, voter.instance).length,
    -(statuses.get(voter.instance)?.notice?.time ?? Number.MAX_SAFE_INTEGER),
    Number(list?.balanced === true && (own?.launching === true || isNew)),
    // An instance refresh replaces the hosts from before its start.
    ofPrimary?.lifecycle === 'leaving' ? -(own?.launched ?? 0) : 0,
    // The group may still abandon it.
    Number(own?.launching === true),
    Number(awaitsRestart(snapshot, voter)),
    publishedOf(snapshot, voter.instance).lagSeconds ?? 0,
  ];
};

const bestOf = (snapshot: SwitchoverSnapshot, eligible: readonly Voter[]): Voter | undefined =>
  eligible.toSorted(
    (a, b) => compareRanks(rankOf(snapshot, a), rankOf(snapshot, b)) || (a.instance < b.instance ? -1 : 1),
  )[0];

/** All others will replicate from this voter, and none may replicate from a newer release series or another product. */
const newerThan = (snapshot: SwitchoverSnapshot, voter: Voter): string | undefined => {
  const own = publishedOf(snapshot, voter.instance);
  const series = seriesOf(own.version);
  if (series === undefined) return 'its version is not known';
  const { statuses, writer, service } = snapshot;
  if (
    upgradeStatusReport
      .anyAge(statuses.get(writer.instance), service)
      .upgrade?.successors.includes(voter.instance)
  )
    return undefined;
  const older = snapshot.list.members.find((other) => {
    const { version, dialect, passive } = publishedOf(snapshot, other.instance);
    // The old primary of an upgrade already replicates from the newer series.
    if (passive !== undefined) return false;
    // An instance refresh has replaced all others.
    if (other === writer && dialect === own.dialect && isLeaving(snapshot.facts, writer.instance))
      return false;
    return version !== undefined && (dialect !== own.dialect || (seriesOf(version) ?? 0) < series);
  });
  return older === undefined
    ? undefined
    : `it runs ${own.version}, but ${nameOfVoter(older)}, which would replicate from it, runs ${publishedOf(snapshot, older.instance).version}`;
};

const byAgent = (snapshot: SwitchoverSnapshot, voter: Voter): string | undefined => {
  const { facts, statuses, top } = snapshot;
  const member = lastKnown(facts.members)?.value.members.find((m) => m.id === voter.instance);
  // A host held by a launch hook goes into service as soon as its agent reports it ready.
  if (member?.lifecycle !== 'active' && member?.launching !== true)
    return `the cloud reports it as ${member?.lifecycle ?? 'not listed'}`;
  const status = statuses.get(voter.instance);
  if (status === undefined) return 'its agent does not answer';
  if (status.paused === true) return 'its agent is paused';
  if (isOutdatedAgent(lastKnown(facts.roles)?.value, status)) return 'its agent has to be upgraded';
  if (status.ballot === undefined) return 'its agent takes no part in elections';
  if (status.record !== 'read' || status.acknowledged !== top.epoch)
    return `its agent has not acknowledged epoch ${top.epoch}`;
  return undefined;
};

/** Whether an agent is not healthy only because it has yet to check a change. */
export const hasJustChanged = ({ governor, about }: PeerStatus): boolean =>
  governor?.well === false && (about?.stages ?? []).length === 0;

/** Why an agent does not report itself healthy. */
export const unhealthyText = ({ about }: PeerStatus): string => {
  const stage = about?.stages.find(({ result }) => result === 'failed') ?? about?.stages[0];
  if (stage === undefined) return 'its agent has just changed something, and has not checked the result yet';
  return `its stage ${stage.name} ${stage.result === 'failed' ? 'has failed' : 'is waiting'}`;
};

/** A primary does not need its own host's router, and a switchover needs no Orchestrator. */
const lacksNothingNeeded = (status: PeerStatus): boolean => {
  const services = (status.about?.stages ?? []).map(({ name }) => name.split('/')[0] ?? '');
  const isNeedless = (service: string): boolean =>
    serviceReport.anyAge(status, service).onlyRoutes || raftReport.anyAge(status, service).raft !== undefined;
  return services.length > 0 && services.every(isNeedless);
};

const byHealth = ({ statuses }: SwitchoverSnapshot, voter: Voter): string | undefined => {
  const status = statuses.get(voter.instance);
  return status === undefined || status.governor?.well === true || lacksNothingNeeded(status)
    ? undefined
    : unhealthyText(status);
};

const shutsAgentOut = 'clients use all its connections, and its agent has no admin port';

export const noConnectionOn = (primary: string): Objection => ({
  because: `the primary ${primary} cannot be made read-only: ${shutsAgentOut}`,
  remedy:
    "shrink the clients' pools, and try again; to list the clients, run there: ss -tnp state established",
});

const byServer = (snapshot: SwitchoverSnapshot, voter: Voter): string | undefined => {
  const { writer } = snapshot;
  const { readOnly, replicatesFrom, lagSeconds, passive, full } = publishedOf(snapshot, voter.instance);
  if (readOnly === undefined && full) return shutsAgentOut;
  const seen = seenAt(snapshot, voter.address);
  if (seen?.alive !== true) return 'its server does not answer';
  if (passive !== undefined) return passive;
  if (readOnly !== true) return 'its server is writable or unreachable';
  if (replicatesFrom !== writer.address)
    return `it does not replicate from the primary ${nameOfVoter(writer)} directly`;
  if (lagSeconds === undefined) return 'its replication does not run, or its lag is not known';
  if (lagSeconds > successorLagSeconds)
    return `it is ${lagSeconds} s behind, ${successorLagSeconds} s are allowed`;
  if (seen.excluded === true)
    return "an operator's downtime or filter in Orchestrator keeps it from being promoted";
  return seen.barred === true ? 'Orchestrator may not promote it: its promotion rule is must_not' : undefined;
};

const against = (snapshot: SwitchoverSnapshot, voter: Voter): string | undefined =>
  byAgent(snapshot, voter) ??
  byNotice(snapshot, voter) ??
  byServer(snapshot, voter) ??
  byHealth(snapshot, voter) ??
  newerThan(snapshot, voter) ??
  (errantAt(snapshot, voter) === undefined
    ? "its position cannot be compared with the primary's"
    : undefined);

/** Errant transactions would spread to all servers, or keep them from replicating. Undefined if the voter has none. */
export const withErrant = (snapshot: SwitchoverSnapshot, voter: Voter): Objection | undefined => {
  const errant = errantAt(snapshot, voter) ?? [];
  if (errant.length === 0) return undefined;
  return {
    because: `${nameOfVoter(voter)}: it has errant transactions, which the primary lacks: ${errant.join(', ')}`,
    remedy: 'inspect them there, apply what matters on the primary, then run agent rebuild on that host',
  };
};

/** The agents bar such a voter in Orchestrator, so its promotion rule is not the cause. */
const barredForData = (snapshot: SwitchoverSnapshot, voter: Voter): Objection | undefined => {
  const because = whyLastChoice(snapshot.statuses.get(voter.instance), snapshot.service);
  if (because === undefined || seenAt(snapshot, voter.address)?.barred !== true) return undefined;
  return {
    because: `${nameOfVoter(voter)}: ${because}, so Orchestrator promotes it only if no other replica can be`,
    remedy: 'end that as agent status says, or name another host with --to',
  };
};

const objection = (snapshot: SwitchoverSnapshot, voter: Voter): readonly Objection[] => {
  const lasting = withErrant(snapshot, voter) ?? barredForData(snapshot, voter);
  if (lasting !== undefined) return [lasting];
  const because = against(snapshot, voter);
  const remedy = 'try again when that has passed or is fixed, or name another host with --to';
  return because === undefined ? [] : [{ because: `${nameOfVoter(voter)}: ${because}`, remedy }];
};

/** Objects to a library that it lacks and to a pending restart, but only while another voter will do without that fault. */
const secondBest = (snapshot: SwitchoverSnapshot, voter: Voter): readonly Objection[] => {
  const lacksOf = ({ instance }: Voter) => publishedOf(snapshot, instance).lacks;
  const equipped = snapshot.list.members.filter(
    (other) =>
      other.instance !== snapshot.writer.instance &&
      lacksOf(other).length === 0 &&
      comparisonRank(snapshot, other.instance) === 0 &&
      objection(snapshot, other).length === 0,
  );
  const instead = (others: readonly Voter[], fault: string, remedy: string): readonly Objection[] =>
    others.slice(0, 1).map(({ instance }) => ({
      because: `${nameOfVoter(voter)}: ${fault}`,
      remedy: `${remedy}, or use --to ${instance}`,
    }));
  if (lacksOf(voter).length > 0)
    return instead(equipped, `it lacks ${lacksOf(voter).join(', ')}`, 'install that there');
  if (!awaitsRestart(snapshot, voter)) return [];
  return instead(
    equipped.filter((other) => !awaitsRestart(snapshot, other)),
    'a restart is pending there, for which the writes would have to move again',
    'restart what agent status names there with agent restart',
  );
};

interface Refused {
  readonly reasons: readonly Objection[];
}

export const voterCalled = ({ list }: SwitchoverSnapshot, name: string): Voter | undefined =>
  list.members.find(({ instance, address }) => instance === name || address === name);

export const notAVoter = ({ list }: SwitchoverSnapshot, name: string): Objection => ({
  because: `"${name}" is not a voter`,
  remedy: `name one of ${list.members.map(nameOfVoter).join(', ')}`,
});

const named = (snapshot: SwitchoverSnapshot, target: string): Voter | Refused => {
  const voter = voterCalled(snapshot, target);
  if (voter === undefined) return { reasons: [notAVoter(snapshot, target)] };
  if (voter.instance === snapshot.writer.instance)
    return {
      reasons: [
        { because: `${nameOfVoter(voter)} is already the primary`, remedy: 'name another host with --to' },
      ],
    };
  const reasons = [...objection(snapshot, voter), ...secondBest(snapshot, voter)];
  return reasons.length === 0 ? voter : { reasons };
};

/** The requested target; else the best of the eligible replicas. */
export const decideTarget = (snapshot: SwitchoverSnapshot): Voter | Refused => {
  const { list, writer, target } = snapshot;
  if (target !== undefined) return named(snapshot, target);
  const others = list.members.filter(({ instance }) => instance !== writer.instance);
  const reasons = others.flatMap((voter) => objection(snapshot, voter));
  const best = bestOf(
    snapshot,
    others.filter((voter) => objection(snapshot, voter).length === 0),
  );
  return (
    best ?? {
      reasons:
        reasons.length > 0
          ? reasons
          : [{ because: 'there is no other voter', remedy: 'a single server cannot be switched over' }],
    }
  );
};
