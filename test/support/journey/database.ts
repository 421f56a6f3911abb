/** A database cluster for a journey: its clients keep one ledger from its forming to its end. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { numbersOn } from '../../../lab/client/ledger.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import {
  type Cluster,
  type ClusterOptions,
  idOf,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  secretName,
  secrets,
  spreadOverZones,
} from '../../../lab/cluster/cluster.ts';
import { attachDataDisks } from '../../../lab/cluster/data-disks.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';
import { layNewcomer } from '../../../lab/cluster/replace.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import { startReceiver, token } from '../monitoring/receiver.ts';
import { patiently, untilWhole } from '../postgresql/cluster.ts';
import { type Step, stepsWith } from './steps.ts';

export const backupTarget = '/srv/backups';

/** The password of the declared user `app`. */
export const appPassword = 'S3cret-app-6d41';

/** A service that depends on the database, for the file. It shows the URLs that it was started with. */
export const application = (database: string): string =>
  `  web: { profile: service, depends_on: [${database}], options: { command: [/bin/sh, /opt/web.sh], user: root } }\n`;

const program = 'env | grep _URL= >/run/urls.new; mv /run/urls.new /run/urls; exec sleep infinity\n';

export const appUrlOn = async (host: Host): Promise<URL> =>
  new URL(/^APP_URL=(.+)/m.exec(await host.readFile('/run/urls'))?.[1] ?? '');

export interface Life {
  readonly cluster: Cluster;
  /** The members at present. */
  hosts: readonly Host[];
  /** Laid out and off. The group does not have it yet. */
  readonly newcomer: Host;
  readonly receiver: Awaited<ReturnType<typeof startReceiver>>;
  load: Load;
}

/** Set before the first step. `load` is there after it. */
export let life: Life;

/** The primary and then its replicas, once they all stream and its loss would be survived. */
export const roles = async (): Promise<readonly [Host, Host, Host]> => {
  const primary = await untilWhole(life.hosts);
  const [one, other] = life.hosts.filter((host) => host !== primary);
  if (one === undefined || other === undefined) throw new Error('there are fewer than three members');
  return [primary, one, other];
};

/** Before the newcomer boots. The agents would wait for a host in the zone of the one that it is to replace. */
export const placeNewcomerBeside = async (host: Host): Promise<void> => {
  const { world } = life.cluster.aws;
  await world.setZone(idOf(life.newcomer), (await world.zoneOf(idOf(host))) ?? '');
};

/** A whole second, as a person types it. What has been committed is before it, and what is done next is not. */
export const nextMoment = async (): Promise<string> => {
  await sleep(1_050 - (Date.now() % 1_000));
  return new Date().toISOString().slice(0, 19);
};

/** Gives every host a file in conf.d, and reloads those that run. */
export const configure = async (name: string, content: object): Promise<void> => {
  for (const host of new Set([...life.hosts, life.newcomer])) {
    await host.writeFile(`/etc/hostkeel/conf.d/${name}.yaml`, JSON.stringify(content));
    if (host.leaderPid() !== undefined) await host.run(['systemctl', 'reload', 'hostkeel']);
  }
};

/** A daily window of two hours that opens so many hours from now. */
export const windowIn = (hours: number): string =>
  [hours, hours + 2].map((h) => new Date(Date.now() + h * 3_600_000).toISOString().slice(11, 16)).join('-');

const expectNoRowLost = async (): Promise<void> => {
  const { load, hosts } = life;
  await load.untilAcknowledged(Date.now(), hosts);
  const acknowledged = load.rows().filter(isAcknowledged);
  const found = await numbersOn(await primaryHostOf(hosts));
  expect(acknowledged.filter(({ n }) => !found.has(n))).toEqual([]);
};

export interface JourneyOptions extends Pick<ClusterOptions, 'name' | 'server'> {
  readonly yaml: string;
  readonly image?: () => Promise<NonNullable<ClusterOptions['image']>>;
}

/** For the top of a test file. After each step the primary takes rows, and has all that were ever acknowledged. */
export const beginJourney = ({ image, ...options }: JourneyOptions): Step => {
  const disk = sharedDisk(backupTarget);
  let cluster: Cluster | undefined;
  beforeAll(async () => {
    cluster = await layCluster({ ...options, ...(image && { image: await image() }) });
    const { aws, bed, hosts } = cluster;
    await spreadOverZones(cluster);
    const receiver = await startReceiver(bed);
    const newcomer = await layNewcomer(cluster, 4, options.yaml);
    const [name, keys] =
      options.server === 'postgresql' ? [postgresqlSecretName, postgresqlSecrets] : [secretName, secrets];
    await aws.world.rotateSecret(name, {
      ...keys,
      app: appPassword,
      'notify-webhook': `${receiver.url}/${token}`,
    });
    for (const host of [...hosts, newcomer]) {
      await attachDataDisks(host);
      await disk.mountOn(host, aws);
      await host.writeFile('/opt/web.sh', program);
    }
    life = { cluster, hosts, newcomer, receiver } as Life;
  }, 900_000);
  afterAll(async () => {
    await disk.remove();
    await cluster?.down();
  }, 120_000);
  return stepsWith(expectNoRowLost);
};

/** Gives the blank hosts power, and opens the ledger once they are a cluster. */
export const form = async (): Promise<void> => {
  const { cluster, hosts, newcomer } = life;
  await Promise.all(hosts.map((host) => host.boot('started')));
  await untilConverged(hosts, 300_000);
  await roles();
  life.load = await startLoad(
    { ...cluster, hosts: [...hosts, newcomer] },
    { clients: 2, betweenMs: 400, watchMs: 250, idle: false },
  );
};

/** The id of the backup that MySQL's default schedule makes by itself. The logs' timer, which starts it, is not waited for. */
export const firstBackup = async (): Promise<string> => {
  const [, one] = await roles();
  let id: string | undefined;
  const look = async () => {
    await Promise.all(life.hosts.map((host) => host.run(['systemctl', 'start', 'hostkeel-logs.service'])));
    const { backups } = JSON.parse(
      await one.run(['agent', 'backup', 'list', '--format=json']),
    ) as BackupReport;
    id = backups.find(({ problem }) => problem === undefined)?.id;
    return id;
  };
  await expect.poll(look, { ...patiently, interval: 5_000 }).toBeDefined();
  return id ?? '';
};

/** For the end of a test file. */
export const endJourney = (): void => {
  it('never had two primaries, and every member has each acknowledged row', async () => {
    const seen = await life.load.stop(life.hosts);
    console.log(describeSeen('the whole journey', seen));
    expect(faultsOf(seen)).toEqual([]);
    await life.cluster.aws.assertNoUnknownActions();
  });

  it('has shown no secret in a journal, a list of processes or the state', async () => {
    const known = [...Object.values(secrets), postgresqlSecrets.db, appPassword, token, 'SCRAM-SHA-256$'];
    for (const host of life.hosts) {
      const script = 'journalctl -o cat; cat /proc/[0-9]*/cmdline /var/lib/hostkeel/state.json; :';
      const shown = await host.run(['sh', '-c', script]);
      expect(shown).toContain('Started hostkeel.service');
      expect(known.filter((secret) => shown.includes(secret))).toEqual([]);
    }
  });
};
