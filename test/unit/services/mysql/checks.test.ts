/** The checks of one server over recorded rows, and what load balancers are told from it. */
import { describe, expect, it } from 'vitest';
import type { ServicePorts } from '../../../../src/engine/profile/profile.ts';
import type { Row } from '../../../../src/host/sql/port.ts';
import { ProviderError } from '../../../../src/model/errors.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { unknown } from '../../../../src/model/reading.ts';
import { check, serving } from '../../../../src/services/mysql/checks.ts';
import { encodeMarker } from '../../../../src/services/mysql/datadir/marker.ts';
import { observe } from '../../../../src/services/mysql/observe.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, living, stateWith } from '../../../support/builders/mysql-stages.ts';
import { AnsweringSql } from '../../../support/fakes/answering-sql.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';
import { FakeUnits } from '../../../support/fakes/units.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };
const status: Row = {
  Master_Host: '10.0.0.1',
  Master_Port: 3306,
  Master_User: 'replication',
  Slave_IO_Running: 'Yes',
  Slave_SQL_Running: 'Yes',
  Seconds_Behind_Master: 2,
};

const host = (self: string, row: Row = {}, replication: readonly Row[] = []) => {
  const clock = new FakeClock();
  const files = new FakeFiles(clock)
    .put('/usr/sbin/mariadbd', '')
    .put('/var/lib/mysql', '', { type: 'directory' })
    .put('/var/lib/mysql/.hostkeel.json', encodeMarker(by.marker(self)));
  const units = new FakeUnits(clock).put('mariadb.service', { active: 'active', sub: 'running' });
  const answer: Row = {
    version: '10.11',
    server_id: 1,
    read_only: 1,
    skip_networking: 0,
    executed: '0-1-9',
    ...row,
  };
  const sql = new AnsweringSql()
    .on('SHOW SLAVE STATUS', replication)
    .on('information_schema.tables', [])
    .on('rpl_semi_sync%', [])
    .on('semi-sync ACK', [])
    .on('PASSWORD VALIDATION', [])
    .on('CURRENT_USER()', [])
    .on('Threads_connected', [])
    .on('@@version', [answer])
    .on('user_privileges', [])
    .on('system_variables', [])
    .on('SELECT 1', [{ 1: 1 }]);
  const ports = { files, units, sql } as Partial<ServicePorts> as ServicePorts;
  return { files, units, sql, ports };
};

const outcomes = async (ports: ServicePorts, facts: Facts, options = {}) => {
  const verdicts = await check(inputOf(options), facts, ports, ctx);
  return Object.fromEntries(verdicts.map((v) => [v.check, v.outcome]));
};

const all = (outcome: string) => ({
  process: outcome,
  listen: outcome,
  login: outcome,
  replication: outcome,
  lag: outcome,
  'gtid-gap': outcome,
  errant: outcome,
  'read-only': outcome,
  durability: outcome,
  settings: outcome,
  tables: outcome,
  events: outcome,
  disk: outcome,
});

describe('the check of a disk that gets full', () => {
  const day = 86_400_000;
  const told = async (freeBytes: number, more: JsonObject = {}) => {
    const { files, ports } = host('i-1', { read_only: 0, log_expiry: 0, log_base: '/logs/binlog' });
    files.put('/logs/binlog.index', './binlog.000001\n./binlog.000002\n');
    files.put('/logs/binlog.000001', '', { changedAt: by.now.wall - 2 * day });
    files.put('/usr/bin/mariadb-backup', '').space = async () => ({ freeBytes, totalBytes: 100, device: 1 });
    const since = { 'i-3': by.now.wall - 3 * day };
    const follows = { givesCopies: true, replicatesFrom: '10.0.0.1', lagSeconds: 0 };
    const facts = living('i-1', {
      peers: [by.peer('i-2', {}, follows), by.silent('i-3')],
      state: stateWith({ notes: { 'mysql.logs': { since, ...more } } }),
    });
    const verdicts = await check(inputOf(), facts, ports, ctx);
    return verdicts.find((one) => one.check === 'disk')?.because;
  };

  it('names whom binary logs are kept for, and since when', async () => {
    const held = 'binary logs are kept for i-3: it lacks what was written since 2025-12-29T00:10:00.000Z';
    expect(await told(9)).toContain(held);
    expect(await told(10)).toBe('a full disk stops every write');
  });

  it('names the member that needs a rebuild once its logs are purged, even when there is space again', async () => {
    const gone = /no longer kept for i-3 \(.*\): agent rebuild on that host gives it a copy/;
    const purged = { next: 'binlog.000001', written: by.now.wall - 2 * day, at: by.now.wall - day };
    expect([await told(1, { purged }), await told(50, { purged })]).toEqual([
      expect.stringMatching(gone),
      expect.stringMatching(gone),
    ]);
  });
});

describe('the checks', () => {
  it('evaluate what a pass has just observed, and only log in', async () => {
    const seen = await observe(inputOf(), living('i-1'), host('i-1', { read_only: 0 }).ports, ctx);
    const { files, units } = host('i-1');
    const sql = new AnsweringSql().on('SELECT 1', [{ 1: 1 }]);
    const ports = { files, units, sql } as Partial<ServicePorts> as ServicePorts;
    const verdicts = await check(inputOf(), living('i-1'), ports, ctx, seen);
    expect(Object.fromEntries(verdicts.map((v) => [v.check, v.outcome]))).toEqual(all('pass'));
  });

  it('pass for a writable recorded primary', async () => {
    const { ports } = host('i-1', { read_only: 0 });
    expect(await outcomes(ports, living('i-1'))).toEqual({ ...all('pass'), disk: 'pass' });
  });

  it('pass for a replica that streams, and say where they belong', async () => {
    const { ports } = host('i-2', {}, [status]);
    const verdicts = await check(inputOf(), living('i-2'), ports, ctx);
    expect(verdicts.map((v) => [v.outcome, v.service])).toEqual(verdicts.map(() => ['pass', 'mysql']));
    expect(verdicts.every((v) => v.durationMs >= 0 && v.doesNotProve !== '')).toBe(true);
  });

  it('log in over the network as everybody else, with the monitor’s password', async () => {
    const { ports, sql } = host('i-2', {}, [status]);
    await check(inputOf({ port: 3307 }), living('i-2'), ports, ctx);
    const network = sql.calls.filter(({ endpoint }) => 'host' in endpoint);
    expect(network.map(({ endpoint, statements }) => ({ endpoint, statements }))).toEqual([
      {
        endpoint: {
          host: '10.0.0.2',
          port: 3307,
          credential: { username: 'monitor', password: expect.objectContaining({ name: 'orders/monitor' }) },
        },
        statements: ['SELECT 1'],
      },
    ]);
  });

  it('do not try to log in without a secret or an address, and say why', async () => {
    const { ports, sql } = host('i-2', {}, [status]);
    const facts = living('i-2', { secrets: unknown('AccessDenied') });
    const verdicts = await check(inputOf(), facts, ports, ctx);
    expect(verdicts.filter((v) => v.check === 'login' || v.check === 'listen')).toMatchObject([
      { outcome: 'unknown', because: 'the secret has no key monitor, or was not read' },
      { outcome: 'unknown', because: 'the secret has no key monitor, or was not read' },
    ]);
    expect(sql.calls.every(({ endpoint }) => 'socket' in endpoint)).toBe(true);
    const nowhere = await check(inputOf(), living('i-2', { identity: unknown('silent') }), ports, ctx);
    expect(nowhere.find((v) => v.check === 'login')?.because).toBe('the address of this host is not known');
  });

  it('tell a wrong password from a closed port', async () => {
    const { ports, sql } = host('i-2', {}, [status]);
    sql.trouble.network = new ProviderError('denied', 'cannot log in as monitor', '');
    expect(await outcomes(ports, living('i-2'))).toMatchObject({ listen: 'pass', login: 'fail' });
    sql.trouble.network = new ProviderError('unreachable', 'cannot log in as monitor', '');
    expect(await outcomes(ports, living('i-2'))).toMatchObject({ listen: 'fail', login: 'unknown' });
  });

  it('are unknown, never a pass, where the server does not answer', async () => {
    const { ports, sql } = host('i-2');
    sql.trouble.socket = new Error('hangs');
    sql.trouble.network = new Error('ETIMEDOUT');
    expect(await outcomes(ports, living('i-2'))).toEqual({
      ...all('unknown'),
      process: 'pass',
      listen: 'fail',
      disk: 'pass',
    });
  });

  it('know no role without the store', async () => {
    const { ports } = host('i-2', {}, [status]);
    const facts = living('i-2', { roles: unknown('no route') });
    expect(await outcomes(ports, facts)).toMatchObject({
      replication: 'unknown',
      lag: 'unknown',
      'gtid-gap': 'unknown',
      errant: 'unknown',
      'read-only': 'unknown',
    });
  });

  it('fail for a second writable server', async () => {
    const { ports } = host('i-2', { read_only: 0 });
    expect(await outcomes(ports, living('i-2'))).toMatchObject({ 'read-only': 'fail', replication: 'fail' });
  });

  it("compare with the primary's report, and not without one", async () => {
    const { ports } = host('i-2', { executed: '0-1-9' }, [status]);
    expect(await outcomes(ports, living('i-2', {}, '0-1-2000'))).toMatchObject({ 'gtid-gap': 'degraded' });
    const silent = living('i-2', { peers: [by.silent('i-1'), by.silent('i-3')] });
    expect(await outcomes(ports, silent)).toMatchObject({ 'gtid-gap': 'unknown', errant: 'unknown' });
  });

  it("pass for a replica under load that is ahead of the primary's last report", async () => {
    const facts = living('i-2', {}, '0-1-9');
    const ahead = host('i-2', { executed: '0-1-12' }, [status]);
    expect(await outcomes(ahead.ports, facts)).toMatchObject({ errant: 'pass' });
    const another = host('i-2', { executed: '0-1-9,0-3-2' }, [status]);
    expect(await outcomes(another.ports, facts)).toMatchObject({ errant: 'unknown' });
    // Once the writer is open it gets nothing any more that others made.
    const told = { executed: '0-1-9', blank: false, readOnly: false };
    const open = living('i-2', { peers: [by.peer('i-1', { acknowledged: 1, voters: 1 }, told)] });
    expect(await outcomes(ahead.ports, open)).toMatchObject({ errant: 'pass' });
    expect(await outcomes(another.ports, open)).toMatchObject({ errant: 'fail' });
  });
});

describe('the answer to load balancers', () => {
  const ask = (self: string, row: Row, replication: readonly Row[] = [], facts = living(self)) =>
    serving(inputOf(), facts, host(self, row, replication).ports, ctx);

  it('is a primary for the writable holder of the epoch', async () => {
    expect(await ask('i-1', { read_only: 0 })).toEqual({
      primary: true,
      replica: false,
      because: 'it holds epoch 1 and is writable',
    });
  });

  it('is neither primary nor replica for a read-only holder', async () => {
    expect(await ask('i-1', { read_only: 1 })).toMatchObject({
      primary: false,
      replica: false,
      because: 'it holds epoch 1 but is read-only',
    });
  });

  it('is a replica with its lag', async () => {
    expect(await ask('i-2', {}, [status])).toEqual({
      primary: false,
      replica: true,
      lagSeconds: 2,
      because: 'it replicates from 10.0.0.1, 2 s behind',
    });
  });

  it('is nothing where the marker cannot tell whose data it is', async () => {
    const { ports, files } = host('i-1', { read_only: 0 });
    files.put('/var/lib/mysql/.hostkeel.json', '{');
    expect(await serving(inputOf(), living('i-1'), ports, ctx)).toMatchObject({
      primary: false,
      because: 'its data has no identity yet',
    });
  });

  it('uses one connection, with a timeout of 400 ms', async () => {
    const { ports, sql } = host('i-2', {}, [status]);
    await serving(inputOf(), living('i-2'), ports, ctx);
    expect([sql.calls.length, sql.contexts[0]?.deadlineMs]).toEqual([1, 400]);
  });

  it('is an error where the server does not answer: the caller says no to all', async () => {
    const { ports, sql } = host('i-1');
    sql.trouble.socket = new Error('hangs');
    await expect(serving(inputOf(), living('i-1'), ports, ctx)).rejects.toThrow('hangs');
  });
});
