/** A killed PostgreSQL primary is waited for while it has little WAL to replay, and is replaced at once with gigabytes. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { crash } from '../../../lab/bench/postgresql/round.ts';
import { type Cluster, hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { dataPathOf } from '../../../lab/cluster/data-disks.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { untilStreamed } from '../../../lab/cluster/standing.ts';
import { underLoad } from '../../support/postgresql/cluster.ts';

const yaml = hurried(`${postgresqlYaml}      settings: { checkpoint_timeout: 1h, max_wal_size: 8GB }\n`);
let cluster: Cluster;

beforeAll(async () => {
  cluster = await layCluster({ name: 'pg-crash', server: 'postgresql', yaml });
  for (const host of cluster.hosts) await host.attachDisk(dataPathOf(host), 8_192);
  await cluster.bed.bootAll();
}, 900_000);
afterAll(() => cluster?.down(), 120_000);

/** The longest wait for a restart, ms. */
const patienceMs = 5_000;
const write64MiB =
  "SELECT count(pg_logical_emit_message(true, '', repeat('x', 1 << 20))) FROM generate_series(1, 64)";

/**
 * Kills the primary once it has written so many MiB since a checkpoint, and delays its next start. Returns how long after the crash
 * a successor claimed, in ms, or undefined if the primary stayed.
 */
const replacedAfter = async (mib: number, delaySeconds: number): Promise<number | undefined> => {
  let before = 0;
  await underLoad(cluster, async (load, [primary]) => {
    const dropIn = '/run/systemd/system/hostkeel-db.service.d/slow.conf';
    await primary.writeFile(dropIn, `[Service]\nExecStartPre=sleep ${delaySeconds}\n`);
    await primary.run(['systemctl', 'daemon-reload']);
    await load.whileHeld(async () => {
      await sql(primary, 'CHECKPOINT');
      for (let written = 0; written < mib; written += 64) await sql(primary, write64MiB);
      await untilStreamed(cluster.hosts, `before ${Date.now()}`, 300_000);
    });
    before = (await topEpoch(cluster.aws)).epoch;
    await crash(primary);
    await load.untilAcknowledged(Date.now() + 100, cluster.hosts);
    await primary.run(['sh', '-ec', `rm ${dropIn}; systemctl daemon-reload`]);
  });
  const { epoch, electedAfterMs = Number.NaN } = await topEpoch(cluster.aws);
  return epoch === before ? undefined : electedAfterMs;
};

it('a primary with little WAL stays the primary, although its start takes over a second', async () => {
  expect(await replacedAfter(0, 1.2)).toBeUndefined();
}, 600_000);

it('a primary with little WAL whose start stands still is replaced after five seconds', async () => {
  const ms = await replacedAfter(0, 15);
  expect(ms).toBeGreaterThanOrEqual(patienceMs);
  expect(ms).toBeLessThan(2 * patienceMs);
}, 600_000);

it('a primary with two gigabytes to replay is replaced at once', async () => {
  expect(await replacedAfter(2_048, 0)).toBeLessThan(patienceMs);
}, 1_200_000);
