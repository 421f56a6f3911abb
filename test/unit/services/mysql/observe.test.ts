/** One look at a host: rows, files and units as recorded; what cannot be seen is unknown with its reason. */
import { describe, expect, it } from 'vitest';
import { unknown } from '../../../../src/model/reading.ts';
import { bounded } from '../../../../src/services/mysql/observe.ts';
import { ctx, host, serverRow } from '../../../support/builders/mysql-host.ts';

const answered = async (looking: ReturnType<ReturnType<typeof host>['look']>) => {
  const { server } = await looking;
  if (server.kind === 'unknown') throw new Error(server.because);
  return server.value;
};

describe('a host with a server', () => {
  it('is seen whole', async () => {
    const seen = await host().look();
    expect(seen).toMatchObject({
      dialect: 'mariadb',
      installed: true,
      unit: { kind: 'known', value: { name: 'mariadb.service', active: 'active' } },
      datadir: { kind: 'known', value: { exists: true, entries: ['.hostkeel.json', 'ibdata1'] } },
      server: { kind: 'known', value: { executed: '0-1-7', serverId: 1, accounts: [] } },
    });
  });

  it('is asked over its socket as the system’s root', async () => {
    const { sql, look } = host();
    await look({ socket: '/run/db/s.sock' });
    await look({ socket: '/run/db/s.sock' });
    expect(sql.calls.map(({ endpoint, statements }) => [endpoint, statements.length])).toEqual([
      [{ socket: '/run/db/s.sock' }, 6],
      [{ socket: '/run/db/s.sock' }, 4],
      // For its settings: not again within a minute.
      [{ socket: '/run/db/s.sock' }, 1],
      // For its plugins and time zones.
      [{ socket: '/run/db/s.sock' }, 5],
      // For the accounts that keep replicas out.
      [{ socket: '/run/db/s.sock' }, 1],
      // For its events and roles.
      [{ socket: '/run/db/s.sock' }, 7],
      [{ socket: '/run/db/s.sock' }, 6],
      [{ socket: '/run/db/s.sock' }, 4],
      [{ socket: '/run/db/s.sock' }, 1],
      [{ socket: '/run/db/s.sock' }, 7],
    ]);
  });

  it('is not asked for its events again while the primary moves, unless it has restarted', async () => {
    const { sql, units, look } = host();
    const asked = (text: string) =>
      sql.calls.filter(({ statements }) => statements.join().includes(text)).length;
    const earlier = await look();
    expect(await look({}, {}, earlier)).toEqual(earlier);
    expect([asked('SHOW SLAVE STATUS'), asked('event_schema')]).toEqual([2, 1]);
    units.put('mariadb.service', { active: 'active', sub: 'running', invocation: 'run-2' });
    await look({}, {}, earlier);
    expect(asked('event_schema')).toBe(2);
  });

  it('is asked for the agent’s tables only where they are: asking one that is not is an error', async () => {
    const { sql, look } = host();
    sql.on('information_schema.tables', [{ name: 'identity' }]);
    sql.on('hostkeel.identity', [{ cluster: 'orders', incarnation: 'inc-1' }]);
    const server = await answered(look());
    expect(server.identity).toEqual({ cluster: 'orders', incarnation: 'inc-1' });
    expect(sql.calls[1]?.statements.filter((s) => s.includes('hostkeel.'))).toEqual([
      'SELECT cluster, incarnation FROM hostkeel.identity LIMIT 1',
    ]);
  });

  it('reports the accounts that were recorded, also where the identity is missing', async () => {
    const { sql, look } = host();
    sql.on('information_schema.tables', [{ name: 'account' }]);
    sql.on('hostkeel.account', [{ purpose: 'monitor', username: 'm', tag: 't', grants: 'g' }]);
    const server = await answered(look());
    expect(server.accounts).toEqual([{ purpose: 'monitor', username: 'm', tag: 't', grants: 'g' }]);
    expect(server).not.toHaveProperty('identity');
  });

  it('has no identity while its table is empty', async () => {
    const { sql, look } = host();
    sql.on('information_schema.tables', [{ name: 'identity' }, { name: 'account' }]);
    sql.on('hostkeel.identity', []).on('hostkeel.account', []);
    expect(await answered(look())).not.toHaveProperty('identity');
  });

  it('does not count the agent’s own accounts among those that pass read_only', async () => {
    const { sql, look } = host();
    sql.on('user_privileges', [{ grantee: "'orchestrator'@'%'" }, { grantee: "'app'@'%'" }]);
    sql.on('information_schema.tables', [{ name: 'account' }]);
    sql.on('hostkeel.account', [
      { purpose: 'orchestrator', username: 'orchestrator', tag: 't', grants: 'g' },
    ]);
    expect((await answered(look())).bypass).toEqual(["'app'@'%'"]);
  });

  it('counts an account of that name from one address: the agent made none', async () => {
    const { sql, look } = host();
    sql.on('user_privileges', [{ grantee: "'orchestrator'@'10.0.0.9'" }]);
    sql.on('information_schema.tables', [{ name: 'account' }]);
    sql.on('hostkeel.account', [
      { purpose: 'orchestrator', username: 'orchestrator', tag: 't', grants: 'g' },
    ]);
    expect((await answered(look())).bypass).toEqual(["'orchestrator'@'10.0.0.9'"]);
  });

  it('that replicates reports its source', async () => {
    const { sql, look } = host();
    sql.on('SHOW SLAVE STATUS', [
      { Master_Host: '10.0.0.2', Master_Port: 3306, Slave_IO_Running: 'Yes', Slave_SQL_Running: 'No' },
    ]);
    expect((await answered(look())).replication).toMatchObject({
      host: '10.0.0.2',
      io: 'running',
      sql: 'stopped',
    });
  });
});

describe('a host without one', () => {
  it('defaults to MariaDB, with nothing installed', async () => {
    const { files, units, sql, look } = host();
    files.tree.clear();
    units.put('mariadb.service', { load: 'not-found', active: 'inactive' });
    sql.trouble.socket = new Error('ENOENT');
    expect(await look()).toMatchObject({
      dialect: 'mariadb',
      installed: false,
      datadir: { kind: 'known', value: { exists: false, entries: [], marker: { kind: 'absent' } } },
      server: unknown('mariadb.service is inactive'),
    });
  });

  it('that has the program without its unit has only half of the package: it is not installed', async () => {
    const { units, look } = host();
    units.put('mariadb.service', { load: 'not-found', active: 'inactive' });
    expect((await look()).installed).toBe(false);
  });

  it('of MySQL needs no unit of the package: the agent writes it', async () => {
    const { files, sql, look } = host();
    files.tree.delete('/usr/sbin/mariadbd');
    files.put('/usr/sbin/mysqld', '');
    sql.trouble.socket = new Error('ENOENT');
    expect(await look()).toMatchObject({ dialect: 'mysql', installed: true });
  });
});

describe('a server that does not answer', () => {
  it.each(['inactive', 'failed', 'activating', 'deactivating'] as const)(
    'is explained by its unit, which is %s',
    async (active) => {
      const { units, sql, look } = host();
      units.put('mariadb.service', { active });
      sql.trouble.socket = new Error('ECONNREFUSED');
      expect((await look()).server).toEqual(unknown(`mariadb.service is ${active}`));
    },
  );

  it('though its unit runs is reported with its own error', async () => {
    const { sql, look } = host();
    sql.trouble.socket = new Error('root at /run/mysqld/mysqld.sock: no answer within 1500 ms');
    expect((await look()).server).toEqual(
      unknown('root at /run/mysqld/mysqld.sock: no answer within 1500 ms'),
    );
  });

  it('hides neither unit nor data directory', async () => {
    const { sql, look } = host();
    sql.trouble.socket = new Error('hangs');
    expect(await look()).toMatchObject({ unit: { kind: 'known' }, datadir: { kind: 'known' } });
  });

  it('is given a second and a half, and less where less is left', () => {
    expect(bounded(ctx).deadlineMs).toBe(1_500);
    expect(bounded({ ...ctx, deadlineMs: 200 }).deadlineMs).toBe(200);
    expect(bounded(ctx, 400).deadlineMs).toBe(400);
  });

  it('is aborted with its caller', () => {
    const caller = new AbortController();
    const { signal } = bounded({ signal: caller.signal, deadlineMs: 1_000 });
    caller.abort(new Error('the agent stops'));
    expect(signal.aborted).toBe(true);
  });
});

describe('a server that answers without its unit', () => {
  it('is seen all the same: its state decides whether it must be fenced', async () => {
    const { units, sql, look } = host();
    units.put('mariadb.service', { active: 'inactive', sub: 'dead' });
    sql.on('@@version', [{ ...serverRow, read_only: 0 }]);
    expect((await answered(look())).readOnly).toBe(false);
  });
});

describe('the port of a server that is down', () => {
  const line = (state: string, port: string) =>
    `   0: 00000000:${port} 00000000:0000 ${state} 00000000:00000000 00:00000000 00000000     0        0 21 1\n`;
  const seen = async (table: string, active: 'active' | 'inactive' | 'failed', path = '/proc/net/tcp') => {
    const { files, units, sql, look } = host();
    units.put('mariadb.service', { active });
    if (active !== 'active') sql.trouble.socket = new Error('nobody listens on the socket');
    files.put(path, `  sl  local_address rem_address   st\n${table}`);
    return (await look()).portTaken;
  };

  it('is taken where the kernel shows a listener, of either family', async () => {
    expect(await seen(line('0A', '0CEA'), 'failed')).toBe(true);
    expect(
      await seen(
        line('0A', '0CEA').replace('00000000:0CEA', `${'0'.repeat(32)}:0CEA`),
        'inactive',
        '/proc/net/tcp6',
      ),
    ).toBe(true);
  });

  it('is free for a client on it, for a listener on another, and for the server itself', async () => {
    expect(await seen(line('01', '0CEA'), 'failed')).toBeUndefined();
    expect(await seen(line('0A', '0CEB'), 'failed')).toBeUndefined();
    expect(await seen(line('0A', '0CEA'), 'active')).toBeUndefined();
  });
});
