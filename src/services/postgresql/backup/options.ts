/** The `backup` options of PostgreSQL: their schema, their validation, and the repository that they describe. */
import * as z from 'zod';
import { parseBegin } from '../../../config/begin.ts';
import { name, parsed } from '../../../config/values.ts';
import { defaultVerifyMs } from '../../../model/backup.ts';
import type { AgentConfig } from '../../../model/config.ts';
import { isLabel, type Repository, repositoryFolderOf } from '../../../model/repository.ts';
import {
  archiveInterval,
  described,
  frequency,
  isBelow,
  keepOption,
  orNever,
  plainPath,
  scratchPlace,
  targetOption,
  text,
  verifyOption,
} from '../../common/backup-options.ts';
import { serviceFolders } from '../../common/places.ts';

const endpointOf = (value: string) => {
  const [, host, port = '443'] = /^https:\/\/([\w.-]+)(?::(\d{1,5}))?\/?$/.exec(value) ?? [];
  return host === undefined || Number(port) < 1 || Number(port) > 65_535
    ? undefined
    : { host, port: Number(port) };
};

export const pathOption = (description: string) =>
  parsed(
    'text',
    { wanted: 'an absolute path without spaces', example: '/placeholder', description },
    text(plainPath),
  );

export const backupSchema = z.strictObject({
  target: targetOption(),
  name: name("the repository's name in the target").optional(),
  endpoint: parsed(
    'text',
    { ...described.endpoint, wanted: `${described.endpoint.wanted} (pgBackRest speaks only TLS)` },
    text(endpointOf),
  ).optional(),
  region: name("the bucket's region").optional(),
  uri_style: z
    .enum(['path', 'host'])
    .optional()
    .describe('where a request names the bucket; absent: in its path'),
  verify_tls: z
    .boolean()
    .optional()
    .describe("whether the S3 server's certificate is verified; absent: it is"),
  ca_file: pathOption("the authority that signed the S3 server's certificate").optional(),
  secret_key: name('the key of the secret that has the S3 access key').optional(),
  full: parsed(
    'text',
    {
      ...described.every,
      description: 'when full backups are made: a five-field cron expression in UTC, or a duration',
    },
    text(frequency),
  ).prefault('0 2 * * *'),
  incremental: parsed(
    'text',
    {
      wanted: `never, or ${described.every.wanted}`,
      example: '1h',
      description: 'when incremental backups are made: a cron expression, a duration, or never',
    },
    orNever(frequency),
  ).prefault('0 * * * *'),
  logs: parsed(
    'text',
    { ...described.logs, description: 'how long a write may wait until its WAL is archived' },
    text(archiveInterval),
  ).prefault('1m'),
  keep: keepOption,
  verify: verifyOption,
  scratch: parsed(
    'text',
    {
      ...described.scratch,
      description: 'a directory with room for all data, or data-volume: verify restores it there',
    },
    text(scratchPlace),
  ).prefault('/var/tmp'),
  begin: parsed(
    'text',
    {
      ...described.begin,
      description:
        'what an empty data directory is filled with; absent: a new database, unless there are backups',
    },
    text((value) => (parseBegin(value, isLabel) === undefined ? undefined : value.trim())),
  ).optional(),
});

export type Backup = z.output<typeof backupSchema>;

/** A service with backups. */
export interface Backed {
  readonly service: string;
  readonly config: AgentConfig;
  readonly backup: Backup;
  readonly server: Repository['server'];
  /** Whether the server is a member of a cluster. */
  readonly isMember: boolean;
}

export const encryptionKey = 'backup-encryption';

export const s3KeyOf = ({ secret_key: key = 'backup-s3' }: Backup): string => key;

/** The keys of the secret that backups read, if it has them. */
export const backupKeys = (backup: Backup | undefined): readonly string[] =>
  backup?.target.kind === 's3' ? [s3KeyOf(backup)] : [];

const onlyForS3 = ['endpoint', 'region', 'uri_style', 'verify_tls', 'ca_file', 'secret_key'] as const;

export const backupProblems = (
  { config, backup, server: { datadir } }: Backed,
  settings: object,
): readonly string[] => {
  const { target, scratch } = backup;
  const problems = isBelow(scratch, datadir)
    ? [`backup.scratch: ${datadir} is the data directory: name a directory outside of it, or data-volume`]
    : [];
  if (config.foreground !== undefined)
    problems.push('backup: backups need systemd timers, which agent up does not have: leave out backup here');
  else if (plainPath(datadir) === undefined)
    problems.push('directory: with backup, the path may have only letters, digits and . _ - @ /');
  for (const key of Object.keys(settings).filter((one) =>
    /^archive_(mode|command|library|timeout)$/i.test(one),
  ))
    problems.push(`settings.${key}: is set by the option backup: leave it out`);
  if (target.kind === 's3') return problems;
  if (isBelow(target.path, datadir))
    problems.push(`backup.target: ${datadir} is the data directory: name a directory on another disk`);
  const idle = onlyForS3.filter((key) => backup[key] !== undefined);
  return [
    ...problems,
    ...idle.map((key) => `backup.${key}: it is for S3, and the target is a directory: leave it out`),
  ];
};

export const configPathOf = (service: string, config: AgentConfig): string =>
  `${serviceFolders(service, config).settings}/pgbackrest.conf`;

export const repositoryOf = ({ service, config, backup, server, isMember }: Backed): Repository => {
  const {
    target,
    endpoint,
    name: own = service,
    full,
    incremental,
    verify = defaultVerifyMs,
    keep,
    scratch,
  } = backup;
  const elsewhere = endpoint && { endpoint: `https://${endpoint.host}:${endpoint.port}` };
  return {
    target: target.kind === 's3' ? { ...target, ...elsewhere } : target,
    folder: repositoryFolderOf(own),
    configPath: configPathOf(service, config),
    stanza: 'db',
    full,
    ...(incremental === 'never' ? {} : { incremental }),
    ...(verify === 'never' ? {} : { verify }),
    ...(keep === undefined ? {} : { keep }),
    scratch,
    ...(isMember && { isShared: true }),
    server,
  };
};
