/** What an operator meets who upgrades the agents of a busy cluster. */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { faultsOf, startLoad } from '../../../lab/client/load.ts';
import { outageOf } from '../../../lab/client/pauses.ts';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import {
  agent,
  sql,
  until,
  untilAnswered,
  untilConverged,
  writableHostsOf,
} from '../../../lab/cluster/look.ts';
import { primaryHostOf, settledCluster, write } from '../../../lab/cluster/standing.ts';
import { nextDeb, presentDeb } from '../../../lab/package/packages.ts';
import { expectNoGap, shownOf } from '../../support/failover/restart.ts';

const folder = mkdtempSync(join(tmpdir(), 'hostkeel-upgrade-'));
let cluster: Cluster;
let next: string;

beforeAll(async () => {
  next = await nextDeb(await presentDeb(), folder);
  cluster = await settledCluster({ name: 'upgrade' });
}, 900_000);
afterAll(async () => {
  await cluster?.down();
  rmSync(folder, { recursive: true, force: true });
}, 120_000);

const sh = (host: Host, script: string) => host.run(['bash', '-ec', script], { timeoutMs: 180_000 });

/** All of the host shares one processor with three programs that never rest. */
const whileBusy = async (host: Host, work: () => Promise<void>): Promise<void> => {
  const all = (await sh(host, 'taskset -cp 1')).trim().split(' ').at(-1) ?? '';
  const pin = (list: string) => sh(host, `cd /proc; for p in [0-9]*; do taskset -acp ${list} $p || :; done`);
  await pin(all.split(/\D/).at(-1) ?? '');
  await sh(
    host,
    "for n in 1 2 3; do systemd-run -u busy$n -p RuntimeMaxSec=90 sh -c 'while :; do :; done'; done",
  );
  try {
    await work();
  } finally {
    await sh(host, "systemctl stop 'busy*'");
    await pin(all);
  }
};

it('a busy primary takes every write through an upgrade and a restart, and no Orchestrator restarts', async () => {
  const load = await startLoad(cluster);
  const { writer } = load;
  const starts = () =>
    Promise.all(cluster.hosts.map((host) => shownOf(host, 'orchestrator', 'InvocationID')));
  const before = await starts();
  copyFileSync(next, join(writer.root, 'root/next.deb'));
  // Unpacking is no part of the restart, and would keep the machine busy for long.
  await sh(writer, 'dpkg --force-unsafe-io --unpack /root/next.deb');
  const from = Date.now();
  await whileBusy(writer, async () => {
    await expectNoGap(load, () => sh(writer, 'dpkg --configure hostkeel'));
    await expectNoGap(load, () => sh(writer, 'systemctl restart --no-block hostkeel'));
  });
  console.log(
    `upgraded: ${outageOf(load.rows().filter(({ at }) => at > from))} ms without an acknowledged row`,
  );
  expect((await agent(writer, 'version')).stdout).toContain('+next');
  await untilAnswered(writer, ['status'], 0, 'healthy');
  expect(await starts()).toEqual(before);
  expect(faultsOf(await load.stop(cluster.hosts))).toEqual([]);
}, 300_000);

const sources = '/etc/apt/sources.list.d/bed.list';

it('a host whose repositories lack mariadb-backup is healthy, with a remark whose remedy works', async () => {
  const writer = await primaryHostOf(cluster.hosts);
  const [host = writer] = cluster.hosts.filter((one) => one !== writer);
  await sh(
    host,
    `mv ${sources} /root; apt-get update; dpkg --purge mariadb-backup; systemctl reload hostkeel`,
  );
  const remark = `mariadb-backup could not be installed on ${host.name}`;
  expect(await untilAnswered(host, ['status'], 0, remark)).toContain('no repository of this host has');
  await untilAnswered(writer, ['status'], 0, remark);
  await sh(host, `mv /root/bed.list ${sources}; agent resume`);
  const said = async () => (await agent(host, 'status')).stdout;
  await until(
    'the remark is gone',
    async () => /healthy/.test(await said()) && !(await said()).includes(remark),
    said,
  );
  await host.run(['test', '-x', '/usr/bin/mariadb-backup']);
}, 300_000);

it('status says what the successor has left to apply and for how long, and starts no replica', async () => {
  await untilConverged(cluster.hosts);
  const writer = await primaryHostOf(cluster.hosts);
  const others = cluster.hosts.filter((one) => one !== writer);
  const [host = writer] = others;
  await write(cluster.hosts, 'CREATE DATABASE slow', 'CREATE TABLE slow.t (n INT PRIMARY KEY)');
  // As statements they take a quarter of a second each, but only on a replica.
  const rows = Array.from(
    { length: 120 },
    (_, n) => `INSERT INTO slow.t SELECT ${n} + SLEEP(@@read_only / 4)`,
  );
  await sql(
    writer,
    ['SET SESSION binlog_format = STATEMENT, skip_parallel_replication = 1', ...rows].join('; '),
  );
  await writer.pullPlug();
  const seen: string[] = [];
  await until(
    'a successor takes writes',
    async () => {
      seen.push((await agent(host, 'status')).stdout);
      return (await writableHostsOf(others)).length > 0;
    },
    async () => seen.at(-1) ?? '',
    180_000,
    1_000,
  );
  const estimated = seen.find((said) => /is catching up: \d+ transactions left, about \d+s\./.test(said));
  expect(estimated, seen.join('\n')).toMatch(/applies what it had received before the failover: \d+-\d+-\d+/);
  expect(seen.filter((said) => said.includes('START REPLICA'))).toEqual([]);
  expect(await sql(await primaryHostOf(others), 'SELECT COUNT(*) FROM slow.t')).toBe('120');
}, 300_000);
