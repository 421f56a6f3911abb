/** What `agent sessions` finds on real servers of MariaDB and MySQL, and what clients see when it ends a session. */
import { describe, expect, it } from 'vitest';
import { endSession } from '../../../src/activity/end.ts';
import { readSessions } from '../../../src/activity/read.ts';
import type { Server } from '../../../src/activity/server.ts';
import { sessionsReport } from '../../../src/activity/sessions-report.ts';
import { until } from '../../support/mysql/ask.ts';
import { sqlPort } from '../../support/mysql/host.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { mariadbPrograms, type Programs } from '../../support/mysql/programs.ts';
import { attach, usePair } from '../../support/mysql/semi-sync-pair.ts';
import { insert, type SemiSyncServer, waitingCommits } from '../../support/mysql/semi-sync-server.ts';
import { words } from '../../support/mysql/words.ts';

const { signal } = new AbortController();
const serverOf = ({ dialect, socket }: SemiSyncServer): Server => ({
  kind: dialect,
  socket,
  sql: sqlPort,
  signal,
});

const reportOf = async (server: SemiSyncServer, hasStatements = true, isWhole = false) =>
  sessionsReport(await readSessions(serverOf(server), hasStatements), {
    host: 'one',
    hasStatements,
    isWhole,
  });

const chainOf = async (server: SemiSyncServer, length: number) => {
  const chain = async () => (await reportOf(server)).sessions.filter(({ depth }) => depth !== undefined);
  // InnoDB renews its list of transactions only after 100 ms without a reader.
  await expect.poll(chain, { timeout: 30_000, interval: 200 }).toHaveLength(length);
  return chain();
};

const withLocksListed = (programs: () => Promise<Programs>) => async (): Promise<Programs> => {
  const found = await programs();
  const more = [
    '--performance-schema=ON',
    '--performance-schema-instrument=wait/lock/metadata/sql/mdl=ON',
    '--performance-schema-instrument=transaction=ON',
  ];
  return { ...found, server: (path) => [...found.server(path), ...more] };
};

describe.each([
  ['MariaDB', mariadbPrograms, false],
  ['MariaDB with the Performance Schema', withLocksListed(mariadbPrograms), true],
  ['MySQL', withLocksListed(imagePrograms), true],
])('%s', (_, programs, listsLocks) => {
  const pair = usePair(programs);

  const withRow = async (...statements: readonly string[]) => {
    await attach(pair);
    await pair.primary.run(
      'DROP TABLE IF EXISTS app.stock',
      'CREATE TABLE app.stock (id INT PRIMARY KEY, note BLOB)',
      'INSERT INTO app.stock VALUES (1, NULL)',
    );
    const holder = await pair.primary.connect('app');
    for (const statement of statements) expect(await holder.run(statement)).toBe('ok');
    return holder;
  };
  const send = async (statement: string, user = 'admin') => {
    const client = await pair.primary.connect(user);
    return { answer: client.run(statement) };
  };
  // MySQL's list of transactions fails while a statement holds an emoji.
  const withEmoji = "UPDATE app.stock SET note = 'Pa55 🙂'";
  const update = "UPDATE app.stock SET note = 'Pa55'";

  it('shows a forgotten transaction above the migration that it blocks, and the reader behind that', async () => {
    const { primary } = pair;
    const holder = await withRow('BEGIN', 'SELECT * FROM app.stock');
    const migration = await send('ALTER TABLE app.stock ADD b INT');
    await primary.threads(1, "state = 'Waiting for table metadata lock'");
    await send('SELECT COUNT(*) FROM app.stock');
    const [root, ...waiters] = await chainOf(primary, 3);
    expect(root).toMatchObject({ user: 'app', state: 'idle in transaction', depth: 0, blocks: 2 });
    if (listsLocks)
      expect(waiters).toMatchObject([
        { depth: 1, wait: { on: 'table app.stock' }, statement: 'ALTER TABLE app.stock ADD b INT' },
        { depth: 2, wait: { on: 'table app.stock' } },
      ]);
    expect(waiters.map((one) => one.isBlockerGuessed === true)).toEqual([!listsLocks, !listsLocks]);
    const ending = await endSession(serverOf(primary), Number(root?.id));
    expect([ending, await holder.run('COMMIT')]).toEqual(['ended', 'error']);
    expect(await migration.answer).toBe('ok');
  });

  it.each([update, withEmoji])(
    'ends the holder of a row while others write, who get no error: %s',
    async (update) => {
      const { primary } = pair;
      const holder = await withRow('BEGIN', update);
      const waiters = await Promise.all([send(update), send(update), send(update)]);
      const [root, first] = await chainOf(primary, 4);
      expect(root).toMatchObject({ user: 'app', blocks: 3 });
      expect(first).toMatchObject({ wait: { on: 'a row' }, statement: expect.stringContaining('Pa55') });
      expect(JSON.stringify(await reportOf(primary, false))).not.toContain('Pa55');
      const answers: string[] = [];
      let isWriting = true;
      const writers = Array.from({ length: 8 }, async () => {
        const client = await primary.connect('admin');
        while (isWriting) answers.push(await client.run(insert));
      });
      await until('the writers commit', async () => answers.length > 50);
      const ending = await endSession(serverOf(primary), Number(root?.id));
      const before = answers.length;
      await until('they go on', async () => answers.length > before + 50);
      isWriting = false;
      await Promise.all(writers);
      expect([ending, await holder.run('COMMIT')]).toEqual(['ended', 'error']);
      expect(new Set([...answers, ...(await Promise.all(waiters.map(({ answer }) => answer)))])).toEqual(
        new Set(['ok']),
      );
    },
  );

  it('answers no waiting commit', {
    timeout: 120_000,
  }, async () => {
    const { primary } = pair;
    const waiting = await waitingCommits(primary, 'app', 5);
    const ids = async (user: string) =>
      (await reportOf(primary, true, true)).sessions.filter(
        (one) => one.user === user && one.state !== 'idle',
      );
    for (const { id } of await ids('app'))
      expect(await endSession(serverOf(primary), Number(id))).toBeOneOf(
        primary.dialect === 'mariadb' ? ['unguarded'] : ['committing', 'ended'],
      );
    expect((await reportOf(primary)).counts.waitingForReplica).toBeGreaterThan(0);
    await primary.process.stop('SIGKILL');
    expect(await waiting.acknowledged()).toBe(0);
  });

  it('answers no commit in a race with the kill', { timeout: 240_000 }, async () => {
    const { primary, replica } = pair;
    const endings: string[] = [];
    for (let delayMs = 0; delayMs < 40; delayMs += 2) {
      await attach(pair);
      const [target, other] = await Promise.all([primary.connect('admin'), primary.connect('app')]);
      for (const client of [target, other])
        for (const statement of ['BEGIN', insert]) await client.run(statement);
      const id = await primary.value(
        "SELECT MAX(id) FROM information_schema.processlist WHERE user = 'admin'",
      );
      await replica.run(words[primary.dialect].stop);
      const answered: string[] = [];
      const ending = endSession(serverOf(primary), Number(id));
      await new Promise((resolve) => setTimeout(resolve, delayMs));
      for (const client of [target, other]) void client.run('COMMIT').then((answer) => answered.push(answer));
      endings.push(await ending);
      await until(
        'a commit waits',
        async () => answered.includes('ok') || (await reportOf(primary)).counts.waitingForReplica > 0,
      );
      expect(answered).not.toContain('ok');
    }
    expect(endings).toContain('ended');
  });

  it('names a prepared transaction that has a row, with a rollback that works', async () => {
    const { primary } = pair;
    const xid = "'it''s', 'b', 7";
    await withRow(`XA START ${xid}`, update, `XA END ${xid}`, `XA PREPARE ${xid}`);
    await primary.run(
      `KILL ${await primary.value("SELECT MAX(id) FROM information_schema.processlist WHERE user = 'app'")}`,
    );
    await primary.threads(0, "user = 'app'");
    const waiter = await send(update);
    const [root] = await chainOf(primary, 2);
    expect(root).toMatchObject({ id: 'prepared-1', blocks: 1 });
    await primary.run(root?.rollback ?? '');
    expect(await waiter.answer).toBe('ok');
  });

  it("shows the query that holds a replica's applier up", async () => {
    const { primary, replica } = pair;
    await withRow();
    await until('the replica has it', async () => (await replica.value('SELECT id FROM app.stock')) === 1);
    const reader = await replica.connect('app');
    for (const statement of ['BEGIN', 'SELECT * FROM app.stock']) await reader.run(statement);
    await primary.run('ALTER TABLE app.stock ADD c INT');
    const [root, applier] = await chainOf(replica, 2);
    expect([root?.user, applier?.application]).toEqual(['app', 'replication']);
    expect(await endSession(serverOf(replica), Number(root?.id))).toBe('ended');
    await chainOf(replica, 0);
  });

  it('still names the holder when hundreds wait for one row', { timeout: 120_000 }, async () => {
    const { primary } = pair;
    await primary.run('SET GLOBAL max_connections = 400', "SET GLOBAL innodb_deadlock_detect = 'OFF'");
    const holder = await withRow('BEGIN', update);
    const waiters = [];
    while (waiters.length < 250) waiters.push(await send(update));
    const first = async () => (await reportOf(primary)).sessions[0];
    await expect.poll(first, { timeout: 30_000, interval: 200 }).toMatchObject({ user: 'app', blocks: 250 });
    await holder.run('ROLLBACK');
    await Promise.all(waiters.map(({ answer }) => answer));
  });
});
