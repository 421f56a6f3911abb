/**
 * The installed agent grows mounted file systems under a client. The test plays the hypervisor: a loop device follows the size
 * of its emulated volume.
 */
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { attachVolume } from '../../../lab/aws/world/volumes.ts';
import type { Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  idOf,
  layCluster,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { installingImage } from '../../../lab/cluster/images.ts';
import { sql, until, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { primaryHostOf, untilStreamed } from '../../../lab/cluster/standing.ts';
import { deviceName } from '../../../src/lib/device.ts';
import { gib } from '../../../src/model/volume.ts';

const datadir = '/var/lib/mysql';
const yaml = `${hurried(withoutOrchestrator(agentYaml), 'cycle: 5s')}host: { volumes: [{ path: ${datadir}, max_size: 3GiB }] }\n`;
const room = mkdtempSync('/var/tmp/hostkeel-volumes-');
const devices: string[] = [];
let cluster: Cluster;

/** A volume of 1 GiB. */
const mountVolume = async (host: Host, type: string, path: string) => {
  const file = join(room, `${host.name}-${basename(path)}`);
  writeFileSync(file, '');
  truncateSync(file, gib);
  const device = (await must(['losetup', '--find', '--show', file])).trim();
  devices.push(device);
  await host.run(['mknod', device, 'b', ...deviceName(statSync(device).rdev).split(':')]);
  await host.run([`mkfs.${type}`, '-q', device]);
  await host.run(['mount', '--mkdir', device, path]);
  const { sizeGib } = await attachVolume(cluster.aws.world.clients, {
    instance: idOf(host),
    device,
    sizeGib: 1,
  });
  const log = () => host.journal('hostkeel.service');
  const bytes = async (column: string) =>
    Number((await host.run(['df', '-B1', `--output=${column}`, path])).split('\n')[1]);
  return {
    host,
    sizeGib,
    fill: async (name: string) =>
      host.run([
        'fallocate',
        '-l',
        String(Math.round((await bytes('avail')) - 0.15 * (await bytes('size')))),
        `${path}/${name}`,
      ]),
    follow: async () => {
      await until('the volume is modified', async () => (await sizeGib()) > 1, log, 180_000, 1_000);
      truncateSync(file, (await sizeGib()) * gib);
      await must(['losetup', '--set-capacity', device]);
    },
    untilExtended: () =>
      until('the file system has grown', async () => (await bytes('size')) > 2 * gib, log, 180_000, 2_000),
  };
};

const volumes: Awaited<ReturnType<typeof mountVolume>>[] = [];

beforeAll(async () => {
  cluster = await layCluster({
    name: 'volumes',
    yaml,
    image: await installingImage(undefined, ['e2fsprogs', 'xfsprogs']),
  });
  for (const host of cluster.hosts) await host.disable('hostkeel.service');
  await cluster.bed.bootAll();
  for (const host of cluster.hosts) {
    volumes.push(await mountVolume(host, 'xfs', datadir));
    await host.run(['systemctl', 'start', '--no-block', 'hostkeel']);
  }
  await untilConverged(cluster.hosts, 300_000);
}, 900_000);

afterAll(async () => {
  await cluster?.down();
  for (const device of devices) await must(['losetup', '--detach', device]);
  rmSync(room, { recursive: true, force: true });
}, 120_000);

it('grows XFS under the primary and on its empty replicas, and warns on any host at the limit', async () => {
  const { hosts } = cluster;
  const primary = await primaryHostOf(hosts);
  const own = volumes.find(({ host }) => host === primary) ?? expect.unreachable();
  await untilStreamed(hosts, 'before');
  const session = await primary.run(['systemctl', 'show', '-P', 'InvocationID', 'mariadb']);
  expect(await Promise.all(volumes.map(({ sizeGib }) => sizeGib()))).toEqual([1, 1, 1]);
  await own.fill('ballast');
  await Promise.all(volumes.map(({ follow, untilExtended }) => follow().then(untilExtended)));
  // With their binary log, these rows would not have fitted.
  await sql(primary, 'CREATE TABLE proof.big (n INT PRIMARY KEY, v LONGBLOB)');
  for (let n = 0; n < 10; n++)
    await sql(primary, `INSERT INTO proof.big VALUES (${n}, REPEAT('x', 9000000))`);
  await untilStreamed(hosts, 'afterwards', 120_000);
  expect(await primary.run(['systemctl', 'show', '-P', 'InvocationID', 'mariadb'])).toBe(session);
  await own.fill('more');
  const replica = hosts.find((host) => host !== primary) ?? expect.unreachable();
  await untilAnswered(replica, ['status'], 0, `${primary.name} cannot grow`, 180_000);
  expect(await Promise.all(volumes.map(({ sizeGib }) => sizeGib()))).toEqual([3, 3, 3]);
  await cluster.aws.assertNoUnknownActions();
}, 600_000);

/** The kernel extends a mounted ext4 only with CAP_SYS_RESOURCE, which some containers lack. */
const capabilities = BigInt(`0x${/^CapBnd:\t(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]}`);
const extendsExt4 = ((capabilities >> 24n) & 1n) === 1n;

it(extendsExt4 ? 'grows ext4' : 'reports that this machine may not extend ext4', async () => {
  const host = cluster.hosts[0] ?? expect.unreachable();
  const volume = await mountVolume(host, 'ext4', '/srv/data');
  await volume.fill('ballast');
  await host.writeFile('/etc/hostkeel/agent.yaml', yaml.replace(datadir, '/srv/data'));
  await host.run(['systemctl', 'reload', 'hostkeel']);
  await volume.follow();
  if (extendsExt4) await volume.untilExtended();
  else await untilAnswered(host, ['status', '--format', 'json'], 0, 'Permission denied to resize');
}, 400_000);
