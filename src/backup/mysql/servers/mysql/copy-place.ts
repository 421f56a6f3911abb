/**
 * Manages the temporary directory for a full copy of the server's data. A note file records it, so that the next backup or
 * the daemon can remove it after a crash.
 */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { isInForce } from '../../../../host/confinement.ts';
import { replaceFile } from '../../../../host/files/atomic.ts';
import { lchown, mkdir, readFile, rm, stat } from '../../../../host/files/guarded.ts';
import { runChild } from '../../../../host/processes/child.ts';
import type { Sql } from '../../../../host/sql/port.ts';
import { type CopyNote, decodeCopyNote, startTimeIn } from '../../../../model/backup-copy.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { leftoversIn } from '../../../runner/scratch.ts';
import type { ReadInput } from '../../full/kind.ts';
import { endClone } from './clone-local.ts';

export type CopyPlace = ReadInput['copy'];

export interface Copied {
  readonly sql: Sql;
  readonly socket: string;
  readonly datadir: string;
}

const prefixOf = ({ mark }: CopyPlace): string => `hostkeel-backup-${mark}-`;

/** Includes copies that the note no longer names: their disk may have been unmounted during the next backup. */
const leftIn = async (place: CopyPlace, datadir: string): Promise<ReadonlySet<string>> => {
  const noted = decodeCopyNote(await readFile(place.note, 'utf8').catch(() => undefined));
  return new Set([
    ...(noted === undefined ? [] : [noted.directory]),
    ...(await leftoversIn(place.top, prefixOf(place), datadir)),
  ]);
};

/** Removes leftover copies. The caller is this host's only running backup, so any copy there is from a dead one. */
export const clearCopy = async ({ sql, socket, datadir }: Copied, place: CopyPlace): Promise<void> => {
  for (const directory of await leftIn(place, datadir)) {
    if (!(await endClone(sql, socket, directory)))
      throw new OperatorError(
        'unavailable',
        `cannot confirm that the server has stopped the clone into ${directory}, which a killed backup started`,
        'run it again once the server answers, or on another host',
      );
    await rm(directory, { recursive: true, force: true });
  }
  await rm(place.note, { force: true });
};

/** Gives the directory the data's SELinux label. A file system without labels refuses that, and may take the copy all the same. */
const labelLike = (datadir: string, directory: string) =>
  runChild(['chcon', '--no-dereference', `--reference=${datadir}`, directory], {
    signal: new AbortController().signal,
    deadlineMs: 10_000,
  });

/** `use` gets a directory that only the owner of the data directory can access. */
export async function* withCopy(
  { sql, socket, datadir }: Copied,
  place: CopyPlace,
  use: (directory: string) => AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  const directory = join(place.top, `${prefixOf(place)}${randomBytes(6).toString('hex')}`);
  const boot = (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim();
  const started = startTimeIn(await readFile(`/proc/${process.pid}/stat`, 'utf8'));
  const about: CopyNote = { v: 1, directory, pid: process.pid, boot, started };
  await replaceFile(place.note, `${JSON.stringify(about)}\n`, { mode: 0o600, uid: 0, gid: 0 });
  try {
    await mkdir(directory, { mode: 0o700 });
    const { uid, gid } = await stat(datadir);
    await lchown(directory, uid, gid);
    if (isInForce('selinux')) await labelLike(datadir, directory);
    yield* use(directory);
  } finally {
    // If the server may still be writing there, the daemon removes the directory later, using the note.
    if (await endClone(sql, socket, directory)) {
      await rm(directory, { recursive: true, force: true });
      await rm(place.note, { force: true });
    }
  }
}
