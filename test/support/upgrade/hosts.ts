/** A cluster on the old series with odd data, and what its operator and its clients see of an upgrade. */
import { createHash } from 'node:crypto';
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, type Seen } from '../../../lab/client/load.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import { type Cluster, layCluster } from '../../../lab/cluster/cluster.ts';
import type { ServerName } from '../../../lab/cluster/images.ts';
import {
  sentenceOf,
  sql,
  until,
  untilAnswered,
  untilConverged,
  writableHostsOf,
} from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { upgradableImage } from '../../../lab/series/image.ts';
import { operate } from '../journey/steps.ts';
import { loadSakila, playOdd } from './schemas.ts';

const target = '/srv/backups';

export interface OldCluster extends Cluster {
  /** Gives a host that is off the backups' disk and option. */
  withBackups(host: Host): Promise<void>;
}

export const layOldCluster = async (name: string, server: ServerName, yaml: string): Promise<OldCluster> => {
  const cluster = await layCluster({ name, yaml, image: await upgradableImage(server), memoryMb: 2048 });
  const disk = sharedDisk(target);
  return {
    ...cluster,
    withBackups: async (host) => {
      await disk.mountOn(host, cluster.aws);
      const settings = server === 'mysql' ? { loose_restrict_fk_on_non_standard_key: 'OFF' } : {};
      const services = { mysql: { options: { backup: { target, every: 'never' }, settings } } };
      await host.writeFile('/etc/hostkeel/conf.d/backups.yaml', JSON.stringify({ services }));
    },
    down: () => disk.remove().finally(cluster.down),
  };
};

export const formAndFill = async ({ bed, hosts, withBackups }: OldCluster, server: ServerName) => {
  for (const host of hosts) await withBackups(host);
  await bed.bootAll();
  await untilConverged(hosts, 400_000);
  const primary = await primaryHostOf(hosts);
  await loadSakila(primary);
  await playOdd(primary, server, 1, 80);
};

export const versionsOf = (hosts: readonly Host[], parts = 2): Promise<readonly string[]> =>
  Promise.all(
    hosts.map(async (host) => (await sql(host, 'SELECT @@version')).split(/[.-]/, parts).join('.')),
  );

const tables = `SELECT CONCAT(table_schema, '.\`', table_name, '\`') FROM information_schema.tables
  WHERE table_schema IN ('shop', 'sakila') AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND engine <> 'MEMORY'`;

/** A digest of each table's rows as a client reads them. CHECKSUM TABLE may differ between series. */
export const rowsOn = async (host: Host): Promise<{ readonly [table: string]: string }> => {
  const digests: { [table: string]: string } = {};
  for (const table of (await sql(host, tables)).split('\n')) {
    const rows = (await sql(host, `SELECT * FROM ${table}`)).split('\n').toSorted();
    digests[table] = createHash('sha256').update(rows.join('\n')).digest('hex');
  }
  return digests;
};

/** Ends the load, and expects every acknowledged row and the primary's other data on all these hosts. */
export const expectNothingLost = async (what: string, load: Load, hosts: readonly Host[]): Promise<Seen> => {
  await load.untilAcknowledged(Date.now(), hosts, 180_000);
  const seen = await load.stop(hosts);
  console.log(describeSeen(what, seen));
  expect(faultsOf(seen)).toEqual([]);
  const rows = await rowsOn(seen.writer);
  for (const host of hosts) expect(await rowsOn(host), host.name).toEqual(rows);
  return seen;
};

/** The primary closes its sessions while it is still writable. A client without a router connects again, and may commit for this long, ms. */
const closingMs = 2_000;

/** The writes moved once, and no attempt failed but between the closing of the old primary's sessions and the new one's first row. */
export const expectOneSwitchover = ({ rows, writer }: Seen, former: Host): void => {
  const acknowledged = rows.filter(isAcknowledged);
  expect([...new Set(acknowledged.map(({ host }) => host))]).toEqual([former.address, writer.address]);
  const from = acknowledged.findLast(({ host }) => host === former.address)?.sent ?? 0;
  const to = acknowledged.find(({ host }) => host === writer.address)?.at ?? 0;
  // The end of the load cuts off the statements that are under way.
  const failed = rows.filter((row) => !isAcknowledged(row) && row.because !== 'no answer until the end');
  expect(failed.filter(({ at, sent }) => at < from - closingMs || sent > to)).toEqual([]);
};

/** Cuts the upgraded primary's power. The other upgraded host has to succeed it, and `old` to acknowledge its commits. */
export const failOverBeside = async (old: Host, load: Load, hosts: readonly Host[]): Promise<Host> => {
  const [successor = old] = hosts.filter((host) => host !== old && host !== load.writer);
  expect(await operate(successor, 'restart mysql', 4)).toContain('commits would wait');
  await load.writer.pullPlug();

  const writable = () => writableHostsOf([old, successor]);
  await until(
    'a server is promoted',
    async () => (await writable()).length > 0,
    () => sentenceOf(successor),
    180_000,
  );
  expect(await writable()).toEqual([successor.name]);
  await untilAnswered(successor, ['upgrade'], 0, 'the way back is open');
  await load.untilAcknowledged(Date.now(), [successor], 60_000);
  return successor;
};

/** Returns the id of a new backup, at which the archive of binary logs begins. */
export const beginArchive = async (primary: Host): Promise<string> => {
  const [, id = ''] = /backup (\S+) is in/.exec(await operate(primary, 'backup now --here')) ?? [];
  await sql(primary, 'CREATE DATABASE archived');
  await operate(primary, 'backup logs');
  return id;
};

/** The newest backup and `oldBackup` both lead to the primary's last transaction. */
export const expectRestorable = async (primary: Host, oldBackup: string): Promise<void> => {
  const [, last] = /up to (.+) now/.exec(await operate(primary, 'backup logs')) ?? [];
  for (const line of ['backup verify --logs', `backup verify ${oldBackup} --logs`])
    expect(await operate(primary, line)).toContain(`up to ${last}`);
};
