/** What a host of a lossless cluster does with its server: acknowledging, witnessing, draining, opening. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known } from '../../../../../src/model/reading.ts';
import type { SemiSyncState } from '../../../../../src/services/mysql/observed.ts';
import { holdStages } from '../../../../../src/services/mysql/replication/desired/hold.ts';
import { originOfData } from '../../../../../src/services/mysql/replication/durability.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { noted, replica } from '../../../../support/builders/mysql-follow.ts';
import {
  closeStageOf,
  contentOf,
  inputOf,
  living,
  roleWants,
  statementsOf,
  stateWith,
  stepOf,
  told,
} from '../../../../support/builders/mysql-stages.ts';
import { arbiter, recovery } from '../../../../support/builders/role.ts';

const first = by.writerEntry(1, 'i-1', { lossless: { acks: 1 }, origin: { defaults: 1, adopted: false } });
const roles = known(by.record({ writers: [first], opened: [by.openedEntry(1)] }), by.now);

const semiSync = (more: Partial<SemiSyncState> = {}): SemiSyncState => ({
  active: false,
  waitsForever: false,
  acks: 1,
  replicas: 0,
  unacknowledged: 0,
  replica: true,
  acknowledges: true,
  relayMarks: ['mark'],
  ...more,
});

const ours = (note: JsonObject): JsonObject => ({ incarnation: 'inc-1', epoch: 1, ...note });
const witness = { 'mysql.witness': ours({ voters: 1, marks: ['mark'], needs: '0-1-5' }) };
const following = (notes = {}, more: Partial<Facts> = {}): Facts =>
  living('i-2', { roles, state: noted({}, notes), ...more });
const untilWitness = 'wait until this replica has received all that the primary had';

describe('a replica', () => {
  const silent = { semiSync: semiSync({ replica: false, acknowledges: false }) };

  it('that votes acknowledges, and reconnects for that', () => {
    const statements = statementsOf(roleWants(following(), replica({}, silent)), 'acknowledge');
    expect(statements.join(';')).toMatch(
      /STOP SLAVE IO_THREAD.*SET GLOBAL rpl_semi_sync_slave_enabled = 1.*START SLAVE IO_THREAD/,
    );
  });

  it.each(['running', 'connecting'] as const)(
    'that is muted restarts a %s receiver which has missed the setting',
    (io) => {
      const set = {
        number: 1,
        voters: 1,
        muted: ['i-2'],
        unconfirmed: ['i-2'],
        leaving: [],
        needs: '',
        out: [],
      };
      const wantsOf = (acknowledges: boolean) =>
        roleWants(
          following({ 'mysql.in-sync': ours(set) }, { peers: [by.silent('i-1')] }),
          replica({ io }, { semiSync: semiSync({ replica: false, acknowledges }) }),
        );
      expect(statementsOf(wantsOf(true), 'acknowledge').join(';')).toMatch(
        /STOP SLAVE IO_THREAD.*_enabled = 0.*START SLAVE IO_THREAD/,
      );
      expect(told(wantsOf(false)).join()).not.toContain('acknowledge');
    },
  );

  it('acknowledges during a pause too', () => {
    expect(stepOf(roleWants(following(), replica({}, silent)), 'acknowledge').evenPaused).toBe(true);
  });

  it("leaves a person's setting alone during a pause, unless the epoch is lossless", () => {
    const wants = roleWants(living('i-2', { state: noted({}) }), replica({}, { semiSync: semiSync() }));
    expect(stepOf(wants, 'acknowledge').evenPaused).toBeUndefined();
  });

  it('does not reconnect beside a stopped applier: that would drop its relay log', () => {
    const statements = statementsOf(
      roleWants(following(), replica({ sql: 'stopped' }, silent)),
      'acknowledge',
    );
    expect(statements.join()).not.toContain('IO_THREAD');
  });

  it('goes on acknowledging while the epoch is lossless, whatever its own option says', () => {
    const wants = roleWants(following(witness), replica({}, { semiSync: semiSync() }), {
      durability: 'async',
    });
    expect(told(wants)).toEqual([]);
  });

  it('notes what the primary has, and has not converged until it has received that', () => {
    const seen = { ...replica({}, { semiSync: semiSync() }), primaryHas: known('0-1-9', by.now) };
    expect(stepOf(roleWants(following(), seen), 'witness')).toMatchObject({
      notes: { 'mysql.witness': ours({ voters: 1, marks: ['mark'], needs: '0-1-9' }) },
    });
    const behind = { 'mysql.witness': { ...witness['mysql.witness'], needs: '0-1-9' } };
    const having = (retrieved: string) =>
      told(roleWants(following(behind), replica({ retrieved }, { semiSync: semiSync() })));
    expect([having('0-1-8'), having('0-1-9')]).toEqual([[untilWitness], []]);
  });

  it('is no witness once its relay log may have been dropped', () => {
    const restarted = replica({}, { semiSync: semiSync({ relayMarks: ['another'] }) });
    expect(told(roleWants(following(witness), restarted))).toEqual([untilWitness]);
  });
});

describe('a witness whose replication is set up again', () => {
  const peers = [by.peer('i-1', { acknowledged: 1, voters: 1 }, { executed: '0-1-9', readOnly: false })];
  const facts = following({ ...witness, 'mysql.renewal': { epoch: 1 } }, { peers });
  const wants = (replication = {}, relayMarks = ['mark']) =>
    roleWants(
      facts,
      replica(
        { io: 'stopped', received: 'applied', ...replication },
        { semiSync: semiSync({ relayMarks, marksAfterSetUp: ['next'] }) },
      ),
    );
  const kept = 'mysql/role/state.note/still-witness';

  it('stays one without asking the primary', () => {
    expect(told(wants()).slice(0, 2)).toEqual(['mysql/role/sql.run/follow', kept]);
    expect(stepOf(wants(), 'still-witness')).toMatchObject({
      notes: { 'mysql.witness': { ...witness['mysql.witness'], marks: ['next'] } },
    });
  });

  it('does not if its relay log is unapplied, damaged or was dropped before', () => {
    for (const one of [wants({ received: 'pending' }), wants({ relayDamaged: true }), wants({}, ['another'])])
      expect(told(one)).not.toContain(kept);
  });
});

describe('while a recovery runs', () => {
  const lost = { arbiter: arbiter([recovery('u1', 'i-1')]), peers: [by.silent('i-1'), by.silent('i-3')] };
  const draining = (facts: Facts, io: 'connecting' | 'stopped') =>
    closeStageOf(facts, replica({ io, retrieved: '0-1-7' }, { semiSync: semiSync() }))?.wants ?? [];

  it('a replica notes that it is the agent who stops the receiver, and then what it has received', () => {
    expect(told(draining(following(witness, lost), 'connecting'))).toEqual([
      'mysql/close/state.note/drain-stop',
      'mysql/close/sql.run/stop-receiver',
    ]);
    const stopped = following({ ...witness, 'mysql.drain': ours({ resumes: true }) }, lost);
    expect(stepOf(draining(stopped, 'stopped'), 'drain-note')).toMatchObject({
      evenPaused: true,
      notes: { 'mysql.drain': { resumes: true, gtids: '0-1-7', witness: { epoch: 1, voters: 1 } } },
    });
  });

  it("does not let MariaDB's receiver wait for a source whose host is lost", () => {
    const stopBeside = (source: Facts['peers'][number]) =>
      stepOf(draining(following(witness, { ...lost, peers: [source] }), 'connecting'), 'stop-receiver');
    expect(stopBeside({ ...by.silent('i-1'), unreachable: true })).toMatchObject({
      lostServer: { address: by.addressOf('i-1'), port: 3306 },
    });
    expect(stopBeside(by.peer('i-1'))).not.toHaveProperty('lostServer');
  });

  it('the hook is told to hold, also on a host that does not lead raft', () => {
    const receiving = {
      wanted: 'lossless',
      capable: true,
      commits: 'async',
      acknowledges: false,
      stalled: false,
    };
    const durability = { ...receiving, received: { epoch: 1, gtids: '0-1-7', final: false } };
    const facts = following(witness, { ...lost, published: { mysql: { durability } } });
    const [stage] = holdStages(inputOf(), facts, replica({}));
    expect(contentOf(stage?.wants ?? [], '/hold')).toBe('u1 hold\n10.0.0.1 hold\n');
  });

  it.each([
    [true, ['mysql/role/sql.run/follow']],
    [false, []],
  ])(
    'a receiver is started again for a primary that stays, if the agent stopped it: %s',
    (resumes, steps) => {
      const peers = [by.peer('i-1', { acknowledged: 1, voters: 1 }, { executed: '0-1-9', readOnly: false })];
      const facts = following({ 'mysql.drain': ours({ resumes, gtids: '0-1-5' }) }, { peers });
      const wants = roleWants(
        facts,
        replica({ io: 'stopped', received: 'applied' }, { semiSync: semiSync() }),
      );
      expect(told(wants).filter((id) => id.includes('sql.run'))).toEqual(steps);
    },
  );
});

describe('the primary', () => {
  const identity = { cluster: 'orders', incarnation: 'inc-1' };
  const closed = (more = {}) =>
    by.observed('i-1', { server: by.server('i-1', { semiSync: semiSync(), ...more }) });
  const steps = (facts: Facts, observed = closed({ identity })) =>
    told(roleWants(facts, observed)).filter((id) => !id.includes('state.note'));

  it('waits for replicas, without a time-out, before it becomes writable', () => {
    const facts = living('i-1', { roles });
    expect(steps(facts).slice(0, 2)).toEqual([
      'mysql/role/sql.run/semi-sync',
      'mysql/role/server.activate/open',
    ]);
    expect(statementsOf(roleWants(facts, closed({ identity })), 'semi-sync')).toContain(
      'SET GLOBAL rpl_semi_sync_master_timeout = 3155760000000',
    );
  });

  it('first writes the accounts with which replicas log in', () => {
    expect(steps(living('i-1', { roles }), closed()).slice(0, 2)).toEqual([
      'mysql/role/sql.run/accounts',
      'wait until the accounts are seen',
    ]);
  });

  it('stays read-only while no other voter has data', () => {
    const empty = (id: string) =>
      by.peer(id, { acknowledged: 1, voters: 1, services: { mysql: { dialect: 'mariadb' } } });
    expect(steps(living('i-1', { roles, peers: [empty('i-2'), empty('i-3')] }))[0]).toBe(
      'wait until a replica has the data',
    );
  });

  it.each([
    ['needs a copy too', { needsCopy: true }, 'lossless', true],
    ['has stopped its server for one', { rebuilds: true, readOnly: null }, 'lossless', true],
    ['can acknowledge', {}, 'lossless', false],
    ['needs one too, but commits need not be lossless any more', { needsCopy: true }, 'async', false],
  ] as const)(
    'stays read-only to give a copy, or not, if the other voter %s',
    (_, third, durability, waits) => {
      const acked = { acknowledged: 1, voters: 1 };
      const peers = [by.peer('i-2', acked, { needsCopy: true }), by.peer('i-3', acked, third)];
      const wants = told(roleWants(living('i-1', { roles, peers }), closed({ identity }), { durability }));
      expect(wants.includes('wait until a replica has the data')).toBe(waits);
    },
  );

  it('with semi-sync begins to wait only once a replica acknowledges', () => {
    const state = stateWith({ notes: { 'mysql.opening': { epoch: 1, start: 'start-1', phase: 'open' } } });
    const switches = (acknowledges: boolean) => {
      const durability = {
        wanted: 'semi-sync',
        capable: true,
        commits: 'async',
        acknowledges,
        stalled: false,
      };
      const peers = [by.peer('i-2', { acknowledged: 1, voters: 1 }, { executed: '', durability })];
      const wants = roleWants(living('i-1', { state, peers }), closed({ readOnly: false }), {
        durability: 'semi-sync',
      });
      return told(wants).includes('mysql/role/sql.run/semi-sync');
    };
    expect([switches(false), switches(true)]).toEqual([false, true]);
  });
});

describe('a cluster that begins with data', () => {
  const accounts = [{ purpose: 'monitor', username: 'm', tag: 't', grants: 'g' }];
  const restored = by.marker('i-1', { adopted: true, restored: 'a backup' });

  it('keeps the origin of the cluster that made it', () => {
    const origin = { defaults: 1, adopted: false };
    expect(originOfData(by.server('i-1', { accounts, origin }), restored)).toEqual(origin);
    expect(originOfData(by.server('i-1', { accounts }), restored)).toBeUndefined();
  });

  it('is new if no agent has had that data', () => {
    expect(originOfData(by.server(), by.marker('i-1', { adopted: true }))).toEqual({
      defaults: 8,
      adopted: true,
    });
  });
});
