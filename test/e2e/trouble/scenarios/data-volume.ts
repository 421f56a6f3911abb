/** A server whose temporary copies go to its data volume, and whose data outlasts its user's id. */
import { afterAll, beforeAll, expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import {
  agentYaml,
  type Cluster,
  hurried,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../../lab/cluster/cluster.ts';
import { attachDataDisks, dataPathOf } from '../../../../lab/cluster/data-disks.ts';
import { agent, sql, untilConverged } from '../../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../../lab/cluster/shared-disk.ts';
import {
  giveRoomBack,
  leaveFree,
  scratchLeftOn,
  verifiesOnTheDataVolume,
} from '../../../support/journey/scratch.ts';
import { operate, stepsWith } from '../../../support/journey/steps.ts';

const patiently = { timeout: 180_000, interval: 1_000 };
const target = '/srv/backups';
const backup = (more: string) =>
  `      backup: { target: ${target}, scratch: data-volume, verify: 7d, ${more} }\n`;

const mysql = {
  yaml: withoutOrchestrator(
    agentYaml.replace(
      'profile: mysql\n',
      `profile: mysql\n    options:\n${backup('every: 24h, logs: never')}`,
    ),
  ),
  user: 'mysql',
  unit: 'mysql',
  timers: ['hostkeel-backup', 'hostkeel-proof'],
  fill: 'CREATE DATABASE shop; CREATE TABLE shop.rows1 (id INT PRIMARY KEY); INSERT INTO shop.rows1 VALUES (1), (2)',
  table: 'shop.rows1',
  typed: 'shop.rows1',
  databases: 'SHOW DATABASES',
  backUp: 'backup now --here',
};
const servers = {
  mysql,
  mariadb: { ...mysql, unit: 'mariadb' },
  postgresql: {
    yaml: `${postgresqlYaml}${backup('incremental: never')}`,
    user: 'postgres',
    unit: 'hostkeel-db',
    timers: ['hostkeel-db.backup', 'hostkeel-db.proof'],
    fill: 'CREATE TABLE rows1 AS SELECT generate_series(1, 2) AS id',
    table: 'rows1',
    typed: 'postgres.public.rows1',
    databases: 'SELECT datname FROM pg_database',
    backUp: 'backup now --here',
  },
};

export const dataVolumeScenario = (server: keyof typeof servers): void => {
  const { yaml, user, unit, timers, fill, table, typed, databases, backUp } = servers[server];
  const disk = sharedDisk(target);
  let cluster: Cluster | undefined;
  let host: Host;
  beforeAll(async () => {
    const alone = hurried(yaml.replace(/expected: \w+/, 'expected: 1'));
    cluster = await layCluster({ name: `volume-${server}`, server, size: 1, yaml: alone });
    host = cluster.hosts[0] as Host;
    await attachDataDisks(host);
    await disk.mountOn(host, cluster.aws);
    await host.boot('started');
    await untilConverged([host], 600_000);
  }, 1_800_000);
  afterAll(async () => {
    await disk.remove();
    await cluster?.down();
  }, 120_000);

  const sh = (script: string) => host.exec(['sh', '-c', script], { timeoutMs: 600_000 });
  const rows = () => sql(host, `SELECT count(*) FROM ${table}`).catch(String);
  const step = stepsWith(async () => expect(await rows()).toBe('2'));
  const copies = () => `${dataPathOf(host)}/lost+found/hostkeel-*-*-*`;
  /** Stops the command as soon as it has begun to write its copy. `$pid` is its process. */
  const whileVerifying = (script: string) =>
    sh(`agent backup verify & job=$!
      until find ${copies()} -type f 2>/dev/null | grep -q .; do kill -0 $job || exit 99; sleep 0.02; done
      pid=$(echo ${copies()} | sed 's/.*hostkeel-\\([0-9]*\\)-.*/\\1/'); kill -STOP $pid
      ${script}
      wait $job`);

  step('makes a backup and verifies it, or says that it lacks the room', async () => {
    await sql(host, fill);
    await sh(
      timers.map((name) => `systemctl stop ${name}.timer; systemctl start ${name}.service`).join('; '),
    );
    await expect.poll(async () => (await sh(`agent ${backUp}`)).code, patiently).toBe(0);
    await verifiesOnTheDataVolume(host);
  });

  step('restores a table through it', async () => {
    expect(await operate(host, `restore --table ${typed} --as back`)).toContain(`${dataPathOf(host)} needs`);
    expect(await sql(host, `SELECT count(*) FROM ${table.replace('rows1', 'back')}`)).toBe('2');
    expect(await scratchLeftOn(host)).toBe('');
  });

  step('ends a verification when the room shrinks', async () => {
    const { code, stderr } = await whileVerifying(`${leaveFree(host, 20)}; kill -CONT $pid`);
    expect({ code, stderr }).toMatchObject({
      code: 69,
      stderr: expect.stringContaining('a fifth of it stays free'),
    });
    expect(await scratchLeftOn(host)).toBe('');
    await giveRoomBack(host);
  });

  step('takes a killed copy for no database, and has the daemon remove it', async () => {
    const before = await sql(host, databases);
    await operate(host, 'pause --for 10m --reason looking');
    await whileVerifying('kill -KILL $pid');
    expect(await sql(host, databases)).toBe(before);
    if (server !== 'postgresql') {
      await host.run(['systemctl', 'restart', unit], { timeoutMs: 300_000 });
      expect(await sql(host, databases)).toBe(before);
    }
    // MySQL's backup would remove the copy first.
    if (server !== 'mysql') {
      await operate(host, backUp);
      await operate(host, 'restore --into /srv/restored');
      expect(await host.run(['find', '/srv/restored', '-path', '*/lost+found/*'])).toBe('');
    }
    expect(await scratchLeftOn(host)).not.toBe('');
    await operate(host, 'resume');
    await expect.poll(() => scratchLeftOn(host), patiently).toBe('');
  });

  step('says in status that it lacks the room, with the remedy', async () => {
    await sh(leaveFree(host, 40));
    // The notes say when the last audit and the last verification were.
    await sh(`rm -rf /var/lib/hostkeel/backup*.json $(find ${target} -path '*proof*' -type f)`);
    await sh(timers.map((name) => `systemctl start ${name}.service`).join('; '));
    const status = async () => (await agent(host, 'status', '--format', 'text')).stdout;
    const lack = server === 'mysql' ? 'no backup can be made' : 'could not be verified';
    await expect
      .poll(status, patiently)
      .toMatch(new RegExp(`${lack}.*the data volume.*enlarge the volume to`));
    await giveRoomBack(host);
  });

  step('starts on its data when a new image has given its user another id', async () => {
    const path = dataPathOf(host);
    const owners = async () => (await sh(`find ${path} -printf '%u:%g\\n' | sort -u`)).stdout;
    const before = await owners();
    // As after a new root: the data has the ids of the old image, which are now another account's, and mount-volume.sh has set the top.
    await host.run(
      [
        'sh',
        '-ec',
        `systemctl stop hostkeel; systemctl stop ${unit}
      chown -hR --from=${user} daemon ${path}; chown -hR --from=:${user} :daemon ${path}; chown ${user}: ${path}`,
      ],
      { timeoutMs: 300_000 },
    );
    expect(await owners()).toContain('daemon:daemon');
    await host.powerOff();
    await host.boot('started');
    await expect.poll(rows, patiently).toBe('2');
    expect(await owners()).toBe(before);
  });
};
