/** Turns observations of Orchestrator into health verdicts. What could not be read is unknown, never a failure. Pure. */

import { nameOf, quorumOf } from '../../cluster/members/digest.ts';
import type { Member } from '../../model/membership.ts';
import { known, type Reading, unknown } from '../../model/reading.ts';
import { acknowledgeRecovery, enableRecoveries, runCycle, settleRecovery } from '../../model/remedies.ts';
import type { VotersEntry } from '../../model/roles.ts';
import type { Outcome, Verdict } from '../../model/verdict.ts';
import { withCrash } from '../common/verdicts.ts';
import type { BlockedRecovery, RaftStatus, Recovery, TopologyInstance } from './api.ts';
import type { Observed } from './observe.ts';
import { comparePeers, describePeers } from './peers.ts';
import { withoutReplaced } from './replaced-recoveries.ts';
import { isSeenSince } from './stamps.ts';

type Question = Pick<Verdict, 'check' | 'level' | 'expected' | 'doesNotProve'>;

type Evaluation = Pick<Verdict, 'outcome' | 'found' | 'because' | 'remedy'>;

export type Evaluated = Omit<Verdict, 'service' | 'durationMs'>;

/** Evaluates a reading. An unknown reading gives an unknown verdict. */
export const evaluate = <T>(
  question: Question,
  reading: Reading<T>,
  see: (value: T) => Evaluation,
): Evaluated =>
  reading.kind === 'known'
    ? { ...question, ...see(reading.value) }
    : { ...question, outcome: 'unknown', found: 'could not be read', because: reading.because };

/** Both answers, or the reason why one is missing. */
export const both = <A, B>(a: Reading<A>, b: Reading<B>): Reading<readonly [A, B]> => {
  if (a.kind === 'unknown') return unknown(a.because);
  return b.kind === 'unknown' ? unknown(b.because) : known([a.value, b.value], b.at);
};

export const say = (outcome: Outcome, found: string, because: string, remedy?: string): Evaluation => ({
  outcome,
  found,
  because,
  ...(remedy === undefined ? {} : { remedy }),
});

const checkUnit = (unit: Observed['unit']): Evaluated =>
  evaluate(
    {
      check: 'process',
      level: 'process',
      expected: 'orchestrator.service is active',
      doesNotProve: 'that it answers, or that it may recover anything',
    },
    unit,
    (u) => {
      const found = u.load === 'loaded' ? `${u.active} (${u.sub})` : u.load;
      if (u.load !== 'loaded') return say('fail', found, 'systemd cannot load the unit');
      if (u.active === 'active') return say('pass', found, `running, restarted ${u.restarts} times`);
      if (u.active === 'activating' || u.active === 'reloading')
        return say('degraded', found, 'still starting or reloading');
      const isStopped = u.active === 'inactive' && u.result === 'success';
      return say(
        'fail',
        found,
        isStopped ? 'it was stopped, or has not been started' : `last result: ${u.result}`,
      );
    },
  );

export const checkProcess = (unit: Observed['unit']): Evaluated => withCrash(checkUnit(unit), unit);

export const checkApi = (raft: Reading<unknown>, version: Reading<string>): Evaluated =>
  evaluate(
    {
      check: 'api',
      level: 'listen',
      expected: 'the API answers with the password of the secret',
      doesNotProve: 'quorum: it answers 200 without one too',
    },
    version.kind === 'known' ? version : raft.kind === 'known' ? { ...raft, value: '' } : version,
    (v) => say('pass', v === '' ? 'it answers' : `version ${v}`, 'it answered in time'),
  );

export const checkQuorum = (raft: Reading<RaftStatus>): Evaluated =>
  evaluate(
    {
      check: 'quorum',
      level: 'quorum',
      expected: 'IsPartOfQuorum',
      doesNotProve: 'that raft has the right peers',
    },
    raft,
    (s) => {
      const found = `IsPartOfQuorum ${s.IsPartOfQuorum}, Healthy ${s.Healthy}, ${s.State}`;
      if (s.IsPartOfQuorum && s.Healthy) return say('pass', found, 'raft reports this node in the quorum');
      return say('fail', found, 'without quorum nothing is recovered');
    },
  );

export const checkLeader = (raft: Reading<RaftStatus>): Evaluated =>
  evaluate(
    {
      check: 'leader',
      level: 'quorum',
      expected: 'a leader',
      doesNotProve: 'that the leader sees the servers',
    },
    raft,
    (s) =>
      s.Leader === ''
        ? say(
            'fail',
            'none',
            'an election is running or there is no quorum (LeaderURI keeps the old address)',
          )
        : say('pass', s.Leader, s.State === 'Leader' ? 'this host leads' : 'this host follows'),
  );

export const checkPeers = (
  raft: Reading<RaftStatus>,
  voters: Reading<VotersEntry>,
  port: number,
): Evaluated =>
  evaluate(
    {
      check: 'peers',
      level: 'quorum',
      expected:
        voters.kind === 'known'
          ? voters.value.members.map((v) => `${v.address}:${port}`).join(', ')
          : 'the voters of the role store',
      doesNotProve: 'that each of them runs',
    },
    both(voters, raft),
    ([entry, status]) => {
      const peers = status.Peers ?? [];
      const difference = comparePeers(
        entry.members.map((v) => v.address),
        peers,
        port,
      );
      const found = peers.length === 0 ? 'none' : peers.join(', ');
      if (peers.length < quorumOf(entry.members.length)) {
        return say(
          'fail',
          found,
          `${describePeers(difference)}: with so few peers, this node could act without a majority`,
        );
      }
      const same = difference.missing.length === 0 && difference.extra.length === 0;
      return say(same ? 'pass' : 'degraded', found, describePeers(difference));
    },
  );

/** Finds members whose server is missing from the topology, or whose last check failed. */
export const checkTopology = (
  instances: Reading<readonly TopologyInstance[]>,
  members: Reading<readonly Member[]>,
): Evaluated =>
  evaluate(
    {
      check: 'topology',
      level: 'member',
      expected: members.kind === 'known' ? members.value.map(nameOf).join(', ') : 'every member',
      doesNotProve: 'that they replicate from each other',
    },
    both(members, instances),
    ([wanted, list]) => {
      const at = (m: Member) => list.find((i) => i.Key.Hostname === m.address);
      const missing = wanted.filter((m) => at(m) === undefined);
      const dead = wanted.filter((m) => at(m)?.IsLastCheckValid === false);
      const found = list.map((i) => `${i.Key.Hostname}:${i.Key.Port}`).join(', ') || 'none';
      if (missing.length > 0)
        return say('degraded', found, `not discovered: ${missing.map(nameOf).join(', ')}`);
      if (dead.length > 0) return say('degraded', found, `last poll failed: ${dead.map(nameOf).join(', ')}`);
      return say('pass', found, 'Orchestrator has polled every member');
    },
  );

/** `pause`: describes the pause of the cluster while one is in force. */
export const checkEnabled = (enabled: Reading<boolean>, pause?: string): Evaluated =>
  evaluate(
    {
      check: 'recoveries',
      level: 'quorum',
      expected: 'global recoveries enabled',
      doesNotProve: 'that a recovery would find a successor',
    },
    enabled,
    (on) => {
      if (!on) {
        const who = pause ?? 'somebody turned them off';
        return say(
          'degraded',
          'disabled',
          `${who}; a dead master would not be recovered`,
          enableRecoveries(pause !== undefined),
        );
      }
      return pause === undefined
        ? say('pass', 'enabled', 'a dead master would be recovered')
        : say('degraded', 'enabled', `${pause}; not carried out yet`, runCycle);
    },
  );

export const keyOf = (key: { readonly Hostname: string; readonly Port: number }): string =>
  `${key.Hostname}:${key.Port}`;

/** Finds a recovery that has no end time and is not acknowledged. A takeover that returned an error never ends. */
export const checkActive = (recoveries: Reading<readonly Recovery[]>): Evaluated =>
  evaluate(
    {
      check: 'active-recovery',
      level: 'quorum',
      expected: 'no recovery is running',
      doesNotProve: 'that the last one succeeded',
    },
    recoveries,
    (list) => {
      const open = withoutReplaced(list).filter((r) => r.RecoveryEndTimestamp === '' && !r.Acknowledged);
      const first = open[0];
      if (first === undefined)
        return say('pass', 'none', `${list.length} recoveries are on record, all ended`);
      const what = `${first.AnalysisEntry.Analysis} of ${keyOf(first.AnalysisEntry.AnalyzedInstanceKey)}`;
      return say(
        'degraded',
        `${open.length}: ${what}`,
        `recovery ${first.UID} has not ended`,
        settleRecovery(first.UID),
      );
    },
  );

export const checkBlocked = (
  blocked: Reading<readonly BlockedRecovery[]>,
  recoveries: readonly Recovery[] = [],
): Evaluated =>
  evaluate(
    {
      check: 'blocked-recovery',
      level: 'quorum',
      expected: 'no recovery is blocked',
      doesNotProve: 'that the next recovery will not be blocked: each one blocks the next of the same server',
    },
    blocked,
    (list) => {
      const first = list[0];
      if (first === undefined) return say('pass', 'none', 'nothing waits for an earlier recovery');
      const what = `${first.Analysis} of ${keyOf(first.FailedInstanceKey)}`;
      const blocker = recoveries.find(({ Id }) => Id === first.BlockingRecoveryId);
      return say(
        'degraded',
        what,
        `recovery ${first.BlockingRecoveryId} blocks it, unless it is the same recovery`,
        blocker && settleRecovery(blocker.UID),
      );
    },
  );

/** Orchestrator's behaviour was recorded with 3.2.6. Later versions and their forks pass too. */
export const checkVersion = (version: Reading<string>): Evaluated =>
  evaluate(
    {
      check: 'version',
      level: 'self',
      expected: '3.2.6 or later, or unnamed',
      doesNotProve: 'that a fork behaves alike',
    },
    version,
    (v) => {
      const [major = 0, minor = 0, patch = 0] = (/(\d+)\.(\d+)\.(\d+)/.exec(v)?.slice(1) ?? []).map(Number);
      if (major === 0) return say('pass', v === '' ? 'unnamed' : v, 'this build does not say its version');
      const recent = major * 10_000 + minor * 100 + patch >= 30_206;
      return recent
        ? say('pass', v, "the agent supports this version's API and hooks")
        : say('degraded', v, 'the agent was never tested with this version: update the package');
    },
  );

/** A failed recovery is reported until it is acknowledged, or a later epoch settles it. */
export const checkLast = (
  recoveries: Reading<readonly Recovery[]>,
  instances: Reading<readonly TopologyInstance[]>,
): Evaluated =>
  evaluate(
    {
      check: 'last-recovery',
      level: 'quorum',
      expected: 'the newest recovery found a successor',
      doesNotProve: 'that the successor became writable',
    },
    both(recoveries, instances),
    ([list, servers]) => {
      const last = list.find((r) => r.RecoveryEndTimestamp !== '');
      if (last === undefined) return say('pass', 'none', 'no recovery has ended yet');
      const { UID, AnalysisEntry, IsSuccessful, Acknowledged, RecoveryEndTimestamp: ended } = last;
      const failed = keyOf(AnalysisEntry.AnalyzedInstanceKey);
      const what = `${AnalysisEntry.Analysis} of ${failed}`;
      if (IsSuccessful) return say('pass', what, `recovery ${UID} found a successor`);
      if (Acknowledged) return say('pass', what, `recovery ${UID} found no successor, and was acknowledged`);
      const isBack = servers.some(
        (s) => keyOf(s.Key) === failed && s.IsLastCheckValid && isSeenSince(s, ended),
      );
      return isBack
        ? say(
            'degraded',
            what,
            `recovery ${UID} found no successor; ${failed} is back: acknowledge it`,
            acknowledgeRecovery(UID),
          )
        : say(
            'fail',
            what,
            `recovery ${UID} found no successor: bring ${failed} back, or promote another server`,
            `${acknowledgeRecovery(UID)} # Orchestrator then tries again`,
          );
    },
  );
