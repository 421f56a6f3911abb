/** Turns observations of Orchestrator into health verdicts. What could not be read is unknown, never a failure. Pure. */

import type { Member } from '../../model/membership.ts';
import type { Reading, Unknown } from '../../model/reading.ts';
import { acknowledgeRecovery, enableRecoveries, runCycle, settleRecovery } from '../../model/remedies.ts';
import type { VotersEntry } from '../../model/roles.ts';
import { nameOf, quorumOf } from '../../protocol/record/digest.ts';
import { type CheckVerdict, defineCheck } from '../common/check-verdict.ts';
import { withCrash } from '../common/verdicts.ts';
import { type BlockedRecovery, keyOf, type RaftStatus, type Recovery, type TopologyInstance } from './api.ts';
import type { Observed } from './observe.ts';
import { comparePeers, describePeers, differs } from './peers.ts';
import { withoutReplaced } from './replaced-recoveries.ts';
import { isSeenSince } from './stamps.ts';

type Say = ReturnType<typeof defineCheck>;

const unread = (say: Say, { because }: Unknown<unknown>): CheckVerdict =>
  say('unknown', 'could not be read', because);

const checkUnit = (unit: Observed['unit']): CheckVerdict => {
  const say = defineCheck(
    'process',
    'process',
    'orchestrator.service is active',
    'that it answers, or that it may recover anything',
  );
  if (unit.kind === 'unknown') return unread(say, unit);
  const { load, active, sub, restarts, result } = unit.value;
  if (load !== 'loaded') return say('fail', load, 'systemd cannot load the unit');
  const found = `${active} (${sub})`;
  if (active === 'active') return say('pass', found, `running, restarted ${restarts} times`);
  if (active === 'activating' || active === 'reloading')
    return say('degraded', found, 'still starting or reloading');
  const isStopped = active === 'inactive' && result === 'success';
  return say('fail', found, isStopped ? 'it was stopped, or has not been started' : `last result: ${result}`);
};

export const checkProcess = (unit: Observed['unit']): CheckVerdict => withCrash(checkUnit(unit), unit);

export const checkApi = (raft: Reading<unknown>, version: Reading<string>): CheckVerdict => {
  const say = defineCheck(
    'api',
    'listen',
    'the API answers with the password of the secret',
    'quorum: it answers 200 without one too',
  );
  if (version.kind === 'unknown' && raft.kind === 'unknown') return unread(say, version);
  const isNamed = version.kind === 'known' && version.value !== '';
  return say('pass', isNamed ? `version ${version.value}` : 'it answers', 'it answered in time');
};

export const checkQuorum = (raft: Reading<RaftStatus>): CheckVerdict => {
  const say = defineCheck('quorum', 'quorum', 'IsPartOfQuorum', 'that raft has the right peers');
  if (raft.kind === 'unknown') return unread(say, raft);
  const { IsPartOfQuorum, Healthy, State } = raft.value;
  const found = `IsPartOfQuorum ${IsPartOfQuorum}, Healthy ${Healthy}, ${State}`;
  if (IsPartOfQuorum && Healthy) return say('pass', found, 'raft reports this node in the quorum');
  return say('fail', found, 'without quorum nothing is recovered');
};

export const checkLeader = (raft: Reading<RaftStatus>): CheckVerdict => {
  const say = defineCheck('leader', 'quorum', 'a leader', 'that the leader sees the servers');
  if (raft.kind === 'unknown') return unread(say, raft);
  const { Leader, State } = raft.value;
  return Leader === ''
    ? say('fail', 'none', 'an election is running or there is no quorum (LeaderURI keeps the old address)')
    : say('pass', Leader, State === 'Leader' ? 'this host leads' : 'this host follows');
};

export const checkPeers = (
  raft: Reading<RaftStatus>,
  voters: Reading<VotersEntry>,
  port: number,
): CheckVerdict => {
  const wanted = voters.kind === 'known' ? voters.value.members.map((v) => `${v.address}:${port}`) : [];
  const expected = voters.kind === 'known' ? wanted.join(', ') : 'the voters of the role store';
  const say = defineCheck('peers', 'quorum', expected, 'that each of them runs');
  if (voters.kind === 'unknown') return unread(say, voters);
  if (raft.kind === 'unknown') return unread(say, raft);
  const peers = raft.value.Peers ?? [];
  const difference = comparePeers(wanted, peers, port);
  const found = peers.join(', ') || 'none';
  const because = describePeers(difference);
  if (peers.length < quorumOf(wanted.length))
    return say('fail', found, `${because}: with so few peers, this node could act without a majority`);
  return say(differs(difference) ? 'degraded' : 'pass', found, because);
};

/** Finds members whose server is missing from the topology, or whose last check failed. */
export const checkTopology = (
  instances: Reading<readonly TopologyInstance[]>,
  members: Reading<readonly Member[]>,
): CheckVerdict => {
  const expected = members.kind === 'known' ? members.value.map(nameOf).join(', ') : 'every member';
  const say = defineCheck('topology', 'member', expected, 'that they replicate from each other');
  if (members.kind === 'unknown') return unread(say, members);
  if (instances.kind === 'unknown') return unread(say, instances);
  const at = (m: Member) => instances.value.find((i) => i.Key.Hostname === m.address);
  const missing = members.value.filter((m) => at(m) === undefined);
  const dead = members.value.filter((m) => at(m)?.IsLastCheckValid === false);
  const found = instances.value.map(({ Key }) => keyOf(Key)).join(', ') || 'none';
  if (missing.length > 0) return say('degraded', found, `not discovered: ${missing.map(nameOf).join(', ')}`);
  if (dead.length > 0) return say('degraded', found, `last poll failed: ${dead.map(nameOf).join(', ')}`);
  return say('pass', found, 'Orchestrator has polled every member');
};

/** `pause`: describes the pause of the cluster while one is in force. */
export const checkEnabled = (enabled: Reading<boolean>, pause?: string): CheckVerdict => {
  const say = defineCheck(
    'recoveries',
    'quorum',
    'global recoveries enabled',
    'that a recovery would find a successor',
  );
  if (enabled.kind === 'unknown') return unread(say, enabled);
  if (!enabled.value) {
    const because = `${pause ?? 'somebody turned them off'}; a dead master would not be recovered`;
    return { ...say('degraded', 'disabled', because), remedy: enableRecoveries(pause !== undefined) };
  }
  return pause === undefined
    ? say('pass', 'enabled', 'a dead master would be recovered')
    : { ...say('degraded', 'enabled', `${pause}; not carried out yet`), remedy: runCycle };
};

const subjectOf = ({ AnalysisEntry }: Recovery): string =>
  `${AnalysisEntry.Analysis} of ${keyOf(AnalysisEntry.AnalyzedInstanceKey)}`;

/** Finds a recovery that has no end time and is not acknowledged. A takeover that returned an error never ends. */
export const checkActive = (recoveries: Reading<readonly Recovery[]>): CheckVerdict => {
  const say = defineCheck(
    'active-recovery',
    'quorum',
    'no recovery is running',
    'that the last one succeeded',
  );
  if (recoveries.kind === 'unknown') return unread(say, recoveries);
  const list = recoveries.value;
  const open = withoutReplaced(list).filter((r) => r.RecoveryEndTimestamp === '' && !r.Acknowledged);
  const [first] = open;
  if (first === undefined) return say('pass', 'none', `${list.length} recoveries are on record, all ended`);
  const verdict = say(
    'degraded',
    `${open.length}: ${subjectOf(first)}`,
    `recovery ${first.UID} has not ended`,
  );
  return { ...verdict, remedy: settleRecovery(first.UID) };
};

export const checkBlocked = (
  blocked: Reading<readonly BlockedRecovery[]>,
  recoveries: readonly Recovery[] = [],
): CheckVerdict => {
  const say = defineCheck(
    'blocked-recovery',
    'quorum',
    'no recovery is blocked',
    'that the next recovery will not be blocked: each one blocks the next of the same server',
  );
  if (blocked.kind === 'unknown') return unread(say, blocked);
  const [first] = blocked.value;
  if (first === undefined) return say('pass', 'none', 'nothing waits for an earlier recovery');
  const what = `${first.Analysis} of ${keyOf(first.FailedInstanceKey)}`;
  const because = `recovery ${first.BlockingRecoveryId} blocks it, unless it is the same recovery`;
  const blocker = recoveries.find(({ Id }) => Id === first.BlockingRecoveryId);
  return { ...say('degraded', what, because), ...(blocker && { remedy: settleRecovery(blocker.UID) }) };
};

/** Orchestrator's behaviour was recorded with 3.2.6. Later versions and their forks pass too. */
export const checkVersion = (version: Reading<string>): CheckVerdict => {
  const say = defineCheck('version', 'self', '3.2.6 or later, or unnamed', 'that a fork behaves alike');
  if (version.kind === 'unknown') return unread(say, version);
  const found = version.value;
  const [major = 0, minor = 0, patch = 0] = (/(\d+)\.(\d+)\.(\d+)/.exec(found)?.slice(1) ?? []).map(Number);
  if (major === 0) return say('pass', found || 'unnamed', 'this build does not say its version');
  return major * 10_000 + minor * 100 + patch >= 30_206
    ? say('pass', found, "the agent supports this version's API and hooks")
    : say('degraded', found, 'the agent was never tested with this version: update the package');
};

/** A failed recovery is reported until it is acknowledged, or a later epoch settles it. */
export const checkLast = (
  recoveries: Reading<readonly Recovery[]>,
  instances: Reading<readonly TopologyInstance[]>,
): CheckVerdict => {
  const say = defineCheck(
    'last-recovery',
    'quorum',
    'the newest recovery found a successor',
    'that the successor became writable',
  );
  if (recoveries.kind === 'unknown') return unread(say, recoveries);
  if (instances.kind === 'unknown') return unread(say, instances);
  const last = recoveries.value.find((r) => r.RecoveryEndTimestamp !== '');
  if (last === undefined) return say('pass', 'none', 'no recovery has ended yet');
  const { UID, AnalysisEntry, IsSuccessful, Acknowledged, RecoveryEndTimestamp: ended } = last;
  const failed = keyOf(AnalysisEntry.AnalyzedInstanceKey);
  const what = subjectOf(last);
  if (IsSuccessful) return say('pass', what, `recovery ${UID} found a successor`);
  const none = `recovery ${UID} found no successor`;
  if (Acknowledged) return say('pass', what, `${none}, and was acknowledged`);
  const remedy = acknowledgeRecovery(UID);
  if (instances.value.some((s) => keyOf(s.Key) === failed && s.IsLastCheckValid && isSeenSince(s, ended)))
    return { ...say('degraded', what, `${none}; ${failed} is back: acknowledge it`), remedy };
  const verdict = say('fail', what, `${none}: bring ${failed} back, or promote another server`);
  return { ...verdict, remedy: `${remedy} # Orchestrator then tries again` };
};
