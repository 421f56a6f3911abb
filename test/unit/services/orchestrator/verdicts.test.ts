/** The judges, over what a real Orchestrator answered in trouble. */
import { describe, expect, it } from 'vitest';
import type { z } from 'zod';
import { known, lastKnown, type Reading, unknown } from '../../../../src/model/reading.ts';
import type { VotersEntry } from '../../../../src/model/roles.ts';
import {
  blockedSchema,
  globalRecoveriesSchema,
  instancesSchema,
  type RaftStatus,
  raftStatusSchema,
  recoveriesSchema,
} from '../../../../src/services/orchestrator/api.ts';
import {
  checkActive,
  checkApi,
  checkBlocked,
  checkEnabled,
  checkLeader,
  checkPeers,
  checkProcess,
  checkQuorum,
  checkTopology,
  checkVersion,
} from '../../../../src/services/orchestrator/verdicts.ts';
import { instant, member } from '../../../support/membership/build.ts';
import { unit } from '../../../support/membership/orchestrator.ts';
import { answerOf, type RecordedAnswer } from '../../../support/recordings/read.ts';

const seen = <T>(value: T): Reading<T> => known(value, instant(0));

const read = <T>(
  schema: z.ZodType<T>,
  name: string,
  path: string,
  fits?: (answer: RecordedAnswer) => boolean,
): Reading<T> => seen(schema.parse(answerOf(name, `/api/${path}`, fits).json));

const status = (name: string, fits: (s: RaftStatus) => boolean): Reading<RaftStatus> =>
  read(raftStatusSchema, name, 'raft-status', (a) => {
    const parsed = raftStatusSchema.safeParse(a.json);
    return parsed.success && fits(parsed.data);
  });

const local = (...numbers: readonly number[]): Reading<VotersEntry> =>
  seen({
    v: 1,
    number: 1,
    at: '',
    members: numbers.map((n) => ({ instance: `i-${n}`, address: `127.0.0.${n}` })),
  });

const short = (v: { readonly outcome: string; readonly found: string; readonly because: string }) =>
  `${v.outcome}: ${v.found}: ${v.because}`;

const healthy = status('raft-leader-killed', (s) => s.Leader !== '');
const lost = status('raft-quorum-lost', (s) => s.State === 'Candidate');
const losing = status('raft-quorum-lost', (s) => s.Healthy && !s.IsPartOfQuorum);
const removed = status('raft-remove-peer', (s) => s.Peers?.length === 1 && s.Healthy);
const alone = status('raft-self-only', (s) => s.State === 'Leader');

describe('quorum', () => {
  it('passes for a follower of a leader', () => {
    expect(short(checkQuorum(healthy))).toBe(
      'pass: IsPartOfQuorum true, Healthy true, Follower: raft reports this node in the quorum',
    );
  });

  it('fails when the others are gone', () => {
    expect(short(checkQuorum(lost))).toBe(
      'fail: IsPartOfQuorum false, Healthy false, Candidate: without quorum nothing is recovered',
    );
  });

  it('fails while raft-health still says healthy: just after the loss, and on a removed node', () => {
    expect(checkQuorum(losing).outcome).toBe('fail');
    expect(checkQuorum(removed).outcome).toBe('fail');
  });
});

describe('leader', () => {
  it('is named', () => {
    expect(short(checkLeader(healthy))).toBe('pass: 127.0.0.1:10008: this host follows');
    expect(short(checkLeader(alone))).toBe('pass: 127.0.0.1:10008: this host leads');
  });

  it('is missing although LeaderURI keeps the old address', () => {
    expect(lost.kind === 'known' && lost.value.LeaderURI).toBe('http://127.0.0.2:3000');
    expect(checkLeader(lost)).toMatchObject({ outcome: 'fail', found: 'none' });
  });
});

describe('peers', () => {
  it('equal the voters in any order', () => {
    expect(checkPeers(healthy, local(3, 1, 2), 10_008).outcome).toBe('pass');
  });

  it('are degraded when one is missing, or is not a voter', () => {
    expect(short(checkPeers(healthy, local(1, 2, 3, 4), 10_008))).toBe(
      'degraded: 127.0.0.1:10008, 127.0.0.2:10008, 127.0.0.3:10008: raft lacks 127.0.0.4:10008',
    );
    expect(checkPeers(healthy, local(1, 2), 10_008)).toMatchObject({
      outcome: 'degraded',
      because: 'raft has 127.0.0.3:10008, which no voter list names',
    });
  });

  it('fail on a node that elected itself, which says that it has quorum', () => {
    expect(checkQuorum(alone).outcome).toBe('pass');
    expect(short(checkPeers(alone, local(1, 2, 3), 10_008))).toBe(
      'fail: 127.0.0.1:10008: raft lacks 127.0.0.2:10008, 127.0.0.3:10008: with so few peers, this node could act without a majority',
    );
  });

  it('are unknown without the list of voters', () => {
    expect(checkPeers(healthy, unknown('throttled'), 10_008)).toMatchObject({
      outcome: 'unknown',
      because: 'throttled',
    });
  });
});

describe('topology', () => {
  const instances = read(instancesSchema, 'raft-endpoints', 'all-instances');
  const at = (...numbers: readonly number[]) =>
    seen(numbers.map((n) => member(n, { address: `127.0.0.${n}` })));

  it('passes when every member was polled', () => {
    expect(short(checkTopology(instances, at(1, 2, 3)))).toBe(
      'pass: 127.0.0.1:3306, 127.0.0.2:3306, 127.0.0.3:3306: Orchestrator has polled every member',
    );
  });

  it('names the member that is not discovered', () => {
    expect(checkTopology(instances, at(1, 2, 3, 4))).toMatchObject({
      outcome: 'degraded',
      because: 'not discovered: i-4 (127.0.0.4)',
    });
  });

  it('names the dead master that it still lists', () => {
    const masters = read(instancesSchema, 'hooks-dead-master', 'masters', (a) =>
      JSON.stringify(a.json).includes('"IsLastCheckValid":false'),
    );
    expect(checkTopology(masters, at(1))).toMatchObject({
      outcome: 'degraded',
      because: 'last poll failed: i-1 (127.0.0.1)',
    });
  });

  it('does not evaluate by an unknown list', () => {
    expect(checkTopology(instances, unknown('there is no member list')).outcome).toBe('unknown');
    expect(checkTopology(unknown('timed out'), at(1))).toMatchObject({
      outcome: 'unknown',
      found: 'could not be read',
    });
  });
});

describe('recoveries', () => {
  const disabled = (a: RecordedAnswer) => JSON.stringify(a.json).includes('disabled');

  it('are enabled, or somebody turned them off', () => {
    expect(
      checkEnabled(read(globalRecoveriesSchema, 'raft-endpoints', 'check-global-recoveries')).outcome,
    ).toBe('pass');
    const off = read(globalRecoveriesSchema, 'raft-endpoints', 'check-global-recoveries', disabled);
    expect(checkEnabled(off)).toMatchObject({
      outcome: 'degraded',
      found: 'disabled',
      because: 'somebody turned them off; a dead master would not be recovered',
    });
  });

  it('that ended are no running ones', () => {
    const ended = read(
      recoveriesSchema,
      'raft-endpoints',
      'audit-recovery',
      (a) => Array.isArray(a.json) && a.json.length > 0,
    );
    expect(short(checkActive(ended))).toBe('pass: none: 1 recoveries are on record, all ended');
  });

  it('without an end are running, until somebody acknowledges them', () => {
    const one = (extra: object) =>
      seen(
        recoveriesSchema.parse([
          {
            UID: 'u-1',
            AnalysisEntry: {
              AnalyzedInstanceKey: { Hostname: '127.0.0.1', Port: 3306 },
              Analysis: 'DeadMaster',
              ClusterDetails: { ClusterAlias: 'orders' },
            },
            SuccessorKey: { Hostname: '', Port: 0 },
            IsSuccessful: false,
            RecoveryStartTimestamp: '2026-11-21T03:23:25Z',
            RecoveryEndTimestamp: '',
            Acknowledged: false,
            ProcessingNodeToken: 'token-2',
            ...extra,
          },
        ]),
      );
    expect(short(checkActive(one({})))).toBe(
      'degraded: 1: DeadMaster of 127.0.0.1:3306: recovery u-1 has not ended',
    );
    expect(checkActive(one({ Acknowledged: true })).outcome).toBe('pass');
    // No agent would acknowledge one that a newer recovery of that server has replaced.
    const both = [one({ UID: 'u-2', Acknowledged: true }), one({})].flatMap((r) => lastKnown(r)?.value ?? []);
    expect(checkActive(seen(both)).outcome).toBe('pass');
    for (const RecoveryEndTimestamp of ['0000-00-00 00:00:00', '0001-01-01T00:00:00Z'])
      expect(checkActive(one({ RecoveryEndTimestamp })).outcome).toBe('degraded');
  });

  it('that are blocked are named with what blocks them', () => {
    const blocked = read(
      blockedSchema,
      'hooks-second-failover-within-block',
      'blocked-recoveries',
      (a) => Array.isArray(a.json) && a.json.length > 0,
    );
    expect(checkBlocked(blocked)).toMatchObject({
      outcome: 'degraded',
      found: 'DeadMaster of 127.0.0.2:3306',
      because: expect.stringMatching(/^recovery 1 blocks it/),
    });
    expect(checkBlocked(seen([])).outcome).toBe('pass');
  });
});

describe('process, API and version', () => {
  it('tell inactive, failed, missing and starting apart', () => {
    const outcome = (extra: Parameters<typeof unit>[0]) => short(checkProcess(seen(unit(extra))));
    expect(outcome({ restarts: 2 })).toBe('pass: active (running): running, restarted 2 times');
    expect(outcome({ active: 'activating', sub: 'auto-restart' })).toBe(
      'degraded: activating (auto-restart): still starting or reloading',
    );
    expect(outcome({ active: 'failed', sub: 'failed', result: 'exit-code' })).toBe(
      'fail: failed (failed): last result: exit-code',
    );
    expect(outcome({ load: 'not-found' })).toBe('fail: not-found: systemd cannot load the unit');
    expect(checkProcess(unknown('timed out')).outcome).toBe('unknown');
  });

  it('pass on any answer of the API, and are unknown without one', () => {
    expect(checkApi(unknown('401'), seen('3.2.6'))).toMatchObject({
      outcome: 'pass',
      found: 'version 3.2.6',
    });
    expect(checkApi(seen([]), unknown('500'))).toMatchObject({ outcome: 'pass', found: 'it answers' });
    expect(checkApi(unknown('refused'), unknown('raft-status answered 401'))).toMatchObject({
      outcome: 'unknown',
    });
  });

  it('know from which version on things were recorded', () => {
    const outcomes = ['3.2.6', '3.2.6-20', '4.30.1', '3.2.5', '3.1.9', '', 'unknown'].map(
      (v) => checkVersion(seen(v)).outcome,
    );
    expect(outcomes).toEqual(['pass', 'pass', 'pass', 'degraded', 'degraded', 'pass', 'pass']);
  });
});
