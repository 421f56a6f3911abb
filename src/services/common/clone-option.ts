/** The option `clone`, which means the same for every database. Pure. */
import * as z from 'zod';
import { absolutePath, name, parsed } from '../../config/values.ts';
import { parseMoment, wholeSecond } from '../../lib/moment.ts';
import { sha256 } from '../../lib/sha256.ts';
import { type BackupTarget, cloneBegin, describeTarget } from '../../model/backup.ts';
import type { CloneSettings } from '../../model/clone.ts';
import { docPage } from '../../model/remedies.ts';
import { described, isBelow, targetOption, text } from './backup-options.ts';

const endOf = (value: string): 'latest' | 'backup' | number | undefined => {
  if (value === 'latest' || value === 'backup') return value;
  const moment = parseMoment(value);
  return moment === undefined ? undefined : wholeSecond(moment);
};

interface Dialect {
  /** What the origin's backups are named after. */
  readonly of: string;
  readonly isId: (text: string) => boolean;
  readonly exampleId: string;
  readonly endpoint: RegExp;
}

export const cloneFields = ({ of, isId, exampleId, endpoint }: Dialect) => ({
  of: name(of),
  from: targetOption("the origin's backup.target, or a copy of it"),
  to: parsed(
    'text',
    {
      wanted: 'latest, a moment in UTC such as "2026-12-24 08:15:00", or backup',
      example: 'latest',
      description:
        'the clone has what was written before this moment; latest: all; backup: a backup without logs',
    },
    text(endOf),
  ).prefault('latest'),
  backup: parsed(
    'text',
    {
      wanted: `the id of a backup, such as ${exampleId}`,
      example: exampleId,
      description: "the origin's backup to start from; absent: the newest that fits",
    },
    text((value) => (isId(value) ? value : undefined)),
  ).optional(),
  sql: absolutePath('a file of SQL that runs once, before anybody can log in').optional(),
  recovery: z
    .boolean()
    .default(false)
    .describe('the clone replaces a lost origin, and keeps its logins, scheduled jobs and settings'),
  region: name("the region of the origin's bucket").optional(),
  endpoint: parsed(
    'text',
    described.endpoint,
    text((value) => (endpoint.test(value) ? value.replace(/\/$/, '') : undefined)),
  ).optional(),
});

export const cloneDescription = `a new cluster or server begins with another's backups (${docPage('clones')})`;

type Option = z.output<z.ZodObject<ReturnType<typeof cloneFields>>>;

export const cloneSettingsOf = ({
  of,
  from,
  to,
  backup,
  sql,
  recovery,
  region,
  endpoint,
}: Option): CloneSettings => ({
  of,
  from: from.kind === 's3' && endpoint !== undefined ? { ...from, endpoint } : from,
  region,
  start: {
    which: backup ?? 'latest',
    ...(to === 'backup' && { alone: true }),
    ...(typeof to === 'number' && { moment: to }),
  },
  task: sql,
  isRecovery: recovery,
});

/** The value of `agent restore --begin`. With backups of its own, a clone does as `backup.begin` says. */
export const beginOfClone = (clone: Option, ownBegin: string | undefined): string =>
  cloneBegin(clone.of, sha256(JSON.stringify([clone, ownBegin])).slice(0, 8));

/** A folder below a target. */
interface Place {
  readonly target: BackupTarget;
  readonly folder: string;
}

/** The S3 server does not count: it may have two addresses. */
const pathOf = ({ target, folder }: Place): string =>
  `${describeTarget(target)}/${folder}`.replaceAll(/(?<!:)\/(\.?\/)+/g, '/');

/** `origin`: the folder of `clone.from` that has its backups. `other`: the key that would give the clone's another name. */
export const cloneProblems = (
  clone: Option & { readonly ca_file?: string | undefined },
  origin: string,
  own: Place | undefined,
  other: string,
): readonly string[] => {
  const theirs = pathOf({ target: clone.from, folder: origin });
  const ours = own && pathOf(own);
  const idle = (['region', 'endpoint', 'ca_file'] as const).filter(
    (key) => clone.from.kind === 'directory' && clone[key] !== undefined,
  );
  return [
    ...(ours !== undefined && (isBelow(ours, theirs) || isBelow(theirs, ours))
      ? [
          `clone: its own backups would go to ${ours}, where the origin's are: set another backup.target or ${other}`,
        ]
      : []),
    ...idle.map((key) => `clone.${key}: it is for S3, and clone.from is a directory: leave it out`),
  ];
};
