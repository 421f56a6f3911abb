/** The options of `profile: postgresql`, and their validation. */

import { isAbsolute } from 'node:path';
import * as z from 'zod';
import { managedByAgent } from '../../config/profiles.ts';
import type { ProfileInput } from '../../engine/profile/profile.ts';
import { docPage } from '../../model/remedies.ts';
import { cloneDescription } from '../common/clone-option.ts';
import { exporterOption } from '../common/exporter/option.ts';
import { forecastsOption } from '../common/forecast/option.ts';
import { memory, port } from '../common/options.ts';
import { packageList } from '../common/packages.ts';
import { waiveOption } from '../common/premises/option.ts';
import { maxBacklogOption } from '../common/replication/backlog-option.ts';
import { diskFailoverOption } from '../common/replication/disk-option.ts';
import { followUpFields } from '../common/replication/follow-up-options.ts';
import { windowOption } from '../common/replication/maintenance-option.ts';
import { statisticsOption } from '../common/statistics.ts';
import { tlsOption, tlsSettingsOf } from '../common/tls-option.ts';
import { tuningOption } from '../common/tuning.ts';
import { urlTlsOption } from '../common/url-tls.ts';
import { backupSchema } from './backup/options.ts';
import { cloneSchema } from './clone/options.ts';
import { declaredOptions } from './declared/options.ts';
import { sourceSchema } from './source/options.ts';

const path = z.string().regex(/^[^\0\n\r]+$/, 'a path');

export const optionsSchema = z.strictObject({
  version: z
    .int()
    .min(15)
    .max(99)
    .optional()
    .describe(
      'the major version; absent: that of the data, or what the host has, 16 where there is a choice',
    ),
  database: z.string().optional().describe("the application's database; absent: the service's name"),
  user: z
    .string()
    .optional()
    .describe("the database's owner; absent: the secret's username, or the database's name"),
  secret_key: z
    .string()
    .min(1)
    .optional()
    .describe("the key of the secret that has the user's password; absent: the service's name"),
  url_variable: z
    .string()
    .regex(/^[A-Za-z_]\w*$/, 'the name of an environment variable')
    .default('DATABASE_URL')
    .describe('the variable in which dependents get the URL'),
  url_tls: urlTlsOption,
  port: port(5432).describe('the port for clients'),
  listen: z
    .array(z.union([z.literal('*'), z.ipv4(), z.ipv6()], 'an IP address, or "*" for all'))
    .default([])
    .describe('addresses to listen on besides 127.0.0.1'),
  allow: z
    .array(z.union([z.cidrv4(), z.cidrv6()], 'a network, such as 10.0.0.0/16'))
    .optional()
    .describe(
      "the networks whose clients may log in; absent: this host's subnets, if `listen` is set, and all private networks in a cluster",
    ),
  tls: tlsOption.describe('on: clients may use TLS; require: they must; absent: on'),
  directory: path.optional().describe('the folder or mount point that holds the data, in `data` below it'),
  bin: path.optional().describe('the folder of postgres, initdb and psql; no package is installed then'),
  packages: packageList
    .optional()
    .describe('further packages to install, such as those of extensions; a nested list names alternatives'),
  locale: z
    .string()
    .regex(/^[\w.@-]+$/, 'the name of a locale')
    .default('C.UTF-8')
    .describe('the locale for initdb; later changes have no effect'),
  memory: memory(128, "the host's memory"),
  drift: z
    .enum(['ignore', 'report', 'correct'])
    .default('ignore')
    .describe('how to handle manual edits of postgresql.conf and pg_hba.conf, and ALTER SYSTEM'),
  settings: z
    .record(
      z.string().regex(/^[A-Za-z_]\w*(\.[A-Za-z_]\w*)*$/, 'the name of a setting'),
      z.union([z.string(), z.number(), z.boolean()]),
    )
    .default({})
    .describe('lines for postgresql.conf'),
  ...declaredOptions,
  backup: backupSchema.optional().describe('backups with pgBackRest; absent: none'),
  clone: cloneSchema.optional().describe(cloneDescription),
  replication: z
    .boolean()
    .optional()
    .describe(
      `the hosts are one cluster with a primary and replicas (${docPage('postgresql/cluster')}); absent: each has a server of its own`,
    ),
  durability: z
    .enum(['lossless', 'async'])
    .optional()
    .describe('with replication: whether a commit waits for a replica; absent: lossless'),
  verify_members: z
    .boolean()
    .optional()
    .describe(
      "with replication: members need a certificate to log in to each other, and check the address in each other's; absent: true",
    ),
  source: sourceSchema
    .optional()
    .describe('with replication: a new cluster copies and follows this server until agent cutover'),
  disk_failover: diskFailoverOption,
  tuning: tuningOption,
  statistics: statisticsOption,
  exporter: exporterOption,
  forecasts: forecastsOption,
  max_backlog: maxBacklogOption,
  waive: waiveOption,
  maintenance_window: windowOption,
  ...followUpFields,
});

/** MySQL's options. */
export const inapplicable: ReadonlyMap<string, string> = new Map([
  ['failover', 'the agents always elect, so leave it out'],
  ['fencing', 'it is always strict, so leave it out'],
  ['allow_read_only_writers', 'no role can write to a standby'],
  ['write_probe', 'set the option disk_failover'],
  ['rebuild', 'a replica takes a new copy by itself wherever that loses nothing'],
  ['copy', 'copies come from the repository, or by pg_basebackup'],
  ['adopt', "the profile's own single server needs only replication: true; for any other, set source"],
  ['restart_replicas', 'replicas restart one at a time, in maintenance_window if that is set'],
  ['accounts_require', 'set the option tls'],
  ['datadir', 'set the option directory'],
  ['bind', 'set the option listen'],
  ['buffer_pool_share', 'set shared_buffers in settings'],
]);

export type PostgresqlOptions = z.output<typeof optionsSchema>;
export type Input = ProfileInput<PostgresqlOptions>;

/** The role that administers the server. It logs in only over the socket, as the owner of the data. */
export const superuser = 'postgres';

const isReservedRole = (name: string): boolean => /^(postgres|public|none|pg_.*)$/s.test(name);

export const secretKeyOf = ({ service, options }: Input): string => options.secret_key ?? service;

export const databaseOf = ({ service, options }: Input): string =>
  options.database ?? (isReservedRole(service) ? 'app' : service);

/** PostgreSQL would cut a longer name without an error. */
const nameProblem = (name: string): string | undefined =>
  name === '' || name.includes('\0') || !name.isWellFormed() || Buffer.byteLength(name) > 63
    ? 'must have 1 to 63 bytes of UTF-8, and no NUL'
    : undefined;

export const userProblem = (name: string): string | undefined =>
  isReservedRole(name) ? `PostgreSQL reserves the name "${name}"` : nameProblem(name);

const reserved = new Map([
  ['port', 'set the option port'],
  ['listen_addresses', 'set the option listen'],
  ['data_directory', 'set the option directory'],
  ['unix_socket_directories', 'the agent administers the server over that socket'],
  ...['config_file', 'hba_file', 'ident_file'].map(
    (key) => [key, 'the file is in the data directory'] as const,
  ),
  ...['include', 'include_dir', 'include_if_exists'].map(
    (key) => [key, 'add that line to postgresql.conf yourself'] as const,
  ),
]);

const settingProblems = (settings: PostgresqlOptions['settings']): readonly string[] =>
  Object.entries(settings).flatMap(([key, value], at, all) => {
    const because = reserved.get(key.toLowerCase());
    if (because !== undefined) return [`settings.${key}: is ${managedByAgent}: ${because}`];
    const same = all.slice(0, at).find(([other]) => other.toLowerCase() === key.toLowerCase());
    if (same !== undefined) return [`settings.${key}: is the same setting as ${same[0]}`];
    return /[\n\r\0]/.test(String(value)) ? [`settings.${key}: must be one line`] : [];
  });

/** The settings that the option `tls` makes. */
export const tlsSettings: readonly string[] = ['ssl', 'ssl_cert_file', 'ssl_key_file'];

/** Those of them that the operator has set. */
export const manualTls = ({ settings }: PostgresqlOptions): readonly string[] =>
  Object.keys(settings).filter((name) => tlsSettings.includes(name.toLowerCase()));

const tlsProblem = (options: PostgresqlOptions): string | undefined => {
  const { mode = 'off', certificates, names, lifetime } = tlsSettingsOf(options.tls);
  const manual = manualTls(options);
  if (mode !== 'off' && manual.length > 0)
    return `conflicts with ${manual.join(', ')} in settings: remove that, and name your own files in tls.certificates`;
  return certificates !== 'own' && (names.length > 0 || lifetime !== undefined)
    ? 'names and lifetime are for certificates: own'
    : undefined;
};

const clusterOptions = [
  'durability',
  'verify_members',
  'disk_failover',
  'tuning',
  'max_backlog',
  'waive',
  'maintenance_window',
  'tags',
  'route53',
  'actions',
  'databases',
  'users',
  'source',
] as const;

const clusterOptionsIn = (options: PostgresqlOptions): readonly string[] =>
  clusterOptions.filter((key) => (key === 'actions' ? options.actions.length > 0 : options[key]));

export const validate = (input: Input): readonly string[] => {
  const { options, config } = input;
  const database = databaseOf(input);
  const relative = (given: string | undefined): string | undefined =>
    given === undefined || isAbsolute(given) || config.foreground !== undefined
      ? undefined
      : 'must be an absolute path, except under agent up';
  const byName = isReservedRole(database) ? `${userProblem(database)}: set the option user` : undefined;
  const problems = {
    database:
      nameProblem(database) ??
      (/^template[01]$/.test(database) ? 'is a template of PostgreSQL: choose another name' : undefined) ??
      (options.user === undefined ? byName : undefined),
    user: options.user === undefined ? undefined : userProblem(options.user),
    allow:
      options.allow !== undefined && options.listen.length === 0 && !options.replication
        ? 'has no effect while the server listens only on 127.0.0.1: set the option listen'
        : undefined,
    tls: tlsProblem(options),
    directory: relative(options.directory),
    bin: relative(options.bin),
  };
  return [
    ...Object.entries(problems).flatMap(([key, problem]) =>
      problem === undefined ? [] : [`${key}: ${problem}`],
    ),
    ...settingProblems(options.settings),
    ...(options.replication ? [] : clusterOptionsIn(options)).map(
      (key) => `${key}: is for a cluster: set replication: true, or leave it out`,
    ),
  ];
};
