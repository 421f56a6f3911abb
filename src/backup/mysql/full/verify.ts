/** Verifies a backup: restores it, starts a server on it, compares the position with the manifest, and checks the tables. */
import { mkdtemp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { rm } from '../../../host/files/guarded.ts';
import { atEntry } from '../../../host/files/links.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { OperatorError } from '../../../model/errors.ts';
import { dataVolume } from '../../../model/scratch.ts';
import { leftoversIn, withScratch } from '../../runner/scratch.ts';
import { abortIfDiskFills } from '../../store/room.ts';
import { checkTables, countTables } from '../servers/check-tables.ts';
import { causeOf } from '../servers/own-server.ts';
import { type Host, markOf } from './id.ts';
import { kindOf, named, type RestoreOptions, restoreInto, sizeOf } from './restore.ts';
import { checkRoom, type Room } from './room.ts';

export interface VerifyOptions extends RestoreOptions {
  /** Where a temporary directory for the restored data is made: a directory, or `dataVolume`. */
  readonly scratch: string;
  /** Tells the operator how to choose another directory. */
  readonly remedy: string;
  /** Keeps a manual and a scheduled run on the same host apart. */
  readonly by: 'person' | 'timer';
  readonly cluster: string;
  readonly host: Host;
  readonly sql: Sql;
}

type Whose = Pick<VerifyOptions, 'host' | 'by' | 'like'>;

const prefixOf = ({ host, by }: Whose): string =>
  `hostkeel-${by === 'timer' ? 'proof' : 'verify'}-${markOf(host)}-`;

/**
 * Removes the leftovers of a killed run. The caller holds the lock, so no other run of this host and kind is active. Runs of
 * other hosts or of the other kind may be.
 */
export const removeVerifyLeftovers = async (scratch: string, whose: Whose): Promise<void> => {
  if (scratch === dataVolume) return;
  for (const path of await leftoversIn(scratch, prefixOf(whose), whose.like))
    await rm(path, { recursive: true, force: true });
};

/** A table whose engine is missing, or whose files are, is not listed with that engine. */
const compareTables = async ({ manifest, sql, signal }: VerifyOptions, socket: string): Promise<void> => {
  const found = manifest.tables && (await countTables(sql, socket, signal));
  for (const [engine, recorded] of Object.entries(manifest.tables ?? {})) {
    const count = found?.[engine] ?? 0;
    if (count < recorded)
      throw new OperatorError(
        'failed',
        `it has ${count} ${engine} tables, but the source server had ${recorded}`,
        'use another backup',
      );
  }
};

const examine = async (options: VerifyOptions, directory: string): Promise<number> => {
  const { sql, signal, doing } = options;
  doing('starting a read-only server on the restored data');
  const server = await kindOf(options).start(directory, options);
  try {
    await compareTables(options, server.socket);
    const { tables, complaints } = await checkTables(sql, server.socket, signal, (done, of) => {
      if (done % 100 === 0) doing(`checking tables: ${done} of ${of}`);
    });
    if (complaints.length === 0) return tables;
    const [first, ...more] = complaints;
    const others = more.length === 0 ? '' : `, and ${more.length} more`;
    throw new OperatorError('failed', `damaged tables: ${first}${others}`, 'use another backup');
  } catch (error) {
    throw error instanceof OperatorError && error.exit === 'failed' ? error : await causeOf(server, error);
  } finally {
    await server.stop();
  }
};

/**
 * Restores a backup into a temporary directory for `use`. Every error names the backup. The directory is removed at the end, or
 * by the next run after a kill.
 */
export const withRestored = async <T>(
  options: VerifyOptions,
  use: (directory: string, room: Room, signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  const { manifest, scratch, like, remedy, signal } = options;
  await removeVerifyLeftovers(scratch, options);
  return withScratch({ scratch, volume: like, remedy }, async (room) => {
    await checkRoom({ id: manifest.id, dataBytes: sizeOf(options) }, room);
    const made = await atEntry(join(room.directory, prefixOf(options)), (pinned) => mkdtemp(pinned));
    const directory = join(room.directory, basename(made));
    try {
      return await named(manifest, signal, () =>
        abortIfDiskFills(room, signal, async (spared) => {
          await restoreInto(directory, room, { ...options, signal: spared });
          return use(directory, room, spared);
        }),
      );
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  });
};

export const verifyBackup = async (options: VerifyOptions) => {
  const { manifest, cluster } = options;
  if (manifest.cluster !== cluster)
    throw new OperatorError(
      'failed',
      `backup ${manifest.id} belongs to cluster ${manifest.cluster}, not to ${cluster}`,
      'agent backup list shows the available backups',
    );
  return withRestored(options, async (directory, room, signal) => {
    const tables = await examine({ ...options, signal }, directory);
    await options.finish?.run(directory, room);
    return { position: manifest.position, tables };
  });
};
