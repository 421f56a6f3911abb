/** Whether a replica may give its data up: each reason against it, with its remedy. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { rebuild } from '../../../../../src/services/mysql/datadir/rebuild.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, replicating, stateWith } from '../../../../support/builders/mysql-stages.ts';
import { cluster, errant, telling, well } from '../../../../support/builders/rebuild.ts';
import { arbiter, recovery } from '../../../../support/builders/role.ts';

const decide = (facts: Facts = cluster(), observed: Observed = errant()) =>
  rebuild(inputOf(), facts, observed).decision;

const against = (facts: Facts, observed?: Observed): readonly string[] => {
  const decision = decide(facts, observed);
  if (decision.kind === 'unknown') return [`unknown: ${decision.because}`];
  return decision.kind === 'refuse' ? decision.reasons.map(({ because }) => because) : [decision.kind];
};

describe('a replica with transactions that the primary lacks', () => {
  it('may be rebuilt, and the plan names the transactions and the donor', () => {
    expect(decide()).toMatchObject({
      kind: 'plan',
      server: by.serverOf('i-2'),
      datadir: '/var/lib/mysql',
      writer: { instance: 'i-1', address: '10.0.0.1' },
      from: { instance: 'i-3' },
      errant: ['0-2-10'],
      show: expect.stringContaining('--start-position=0-2-9 --stop-position=0-2-10'),
    });
  });

  it('needs no donor where the primary has all its binary logs', () => {
    const peers = [telling('i-1', { givesCopies: false }), telling('i-3', { givesCopies: false })];
    const decision = decide(cluster({ peers }), errant({ source: known('whole', by.now) }));
    expect(decision).toMatchObject({ kind: 'plan' });
    expect(decision).not.toHaveProperty('from');
  });

  it('says since when they were seen, also while the server does not answer', () => {
    const state = stateWith({ notes: { 'mysql.errant': { gtids: ['0-2-10'], since: 5 } } });
    expect(decide(cluster({ state }))).toMatchObject({ errant: ['0-2-10'], since: 5 });
    const down = errant({ server: unknown('mariadb.service is failed') });
    expect(decide(cluster({ state }), down)).toMatchObject({ errant: ['0-2-10'], since: 5 });
    expect(decide(cluster(), down)).not.toHaveProperty('errant');
  });
});

it('a healthy replica needs no rebuild', () => {
  expect(decide(cluster(), well())).toMatchObject({ kind: 'well', plan: { errant: [] } });
});

describe('what the primary made itself', () => {
  const having = (io: 'running' | 'stopped') =>
    errant({
      server: known(
        by.server('i-2', { blank: false, executed: '0-1-12', replication: replicating({ io }) }),
        by.now,
      ),
    });

  it('and lost is reported as errant by a replica that it refused', () => {
    expect(decide(cluster(), having('stopped'))).toMatchObject({
      kind: 'plan',
      errant: [expect.stringContaining('0-1-12')],
    });
  });

  it("is no loss while the replica streams: the primary's report is only older", () => {
    expect(decide(cluster(), having('running'))).toMatchObject({ kind: 'well', plan: { errant: [] } });
  });
});

it("takes the size of the copy from the donor's agent", () => {
  const peers = [telling('i-1', { dataBytes: 5 }), telling('i-3', { dataBytes: 7 })];
  expect(decide(cluster({ peers }))).toMatchObject({ from: { instance: 'i-3' }, comingBytes: 7 });
  expect(decide(cluster({ peers }), errant({ source: known('whole', by.now) }))).toMatchObject({
    comingBytes: 5,
  });
});

describe('old data', () => {
  const isWhole = (facts: Facts, observed: Observed) => rebuild(inputOf(), facts, observed).whole;
  const writes = known(
    by.record({ writers: [by.writerEntry(1, 'i-2')], opened: [by.openedEntry(1)] }),
    by.now,
  );
  const open = errant({ server: known(by.server('i-2', { readOnly: false, blank: false }), by.now) });

  it('is not needed on the writable primary, or on a healthy replica', () => {
    expect(isWhole(cluster({ roles: writes }), open)).toBe(true);
    // Also where a rebuild would be refused.
    const peers = [telling('i-1'), telling('i-3', { replicatesFrom: '10.0.0.2' })];
    expect(isWhole(cluster({ peers }), well())).toBe(true);
  });

  it('may be all that any other server has', () => {
    expect(isWhole(cluster({ roles: writes }), errant())).toBe(false);
    expect(isWhole(cluster(), errant())).toBe(false);
  });
});

describe('it is refused', () => {
  const epoch = (instance: string, opened = [by.openedEntry(1)]) =>
    known(by.record({ writers: [by.writerEntry(1, instance)], opened }), by.now);
  const pause = { reason: 'disks', by: 'ann', since: 0 };
  const clusterPause = {
    v: 1 as const,
    number: 1,
    until: '2026-01-01T01:00:00.000Z',
    by: 'ann',
    instance: 'i-3',
    reason: 'disks',
    at: '2026-01-01T00:00:00.000Z',
  };
  const cases: [string, Partial<Facts>, string, Partial<Observed>?][] = [
    ['to the writer', { roles: epoch('i-2') }, 'this host holds epoch 1: it is the primary'],
    [
      'to a server that is open',
      {},
      'this server is writable, or about to be',
      { server: known(by.server('i-2', { readOnly: false }), by.now) },
    ],
    [
      'on a lease',
      { lease: { kind: 'held', epoch: 1, start: 's', end: 1, because: 'all' } },
      'this server is writable, or about to be',
    ],
    ['while the agent is paused', { state: stateWith({ pause }) }, 'the agent of this host is paused'],
    [
      'while the cluster is paused',
      {
        roles: known(
          by.record({
            writers: [by.writerEntry(1, 'i-1')],
            opened: [by.openedEntry(1)],
            pauses: [clusterPause],
          }),
          by.now,
        ),
      },
      'the cluster is paused by ann on i-3 until 2026-01-01T01:00:00.000Z: disks',
    ],
    [
      'before an epoch is open',
      { roles: epoch('i-1', []) },
      'epoch 1 is not active yet: the primary is changing',
    ],
    [
      'when others know a higher epoch',
      {
        peers: [
          telling('i-1'),
          { ...telling('i-3'), status: by.peerStatus('i-3', { acknowledged: 2 }, { blank: false }) },
        ],
      },
      'epoch 2 is not active yet: the primary is changing',
    ],
    [
      'while a recovery names somebody',
      { arbiter: arbiter([recovery('u9', 'i-1', 'i-2')]) },
      'recovery u9 of 10.0.0.1 is not settled',
    ],
    [
      'while a recovery runs',
      { arbiter: arbiter([recovery('u9', 'i-1')]) },
      'recovery u9 of 10.0.0.1 is not settled',
    ],
    [
      'while it is promoted',
      { promotion: { epoch: 1, givesUp: [] } },
      'an operator is promoting this server',
    ],
    [
      'after a switchover that failed',
      { failedSwitchover: 1 },
      'a switchover has just failed, and is being undone',
    ],
    [
      'while the primary is closed',
      { peers: [telling('i-1', { readOnly: true }), telling('i-3')] },
      'the primary i-1 (10.0.0.1) is read-only or unreachable',
    ],
    [
      'when another voter has no data either',
      { peers: [telling('i-1'), telling('i-3', { blank: true })] },
      '2 of the other voters must have data meanwhile, and i-3 (10.0.0.3) has none or does not answer',
    ],
    [
      'while nobody else receives what is written',
      { peers: [telling('i-1'), telling('i-3', { lagSeconds: null })] },
      'this server receives what i-1 (10.0.0.1) writes, and no other replica is caught up: the newest rows may be on no other replica',
      {
        server: known(by.server('i-2', { replication: replicating({ sql: 'stopped' }) }), by.now),
        source: known('whole', by.now),
      },
    ],
    [
      'while another one is about to be rebuilt',
      { peers: [telling('i-1'), telling('i-3', { rebuilds: true })] },
      'i-3 (10.0.0.3) is about to be rebuilt',
    ],
    [
      'while somebody replicates from it',
      { peers: [telling('i-1'), telling('i-3', { replicatesFrom: '10.0.0.2' })] },
      'i-3 (10.0.0.3) replicates from this server',
    ],
    [
      'while nobody gives its data',
      { peers: [telling('i-1', { givesCopies: false }), telling('i-3', { givesCopies: false })] },
      'no source for the data is available now: the binary logs of i-1 no longer reach back to the first transaction, and no other host has both a reachable server and the package mariadb-backup',
    ],
    [
      'to data of another cluster',
      {},
      "/var/lib/mysql holds no data with this cluster's marker",
      { datadir: known(by.marked('i-2', { incarnation: 'inc-0' }), by.now) },
    ],
    ['while the record is not read', { roles: unknown('throttled') }, 'unknown: the role store: throttled'],
  ];
  it.each(cases)('%s', (_, facts, because, observed = {}) => {
    expect(against(cluster(facts), errant(observed))).toEqual([because]);
  });

  it('with everything at once', () => {
    const peers = [telling('i-1', { readOnly: true }), by.silent('i-3')];
    expect(against(cluster({ peers, state: stateWith({ pause }) }))).toEqual([
      'the agent of this host is paused',
      'the primary i-1 (10.0.0.1) is read-only or unreachable',
      '2 of the other voters must have data meanwhile, and i-3 (10.0.0.3) has none or does not answer',
    ]);
  });
});

it('of two voters the other one is enough', () => {
  const voters = [by.votersEntry(['i-1', 'i-2'])];
  const roles = known(
    by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)], voters }),
    by.now,
  );
  expect(decide(cluster({ roles, peers: [telling('i-1')] }))).toMatchObject({
    kind: 'plan',
    from: { instance: 'i-1' },
  });
});

it('an Orchestrator that does not answer holds up no rebuild', () => {
  expect(decide(cluster({ arbiter: unknown('it is down') }))).toMatchObject({ kind: 'plan' });
});
