/** Runs pgBackRest and PostgreSQL's programs as the server's account, and turns their failures into errors with a remedy. */
import { readFile } from 'node:fs/promises';
import { type ChildOptions, runChild } from '../../host/processes/child.ts';
import { complaint, succeeded } from '../../host/processes/failed.ts';
import type { RunResult } from '../../host/processes/port.ts';
import { shellWord } from '../../lib/shell.ts';
import { describeTarget } from '../../model/backup.ts';
import { OperatorError } from '../../model/errors.ts';
import { superuserSessionOn } from '../../model/postgresql-session.ts';
import type { Repository } from '../../model/repository.ts';
import { isAccessible } from '../runner/tool.ts';

export interface Work {
  readonly repository: Repository;
  readonly signal: AbortSignal;
}

export const whereOf = ({ target, folder }: Repository): string => `${describeTarget(target)}/${folder}`;

interface How extends Pick<ChildOptions, 'env' | 'input' | 'onOutput'> {
  readonly death?: string;
  /** Runs as root, before the change of account. */
  readonly prefix?: readonly string[];
}

/** The program gets `death` when this process ends. An orphan would keep working in the next attempt's directory. */
export const runAsServer = (
  { repository, signal }: Work,
  argv: readonly string[],
  { death = 'KILL', prefix = [], ...more }: How = {},
): Promise<RunResult> => {
  const { user } = repository.server;
  const account = [`--reuid=${user}`, `--regid=${user}`, '--init-groups', `--pdeathsig=${death}`];
  // The account may not be allowed into the caller's working directory.
  const whole = ['env', '--chdir=/', ...prefix, 'setpriv', ...account, '--no-new-privs', '--', ...argv];
  return runChild(whole, { ...more, signal, deadlineMs: Number.POSITIVE_INFINITY });
};

/** The standard output of a program that has to succeed. */
export const outputOf = async (...args: Parameters<typeof runAsServer>): Promise<string> => {
  const result = await runAsServer(...args);
  if (succeeded(result)) return result.stdout;
  throw new OperatorError(
    'failed',
    `${args[1][0]}: ${complaint(result)}`,
    'fix the cause, and run this again',
  );
};

/** In a directory of the server's account, root must not write: a link there could lead anywhere. */
export const writeAsServer = async (work: Work, path: string, input: string): Promise<void> => {
  await outputOf(work, ['dd', `of=${path}`, 'conv=fsync', 'status=none'], { input });
};

const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /temporary credentials|169\.254\.169\.254/,
    'check that the agent runs, and read the line "instance metadata" of agent doctor',
  ],
  [/unable to acquire lock/, 'wait until the other run has ended'],
  [/^unable to check pg2/, 'members need the same version of pgBackRest, and the same directory'],
  [/VersionNotSupportedError/, 'install a pgBackRest that is newer than this major version of PostgreSQL'],
  [
    /archive_mode must be enabled/,
    'the primary has yet to restart with backups; in a cluster, run agent switchover',
  ],
  [
    /CryptoError|FormatError|cipher/,
    'the key "backup-encryption" in the secret must be the one that the repository was made with, or absent if there was none; a new key needs a new backup.name',
  ],
  [
    /do(es)? not match the database|system-id/,
    'the repository belongs to another database: give this one another backup.name or backup.target',
  ],
  [/was not archived before/, "the server's log has the error of its archive command: agent logs --since 5m"],
  [/certificate/, "check backup.endpoint, and name the server's authority in backup.ca_file"],
  [/ 403 /, 'check the key for S3 in the secret, or the instance profile (agent iam-policy)'],
  [/ (301|400|404) /, 'check backup.target and backup.region'],
  [
    /unable to (connect|get address)|timeout/,
    'check that the server runs (agent status) and that the target answers',
  ],
  [/Permission denied/, "let the server's account enter the target and the directories above it"],
];

/**
 * For a file among the data that the server's account may not read, such as a copy that root has left there. That account could
 * exchange any part of the file's path for a link, so the remedy names the data directory and follows no link.
 */
const strayFileRemedy = ({ server }: Repository, error: string): string | undefined => {
  const [, path] = /unable to open file '([^'\n]+)' for read: \[13\]/.exec(error) ?? [];
  return path?.startsWith(`${server.datadir}/`)
    ? `chown -Rh ${server.user}: ${shellWord(server.datadir)} # on each host that has this file`
    : undefined;
};

/** pgBackRest names the cause first. Hints, retries and the headers of a request follow. */
export const pgbackrestError = (repository: Repository, stderr: string): OperatorError => {
  const from = stderr.slice(Math.max(0, stderr.search(/ERROR: |unable to check pg\d/)));
  const lines = from.split(/\*\*\* |HINT: /)[0] ?? '';
  const cause = lines
    .replace(/^ERROR: \[\d+\]: /, '')
    .replaceAll(/[\s\p{Cc}\ufffd]+/gu, ' ')
    .trim()
    .slice(0, 400);
  const remedy =
    strayFileRemedy(repository, from) ??
    remedies.find(([sign]) => sign.test(from))?.[1] ??
    'fix the cause, and run this again';
  const exit = from.includes('unable to acquire lock') ? 'tempfail' : 'failed';
  return new OperatorError(exit, `pgBackRest on ${whereOf(repository)}: ${cause}`, remedy);
};

export const pgbackrestOf = ({ configPath, stanza }: Repository): readonly string[] => [
  'pgbackrest',
  `--config=${configPath}`,
  `--stanza=${stanza}`,
];

/** pgBackRest's own session is idle while it copies the files. */
const sessionOf = async ({ server }: Repository): Promise<string> =>
  superuserSessionOn(await readFile(`${server.datadir}/PG_VERSION`, 'utf8').then(Number, () => undefined));

export const pgbackrest = async (
  { onOutput, ...work }: Work & Pick<How, 'onOutput'>,
  ...args: readonly string[]
): Promise<string> => {
  const result = await runAsServer(work, [...pgbackrestOf(work.repository), ...args], {
    env: { PGOPTIONS: await sessionOf(work.repository) },
    ...(onOutput && { onOutput }),
  });
  if (succeeded(result)) return result.stdout;
  throw pgbackrestError(work.repository, result.stderr.trim() === '' ? complaint(result) : result.stderr);
};

/** One of the programs of a major version, where Debian's, PGDG's or Amazon's packages put it. */
export const programOf = async ({ repository }: Work, version: string, name: string): Promise<string> => {
  const { bin } = repository.server;
  const packaged = [`/usr/lib/postgresql/${version}/bin`, `/usr/pgsql-${version}/bin`, '/usr/bin'];
  for (const directory of bin === undefined ? packaged : [bin])
    if (await isAccessible(`${directory}/postgres`)) return `${directory}/${name}`;
  throw new OperatorError(
    'unavailable',
    `the backup is of PostgreSQL ${version}, which is not installed`,
    `set version: ${version} in the service's options`,
  );
};

export interface Socket {
  readonly socketDirectory: string;
  readonly port: number;
  readonly version: string;
}

/** Runs a client program as the superuser. A database's name in an argument could be taken for connection settings. */
export const client = async (
  work: Work,
  at: Socket,
  argv: readonly string[],
  database = 'postgres',
  options = superuserSessionOn(Number(at.version)),
) => {
  const [name = '', ...args] = argv;
  const env = {
    PGHOST: at.socketDirectory,
    PGPORT: `${at.port}`,
    PGDATABASE: database,
    PGOPTIONS: options,
    PGCLIENTENCODING: 'UTF8',
  };
  return (
    await outputOf(work, [await programOf(work, at.version, name), '--no-password', ...args], { env })
  ).trim();
};

export const ask = (work: Work, at: Socket, sql: string, database?: string): Promise<string> =>
  client(work, at, ['psql', '--no-psqlrc', '--no-align', '--tuples-only', `--command=${sql}`], database);
