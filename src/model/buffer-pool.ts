/** Computes the size of the InnoDB buffer pool. */
import type { BackupSettings } from './backup.ts';

const mib = 1024 * 1024;
const chunk = 128 * mib;

/** Rounds down to InnoDB's chunks of 128 MiB, or to whole MiB for a pool smaller than one chunk. */
export const bufferPoolBytes = (memoryBytes: number, share: number): number => {
  const wanted = memoryBytes * share;
  const unit = wanted >= chunk ? chunk : mib;
  return Math.max(16 * mib, Math.floor(wanted / unit) * unit);
};

/** The pool size of a server with this configuration, whether or not the server exists yet. */
export const poolBytesOf = (
  { poolBytes, poolShare = 0.5 }: BackupSettings['server'],
  memoryBytes: number,
): number => poolBytes ?? bufferPoolBytes(memoryBytes, poolShare);
