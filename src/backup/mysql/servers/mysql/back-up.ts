/** Streams a consistent snapshot of a running MySQL server: clones its data locally, opens the clone once, and packs it. */
import { join } from 'node:path';
import { lchown, mkdir, rm, stat } from '../../../../host/files/guarded.ts';
import { watchDiskWork } from '../../../../host/processes/disk-work.ts';
import type { Sql } from '../../../../host/sql/port.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { type Room, requireRoom, watchRoom } from '../../../store/room.ts';
import { packTool } from '../../codec/packed.ts';
import type { ReadInput, Source } from '../../full/kind.ts';
import { findObstacles } from '../../full/obstacles.ts';
import { asOwnerOf, writeForServer } from '../own-server.ts';
import { settingsFile } from '../server-settings.ts';
import { cloneLocal } from './clone-local.ts';
import { clearCopy, withCopy } from './copy-place.ts';
import { askDonor, type Donor } from './donor.ts';
import { withOwnKeyring } from './keyring.ts';
import { openOnce } from './open.ts';
import type { MysqlPrograms } from './programs.ts';

/**
 * Streams the output of `make`, and aborts it before it fills the disk, even while a slow target is not reading. The files of `make`
 * must be gone once its generator has returned.
 */
export async function* whileFree(
  room: Room,
  signal: AbortSignal,
  make: (signal: AbortSignal) => AsyncGenerator<Buffer>,
): AsyncGenerator<Buffer> {
  const over = new AbortController();
  const full = new AbortController();
  const data = make(AbortSignal.any([signal, full.signal]));
  const watching = watchRoom(room, over.signal).catch(async (error: unknown) => {
    full.abort(error);
    // Cleans up now: the reader's next read may be hours away.
    await data.return(undefined).catch(() => undefined);
  });
  try {
    yield* data;
  } catch (error) {
    full.signal.throwIfAborted();
    throw error;
  } finally {
    over.abort();
    await watching;
  }
  // To the reader, a generator that was stopped looks like one that has finished.
  full.signal.throwIfAborted();
}

const ms = 60_000;

/** The top directory in the archive. */
export const packed = 'data';

/** Reads and writes of 256 KiB. With its own 10 KiB, tar spends its time in system calls. */
export const tarRecords = '--blocking-factor=512';

const settingsOf = ({ layout }: Donor): string =>
  [
    '# Written by hostkeel: a server opens this data only with these.',
    '[mysqld]',
    ...layout.map((argument) => argument.replace(/^--/, '')),
    'gtid-mode=ON',
    'enforce-gtid-consistency=ON',
    // The package's default directory need not exist.
    'secure-file-priv=NULL',
    'loose-mysqlx=OFF',
    '',
  ].join('\n');

const plugin = `SELECT COUNT(*) AS active FROM information_schema.plugins
  WHERE plugin_name = 'clone' AND plugin_status = 'ACTIVE'`;

const refuseUncopied = async (sql: Sql, socket: string, signal: AbortSignal): Promise<void> => {
  const ctx = { signal, deadlineMs: ms };
  const [[can] = []] = await sql.query({ socket }, [[plugin]], ctx);
  if (Number(can?.['active'] ?? 0) === 0)
    throw new OperatorError(
      'unavailable',
      'this server runs without the plugin clone, which it loads at its start',
      'restart the server while it is not the primary, or run this on another host',
    );
  const [obstacle] = await findObstacles(sql, socket, ctx, ({ prevents }) => prevents === 'backup');
  if (obstacle !== undefined) throw new OperatorError('refused', obstacle.because, obstacle.remedy);
};

/** The size of all tablespaces except temporary ones, wherever they are. Only `files` has the system's, in whole MiB. */
const size = `SELECT (SELECT SUM(file_size) FROM information_schema.innodb_tablespaces WHERE space_type <> 'System') +
  (SELECT SUM(total_extents * extent_size) FROM information_schema.files WHERE tablespace_name = 'innodb_system') AS bytes`;

export const copyRemedy =
  'name a directory on a disk with room for all data: backup: { scratch: /srv/scratch }';

export const checkCopyRoom = async (sql: Sql, socket: string, room: Room, signal: AbortSignal) => {
  const [[row] = []] = await sql.query({ socket }, [[size]], { signal, deadlineMs: ms });
  await requireRoom(
    "MySQL's data is copied before it is stored, which takes",
    Number(row?.['bytes'] ?? 0),
    room,
  );
};

/** The clone's recovery applies all that was written meanwhile. It yields no bytes for hours, and must not look stalled. */
const counting = async <T>(onBytes: (bytes: number) => void, work: () => Promise<T>): Promise<T> => {
  const worked = watchDiskWork();
  let bytes = 0;
  const timer = setInterval(() => {
    bytes += worked();
    onBytes(bytes);
  }, 10_000);
  return work().finally(() => clearInterval(timer));
};

/** If the data cannot be backed up, fails before the clone starts. */
export const backUpMysql = async (input: ReadInput, programs: MysqlPrograms): Promise<Source> => {
  const { sql, server, copy, zstd, onBytes } = input;
  const end = new AbortController();
  const signal = AbortSignal.any([input.signal, end.signal]);
  const { socket, datadir } = server;
  const room: Room = { directory: copy.top, volume: copy.volume, remedy: copyRemedy };
  await clearCopy({ sql, socket, datadir }, copy);
  await refuseUncopied(sql, socket, signal);
  await checkCopyRoom(sql, socket, room, signal);
  let position = '';
  let dataBytes = 0;
  async function* read(directory: string, signal: AbortSignal): AsyncGenerator<Buffer> {
    const data = join(directory, packed);
    const scratch = join(directory, 'work');
    const donor = await askDonor(sql, { socket }, signal);
    await cloneLocal({ sql, socket, data, signal, onBytes });
    await mkdir(scratch, { mode: 0o700 });
    const { uid, gid } = await stat(directory);
    await lchown(scratch, uid, gid);
    // Keys go only into an archive that is encrypted.
    const prefix = input.isEncrypted ? await withOwnKeyring(data) : [];
    position = await counting(onBytes, () => openOnce({ data, scratch, donor, signal, programs, prefix }));
    await rm(scratch, { recursive: true });
    await writeForServer(join(data, settingsFile), settingsOf(donor));
    // Each file is deleted once it is packed: the upload takes longer than the clone, and other processes need the space.
    const pack = [
      'tar',
      '--create',
      tarRecords,
      '--sparse',
      '--remove-files',
      `--directory=${directory}`,
      packed,
    ];
    const archive = packTool([...(await asOwnerOf(directory)), ...pack], { zstd, signal, onBytes });
    try {
      yield* archive.output;
      dataBytes = archive.dataBytes();
    } finally {
      await archive.end();
    }
  }
  const output = whileFree(room, signal, (free) =>
    withCopy({ sql, socket, datadir }, copy, (directory) => read(directory, free)),
  );
  const close = async (): Promise<void> => {
    end.abort(new Error('the backup stream was closed'));
    await output.return(undefined);
  };
  return { output, dataBytes: () => dataBytes, position: () => position, close };
};
