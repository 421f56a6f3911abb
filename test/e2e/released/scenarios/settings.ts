/** The settings of a cluster as its servers and systemd tell them, and those of a cluster that the present release forms. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { cached, type Host, withAgent } from '../../../../lab/bed/index.ts';
import { accounts } from '../../../../lab/client/ledger.ts';
import { sql, untilConverged } from '../../../../lab/cluster/look.ts';
import { replicationOf } from '../../../../lab/cluster/standing.ts';
import { driverOf } from '../../../../lab/database/index.ts';
import { type Database, layDatabase, storedImage } from '../../../../lab/package/stored-databases.ts';
import { rolesOf } from '../../../support/postgresql/cluster.ts';
import { timersOf } from '../../../support/timers.ts';

/** Each row is a name and its value. */
const queries = {
  mysql: `SHOW GLOBAL VARIABLES;
    SELECT CONCAT('account ', user, '@', host), CONCAT('requires ', ssl_type) FROM mysql.user
    WHERE user <> '${accounts.plain.user}'`,
  postgresql: `SELECT name, setting FROM pg_settings;
    SELECT 'rule', concat_ws(' ', type, database, user_name, address, auth_method, options) FROM pg_hba_file_rules`,
};

/** They tell who a server is, or how far it has come. */
const ofOneServer = /^(server_(id|uid|uuid)|gtid_(\w+_pos|binlog_state|executed|purged|owned))\t/;
const hostNames = /10\.77\.0\.\d+|orders-\d|i[-_][0-9a-f]{17}/g;

const settingsOn = async (host: Host): Promise<readonly string[]> => {
  const { name } = driverOf(host);
  const link = name === 'mysql' ? (await replicationOf(host)).match(/\w+_SSL_(Allowed|Verify\w+): .*/g) : [];
  return [...(await sql(host, queries[name])).split('\n'), ...(link ?? []), ...(await timersOf(host))]
    .filter((line) => !ofOneServer.test(line))
    .map((line) => line.replaceAll(hostNames, 'HOST'));
};

/** A server keeps these from the other role, in which alone they count. */
const idleAs = {
  primary: /^(rpl_semi_sync_(slave|replica)_|primary_(conninfo|slot_name))/,
  replica: /^(rpl_semi_sync_(master|source)_|synchronous_standby_names)/,
};

const settingsOf = async (hosts: readonly Host[]): Promise<ReadonlySet<string>> => {
  const found = await Promise.all((await rolesOf(hosts)).map(settingsOn));
  return new Set(
    found.flatMap((lines, at) => {
      const role = at === 0 ? 'primary' : 'replica';
      return lines.filter((line) => !idleAs[role].test(line)).map((line) => `${role}: ${line}`);
    }),
  );
};

/** What stays as it was when a release formed the cluster, as the options that give a new cluster the same. */
const factsOf: { readonly [commit: string]: object } = {
  '713d610': { tuning: false, statistics: false },
  '289bc3a': { tuning: false, statistics: false },
  f03c596: { statistics: false },
  '2edc340f': {},
};

/** Of blank hosts with this file and the present release. They are formed once for each state of the sources. */
export const newSettings = async (commit: string, server: Database, yaml: string): Promise<Set<string>> => {
  const image = await withAgent(await storedImage(commit, server));
  const service = server === 'postgresql' ? 'db' : 'mysql';
  const facts = JSON.stringify({ services: { [service]: { options: factsOf[commit] } } });
  const folder = await cached({
    name: 'new-settings',
    inputs: [image.layers, yaml, facts, readFileSync(import.meta.filename, 'utf8')],
    build: async (directory) => {
      const { bed, hosts, down } = await layDatabase({
        name: `new-${server}-${commit}`,
        server,
        image,
        yaml,
      });
      try {
        for (const host of hosts) await host.writeFile('/etc/hostkeel/conf.d/facts.yaml', facts);
        await bed.bootAll('started');
        await untilConverged(hosts, 600_000);
        await rolesOf(hosts);
        writeFileSync(join(directory, 'settings'), [...(await settingsOf(hosts))].join('\n'));
      } finally {
        await down();
      }
    },
  });
  return new Set(readFileSync(join(folder, 'settings'), 'utf8').split('\n'));
};

/** Until the cluster has these settings and no others. `stays`: lines in which it may differ. A failure stops no later step. */
export const untilSettingsAre = async (
  hosts: readonly Host[],
  wanted: ReadonlySet<string>,
  stays?: RegExp,
) => {
  const differences = async () => {
    const found = await settingsOf(hosts);
    const counted = (lines: ReadonlySet<string>) => [...lines].filter((line) => !stays?.test(line));
    return { lacks: counted(wanted.difference(found)), has: counted(found.difference(wanted)) };
  };
  const none = { lacks: [], has: [] };
  await expect
    .poll(differences, { timeout: 180_000, interval: 5_000 })
    .toEqual(none)
    .catch(async () => expect.soft(await differences()).toEqual(none));
};
