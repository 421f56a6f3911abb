/** A PostgreSQL cluster gets exporters, a clone, a rebuilt replica and a minor upgrade, under one ledger. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { hurried, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { sql, untilAnswered } from '../../../lab/cluster/look.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import { cloneToSingleServer } from '../../support/journey/clone.ts';
import {
  backupTarget,
  beginJourney,
  configure,
  endJourney,
  form,
  life,
  roles,
  windowIn,
} from '../../support/journey/database.ts';
import { exportsPostgresql } from '../../support/journey/exporter.ts';
import { rebuildsOverOldData } from '../../support/journey/postgresql-delta.ts';
import { patiently } from '../../support/postgresql/cluster.ts';

const yaml = hurried(
  `${postgresqlYaml}      backup: { target: ${backupTarget}, incremental: never, verify: never }\n`,
  'cycle: 6s',
  'discovery: 4s',
  'restart_interval: 1s',
);

const step = beginJourney({ name: 'pg-upkeep', server: 'postgresql', yaml, image: updatablePostgresqlImage });

const onAll = (statement: string) =>
  Promise.all(life.hosts.map((host) => sql(host, statement).catch(String)));

const install = (host: Host) =>
  host.run(['sh', '-ec', 'apt-get -q update; apt-get -qy install postgresql-15'], { timeoutMs: 600_000 });

step('three blank hosts form a cluster, and back it up', async () => {
  await form();
  const [primary] = await roles();
  const stored = async () =>
    (JSON.parse(await primary.run(['agent', 'backup', 'list', '--format=json'])) as BackupReport).backups;
  await expect.poll(stored, { ...patiently, interval: 3_000 }).not.toEqual([]);
});

step('every member gets an exporter', exportsPostgresql);

step('a single server is cloned from the backups', async () =>
  cloneToSingleServer(life.cluster.bed, (await roles())[0]),
);

step('a replica is rebuilt over its old data', () => rebuildsOverOldData(life.hosts));

const setting = 'SHOW max_files_per_process';

step('a setting waits for the maintenance window', async () => {
  const [primary, one] = await roles();
  const options = { maintenance_window: windowIn(6), settings: { max_files_per_process: 777 } };
  await configure('window', { services: { db: { options } } });
  await untilAnswered(one, ['status'], 0, `${primary.name} switches over and restarts`);
  expect(await onAll(setting)).toEqual(['1000', '1000', '1000']);
});

step(
  'a minor upgrade whose PL/pgSQL the running servers cannot load restarts them at once, with that setting',
  async () => {
    const [primary] = await roles();
    const version = 'SHOW server_version_num';
    const old = Number(await sql(primary, version));
    await Promise.all(life.hosts.map(install));
    await expect
      .poll(() => onAll(setting), { ...patiently, timeout: 600_000 })
      .toEqual(['777', '777', '777']);
    const [successor] = await roles();
    for (const now of await onAll(version)) expect(Number(now)).toBeGreaterThan(old);
    expect(await sql(successor, 'DO $$ BEGIN END $$')).toBe('');
  },
);

endJourney();
