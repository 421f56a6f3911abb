/** What a real server shows of the clients that would block a switchover, and how `--force` ends them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import { optionsSchema } from '../../../../src/services/mysql/options.ts';
import {
  observeApplierBlockers,
  observeBlockers,
} from '../../../../src/services/mysql/replication/blockers.ts';
import { unblockStages } from '../../../../src/services/mysql/replication/desired/unblock.ts';
import * as by from '../../../support/builders/mysql.ts';
import { replicating } from '../../../support/builders/mysql-stages.ts';
import { until } from '../../../support/mysql/ask.ts';
import { sqlPort } from '../../../support/mysql/host.ts';
import { attach, type Pair } from '../../../support/mysql/semi-sync-pair.ts';
import { awaitingAck, insert, type SemiSyncServer } from '../../../support/mysql/semi-sync-server.ts';
import { words } from '../../../support/mysql/words.ts';

type Part = 'from' | 'to';

const retrievedBy = async (server: SemiSyncServer): Promise<string> => {
  const [row] = await server.run('SHOW REPLICA STATUS');
  return String(row?.['Gtid_IO_Pos'] ?? row?.['Retrieved_Gtid_Set'] ?? '');
};

const ask = async (server: SemiSyncServer, as: Part) => {
  const inquiry = { id: '1', from: 'i-2', to: 'i-3', [as]: 'i-1', ends: true } as const;
  const ctx = { signal: new AbortController().signal, deadlineMs: 20_000 };
  const { dialect, socket } = server;
  const replication = replicating({ retrieved: await retrievedBy(server) });
  return observeBlockers(
    by.facts('i-1', { inquiry }),
    { sql: sqlPort },
    { dialect, socket, replication },
    ctx,
  );
};

const foundOn = async (server: SemiSyncServer, as: Part) => (await ask(server, as))?.found;

/** `meanwhile` runs between the look and the kills. */
const force = async (server: SemiSyncServer, as: Part, meanwhile?: () => Promise<void>): Promise<void> => {
  const blockers = await ask(server, as);
  await meanwhile?.();
  const input = { service: 'mysql', options: optionsSchema.parse({}), config: by.config() };
  const observed = { ...by.observed('i-1'), dialect: server.dialect, ...(blockers && { blockers }) };
  const [want] = unblockStages(input, observed)[0]?.wants ?? [];
  if (want?.kind !== 'do' || want.step.kind !== 'sql.run')
    throw new Error('no session is to be disconnected');
  await server.run(...want.step.statements);
  await until('nothing blocks', async () => (await foundOn(server, as))?.length === 0);
};

export const blockersTests = (pair: Pair): void => {
  const prepared = async () => {
    await attach(pair);
    await pair.primary.run(
      'CREATE TABLE IF NOT EXISTS hostkeel.identity (cluster CHAR(9) PRIMARY KEY, incarnation CHAR(9))',
    );
    // It is on by default, and the servers of the tests save its memory.
    if (pair.primary.dialect === 'mysql')
      for (const server of [pair.primary, pair.replica])
        await server.run(
          "UPDATE performance_schema.setup_instruments SET enabled = 'YES' WHERE name LIKE '%/mdl'",
        );
    return { server: pair.primary, client: await pair.primary.connect('admin') };
  };

  it.each([
    ['LOCK TABLES app.t WRITE', true, /has locked app\.t$/],
    ['LOCK TABLES app.t READ', false, /has locked app\.t$/],
    ['FLUSH TABLES WITH READ LOCK', false, /has locked all tables$/],
  ])('names %s before a switchover, and --force ends it', async (statement, blocksPrimary, named) => {
    const { server, client } = await prepared();
    expect(await foundOn(server, 'to')).toEqual([]);
    expect(await client.run(statement)).toBe('ok');
    expect(await foundOn(server, 'to')).toEqual([expect.stringMatching(named)]);
    expect(await foundOn(server, 'from')).toEqual(blocksPrimary ? [expect.stringMatching(named)] : []);
    await force(server, 'to');
    expect(await client.run('DO 0')).toBe('error');
  });

  it('--force spares an idle client whose commit has begun to wait for a replica', async () => {
    const { server, client } = await prepared();
    await server.run('CREATE TABLE IF NOT EXISTS app.aside (a INT PRIMARY KEY)');
    expect(await client.run('LOCK TABLES app.aside WRITE')).toBe('ok');
    const bystander = await server.connect('app');
    await pair.replica.run(words[server.dialect].stop);
    let commit: Promise<string> | undefined;
    await force(server, 'from', async () => {
      commit = bystander.run(insert);
      await server.threads(1, awaitingAck);
    });
    expect(await client.run('DO 0')).toBe('error');
    await attach(pair);
    expect(await commit).toBe('ok');
  });

  it('names a long write before a switchover, without its text, and no long read', async () => {
    const { server, client } = await prepared();
    const reading = (await server.connect('app')).run('SELECT SLEEP(60)');
    const writing = client.run('INSERT INTO app.t SELECT 1000000 + SLEEP(60)');
    // A second more than the limit: the agent reads the Performance Schema's list, which has a clock of its own.
    await server.threads(2, "info LIKE '%SLEEP(60)' AND time >= 3");
    expect(await foundOn(server, 'from')).toEqual([
      expect.stringMatching(/^connection \d+ has run INSERT for \d+ s$/),
    ]);
    await force(server, 'from');
    expect(await writing).toBe('error');
    await server.threads(1, "info = 'SELECT SLEEP(60)'");
    await server.run(
      `KILL ${await server.value("SELECT id FROM information_schema.processlist WHERE info = 'SELECT SLEEP(60)'")}`,
    );
    await reading;
  });

  const untilApplied = (): Promise<void> =>
    until('the replica has applied all', async () => {
      const answer = await ask(pair.replica, 'to');
      return answer?.found.length === 0 && answer.behind === undefined;
    });

  it.each([
    ['a row', 'SELECT * FROM app.t LOCK IN SHARE MODE', insert],
    ['a table that a dump has read', 'SELECT * FROM app.t', "ALTER TABLE app.t COMMENT 'changed'"],
  ])(
    "names the transaction that keeps the successor's applier from %s, and --force ends it",
    async (_, read, write) => {
      const { server } = await prepared();
      const { replica } = pair;
      await untilApplied();
      const holder = await replica.connect('admin');
      expect([await holder.run('BEGIN'), await holder.run(read)]).toEqual(['ok', 'ok']);
      await server.run(write);
      // MariaDB's probe of the table meets the waiting DDL.
      const named = /waits for a lock, .* connection \d+$|has locked app\.t$/;
      expect(await foundOn(replica, 'to')).toEqual([expect.stringMatching(named)]);
      await force(replica, 'to');
      expect(await holder.run('DO 0')).toBe('error');
    },
  );

  it.each([
    ['a table lock', ['LOCK TABLES app.t READ']],
    ['the global read lock', ['FLUSH TABLES WITH READ LOCK']],
    ['a row lock', ['BEGIN', 'SELECT * FROM app.t LOCK IN SHARE MODE']],
  ])('finds the client that holds a draining replica up by %s', async (_, statements) => {
    const { server } = await prepared();
    const { replica } = pair;
    await untilApplied();
    const blocking = (io: 'stopped' | 'running') =>
      observeApplierBlockers(
        by.facts('i-2', { roles: known(by.record({ writers: [by.writerEntry(1, 'i-1')] }), by.now) }),
        { sql: sqlPort },
        { ...replica, replication: replicating({ io, received: 'pending' }) },
        { signal: new AbortController().signal, deadlineMs: 20_000 },
      );
    const holder = await replica.connect('admin');
    for (const statement of statements) expect(await holder.run(statement)).toBe('ok');
    expect(await blocking('stopped')).toBeUndefined();
    await server.run(insert);
    // InnoDB renews its list of transactions only when nobody has read it for 100 ms.
    await until(
      'the applier waits',
      async () => (await sleep(110).then(() => blocking('stopped'))) !== undefined,
    );
    expect(await blocking('running')).toBeUndefined();
    for (const id of (await blocking('stopped'))?.connections ?? []) await replica.run(`KILL ${id}`);
    expect(await holder.run('DO 0')).toBe('error');
    await untilApplied();
  });

  it('finds a successor behind that commits slowly, and blames no client', async () => {
    const { server } = await prepared();
    const { replica } = pair;
    await untilApplied();
    // MariaDB cuts a commit's delay short when another worker waits for it.
    const slow = (on: boolean): readonly string[] =>
      replica.dialect === 'mariadb'
        ? [
            'STOP REPLICA',
            `SET GLOBAL slave_parallel_mode = ${on ? 'none' : 'optimistic'}`,
            `SET GLOBAL binlog_commit_wait_count = ${on ? 9 : 0}, GLOBAL binlog_commit_wait_usec = 1000000`,
            'START REPLICA',
          ]
        : [`SET GLOBAL binlog_group_commit_sync_delay = ${on ? 1_000_000 : 0}`];
    await replica.run(...slow(true));
    // Changes of one row cannot be applied in parallel.
    await server.run(...Array.from({ length: 30 }, () => 'UPDATE app.t SET a = a - 1 ORDER BY a LIMIT 1'));
    const answer = await ask(replica, 'to');
    await replica.run(...slow(false));
    expect(answer).toMatchObject({ found: [], connections: [], behind: true });
    await untilApplied();
  });
};
