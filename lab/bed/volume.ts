/** An ext4 file system in a sparse file. Like a real volume, it keeps only what was synced when its host loses power. */
import { appendFileSync, existsSync, mkdirSync, rmdirSync, rmSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must, run } from './run.ts';

/** A volume is named by its mount point. Its file lies beside that. */
const fileOf = (volume: string): string => `${volume}.img`;

/**
 * A barrier would sync the file on the machine's own disk, and stall the commits of every other host there. The machine's page
 * cache outlives a host, so tests and the fault soak do without. Benches and the demo keep them.
 */
let barrier = process.env['VITEST'] === undefined ? 'barrier' : 'nobarrier';

/** Returns what undoes it. */
export const mountWithoutBarriers = (): (() => void) => {
  const before = barrier;
  barrier = 'nobarrier';
  return () => {
    barrier = before;
  };
};

export const mountVolume = async (volume: string): Promise<void> => {
  mkdirSync(volume, { recursive: true });
  await must(['mount', '-t', 'ext4', '-o', `loop,noinit_itable,${barrier}`, fileOf(volume), volume]);
};

export const formatVolume = async (volume: string, sizeMb: number): Promise<void> => {
  mkdirSync(volume, { recursive: true });
  await must(['truncate', `--size=${sizeMb}M`, fileOf(volume)]);
  const lazily = 'nodiscard,lazy_itable_init=1,lazy_journal_init=1';
  await must(['mkfs.ext4', '-q', '-b', '4096', '-m', '0', '-E', lazily, fileOf(volume)]);
};

export const createVolume = async (volume: string, sizeMb: number): Promise<void> => {
  await formatVolume(volume, sizeMb);
  await mountVolume(volume);
};

/** `MAJOR:MINOR` of its loop device, while it has one. */
export const deviceOf = async (volume: string): Promise<string | undefined> =>
  (await must(['losetup', '--noheadings', '--output=MAJ:MIN', '--associated', fileOf(volume)])).trim() ||
  undefined;

/**
 * Hosts that booted later have a copy of each mount in their own namespace, which keeps its file system alive. Removing the
 * mount point ends those copies.
 */
export const unmountEverywhere = async (point: string): Promise<void> => {
  await must(['umount', '--lazy', point]);
  rmdirSync(point);
};

/** Resolves when the kernel has let go of the file. A mount before that would get the old file system again. */
export const unmountVolume = async (volume: string): Promise<void> => {
  await unmountEverywhere(volume);
  for (const end = Date.now() + 60_000; (await deviceOf(volume)) !== undefined; await sleep(20))
    if (Date.now() > end) throw new Error(`${volume}: a process still has a file of it open after 60 s`);
};

/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. Every Debian has Perl, and Node has no ioctl. */
const shutdown = 'open(F, "<", $ARGV[0]) && ioctl(F, 0x8004587D, my $flags = pack("L", 2)) or die "$!\\n"';

/** Nothing more reaches the file. All I/O fails until the volume is mounted again. */
export const cutPower = async (volume: string): Promise<void> =>
  void (await must(['perl', '-e', shutdown, volume]));

export const syncVolume = async (volume: string): Promise<void> =>
  void (await must(['sync', '--file-system', volume]));

export const stallVolume = async (volume: string): Promise<void> =>
  void (await must(['fsfreeze', '--freeze', volume]));

/** Does nothing to one that is not stalled. `within`: a command that enters the namespace in which it is mounted. */
export const resumeVolume = async (volume: string, within: readonly string[] = []): Promise<void> => {
  const thaw = 'mountpoint -q "$0" && fsfreeze --unfreeze "$0"';
  await run([...within, 'sh', '-c', thaw, volume]);
};

/** Hosts see only a subfolder of a volume, so never this one. */
const fillerOf = (volume: string): string => join(volume, 'filler');

/** To the last block. An allocation that fails keeps what it got, and takes no room on the machine. */
export const fillVolume = async (volume: string): Promise<void> => {
  if (statfsSync(volume).bavail === 0) return;
  const folder = fillerOf(volume);
  if (!existsSync(folder)) mkdirSync(folder);
  await run(['fallocate', `--length=${statSync(fileOf(volume)).size}`, join(folder, 'large')]);
  try {
    for (;;) appendFileSync(join(folder, 'rest'), Buffer.alloc(4_096));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
};

/** Until only this share of it is free. */
export const fillVolumeTo = async (volume: string, freeRatio: number): Promise<void> => {
  const { bavail, blocks, bsize } = statfsSync(volume);
  const bytes = Math.floor(bavail - blocks * freeRatio) * bsize;
  mkdirSync(fillerOf(volume), { recursive: true });
  if (bytes > 0) await must(['fallocate', `--length=${bytes}`, join(fillerOf(volume), `part-${bavail}`)]);
};

export const freeVolume = (volume: string): void =>
  rmSync(fillerOf(volume), { recursive: true, force: true });
