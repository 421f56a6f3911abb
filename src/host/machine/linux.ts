/** Reads the facts of a Linux host: its sizes from the kernel, its identities from the system's files. */

import { readFile } from 'node:fs/promises';
import { availableParallelism, hostname, totalmem } from 'node:os';
import { join } from 'node:path';
import type { HostFacts } from '../../model/host.ts';
import { textOrEmpty } from '../files/text.ts';
import type { Machine } from './port.ts';

const textOf = async (path: string): Promise<string> => (await readFile(path, 'utf8').catch(() => '')).trim();

/** Reads /proc or /sys synchronously: they never wait for a disk. */
const kernelText = (path: string): string => textOrEmpty(path).trim();

/** The mount point, and each folder below it down to `own`. */
const upwards = (mount: string, own: string): readonly string[] => {
  const parts = own.split('/').filter((p) => p !== '' && p !== '..');
  return [mount, ...parts.map((_, i) => join(mount, ...parts.slice(0, i + 1)))];
};

/**
 * The smallest memory limit from this process's cgroup up to the root, in bytes. It is memory.max in cgroup v2, and
 * memory.limit_in_bytes in v1, where a huge number means no limit.
 */
const cgroupLimit = (kernel: string): number => {
  const groups = kernelText(join(kernel, 'proc/self/cgroup'));
  const unified = /^0::(.*)$/m.exec(groups)?.[1] ?? '/';
  const memory = /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m.exec(groups)?.[1] ?? '/';
  const files = [
    ...upwards(join(kernel, 'sys/fs/cgroup'), unified).map((f) => join(f, 'memory.max')),
    ...upwards(join(kernel, 'sys/fs/cgroup/memory'), memory).map((f) => join(f, 'memory.limit_in_bytes')),
  ];
  const limits = files
    .map(kernelText)
    .filter((text) => /^\d+$/.test(text))
    .map(Number);
  return Math.min(...limits.filter((n) => n > 0), Number.POSITIVE_INFINITY);
};

/** os-release has shell-like lines: ID=debian, VERSION_ID="12". */
const distribution = (text: string): HostFacts['distribution'] => {
  const value = (key: string): string => new RegExp(`^${key}="?([^"\\n]*)"?$`, 'm').exec(text)?.[1] ?? '';
  return { id: value('ID'), version: value('VERSION_ID') };
};

/** `root` holds the distribution's files. `kernel` holds /proc and /sys, which `--root` does not move. */
export const linuxMachine = (root: string, kernel = '/'): Machine => ({
  async facts(configured) {
    const [machineId, release] = await Promise.all([
      textOf(join(root, '/etc/machine-id')),
      textOf(join(root, '/etc/os-release')),
    ]);
    return {
      machineId,
      bootId: kernelText(join(kernel, 'proc/sys/kernel/random/boot_id')),
      hostname: hostname(),
      memoryBytes: Math.min(totalmem(), cgroupLimit(kernel), configured ?? Number.POSITIVE_INFINITY),
      cpus: availableParallelism(),
      distribution: distribution(release),
    };
  },
});
