/** The `backup` options: their schema, their validation, and the settings derived from them. */

import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { parseBegin } from '../../../config/begin.ts';
import { parsed } from '../../../config/values.ts';
import { showDuration } from '../../../lib/quantity.ts';
import { type BackupSettings, defaultVerifyMs, parseTarget, type Timing } from '../../../model/backup.ts';
import type { MysqlClone } from '../../../model/clone.ts';
import {
  archiveInterval,
  day,
  described,
  frequency,
  hour,
  isBelow,
  keepOption,
  orNever,
  scratchPlace,
  text,
  verifyOption,
} from '../../common/backup-options.ts';
import { cloneProblems, cloneSettingsOf } from '../../common/clone-option.ts';
import { variableName } from '../settings/reserved.ts';
import { bytesOf } from '../settings/sizes.ts';
import type { CloneOption } from './clone-option.ts';

const defaultLogsMs = 60_000;

const timeOfDay = (value: string): number | undefined => {
  const [, hours, minutes] = /^([01]\d|2[0-3]):([0-5]\d)$/.exec(value) ?? [];
  return hours === undefined ? undefined : Number(hours) * hour + Number(minutes) * 60_000;
};

export const backupSchema = z
  .strictObject({
    target: parsed('text', described.target, text(parseTarget)),
    endpoint: parsed(
      'text',
      described.endpoint,
      text((value) => (/^https?:\/\/[\w.[\]:-]+\/?$/.test(value) ? value : undefined)),
    ).optional(),
    keep: keepOption,
    every: parsed(
      'text',
      {
        wanted: `never, or ${described.every.wanted}`,
        example: described.every.example,
        description:
          'the interval between backups, at least 1h, or a five-field cron expression in UTC ("30 2 * * *"); never: only by hand, and logs and verify then default to never; absent: 24h',
      },
      orNever(frequency),
    ).optional(),
    at: parsed(
      'text',
      { ...described.at, description: `${described.at.wanted}; absent: counted from the last backup` },
      text(timeOfDay),
    ).optional(),
    logs: parsed(
      'text',
      {
        wanted: `${described.logs.wanted}, or never`,
        example: described.logs.example,
        description: 'how often binary logs are archived, or never; absent: 1m',
      },
      orNever(archiveInterval),
    ).optional(),
    verify: verifyOption,
    accept_unencrypted: z
      .boolean()
      .describe(
        'allow unencrypted backups and logs into the cluster although the secret has an encryption key',
      )
      .optional(),
    scratch: parsed(
      'text',
      {
        ...described.scratch,
        description:
          'a directory on a disk of this host with room for all data, or data-volume: verify restores it there, and MySQL copies it there before it is stored; absent: /var/tmp',
      },
      text(scratchPlace),
    ).optional(),
    begin: parsed(
      'text',
      {
        ...described.begin,
        description: 'the backup that a new cluster starts from; absent: it starts empty',
      },
      text((value) => (parseBegin(value) === undefined ? undefined : value.trim())),
    ).optional(),
  })
  .transform(({ target, endpoint, keep, every, at, logs, verify, scratch, begin, accept_unencrypted }) => ({
    ...(accept_unencrypted === true && { acceptsUnencrypted: true }),
    target: target.kind === 's3' && endpoint !== undefined ? { ...target, endpoint } : target,
    ...(keep === undefined ? {} : { keep }),
    ...(every !== undefined && { every: every === 'never' ? every : every.every }),
    ...(typeof every === 'object' && every.cron !== undefined && { cron: every.cron }),
    ...(at === undefined ? {} : { at }),
    ...(logs === undefined ? {} : { logs }),
    ...(verify === undefined ? {} : { verify }),
    ...(scratch === undefined ? {} : { scratch }),
    ...(begin === undefined ? {} : { begin }),
  }));

interface Options {
  readonly dialect: 'auto' | 'mariadb' | 'mysql';
  readonly socket: string;
  readonly datadir: string;
  readonly buffer_pool_share: number;
  readonly settings: { readonly [variable: string]: string | number | boolean };
  readonly backup?: Backup | undefined;
  readonly clone?: CloneOption | undefined;
  readonly users?: object | undefined;
}

type Backup = z.output<typeof backupSchema>;

/** With a time of day, the interval must divide a day or be a whole number of days. */
const timeProblem = ({ every = day, cron, at }: Backup): string | undefined => {
  if (at === undefined) return undefined;
  if (cron !== undefined) return `backup.at: every: "${cron}" already sets the time: remove at`;
  if (every === 'never') return 'backup.at: with every: never no backup is scheduled: remove at';
  if (day % every === 0 || every % day === 0) return undefined;
  return `backup.at: with every: ${showDuration(every)} the time would shift each day: use 24h, a divisor of it such as 6h, or whole days`;
};

/** The directories that the server's unit does not let it write to. */
const closedToServers = [
  '/boot',
  '/dev',
  '/efi',
  '/etc',
  '/home',
  '/proc',
  '/root',
  '/run/user',
  '/sys',
  '/usr',
];

const scratchProblems = (scratch: string | undefined, datadir: string): readonly string[] => {
  if (scratch === undefined) return [];
  if (isBelow(scratch, datadir))
    return [
      `backup.scratch: ${datadir} is the data directory: name a directory outside of it, or data-volume`,
    ];
  const closed = closedToServers.find((top) => isBelow(scratch, top));
  return closed === undefined
    ? []
    : [`backup.scratch: the server may not write below ${closed}: name a directory such as /srv/scratch`];
};

export const backupProblems = ({
  datadir,
  backup,
}: Pick<Options, 'datadir' | 'backup'>): readonly string[] => {
  if (backup === undefined) return [];
  const { target } = backup;
  const time = timeProblem(backup);
  const isInside = target.kind === 'directory' && isBelow(target.path, datadir);
  return [
    ...scratchProblems(backup.scratch, datadir),
    ...(isInside
      ? [`backup.target: ${datadir} is the data directory: name a directory on another disk`]
      : []),
    ...(time === undefined ? [] : [time]),
  ];
};

/** An explicit innodb_buffer_pool_size takes precedence over `buffer_pool_share`. */
const poolOf = ({ buffer_pool_share: poolShare, settings }: Options) => {
  const [, set] =
    Object.entries(settings).findLast(([key]) => variableName(key) === 'innodb_buffer_pool_size') ?? [];
  const poolBytes = set === undefined ? undefined : bytesOf(set);
  return poolBytes === undefined ? { poolShare } : { poolShare, poolBytes };
};

const unlessNever = (ms: number | 'never' | undefined, otherwise?: number): number | undefined =>
  ms === 'never' ? undefined : (ms ?? otherwise);

/** The options' own timing, and with `hasDefaults` that of the default schedule for the rest. A schedule brings its verification. */
const timingOf = ({ every, cron, at, logs, verify }: Backup, hasDefaults: boolean): Timing => {
  const interval = unlessNever(every, hasDefaults ? day : undefined);
  const times = { ...(cron !== undefined && { cron }), ...(at !== undefined && { at }) };
  return {
    schedule: interval === undefined ? undefined : { every: interval, ...times },
    logs: unlessNever(logs, hasDefaults ? interval && defaultLogsMs : undefined),
    verify: unlessNever(verify, interval && defaultVerifyMs),
  };
};

const serverOf = (options: Options): BackupSettings['server'] => {
  const { dialect, socket, datadir } = options;
  return { socket, datadir, dialect, ...poolOf(options) };
};

export const cloneOf = (options: Options): MysqlClone | undefined =>
  options.clone && {
    ...cloneSettingsOf(options.clone),
    acceptsUnencrypted: options.clone.accept_unencrypted,
    kind: 'mysql',
    users: Object.keys(options.users ?? {}),
    server: serverOf(options),
  };

export const problemsOfClone = (
  {
    clone,
    backup,
    source,
    adopt,
  }: Options & { readonly source?: object | undefined; readonly adopt: boolean },
  cluster: string,
): readonly string[] => {
  if (clone === undefined) return [];
  const rival = source === undefined ? adopt && 'adopt' : 'source';
  return [
    ...cloneProblems(clone, clone.of, backup && { target: backup.target, folder: cluster }, 'cluster.name'),
    ...(rival ? [`clone: ${rival} gives the cluster its first data too: remove one of them`] : []),
  ];
};

export const backupOf = (options: Options): BackupSettings | undefined => {
  const { backup } = options;
  if (backup === undefined) return undefined;
  const { every, cron, at, logs, verify, ...place } = backup;
  const timing = timingOf(backup, true);
  const whileHeld = timingOf(backup, false);
  return {
    ...place,
    ...timing,
    ...(!isDeepStrictEqual(timing, whileHeld) && { whileHeld }),
    server: serverOf(options),
  };
};
