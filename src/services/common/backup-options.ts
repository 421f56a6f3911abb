/** The `backup` options that mean the same for every database. */

import { parsed } from '../../config/values.ts';
import { pausesOf } from '../../lib/cron.ts';
import { parseDuration } from '../../lib/quantity.ts';
import { parseTarget, type Retention, type Schedule } from '../../model/backup.ts';
import { dataVolume } from '../../model/scratch.ts';

export const hour = 3_600_000;
export const day = 24 * hour;

const retention = (value: string | number): Retention | undefined => {
  if (typeof value === 'number') return Number.isInteger(value) && value > 0 ? { count: value } : undefined;
  const ms = parseDuration(value);
  return ms === undefined || ms < hour ? undefined : { ms };
};

export const described = {
  target: {
    wanted: 's3://bucket/prefix, or the absolute path of a directory',
    example: '/placeholder',
  },
  endpoint: {
    wanted: 'the address of an S3 server that is not AWS, such as https://minio.example:9000',
    example: 'https://placeholder',
  },
  keep: { wanted: 'how many backups (14), for how long (30d, at least 1h), or all', example: 14 },
  every: {
    wanted:
      'a duration of at least 1h, such as 24h, or a five-field cron expression with runs at least 1h apart, such as "30 2 * * *"',
    example: '24h',
  },
  logs: { wanted: 'a duration from 1m to 1h', example: '1m' },
  scratch: { wanted: `the absolute path of a directory, or ${dataVolume}`, example: '/placeholder' },
  at: { wanted: 'a time of day in UTC, such as "02:30"', example: '02:30' },
  begin: {
    wanted: 'latest or the id of a backup, optionally followed by "alone" or "to 2026-12-24 08:15:00"',
    example: 'latest',
  },
};

/** Parses an interval or a cron expression. */
export const frequency = (value: string): Pick<Schedule, 'every' | 'cron'> | undefined => {
  const every = parseDuration(value);
  if (every !== undefined) return every < hour ? undefined : { every };
  const pauses = pausesOf(value);
  return pauses === undefined || pauses.shortest < hour
    ? undefined
    : { every: pauses.longest, cron: value.trim() };
};

export const text =
  <T>(parse: (value: string) => T | undefined) =>
  (value: string | number) =>
    typeof value === 'string' ? parse(value) : undefined;

export const archiveInterval = (value: string): number | undefined => {
  const ms = parseDuration(value) ?? 0;
  return ms < 60_000 || ms > hour ? undefined : ms;
};

/** A shell's completion adds a final slash. */
export const plainPath = (value: string): string | undefined => /^(\/[\w.@/-]*[\w.@-])\/?$/.exec(value)?.[1];

export const scratchPlace = (value: string): string | undefined =>
  value === dataVolume ? value : plainPath(value);

export const isBelow = (path: string, top: string): boolean => `${path}/`.startsWith(`${top}/`);

/** `description`: absent for the cluster's own. pgBackRest's file could not hold the characters that this refuses. */
export const targetOption = (description?: string) =>
  parsed(
    'text',
    { ...described.target, ...(description && { description }) },
    text((value) => (/\p{Cc}|\s$/u.test(value) ? undefined : parseTarget(value))),
  );

export const keepOption = parsed(
  'text or number',
  {
    ...described.keep,
    description: `${described.keep.wanted}; absent: 14d in a repository that a new cluster has begun, else all`,
  },
  (value) => (value === 'all' ? value : retention(value)),
).optional();

/** Also takes the word that turns a job off. */
export const orNever = <T>(parse: (value: string) => T | undefined) =>
  text<T | 'never'>((value) => (value === 'never' ? value : parse(value)));

const verifyInterval = (value: string): number | undefined => {
  const ms = parseDuration(value) ?? 0;
  return ms < day ? undefined : ms;
};

export const verifyOption = parsed(
  'text',
  {
    wanted: 'a duration of at least 1d, such as 7d, or never',
    example: '7d',
    description: 'how often the newest backup is verified by a test restore, or never; absent: 7d',
  },
  orNever(verifyInterval),
).optional();
