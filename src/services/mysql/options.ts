/** The options of the MySQL service, and their validation. */

import * as z from 'zod';
import { managedByAgent } from '../../config/profiles.ts';
import type { ProfileInput } from '../../engine/profile/profile.ts';
import { parseSize } from '../../lib/quantity.ts';
import type { AgentConfig } from '../../model/config.ts';
import { docPage } from '../../model/remedies.ts';
import { cloneDescription } from '../common/clone-option.ts';
import { exporterOption } from '../common/exporter/option.ts';
import { forecastsOption } from '../common/forecast/option.ts';
import { absolute, port } from '../common/options.ts';
import { packageList } from '../common/packages.ts';
import { waiveOption } from '../common/premises/option.ts';
import { backlogProblems, maxBacklogOption } from '../common/replication/backlog-option.ts';
import { diskFailoverOption } from '../common/replication/disk-option.ts';
import { fencingOption } from '../common/replication/fencing-option.ts';
import { followUpFields, namedTwice } from '../common/replication/follow-up-options.ts';
import { windowOption } from '../common/replication/maintenance-option.ts';
import { statisticsOption } from '../common/statistics.ts';
import { tlsOption } from '../common/tls-option.ts';
import { tuningOption } from '../common/tuning.ts';
import { requirements } from './accounts/requirement.ts';
import { cloneSchema } from './backup/clone-option.ts';
import { backupProblems, backupSchema, problemsOfClone } from './backup/options.ts';
import { compareOption } from './comparison/options.ts';
import { declaredOptions } from './declared/options.ts';
import { misreadProblem } from './settings/misread.ts';
import { reservedBecause, variableName } from './settings/reserved.ts';
import { sizeProblem } from './settings/sizes.ts';
import { sourceProblems, sourceSchema } from './source/options.ts';
import { tlsProblems } from './tls/mode.ts';

const count = (least: number, most: number, preset: number) => z.int().min(least).max(most).default(preset);

/** The timeout is at least 2 s, so that a probe that only waits for a lock fails first, after 1 s. */
const probe = z.strictObject({
  interval_seconds: count(1, 300, 5).describe('the time between two probes; each is one transaction'),
  timeout_seconds: count(2, 60, 3).describe('the timeout of one probe'),
  failures: count(2, 20, 3).describe('the primary is fenced after this many probes in a row time out'),
});

const setting = z.union([z.string(), z.number(), z.boolean()]);

const serverPackages = z.array(z.string().min(1)).min(1);

export const optionsSchema = z.strictObject({
  dialect: z
    .enum(['auto', 'mariadb', 'mysql'])
    .default('auto')
    .describe('auto: what is installed, else what packages names, else MariaDB'),
  packages: z
    .union([
      serverPackages,
      z.strictObject({ server: serverPackages.optional(), also: packageList.optional() }),
    ])
    .optional()
    .describe(
      "server packages, of which the first that the host's repositories have is installed; or { server: […], also: […] }, to install plugins beside it",
    ),
  socket: absolute.default('/run/mysqld/mysqld.sock').describe("the server's Unix socket"),
  datadir: absolute
    .default('/var/lib/mysql')
    .describe('the data directory; may be a mount point, and is initialised only if empty'),
  port: port(3306).describe('the port for clients and replicas'),
  admin_port: z
    .union([z.int().min(1).max(65_535), z.literal(false)])
    // Above the ports of outgoing connections, and among those that SELinux gives to the server.
    .default(63_132)
    .describe('the port by which the agent gets into a full server, from its next start on; false: none'),
  bind: z
    .string()
    .regex(/^[\w.:*-]+$/, 'an address')
    .default('0.0.0.0')
    .describe('the address on which the server listens'),
  durability: z
    .enum(['lossless', 'semi-sync', 'async', 'default'])
    .optional()
    .describe(
      `whether a commit waits for a replica: always, for up to 10 s, or never (async, default); absent: lossless with three voters or more (${docPage('durability')})`,
    ),
  failover: z
    .enum(['orchestrator', 'orchestrator-only', 'agents'])
    .optional()
    .describe(
      `who replaces a lost primary: the service orchestrator together with the agents, that service alone, or the agents; absent: orchestrator if there is that service, else agents (${docPage('mysql/failover')})`,
    ),
  failover_first: z
    .enum(['agents', 'orchestrator'])
    .optional()
    .describe(
      `with failover: orchestrator, who acts first when a lossless primary crashes or its host is lost; absent: the agents (${docPage('mysql/failover')})`,
    ),
  switchover: z
    .literal(
      'agents',
      'the agents perform every switchover, because a takeover by Orchestrator can stop the writes for minutes: remove this option',
    )
    .optional()
    .describe('who performs agent switchover; it has no other value'),
  crash_failover: z
    .boolean()
    .optional()
    .describe(
      `a crashed lossless primary stays down until a replica has taken over, so that it needs no copy; absent: true (${docPage('mysql/failover')})`,
    ),
  ...declaredOptions,
  tls: tlsOption,
  accounts_require: z
    .enum(requirements)
    .optional()
    .describe(
      "with tls, what the agent's accounts demand besides the password: a member's certificate (x509, also when absent), TLS (ssl), or nothing",
    ),
  allow_read_only_writers: z
    .boolean()
    .default(false)
    .describe('MariaDB: remote accounts may keep READ_ONLY ADMIN, and so write on a replica'),
  fencing: fencingOption,
  adopt: z
    .boolean()
    .default(false)
    .describe(`take over a data directory that has no marker of this agent (${docPage('mysql/adopting')})`),
  ...followUpFields,
  disk_failover: diskFailoverOption,
  write_probe: probe
    .optional()
    .describe('tests that the primary can commit, and fences it if it cannot; absent: no probe'),
  copy: z
    .strictObject({
      rate: z
        .string()
        .refine((text) => (parseSize(text) ?? 0) > 0, 'a size such as 100MiB')
        .describe('the limit in bytes per second, such as 100MiB'),
    })
    .optional()
    .describe('limits the rate of data copies to new members; absent: unlimited'),
  backup: backupSchema
    .optional()
    .describe(`where agent backup stores all data (${docPage('mysql/backups')})`),
  clone: cloneSchema.optional().describe(cloneDescription),
  compare: compareOption,
  source: sourceSchema
    .optional()
    .describe(
      `a new cluster follows this server, read-only until agent cutover (${docPage('mysql/source')})`,
    ),
  maintenance_window: windowOption,
  restart_replicas: z
    .boolean()
    .default(true)
    .describe(
      'restart replication that a recovery without a successor stopped, once the primary is writable again',
    ),
  rebuild: z
    .enum(['manual', 'automatic'])
    .default('manual')
    .describe(
      `automatic: a replica rebuilds itself when the primary has purged binary logs that it needs (${docPage('mysql/operations')})`,
    ),
  buffer_pool_share: z
    .number()
    .min(0.05)
    .max(0.9)
    .default(0.5)
    .describe("part of the host's memory that InnoDB's buffer pool takes"),
  tuning: tuningOption,
  statistics: statisticsOption,
  exporter: exporterOption,
  forecasts: forecastsOption,
  max_backlog: maxBacklogOption,
  waive: waiveOption,
  settings: z
    .record(z.string().regex(/^[A-Za-z][\w-]*$/, 'the name of a server variable'), setting)
    .default({})
    .describe('further variables of the [mysqld] section'),
});

export type MysqlOptions = z.output<typeof optionsSchema>;

export type Input = ProfileInput<MysqlOptions>;

export const packagesOf = ({ packages }: MysqlOptions) =>
  Array.isArray(packages) ? { server: packages, also: [] } : { ...packages };

/** The variable's name without its prefix. A prefix changes how the value is taken, not which variable it is. */
const withoutPrefix = (key: string): string => variableName(key).replace(/^(loose|maximum)_/, '');

const problemOf = (key: string, value: z.output<typeof setting>, memoryBytes: number | undefined) => {
  const because = reservedBecause(key);
  if (because !== undefined) return `is ${managedByAgent}: ${because}`;
  if (/[\n\r\0]/.test(String(value))) return 'must be one line';
  // JavaScript prints large numbers like 1e+21, which the server cannot read.
  if (typeof value === 'number' && !/^-?[\d.]+$/.test(String(value))) {
    return `the server cannot read ${value}: write it as text, in digits`;
  }
  const variable = withoutPrefix(key);
  const isLoose = variableName(key).startsWith('loose_');
  return misreadProblem(variable, value, isLoose) ?? sizeProblem(variable, value, memoryBytes);
};

export const hasOrchestrator = ({ services }: AgentConfig): boolean =>
  Object.values(services).some(({ profile }) => profile === 'orchestrator');

const failoverProblems = ({
  options: { failover, failover_first: first },
  config,
}: Input): readonly string[] => {
  if (failover === 'agents' && hasOrchestrator(config))
    return ['failover: agents is for a cluster without Orchestrator; remove that service, or this option'];
  if (failover === 'agents' && first === 'orchestrator')
    return ['failover_first: orchestrator needs that service; remove this option, or failover: agents'];
  return failover === 'orchestrator-only' && first === 'agents'
    ? ['failover_first: agents needs agents that elect; remove this option, or failover: orchestrator-only']
    : [];
};

/** The first voters are chosen before any host reports its data. */
const adoptionProblems = ({ adopt }: MysqlOptions, { cluster }: AgentConfig): readonly string[] =>
  adopt && cluster.readReplicas
    ? [
        'adopt: the adopted server must be a voter; form the cluster first, then replace adopt with cluster.read_replicas',
      ]
    : [];

/** Reports settings that the agent manages itself, and values that the server cannot read or has no memory for. */
export const problemsOf = ({ service, options, config }: Input): readonly string[] => [
  ...failoverProblems({ service, options, config }),
  ...adoptionProblems(options, config),
  ...namedTwice(options.actions),
  ...tlsProblems(options),
  ...sourceProblems(options),
  ...backupProblems(options),
  ...problemsOfClone(options, config.cluster.name),
  ...backlogProblems(options, /^(loose_)?binlog_(commit_wait|group_commit_sync)_/),
  ...Object.entries(options.settings).flatMap(([key, value]) => {
    const problem = problemOf(key, value, config.host.memoryBytes);
    return problem === undefined ? [] : [`settings.${key}: ${problem}`];
  }),
];
