/**
 * Clones of a MariaDB server from its bucket: a masked single server, a recovery from an incomplete copy of the bucket, and a cluster with
 * backups of its own. Each test builds on the one before.
 */
import { afterAll, expect, it, vi } from 'vitest';
import {
  agentYaml,
  hurried,
  secretName,
  showAwsToAllUnits,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { sql, untilConverged } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { cloneRecordOn, filesWithPersonal, personal, sh, untilStatusSays } from '../../support/clones.ts';
import {
  cloneSecret,
  logsIn,
  mask,
  options,
  orders,
  patiently,
  place,
  singleClones,
  task,
  untilBackedUp,
} from '../../support/mysql/clones.ts';

const world = singleClones('mariadb', 3);
const disk = sharedDisk('/srv/backups');

afterAll(disk.remove);

it('forms a cluster whose replicas, backups and binary logs have only masked rows, and leaves the bucket as it was', async () => {
  const { hosts, aws } = world.cluster;
  const clone = { ...place, endpoint: world.s3.endpoint, to: world.moment, sql: task };
  const all = { ...options, backup: { target: '/srv/backups', every: 'never' }, clone };
  const lines = Object.entries(all).map(([key, value]) => `      ${key}: ${JSON.stringify(value)}\n`);
  await aws.world.rotateSecret(secretName, cloneSecret);
  for (const host of hosts) {
    await host.writeFile(
      '/etc/hostkeel/agent.yaml',
      hurried(withoutOrchestrator(agentYaml) + lines.join('')),
    );
    await host.writeFile(task, mask);
    await showAwsToAllUnits(host, aws);
    await disk.mountOn(host, aws);
  }
  await Promise.all(hosts.map((host) => host.boot('started')));
  await untilConverged(hosts, 900_000);
  const primary = await primaryHostOf(hosts);
  await untilBackedUp(primary);
  for (const host of hosts) {
    expect(await orders(host)).toBe(world.early);
    expect(await sql(host, 'SELECT status FROM information_schema.events')).toBe('DISABLED');
    expect(await filesWithPersonal(host, '/var/lib/mysql')).toBe('');
  }
  await vi.waitFor(async () => expect(await logsIn(primary, 'app', cloneSecret.app)).toBe(true), patiently);
  expect(await cloneRecordOn(primary)).toMatchObject({ of: 'shop', task });
  await untilStatusSays(primary, 'is healthy');
  const stored = 'for backup in /srv/backups/orders/backups/2*; do agent backup open $backup; done';
  expect(await sh(primary, `${stored} | grep -aoE '${personal}|@example.com' | sort -u`)).toBe(
    '@example.com\n',
  );
  expect(await world.s3.objects('backups/production')).toEqual(world.bucket);
}, 1_500_000);
