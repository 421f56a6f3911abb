/** `agent upgrade --check`: rehearses an upgrade on a restored backup, beside the live server. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { BackupOptions } from '../../backup/backups.ts';
import { binlogCatalog } from '../../backup/mysql/binlogs/catalog.ts';
import { replayLogs } from '../../backup/mysql/binlogs/replay.ts';
import { markOf } from '../../backup/mysql/full/id.ts';
import { kindOf, type RestoreOptions } from '../../backup/mysql/full/restore.ts';
import { checkRoom, type Room } from '../../backup/mysql/full/room.ts';
import { removeVerifyLeftovers, withRestored } from '../../backup/mysql/full/verify.ts';
import { type RestoreContext, withChosenBackup } from '../../backup/mysql/jobs/restore.ts';
import { checkTables } from '../../backup/mysql/servers/check-tables.ts';
import { shutDown } from '../../backup/mysql/servers/upgrade.ts';
import { leftoversIn, makeDirectoryFor, withScratch } from '../../backup/runner/scratch.ts';
import { openAgent } from '../../daemon/wiring/open.ts';
import { mkdir, rm } from '../../host/files/guarded.ts';
import { runChild } from '../../host/processes/child.ts';
import { succeeded } from '../../host/processes/failed.ts';
import { OperatorError } from '../../model/errors.ts';
import { dataVolume } from '../../model/scratch.ts';
import { checkVersion, offeredRelease, type ServerRelease } from '../packages.ts';
import { type Asked, askedAt } from './ask.ts';
import { inspect } from './inspect.ts';
import { unpackRelease } from './programs.ts';
import { placeForPrograms } from './programs-place.ts';
import { type CheckRequest, type Lap, programBytes, stopwatch } from './rehearsal.ts';
import type { CheckReport, Finding } from './report.ts';
import { type Version, versionUnder } from './servers.ts';
import { compareSettings, readSettings, type Setting } from './settings.ts';

export type CheckOptions = BackupOptions & CheckRequest;

const newerRelease = async ({ paths, env, to, signal, doing }: CheckOptions): Promise<ServerRelease> => {
  doing('reading the package lists');
  await (await openAgent({ paths, env })).adapters.packages.refresh({ signal, deadlineMs: 600_000 });
  const release = await offeredRelease(to, signal);
  const { installed, version } = release;
  if (version.localeCompare(installed, 'en', { numeric: true }) > 0) return release;
  throw new OperatorError(
    'refused',
    `this host has ${installed}, and ${version} is no later version`,
    'name a later one with --to, or run this on a host that is not upgraded yet',
  );
};

interface Rehearsal {
  readonly restore: RestoreOptions;
  readonly own: RestoreContext;
  readonly live: Asked;
  readonly next: Version;
  readonly prefix: readonly string[];
  readonly settings: readonly Setting[];
  readonly lap: Lap;
}

const remedies = {
  upgrade: 'correct that on the primary, then agent backup now',
  replay: 'make sure that nobody sends such a statement during the upgrade, then agent backup now',
};

/** The settings that bring an old behaviour back. */
const compatibility =
  /^loose_(mysql_native_password|restrict_fk_on_non_standard_key)$|^mysql_native_password$/;

const onCopy = async (rehearsal: Rehearsal, directory: string, room: Room, signal: AbortSignal) => {
  const { restore, own, live, next, prefix, lap } = rehearsal;
  const { sql, steps } = own;
  const { manifest, doing } = restore;
  const kind = kindOf(restore);
  const failures: Finding[] = [];
  const passes = async (phase: keyof typeof remedies, work: Promise<unknown>): Promise<boolean> => {
    try {
      await work;
      lap(phase);
      return true;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof OperatorError) || error.exit !== 'failed') throw error;
      failures.push({
        kind: phase,
        severity: 'error',
        subject: `the ${phase} fails`,
        because: error.message,
        remedy: remedies[phase],
      });
      lap();
      return false;
    }
  };
  // The installed version stops first, as on a host. That also tells a damaged backup from a failing upgrade.
  await shutDown(await kind.start(directory, { manifest, sql, signal }), sql, signal);
  lap('restore');
  doing('upgrading the copy');
  const isUpgraded = await passes('upgrade', next.upgrade(directory, signal));
  const logs = {
    ...restore,
    steps,
    room,
    sql,
    signal,
    moment: Number.POSITIVE_INFINITY,
    kind: { ...kind.logs, replay: next.replay },
    catalog: binlogCatalog(restore.catalog.store, manifest),
  };
  const isReplayed = isUpgraded && (await passes('replay', replayLogs(directory, logs)));
  if (own.isCut)
    failures.push({
      kind: 'replay',
      severity: 'warning',
      subject: 'the archive',
      because: 'a binary log is missing, so the later ones are unchecked',
      remedy: 'agent backup now',
    });
  doing('comparing the new server with the live one');
  const settings = rehearsal.settings
    .filter(({ name }) => compatibility.test(name))
    .map(({ name, value = 'ON' }) => `--loose-${name.replace(/^loose_/, '')}=${value}`);
  const start = { sql, signal, settings };
  const server = await (isUpgraded ? next.serve(directory, start) : next.serveEmpty(start));
  try {
    const checked = isUpgraded ? await checkTables(sql, server.socket, signal, () => undefined) : undefined;
    for (const because of checked?.complaints ?? [])
      failures.push({
        kind: 'table',
        severity: 'error',
        subject: 'CHECK TABLE',
        because,
        remedy: remedies.upgrade,
      });
    const hasLibrary = async (path: string) =>
      succeeded(await runChild([...prefix, 'test', '-s', path], { signal, deadlineMs: 60_000 }));
    const found = await inspect({ live, next: askedAt(sql, server.socket, signal), hasLibrary });
    lap('inspection');
    return {
      ...(isReplayed && { logs: steps.length }),
      ...(checked && { tables: checked.tables }),
      findings: [...found, ...failures],
    };
  } finally {
    await server.stop();
  }
};

const rehearse = async (
  options: CheckOptions,
  restore: RestoreOptions,
  own: RestoreContext,
  room: Room,
): Promise<CheckReport> => {
  const { signal, doing } = options;
  const { manifest, like } = restore;
  const { sql, host, cluster, steps } = own;
  const { directory: scratch, remedy, volume } = room;
  const place = {
    ...restore,
    sql,
    cluster,
    host,
    scratch: volume === undefined ? scratch : dataVolume,
    remedy,
    by: 'person',
  } as const;
  const name = `hostkeel-check-${markOf(host)}-`;
  await removeVerifyLeftovers(scratch, place);
  const removeLeftovers = async (parent: string): Promise<void> => {
    for (const path of await leftoversIn(parent, name, like))
      await rm(path, { recursive: true, force: true });
  };
  await removeLeftovers(scratch);
  const dataBytes = steps.reduce((sum, { log }) => sum + log.dataBytes, manifest.dataBytes + programBytes);
  await checkRoom({ id: manifest.id, dataBytes }, room);
  const parent = await placeForPrograms(scratch);
  await removeLeftovers(parent);
  const top = join(parent, `${name}${randomBytes(3).toString('hex')}`);
  const work = join(top, 'work');
  const old = versionUnder(manifest.dialect, [], work);
  const live = askedAt(sql, own.settings.server.socket, signal);
  const settings = await readSettings(old, live, signal);
  const release = await newerRelease(options);
  const { tookMs, lap } = stopwatch();
  await mkdir(top, { mode: 0o700 });
  try {
    doing(`downloading ${release.version}`);
    const prefix = await unpackRelease(release, top, signal);
    lap('download');
    await makeDirectoryFor('mysql', work, signal);
    const next = versionUnder(manifest.dialect, prefix, work);
    doing('checking the settings');
    const { findings, defaults } = await compareSettings(settings, old, next, signal);
    lap();
    const rehearsal = { restore, own, live, next, prefix, settings, lap };
    const copy = await withRestored(place, (...where) => onCopy(rehearsal, ...where));
    return {
      schema: 'hostkeel/upgrade-check/1',
      from: release.installed,
      to: release.version,
      backup: manifest.id,
      dataBytes: manifest.dataBytes,
      ...copy,
      tookMs,
      findings: [...findings, ...copy.findings],
      defaults,
    };
  } finally {
    await rm(top, { recursive: true, force: true });
  }
};

export const checkUpgrade = async (options: CheckOptions): Promise<CheckReport> => {
  checkVersion(options.to);
  const newest = { ...options, id: undefined, to: 'latest' } as const;
  const remedy = 'name a directory with more room: --scratch DIR';
  const check = (restore: RestoreOptions, own: RestoreContext) =>
    withScratch({ scratch: options.scratch ?? own.settings.scratch, volume: restore.like, remedy }, (room) =>
      rehearse(options, restore, own, room),
    );
  return withChosenBackup(newest, check);
};
