/** Read replicas: i-1 to i-3 vote, i-4 and i-5 do not. i-2 was the primary, and i-1 has succeeded it with 0-2-9. */
import { describe, expect, it } from 'vitest';
import { checkRules } from '../../../../src/config/rules.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { decideMembers } from '../../../../src/operations/members/decide.ts';
import { withdrawalMs } from '../../../../src/services/common/replication/delay-choice.ts';
import { lackingMembers } from '../../../../src/services/mysql/backup/lacking.ts';
import { seedFrom } from '../../../../src/services/mysql/datadir/desired/seed.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import type { ReplicationState } from '../../../../src/services/mysql/observed.ts';
import { withoutDelay } from '../../../../src/services/mysql/readers/delay.ts';
import { roleWants } from '../../../../src/services/mysql/replication/desired/role-stage.ts';
import { lagVerdict } from '../../../../src/services/mysql/verdicts.ts';
import * as by from '../../../support/builders/mysql.ts';
import {
  inputOf,
  replicating,
  statementsOf,
  stateWith,
  told,
} from '../../../support/builders/mysql-stages.ts';
import { failedOver, opened } from '../../../support/builders/rejoin.ts';

const all = ['i-1', 'i-2', 'i-3', 'i-4', 'i-5'];
const plain = inputOf();
const cluster = {
  ...plain.config.cluster,
  expected: 3,
  readReplicas: true,
  replicaDelayMs: 3_600_000,
} as const;
const input = { ...plain, config: { ...plain.config, cluster } };
const current = '0-1-20,0-2-9';

interface Case {
  readonly members?: readonly string[];
  readonly desired?: number;
  readonly record?: RoleRecord;
  readonly notes?: Facts['state']['notes'];
  /** What i-4 publishes besides. */
  readonly other?: JsonObject | 'silent';
  readonly executed?: string;
  readonly replication?: Partial<ReplicationState>;
  /** What precedes the primary's binary logs. */
  readonly gone?: string;
}

const peerOf = (id: string, more: JsonObject = {}) => {
  const role =
    id === 'i-1' ? { readOnly: false } : { readOnly: true, replicatesFrom: '10.0.0.1', lagSeconds: 0 };
  return by.peer(
    id,
    { acknowledged: 2, voters: 1 },
    { dialect: 'mariadb', executed: current, blank: false, ...role, ...more },
  );
};

const factsOf = ({ members = all, desired = 5, record = failedOver(), notes = {}, other }: Case): Facts =>
  by.facts('i-5', {
    roles: known(record, by.now),
    members: known({ ...by.members(members), desired }, by.now),
    peers: [...by.ids.map((id) => peerOf(id)), other === 'silent' ? by.silent('i-4') : peerOf('i-4', other)],
    state: stateWith({ acknowledged: { incarnation: 'inc-1', epoch: 2, voters: 1 }, notes }),
  });

const observedOf = ({ executed = current, replication, gone }: Case) => ({
  ...by.observed('i-5', {
    server: by.server('i-5', { blank: false, executed, replication: replicating(replication) }),
  }),
  ...(gone !== undefined && { reach: known({ gone, executed: current, expiry: 0, logBytes: 0 }, by.now) }),
});

const wants = (one: Case) => roleWants(input, factsOf(one), observedOf(one));
const steps = (one: Case) => told(wants(one)).map((line) => line.replace(/^mysql\/role\/[\w.]+\//, ''));
const change = (one: Case) => statementsOf(wants(one), 'follow').join('; ');
const chosen = (agoMs = withdrawalMs) => ({
  'mysql.delay': { server: by.serverOf('i-5'), since: by.now.wall - agoMs },
});
const delayed = { notes: chosen(), replication: { delaySeconds: 3_600 } };

describe('the delayed replica', () => {
  it('is chosen, and gets its delay only when it has lost its clients', () => {
    expect(steps({})).toEqual(['delayed', 'following']);
    expect(steps({ notes: chosen(withdrawalMs - 1) })).toEqual(['following']);
    expect(steps({ notes: chosen() }).slice(0, 3)).toEqual(['disconnect', 'renewal', 'follow']);
    expect(change({ notes: chosen() })).toContain('MASTER_DELAY=3600');
  });

  it.each<[string, Case]>([
    ['another is delayed', { other: { delaySeconds: 3_600 } }],
    ['another may be', { other: 'silent' }],
    ['a voter is missing', { members: ['i-1', 'i-2', 'i-5'] }],
    ['it only replaces a voter', { desired: 3 }],
    ['it has not caught up', { replication: { lagSeconds: 100 } }],
  ])('is not chosen while %s', (_, one) => expect(steps(one)).toEqual(['following']));

  it('keeps its delay while a lost voter is replaced', () => {
    expect(steps({ ...delayed, members: ['i-1', 'i-2', 'i-5'], desired: 4 })).toEqual(['following']);
  });

  it.each<[string, Case]>([
    ['the group has shrunk to its voters', { members: ['i-1', 'i-2', 'i-5'], desired: 3 }],
    ['another was delayed earlier', { other: { delayedSince: 0 } }],
  ])('gives the delay up when %s', (_, one) => {
    expect(change({ ...delayed, ...one })).toContain('MASTER_DELAY=0');
    expect(steps({ notes: chosen(), ...one })).toContain('undelayed');
  });

  it('gives it up when the options are removed', () => {
    const list = roleWants(plain, factsOf(delayed), observedOf(delayed));
    expect(statementsOf(list, 'follow').join()).toContain('MASTER_DELAY=0');
  });

  it('takes a new password at once, and holds up no rotation', () => {
    const one = { ...delayed, notes: { ...chosen(), 'mysql.following': { epoch: 2, credential: 'old' } } };
    expect(change(one)).toContain('MASTER_DELAY=3600');
    expect(mysqlProfile.publish(input, observedOf(one), factsOf(one))).toMatchObject({ keysPending: false });
  });

  it('lags only by what is beyond its delay', () => {
    const role = { kind: 'replica', epoch: 2, address: '10.0.0.1' } as const;
    const outcomeAt = (lagSeconds: number) =>
      lagVerdict(withoutDelay(observedOf({ replication: { delaySeconds: 3_600, lagSeconds } }).server), role)
        .outcome;
    expect([3_630, 3_631].map(outcomeAt)).toEqual(['pass', 'degraded']);
  });

  it('gives no copy, and has binary logs kept for it, even while it reports no lag', () => {
    const facts = factsOf({ other: { delaySeconds: 3_600, givesCopies: true } });
    const empty = { ...observedOf({}), source: known('cut' as const, by.now) };
    expect(seedFrom(facts, empty, 'mysql', 0, { cluster: 'orders', incarnation: 'inc-1' }).kind).toBe('wait');
    expect(lackingMembers(input, facts, {})['i-4']).toBe(by.now.wall - 3_600_000);
  });
});

describe('after a failover', () => {
  const notes = { 'mysql.following': { epoch: 1 } };
  const left = { host: '10.0.0.2', io: 'connecting', retrieved: '0-2-10' } as const;
  const stopped = { ...left, io: 'stopped', sql: 'stopped' } as const;
  const reader = { notes, other: { delaySeconds: 3_600 } };

  it('a read replica that has received too much is stopped, and turns if it has not applied that', () => {
    expect(steps({ ...reader, executed: '0-2-9', replication: left }).slice(0, 2)).toEqual([
      'renewal',
      'stop-ahead',
    ]);
    expect(change({ ...reader, executed: '0-2-9', replication: stopped })).toContain(
      "MASTER_HOST='10.0.0.1'",
    );
  });

  it.each<[string, Case, RegExp]>([
    ['repairs itself', {}, /^wait until its errant transactions are saved/],
    [
      'is left to a person if a client may have had an OK',
      { record: failedOver({ opened: [opened(1), opened(2)] }) },
      /^refuse/,
    ],
    ['is left to a person if somebody wrote on it', { executed: '0-2-10,0-5-11' }, /^refuse/],
  ])('one that has applied it %s', (_, one, last) => {
    expect(steps({ ...reader, executed: '0-2-10', replication: stopped, ...one }).at(-1)).toMatch(last);
  });

  const behind = {
    notes: { ...notes, ...chosen() },
    executed: '0-2-3',
    replication: { ...left, retrieved: '0-2-9', delaySeconds: 3_600 },
  };

  it("the delayed one keeps its relay log until the primary's binary logs reach back to it", () => {
    expect(steps({ ...behind, gone: '0-2-4' })).toEqual([
      'wait until the binary logs of i-1 reach back to this server',
    ]);
    expect(change({ ...behind, gone: '0-2-3' })).toMatch(/MASTER_DELAY=3600.*MASTER_HOST='10.0.0.1'/);
  });

  it('it stays stopped if an operator stopped it, but not if the agent did', () => {
    const one = { ...behind, replication: { ...behind.replication, ...stopped } };
    expect(steps(one)).toEqual(['wait until its applier is started']);
    expect(steps({ ...one, notes: { ...one.notes, 'mysql.renewal': { epoch: 2 } } })).toContain('follow');
  });
});

it.each([
  ['the read replica in the zone without a voter', {}, 'i-5'],
  ['another if that one is delayed', { delaySeconds: 3_600 }, 'i-4'],
])('a free vote goes to %s', (_, more, instance) => {
  const list = by.members(['i-1', 'i-2', 'i-4', 'i-5']);
  const passive = { passive: 'it is a read replica' };
  const decided = decideMembers({
    at: by.now,
    cluster: 'orders',
    incarnation: 'inc-1',
    expected: 3,
    writer: '10.0.0.1',
    following: [],
    self: { instance: 'i-1', address: '10.0.0.1' },
    acknowledged: { epoch: 2, voters: 1 },
    record: failedOver({ voters: [by.votersEntry(['i-1', 'i-2'])] }),
    members: known(
      { ...list, members: list.members.map((m, i) => ({ ...m, zone: 'abac'.charAt(i) })) },
      by.now,
    ),
    peers: [peerOf('i-2'), peerOf('i-4', passive), peerOf('i-5', { ...passive, ...more })],
  });
  expect(decided).toMatchObject({ kind: 'add', voter: { instance } });
});

it.each([
  [{ read_replicas: true }, 'mysql', /cluster.expected/],
  [{ read_replicas: true, expected: 3 }, 'zookeeper', /profile mysql/],
  [{ delayed_replica: '1h', expected: 3 }, 'mysql', /read_replicas: true/],
  [{ read_replicas: true, expected: 3, provider: 'static', incarnation: 'a', members: all }, 'mysql', /^$/],
])('validates %j for %s', (section, profile, message) => {
  const found = checkRules({ cluster: section, services: { one: { profile } } }, {}, true);
  expect(found.map((finding) => finding.message).join()).toMatch(message);
});

it('a read replica stops acknowledging, also with durability: semi-sync', () => {
  const semiSync = {
    active: false,
    waitsForever: false,
    acks: 1,
    replicas: 0,
    unacknowledged: 0,
    replica: true,
    acknowledges: true,
    relayMarks: [],
  };
  const server = by.server('i-5', { blank: false, executed: current, replication: replicating(), semiSync });
  const { options } = inputOf({ durability: 'semi-sync' });
  const record = { ...failedOver(), writers: failedOver().writers.map(({ lossless: _, ...claim }) => claim) };
  const list = roleWants({ ...input, options }, factsOf({ record }), by.observed('i-5', { server }));
  expect(statementsOf(list, 'acknowledge').join()).toMatch(/rpl_semi_sync_slave_enabled ?= ?(OFF|0)/);
});
