/** A disk of its own for a host's data and its agent's state, which can be filled and keeps its content without power. */
import { appendFileSync, mkdirSync, rmSync, statfsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Host } from '../bed/index.ts';
import { must, run } from '../bed/run.ts';
import { driverOf } from '../database/index.ts';

/** Beside the host's root, where the bed unmounts and removes all at its end. */
const diskOf = ({ root }: Host): string => join(dirname(root), 'data');
const fillOf = (host: Host): string => join(diskOf(host), 'fill');

/** For a host that is off. The file is sparse, and what is only allocated in it takes no room on the machine. */
export const giveDisk = async (host: Host): Promise<void> => {
  const [disk, image] = [diskOf(host), `${diskOf(host)}.img`];
  await must(['truncate', '--size=4G', image]);
  await must(['mkfs.ext4', '-q', '-m', '0', '-E', 'nodiscard,lazy_itable_init=1,lazy_journal_init=1', image]);
  mkdirSync(disk);
  await must(['mount', '-o', 'loop,noinit_itable', image, disk]);
  for (const name of [driverOf(host).folder, 'hostkeel']) {
    const place = join(host.root, 'var/lib', name);
    mkdirSync(place, { recursive: true });
    await must(['cp', '-a', place, disk]);
    await must(['mount', '--bind', join(disk, name), place]);
  }
};

/** To the last block. An allocation that fails keeps what it got. */
export const fillDisk = async (host: Host): Promise<void> => {
  const folder = fillOf(host);
  if (statfsSync(diskOf(host)).bavail === 0) return;
  mkdirSync(folder, { recursive: true });
  await run(['fallocate', '--length=4G', join(folder, 'large')]);
  try {
    for (;;) appendFileSync(join(folder, 'rest'), Buffer.alloc(4_096));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
};

export const freeDisk = (host: Host): void => rmSync(fillOf(host), { recursive: true, force: true });
