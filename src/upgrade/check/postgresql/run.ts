/** `agent upgrade --check` for PostgreSQL: rehearses the move into a new major version on a restored backup, beside the live server. */
import { basename, dirname, join } from 'node:path';
import type { BackupOptions } from '../../../backup/backups.ts';
import { findRepository } from '../../../backup/open.ts';
import {
  type OpenRepository,
  openRepository,
  withServiceLock,
} from '../../../backup/pgbackrest/jobs/open.ts';
import {
  runtimeOf,
  type ScratchRestore,
  withScratchRestore,
} from '../../../backup/pgbackrest/jobs/restore.ts';
import { discard, restoreWith } from '../../../backup/pgbackrest/restore.ts';
import { type Database, withDatabase } from '../../../backup/pgbackrest/rows.ts';
import { withScratchServer } from '../../../backup/pgbackrest/scratch-server.ts';
import { archiveFirst, liveSocket } from '../../../backup/pgbackrest/take.ts';
import { outputOf, type Socket } from '../../../backup/pgbackrest/tool.ts';
import { makeDirectoryFor } from '../../../backup/runner/scratch.ts';
import { mkdir, rm } from '../../../host/files/guarded.ts';
import { OperatorError } from '../../../model/errors.ts';
import { ownersFunctions } from '../../../moving-in/postgresql/owners-code.ts';
import { listDatabases } from '../../../moving-in/postgresql/preflight.ts';
import { placeForPrograms } from '../programs-place.ts';
import { type CheckRequest, type Lap, programBytes, stopwatch } from '../rehearsal.ts';
import type { CheckReport } from '../report.ts';
import { confined, fixSocket } from './confinement.ts';
import { copySchema, copyTables, inspect, type Servers } from './move.ts';
import { debian, type Programs, programsOf } from './programs.ts';
import { changedDefaults, judgeSettings, type LiveSettings, readSettings } from './settings.ts';

const majorsOf = ({ version }: Socket, to = `${debian.major}`) => {
  if (!/^[1-9]\d$/.test(to))
    throw new OperatorError(
      'usage',
      `--to "${to}" is not a major version of PostgreSQL`,
      `name one, such as --to ${debian.major}`,
    );
  if (Number(to) > Number(version)) return { from: Number(version), to: Number(to) };
  throw new OperatorError(
    'refused',
    `this host has ${version}, and ${to} is no later version`,
    'name a later one with --to',
  );
};

interface Rehearsal extends Servers, Pick<CheckRequest, 'doing'> {
  readonly programs: Programs;
  readonly live: LiveSettings;
  readonly lap: Lap;
}

const rehearse = async (open: OpenRepository, rehearsal: Rehearsal) => {
  const { old, next, programs, live, lap, doing } = rehearsal;
  const onBoth = <T>(name: string, use: (one: Database, other: Database) => Promise<T>): Promise<T> =>
    withDatabase(open, old, name, (one) => withDatabase(open, next, name, (other) => use(one, other)));
  const databasesAt = async (at: Socket) =>
    (await withDatabase(open, at, 'postgres', listDatabases)).map(({ name }) => name);
  const versionOf = async ({ value }: Database) =>
    (await value<string>('SHOW server_version'))?.split(' ')[0] ?? '';
  const facts = await onBoth('postgres', async (one, other) => ({
    from: await versionOf(one),
    to: await versionOf(other),
    defaults: await changedDefaults(live, other),
  }));
  for (const name of await databasesAt(old)) {
    const functions = await withDatabase(open, old, name, ownersFunctions);
    if (functions.length > 0)
      doing(
        `the new server, which is confined, will run these functions of ${name} as its superuser: ${functions.join(', ')}`,
      );
  }
  doing(`copying the schema into ${facts.to}`);
  const findings = [...(await copySchema(open, programs, rehearsal))];
  for (const name of await databasesAt(old))
    findings.push(...(await copySchema(open, programs, rehearsal, name)));
  lap('schema');
  const arrived = await databasesAt(next);
  let tables = 0;
  for (const name of arrived) {
    doing(`copying and comparing the rows of ${name}`);
    const copied = await onBoth(name, (...both) => copyTables(open, ...both));
    tables += copied.tables;
    findings.push(...copied.findings);
  }
  lap('rows');
  for (const name of arrived) findings.push(...(await onBoth(name, inspect)));
  lap('inspection');
  return { ...facts, tables, findings };
};

/** Nobody needs the new server's data after a crash. */
const hasty = { fsync: 'off', full_page_writes: 'off', wal_level: 'replica', max_wal_size: '256MB' };

const checkOn = async (
  open: OpenRepository,
  restore: ScratchRestore,
  { majors, live }: { readonly majors: ReturnType<typeof majorsOf>; readonly live: LiveSettings },
): Promise<CheckReport> => {
  const { signal, repository } = open;
  const { doing } = restore;
  const {
    id: backup,
    line: { dataBytes = 0 },
  } = restore.backup;
  const top = join(
    await placeForPrograms(dirname(restore.directory)),
    `${basename(restore.directory)}.programs`,
  );
  const directory = `${restore.directory}.new`;
  const clear = async (): Promise<void> => {
    await discard(restore);
    for (const path of [top, directory]) await rm(path, { recursive: true, force: true, maxRetries: 10 });
  };
  await clear();
  await restore.needRoom(2 * dataBytes + programBytes);
  try {
    const { tookMs, lap } = stopwatch();
    doing(`getting PostgreSQL ${majors.to}`);
    await mkdir(top, { mode: 0o700 });
    const programs = await programsOf(majors, top, signal);
    const { bin, prefix } = programs;
    lap('download');
    doing('checking the settings');
    await makeDirectoryFor(repository.server.user, directory, signal, { mode: 0o700 });
    await outputOf(open, [join(bin, 'initdb'), '--no-sync', '--auth=reject', '-D', directory], { prefix });
    const { findings, libraries } = await judgeSettings(open, programs, directory, live);
    lap();
    const root = join(top, 'root');
    await mkdir(root);
    const runtime = runtimeOf(open, 'upgraded');
    const server = {
      ...open,
      directory,
      runtime,
      prefix: [...prefix, ...confined({ root, user: repository.server.user, directory, runtime })],
      program: join(bin, 'postgres'),
      version: `${majors.to}`,
      isThrowaway: true,
      settings: { ...hasty, shared_preload_libraries: libraries },
    };
    const { reached: _, ...moved } = await restoreWith({ ...restore, isThrowaway: true }, (old) => {
      lap('restore');
      return withScratchServer(server, async (next) => {
        await fixSocket(runtime, signal);
        return rehearse(open, { old, next, programs, live, lap, doing });
      });
    });
    return {
      schema: 'hostkeel/upgrade-check/1',
      service: open.service,
      backup,
      dataBytes,
      ...moved,
      tookMs,
      findings: [...findings, ...moved.findings],
    };
  } finally {
    await clear();
  }
};

export const checkMajorUpgrade = (
  open: OpenRepository,
  { to, scratch, doing }: CheckRequest,
): Promise<CheckReport> =>
  withServiceLock(open, 'check', async () => {
    const at = await liveSocket(open);
    const majors = majorsOf(at, to);
    const live = await withDatabase(open, at, 'postgres', readSettings);
    await archiveFirst(open, doing);
    return withScratchRestore(
      open,
      { id: undefined, to: 'latest', doing },
      { kind: 'check', scratch },
      (restore) => checkOn({ ...open, signal: restore.signal }, restore, { majors, live }),
    );
  });

/** Undefined unless the command is about a PostgreSQL that has backups. */
export const checkIfPostgresql = async (
  options: BackupOptions & CheckRequest,
  service: string | undefined,
): Promise<CheckReport | undefined> => {
  const found = await findRepository(options, service);
  return found && checkMajorUpgrade(await openRepository(options, ...found), options);
};
