/** Following the recorded writer: once for each epoch, never over transactions that it lacks. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import * as by from '../../../support/builders/mysql.ts';
import { noted, replica, tag, wants } from '../../../support/builders/mysql-follow.ts';
import {
  becauseOf,
  refusalOf,
  statementsOf,
  stateWith,
  stepOf,
  told,
  waitOf,
} from '../../../support/builders/mysql-stages.ts';

describe('a server without replication', () => {
  it('is set up for the primary of the epoch, then waited for', () => {
    const list = wants(replica(null, { blank: true, executed: '' }));
    expect(statementsOf(list, '/follow')).toEqual([
      // An empty master.info shows as no replication, and refuses a change until it is reset.
      'STOP SLAVE',
      'RESET SLAVE ALL',
      "CHANGE MASTER TO MASTER_HOST='10.0.0.1', MASTER_PORT=3306, MASTER_USER='replication', " +
        "MASTER_PASSWORD='[secret orders/replication 1]', MASTER_CONNECT_RETRY=1, MASTER_USE_GTID=slave_pos",
      'START SLAVE',
    ]);
    expect(becauseOf(list, '/follow')).toBe('i-1 holds epoch 1, and this server replicates from nobody');
    expect(waitOf(list)).toEqual({
      kind: 'wait',
      scope: 'local',
      until: 'replication from 10.0.0.1 is seen',
      for: ['i-1'],
      because: 'it was just set up',
    });
  });

  it('that wrote before gives what it wrote as its position', () => {
    const list = wants(replica(null), {}, '0-1-9');
    expect(statementsOf(list, '/follow')[2]).toMatch(/MASTER_DEMOTE_TO_SLAVE=1$/);
  });

  it('goes to the port that the operator named', () => {
    const list = wants(replica(null, { blank: true }), {}, undefined, { port: 3307 });
    expect(statementsOf(list, '/follow')[2]).toContain('MASTER_PORT=3307');
  });

  it('waits for the secret before it is set up', () => {
    expect(wants(replica(null), { secrets: unknown('AccessDenied') })).toEqual([
      {
        kind: 'wait',
        scope: 'barrier',
        until: 'the secret is read',
        for: ['the secret'],
        because: 'AccessDenied',
      },
    ]);
  });

  it('names the key that a secret lacks', () => {
    const { replication: _none, ...credentials } = by.bundle().credentials;
    const secrets = known({ ...by.bundle(), credentials }, by.now);
    expect(waitOf(wants(replica(null), { secrets })).because).toBe('it has no key replication');
  });
});

describe('transactions that the primary may lack', () => {
  it("cause a wait until the primary's agent reports its GTIDs", () => {
    const list = wants(replica(null), { peers: [by.silent('i-1'), by.peer('i-3')] });
    expect(list).toEqual([
      {
        kind: 'wait',
        scope: 'barrier',
        until: 'the agent of i-1 reports its executed GTIDs',
        for: ['i-1 (10.0.0.1)'],
        because: 'this server has transactions of its own, which the primary may lack',
      },
    ]);
  });

  it('are not concluded from an answer that cannot be read', () => {
    expect(told(wants(replica(null), {}, 'nonsense'))).toEqual([
      'wait until the agent of i-1 reports its executed GTIDs',
    ]);
  });

  it('are not concluded from what the primary’s instance reports about other data', () => {
    const peers = [
      by.peer('i-1', { acknowledged: 1, voters: 1 }, { server: 'another', executed: '0-1-9', blank: false }),
      by.peer('i-3', { acknowledged: 1, voters: 1 }),
    ];
    expect(told(wants(replica(null), { peers }))).toEqual([
      'wait until the agent of i-1 reports its executed GTIDs',
    ]);
  });

  it('are named and never thrown away', () => {
    const list = wants(replica(null, { executed: '0-2-345,1-2-8' }), {}, '0-1-400,0-2-295,1-2-7');
    expect(told(list)[0]).toBe('mysql/role/state.note/errant');
    expect(refusalOf(list)).toEqual({
      kind: 'refuse',
      exit: 'refused',
      because:
        'this server has transactions that the primary i-1 lacks: 0-2-296 to 0-2-345 (50 transactions), 1-2-8; seen since 2026-01-01T00:10:00.000Z',
      remedy:
        'agent rebuild --yes; before that, look at them (mariadb-binlog --no-defaults -v --base64-output=decode-rows --do-server-ids=2 --start-position=0-2-295,1-2-7 --stop-position=0-2-345,1-2-8 /var/lib/mysql/binlog.*[0-9]) and apply what matters on the primary',
    });
  });

  it('are none where all came from the primary, and it is set up', () => {
    expect(told(wants(replica(null), {}, '0-1-5'))).toContain('mysql/role/sql.run/follow');
  });

  it('keep a server from being moved from its old source to the new primary', () => {
    const old = replica({ host: '10.0.0.3', io: 'stopped' }, { executed: '0-1-8,0-3-9' });
    expect(refusalOf(wants(old, {}, '0-1-9')).because).toMatch(/that the primary i-1 lacks: 0-3-9; /);
  });

  it("that may be newer than the primary's report are checked again before they count as errant", () => {
    const list = wants(replica({ host: '10.0.0.3' }, { executed: '0-9-10' }), {}, '0-9-9');
    expect(told(list)).toEqual([
      'mysql/role/state.note/errant',
      'wait until the agent of i-1 reports its executed GTIDs again',
    ]);
    expect(waitOf(list).because).toBe('its last report did not include 0-9-10');
  });

  it("exclude the primary's own: under load its report always lags", () => {
    const streaming = (executed: string) => wants(replica({ host: '10.0.0.3' }, { executed }), {}, '0-1-9');
    expect(told(streaming('0-1-10'))).toContain('mysql/role/sql.run/follow');
    expect(told(streaming('0-1-10,0-2-3'))[0]).toBe('mysql/role/state.note/errant');
  });

  const errant = (gtids: readonly string[], since: number) => ({ 'mysql.errant': { gtids, since } });

  it('that the primary still lacks in its next report are refused, with the time they were first seen', () => {
    const state = stateWith({ notes: errant(['0-3-9'], by.now.wall - 60_000) });
    const list = wants(replica({ host: '10.0.0.3' }, { executed: '0-1-9,0-3-11' }), { state }, '0-1-9');
    expect(told(list)).toHaveLength(1);
    expect(refusalOf(list).because).toMatch(
      /lacks: 0-3-10 to 0-3-11 \(2 transactions\); seen since 2026-01-01T00:09:00.000Z$/,
    );
  });

  it('are new ones when the primary has those that were noted', () => {
    const state = stateWith({ notes: errant(['0-9-9'], by.now.wall - 60_000) });
    const list = wants(replica({ host: '10.0.0.3' }, { executed: '0-9-12' }), { state }, '0-9-10');
    expect(stepOf(list, '/errant')).toMatchObject({
      notes: { 'mysql.errant': { gtids: ['0-9-12'], since: by.now.wall } },
    });
    expect(told(list)[1]).toMatch(/^wait until/);
  });

  it('are forgotten once it replicates from the primary', () => {
    const state = noted({}, errant(['0-3-9'], 1));
    expect(stepOf(wants(replica({}), { state }), '/over')).toMatchObject({ notes: { 'mysql.errant': {} } });
  });
});

describe('a server that replicates from another source', () => {
  it('is moved once when an epoch begins', () => {
    const list = wants(replica({ host: '10.0.0.3' }), { state: noted({ epoch: 0 }) });
    expect(statementsOf(list, '/follow')[0]).toBe('STOP SLAVE');
    expect(becauseOf(list, '/follow')).toBe('i-1 holds epoch 1, and this server replicates from 10.0.0.3');
    // What is moved keeps its position: it never wrote by itself.
    expect(statementsOf(list, '/follow')[1]).not.toContain('DEMOTE');
  });

  it('is moved when only the port is another one', () => {
    expect(becauseOf(wants(replica({ port: 3310 }), { state: noted({ epoch: 0 }) }), '/follow')).toBe(
      'i-1 holds epoch 1, and this server replicates from 10.0.0.1',
    );
  });
});

describe('a server that replicates from the primary', () => {
  it('needs nothing once that is noted', () => {
    expect(wants(replica({}), { state: noted() })).toEqual([]);
  });

  it('has the epoch noted when it is first seen running', () => {
    const list = wants(replica({}));
    expect(told(list)).toEqual(['mysql/role/state.note/following']);
    expect(stepOf(list, '/following')).toMatchObject({
      notes: { 'mysql.following': { epoch: 1, source: '10.0.0.1', credential: tag() } },
      because: 'it replicates from 10.0.0.1 in epoch 1',
    });
  });

  it('keeps no password in its notes, but a tag of it', () => {
    expect(JSON.stringify(stepOf(wants(replica({})), '/following'))).not.toContain('r-pass');
  });

  it('that was set up and never ran is started', () => {
    const list = wants(replica({ io: 'stopped', sql: 'stopped' }));
    expect(told(list)).toEqual(['mysql/role/sql.run/start', 'wait until replication from 10.0.0.1 runs']);
    expect(statementsOf(list, '/start')).toEqual(['START SLAVE']);
  });

  it('that an operator stopped later is not restarted', () => {
    expect(told(wants(replica({ io: 'stopped', sql: 'stopped' }), { state: noted() }))).toEqual([
      'wait until replication from 10.0.0.1 runs',
    ]);
  });

  it('whose applier stopped alone is not started: it would stop at the same place', () => {
    const list = wants(replica({ sql: 'stopped', error: 'Duplicate entry 7' }));
    expect(told(list)).toEqual(['wait until replication from 10.0.0.1 runs']);
    expect(waitOf(list).because).toBe(
      'source 10.0.0.1, receiver running, applier stopped: Duplicate entry 7',
    );
  });

  it.each([noted(), stateWith({})])('without its account gets it, and stays where it is: %#', (state) => {
    const refused = { user: '', io: 'stopped', sql: 'running', error: 'Invalid (empty) username' } as const;
    const list = wants(replica(refused), { state });
    expect(statementsOf(list, '/login')).toEqual([
      'STOP SLAVE',
      "CHANGE MASTER TO MASTER_USER='replication', MASTER_PASSWORD='[secret orders/replication 1]'",
      'START SLAVE',
    ]);
    expect(waitOf(list).because).toMatch(/Invalid \(empty\) username$/);
    expect(told(wants(replica({ ...refused, sql: 'stopped' }), { state: noted() }))).toHaveLength(1);
  });

  it('that connects is waited for', () => {
    expect(waitOf(wants(replica({ io: 'connecting' }))).because).toBe(
      'source 10.0.0.1, receiver connecting, applier running',
    );
  });

  it('may have what the primary’s agent has not reported yet', () => {
    expect(wants(replica({}, { executed: '0-1-99' }), { state: noted() }, '0-1-9')).toEqual([]);
  });
});
