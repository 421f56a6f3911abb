/** What a pool's requests see when a real primary closes their sessions and becomes read-only. */
import { describe, expect, it } from 'vitest';
import { describeRequests, faultsOfRequests, noFaults, startRequests } from '../../../lab/client/requests.ts';
import { fenceServer } from '../../../src/guard/fence/server.ts';
import { sessionCloser } from '../../../src/host/sessions/close.ts';
import { disconnecting } from '../../../src/services/mysql/dialect/fencing.ts';
import { until } from '../../support/mysql/ask.ts';
import { sqlPort } from '../../support/mysql/host.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { attach, usePair } from '../../support/mysql/semi-sync-pair.ts';
import { insert, port, type SemiSyncServer, waitingCommits } from '../../support/mysql/semi-sync-server.ts';
import { words } from '../../support/mysql/words.ts';
import { holdingRouter } from '../../support/router/holding.ts';

const closeSessions = ({ socket, ladder }: SemiSyncServer, signal = new AbortController().signal) =>
  sessionCloser(sqlPort, ladder.clock)({ protocol: 'mysql', target: { socket }, spared: ["o'rc"] }, signal);

describe.each([
  ['MariaDB', mariadbPrograms],
  ['MySQL', imagePrograms],
])('a primary of %s that closes its sessions', (_, programs) => {
  const pair = usePair(programs);

  it.each([
    ['separate rows', {}],
    ['one row that all transactions change', { prelude: 'UPDATE app.counter SET n = n + 1' }],
    ['a pool that resets each connection after its commit', { resetsAfterMs: 5 }],
  ])('refuses no write, and commits no request that fails: %s', { timeout: 240_000 }, async (_, more) => {
    const { primary } = pair;
    await attach(pair);
    await primary.run(
      'DROP TABLE IF EXISTS app.numbers, app.counter',
      'CREATE TABLE app.numbers (n INT PRIMARY KEY)',
      'CREATE TABLE app.counter (n INT)',
      'INSERT INTO app.counter VALUES (0)',
      "CREATE USER IF NOT EXISTS pool@'%'",
      "GRANT ALL ON app.* TO pool@'%'",
    );
    const router = await holdingRouter(primary.address, port);
    const login = { ...router.place, user: 'pool', password: '' };
    const plan = { login, ...more, table: 'app.numbers', first: 1, workers: 16, betweenMs: 0 };
    const { seen, stop } = startRequests({ driver: 'mysql', ...plan });
    const closing = disconnecting(primary.dialect, [], true);
    for (let round = 0; round < 10; round++) {
      const before = seen.acknowledged.length;
      await until('requests succeed', async () => seen.acknowledged.length > before + 100);
      await primary.threads(plan.workers, "user = 'pool'");
      await router.holding(async () => {
        await closeSessions(primary);
        await primary.run(...(closing[0] ?? []));
        const fenced = await fenceServer({ ...primary.closable, closing }, primary.ladder, 20_000);
        expect(fenced.by).toBe('read_only');
        await primary.run(...words[primary.dialect].writable);
      });
    }
    console.log(describeRequests(await stop()));
    const stored = new Set((await primary.run('SELECT n FROM app.numbers')).map(({ n }) => Number(n)));
    expect(faultsOfRequests(seen, 'mysql', stored)).toEqual(noFaults);
  });

  it("lets an open transaction end, rolls an endless one back, and spares the agent's accounts", async () => {
    const { primary } = pair;
    await attach(pair);
    const [open, endless, idle, ...spared] = await Promise.all([
      primary.connect('app'),
      primary.connect('app'),
      primary.connect('admin'),
      primary.connect('root'),
      primary.connect("o'rc"),
    ]);
    for (const statement of ['BEGIN', 'INSERT INTO app.t VALUES (-1)']) await open.run(statement);
    for (const statement of ['BEGIN', 'INSERT INTO app.t VALUES (-2)']) await endless.run(statement);
    const closed = closeSessions(primary);
    while ((await idle.run('DO 0')) === 'ok');
    expect([await open.run('INSERT INTO app.t VALUES (-3)'), await open.run('COMMIT')]).toEqual(['ok', 'ok']);
    await closed;
    const answers = await Promise.all([open, endless, ...spared].map((client) => client.run('COMMIT')));
    expect(answers).toEqual(['error', 'error', 'ok', 'ok']);
    expect(await primary.run('SELECT a FROM app.t WHERE a < 0 ORDER BY a')).toEqual([{ a: -3 }, { a: -1 }]);
  });

  it('is not stopped by an emoji in the statement of an open transaction', async () => {
    const { primary } = pair;
    await attach(pair);
    const client = await primary.connect('app');
    for (const statement of ['BEGIN', insert]) await client.run(statement);
    const answer = client.run("DO SLEEP(30), '🙂'");
    await until('it sleeps', async () =>
      (await primary.run('SHOW PROCESSLIST')).some(({ State }) => State === 'User sleep'),
    );
    await closeSessions(primary);
    expect([await answer, await client.run('COMMIT')]).toEqual(['error', 'error']);
  });

  it('is held up by no reader', async () => {
    const { primary } = pair;
    await attach(pair);
    // It is on by default, and the servers of the tests save its memory.
    if (primary.dialect === 'mysql')
      await primary.run(
        "UPDATE performance_schema.setup_instruments SET enabled = 'YES' WHERE name LIKE '%/mdl'",
      );
    const [reader, locker] = await Promise.all([primary.connect('app'), primary.connect('app')]);
    await locker.run('LOCK TABLES app.t READ');
    const reading = reader.run('SELECT SLEEP(60) FROM app.t');
    await primary.threads(1, "info LIKE 'SELECT SLEEP%'");
    await closeSessions(primary);
    expect([await reading, await locker.run('DO 0')]).toEqual(['error', 'error']);
  });

  it('gives up while commits wait for a replica, and disconnects nobody', async () => {
    const { primary } = pair;
    const idle = await primary.connect('app');
    const { acknowledged } = await waitingCommits(primary, 'app', 5);
    await expect(closeSessions(primary)).rejects.toThrow('kept the global read lock from being granted');
    await attach(pair);
    expect([await acknowledged(), await idle.run(insert)]).toEqual([5, 'ok']);
  });

  it('takes writes again if its agent ends while it waits for the lock', async () => {
    const { primary } = pair;
    await attach(pair);
    const [blocker, writer] = await Promise.all([primary.connect('admin'), primary.connect('app')]);
    await blocker.run('LOCK TABLES hostkeel.probe WRITE');
    const agent = new AbortController();
    const ended = expect(closeSessions(primary, agent.signal)).rejects.toThrow('killed');
    await primary.threads(1, "info = 'FLUSH TABLES WITH READ LOCK'");
    agent.abort(new Error('killed'));
    await ended;
    expect(await writer.run(insert)).toBe('ok');
    await blocker.run('UNLOCK TABLES');
  });
});
