/**
 * Keeps the lease in the runtime directory (tmpfs). Writes are atomic and synchronous, because a dead disk blocks Node's
 * file threads.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LeaseRecord } from '../../model/lease.ts';
import { decodeFenced, decodeLease, encodeFenced, encodeLease, endLeft } from './codec.ts';
import type { LeaseFile } from './port.ts';

const textOf = (path: string): string | undefined => {
  // The guard polls several times a second for a file that rarely exists, and exceptions are slow.
  if (statSync(path, { throwIfNoEntry: false }) === undefined) return undefined;
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
};

/** Readers see the old content or the new. Nothing in it is secret. */
const replace = (path: string, text: string, next = `${path}.new`): void => {
  writeFileSync(next, text, { mode: 0o644 });
  renameSync(next, path);
};

const leaseAt = (path: string): LeaseRecord | undefined => {
  const text = textOf(path);
  return text === undefined ? undefined : decodeLease(text);
};

export const tmpfsLease = (runtime: string): LeaseFile => {
  const lease = join(runtime, 'lease');
  const closed = join(runtime, 'closed');
  const renewal = join(runtime, 'renewal');
  return {
    read: () => leaseAt(lease),
    left() {
      const text = textOf(lease);
      return text === undefined || decodeLease(text) !== undefined ? undefined : endLeft(text);
    },
    write(record) {
      mkdirSync(runtime, { recursive: true, mode: 0o755 });
      const text = encodeLease(record);
      try {
        replace(lease, text);
      } catch (error) {
        // A full /run has no room for a second file. With its old end, the keeper or the fencing unit could kill a healthy server.
        const size = statSync(lease, { throwIfNoEntry: false })?.size;
        if (size !== Buffer.byteLength(text)) throw error;
        writeFileSync(lease, text, { flag: 'r+' });
      }
    },
    remove() {
      for (const path of [lease, renewal]) rmSync(path, { force: true });
    },
    renewal: () => leaseAt(renewal),
    // The keeper and hostkeel.renew.service may write at once.
    leaveRenewal: (record) => replace(renewal, encodeLease(record), `${renewal}.${process.pid}`),
    closed() {
      const text = textOf(closed);
      return text === undefined ? undefined : decodeFenced(text);
    },
    leaveClosed: (record) => replace(closed, encodeFenced(record)),
    removeClosed: () => rmSync(closed, { force: true }),
  };
};
