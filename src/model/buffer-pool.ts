/** The memory that InnoDB has for the pages of tables. */
import type { BackupSettings } from './backup.ts';

const mib = 1024 * 1024;
const chunk = 128 * mib;

/** InnoDB grows its pool by 128 MiB; below that by single ones. */
export const bufferPoolBytes = (memoryBytes: number, share: number): number => {
  const wanted = memoryBytes * share;
  const unit = wanted >= chunk ? chunk : mib;
  return Math.max(16 * mib, Math.floor(wanted / unit) * unit);
};

/** What a server of this configuration has, whether it is there yet or not. */
export const poolBytesOf = (
  { poolBytes, poolShare = 0.5 }: BackupSettings['server'],
  memoryBytes: number,
): number => poolBytes ?? bufferPoolBytes(memoryBytes, poolShare);
