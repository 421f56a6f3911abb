/** No replica can acknowledge: commits wait, for however long, and the agent says so. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { isAcknowledged } from '../../../../lab/client/row.ts';
import { agent, sql, until, untilAnswered } from '../../../../lab/cluster/look.ts';
import { signalServer } from '../../../../lab/cluster/server.ts';
import { shellGet } from '../../../../lab/cluster/shell-http.ts';
import { orderOfLeader } from '../../../../lab/cluster/standing.ts';
import { losses } from '../../../support/failover/shared.ts';

/** Longer than semi-sync waits before it falls back, ms. */
const awayMs = 11_000;

it('commits wait while both replicas are away, status and the check say so, and then they go on', async () => {
  const loss = await losses.begin();
  const { before, others, load } = loss;
  await Promise.all(others.map((host) => signalServer(host, 'STOP')));
  const away = Date.now();
  await untilAnswered(before, ['status'], 1, `Commits wait on ${before.name}`);
  await untilAnswered(before, ['check', 'mysql'], 1, 'fail mysql/durability');
  await sleep(Math.max(0, away + awayMs - Date.now()));
  expect(load.rows().filter((row) => isAcknowledged(row) && row.sent > away)).toEqual([]);
  await Promise.all(others.map((host) => signalServer(host, 'CONT')));
  await load.untilAcknowledged(Date.now(), [before]);
  const { writer, epoch } = await losses.end('both replicas away', loss);
  expect([writer, epoch]).toEqual([before, loss.epoch]);
}, 300_000);

it('a primary without a free connection stays the primary, and status says why', async () => {
  const loss = await losses.begin({ clients: 12, betweenMs: 400 });
  const { before, cluster, load } = loss;
  const clients = () =>
    sql(before, "SELECT COUNT(*) FROM information_schema.processlist WHERE user = 'client'");
  await until('all clients are connected', async () => Number(await clients()) >= 12, clients);
  const root = before.spawn(['mariadb', '--unbuffered']);
  root.stdin?.write('SET GLOBAL max_connections = 10;\n');
  await untilAnswered(before, ['status'], 1, 'too many connections');
  const exec = (argv: readonly string[]) => cluster.bed.execInNamespace(argv, { timeoutMs: 10_000 });
  expect((await shellGet(exec, `http://${before.address}:8701/primary`))?.status).toBe(200);
  await load.untilAcknowledged(Date.now() + 20_000, [before]);
  root.stdin?.end('SET GLOBAL max_connections = DEFAULT;\n');
  const { writer, epoch } = await losses.end('no free connection', loss);
  expect([writer, epoch]).toEqual([before, loss.epoch]);
}, 300_000);

it('commits go on when they have used up the connections that the replicas need, with no operator', async () => {
  const loss = await losses.begin({ clients: 12, betweenMs: 400 });
  const { before, cluster, load } = loss;
  const clients = () =>
    sql(before, "SELECT COUNT(*) FROM information_schema.processlist WHERE user = 'client'");
  await until('all clients are connected', async () => Number(await clients()) >= 12, clients);
  // Otherwise Orchestrator may replace a primary that turns it away.
  await orderOfLeader(cluster.hosts, 'disable-global-recoveries');
  const dumps = await sql(
    before,
    "SELECT id FROM information_schema.processlist WHERE command = 'Binlog Dump'",
  );
  const kills = dumps.split('\n').map((id) => `KILL ${id};`);
  await sql(before, `SET GLOBAL max_connections = 10; ${kills.join(' ')}`);
  const lockedOut = Date.now();
  await load.untilAcknowledged(lockedOut + 10_000, cluster.hosts, 120_000);
  await orderOfLeader(cluster.hosts, 'enable-global-recoveries');
  // The replicas got in without a restart, so the limit is still the low one.
  const restored = await agent(
    before,
    'sql',
    '-e',
    'SELECT @@max_connections; SET GLOBAL max_connections = DEFAULT',
  );
  expect(restored).toMatchObject({ code: 0, stdout: expect.stringMatching(/^[1-9]\d$/m) });
  await losses.end('connections used up', loss);
}, 300_000);
