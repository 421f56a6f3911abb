/** The disks of a host: one for its root, and those that are attached at a path. Their faults, and what a power loss leaves of them. */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { type Rates, throttle } from './cgroup.ts';
import { mountOverlay, mountsBelow, type Overlay, unmountOverlay } from './overlay.ts';
import type { BedRecord, HostRecord } from './record.ts';
import { must, run } from './run.ts';
import type { Disk } from './types.ts';
import {
  createVolume,
  cutPower,
  deviceOf,
  fillVolume,
  fillVolumeTo,
  formatVolume,
  freeVolume,
  mountVolume,
  resumeVolume,
  stallVolume,
  syncVolume,
  unmountEverywhere,
  unmountVolume,
} from './volume.ts';

export interface Disks {
  readonly bed: string;
  readonly host: string;
  /** Has all that belongs to the host. */
  readonly folder: string;
  /** The host's root: the image below, and its root volume above. */
  readonly overlay: Overlay;
}

/** What is not written takes no room on the machine. */
const rootMb = 32 * 1024;

const volumeAt = (folder: string, path: string): string => join(folder, 'volumes', encodeURIComponent(path));

export const disksOf = (record: BedRecord, host: HostRecord): Disks => {
  const folder = join(record.directory, 'hosts', host.name);
  const volume = volumeAt(folder, '/');
  const overlay = {
    lower: host.lower,
    upper: join(volume, 'files'),
    work: join(volume, 'work'),
    merged: join(folder, 'root'),
  };
  return { bed: record.name, host: host.name, folder, overlay };
};

/** Where the host has volumes, from `/` on. */
export const pathsOf = ({ folder }: Disks): readonly string[] =>
  (existsSync(join(folder, 'volumes')) ? readdirSync(join(folder, 'volumes')) : [])
    .filter((name) => name.endsWith('.img'))
    .map((name) => decodeURIComponent(name.slice(0, -'.img'.length)))
    .toSorted();

const volumesOf = (disks: Disks): readonly string[] =>
  pathsOf(disks).map((path) => volumeAt(disks.folder, path));

export const hasAttachedDisk = (disks: Disks): boolean => pathsOf(disks).length > 1;

export const mountRoot = async (disks: Disks): Promise<void> => {
  if (pathsOf(disks).length === 0) await createVolume(volumeAt(disks.folder, '/'), rootMb);
  await mountOverlay(disks.overlay);
};

const bind = async (from: string, to: string): Promise<void> => {
  mkdirSync(to, { recursive: true });
  await must(['mount', '--bind', from, to]);
};

export const attachDisk = async (disks: Disks, path: string, sizeMb: number): Promise<void> => {
  const volume = volumeAt(disks.folder, path);
  const place = join(disks.overlay.merged, path);
  await createVolume(volume, sizeMb);
  mkdirSync(place, { recursive: true });
  await must(['cp', '-a', place, join(volume, 'files')]);
  await bind(join(volume, 'files'), place);
};

export const syncDisks = async (disks: Disks): Promise<void> =>
  void (await Promise.all(volumesOf(disks).map(syncVolume)));

const limit = async ({ bed, host }: Disks, volume: string, rates: Rates = {}): Promise<void> => {
  const device = await deviceOf(volume);
  if (device !== undefined) throttle(bed, host, device, rates);
};

/** A process that waits for a disk cannot be killed, and the next user of a loop device would inherit its limit. */
export const releaseDisks = async (disks: Disks, within: readonly string[] = []): Promise<void> => {
  for (const volume of volumesOf(disks)) {
    await limit(disks, volume);
    await resumeVolume(volume, within);
  }
};

/** The disk on which this path of the host lies. */
export const diskAt = (disks: Disks, path: string): Disk => {
  const top = pathsOf(disks).findLast((one) => `${path}/`.startsWith(`${one}/`)) ?? '/';
  const volume = volumeAt(disks.folder, top);
  return {
    path: top,
    slow: (bps, iops) => limit(disks, volume, { bps, iops }),
    stall: () => stallVolume(volume),
    fill: (freeRatio) => (freeRatio ? fillVolumeTo(volume, freeRatio) : fillVolume(volume)),
    mend: async () => {
      await limit(disks, volume);
      await resumeVolume(volume);
      freeVolume(volume);
    },
  };
};

const journal = 'var/log/journal';

/** For a host that stands still. Its journal is spared: the last lines are those that explain a failed test. */
export const cutDisks = async (disks: Disks): Promise<void> => {
  await run(['cp', '-a', '--sparse=always', join(disks.overlay.merged, journal), disks.folder]);
  await Promise.all(volumesOf(disks).map(cutPower));
};

/** For a host that is off. */
export const unmountDisks = async (disks: Disks): Promise<void> => {
  await releaseDisks(disks);
  await unmountOverlay(disks.overlay);
  await Promise.all(volumesOf(disks).map(unmountVolume));
};

/** For disks that are not mounted: the root's becomes blank, and those attached at these paths are gone. */
export const discardRoot = async (disks: Disks, parts: readonly string[]): Promise<void> => {
  for (const path of ['/', ...parts]) rmSync(`${volumeAt(disks.folder, path)}.img`, { force: true });
  await formatVolume(volumeAt(disks.folder, '/'), rootMb);
};

/** Mounts all disks of a host that is off anew. What else is mounted in the root, as by NFS, stays. */
export const remountDisks = async (disks: Disks, between?: () => Promise<void>): Promise<void> => {
  const { folder, overlay } = disks;
  const attached = pathsOf(disks).slice(1);
  const shared = mountsBelow(overlay.merged)
    .map((point) => `/${relative(overlay.merged, point)}`)
    .filter((path) => path !== '/' && !attached.includes(path));
  const aside = (path: string): string => join(folder, 'aside', encodeURIComponent(path));
  for (const path of shared) await bind(join(overlay.merged, path), aside(path));
  await unmountDisks(disks);
  await between?.();
  await Promise.all(volumesOf(disks).map(mountVolume));
  await mountOverlay(overlay);
  for (const path of pathsOf(disks).slice(1))
    await bind(join(volumeAt(folder, path), 'files'), join(overlay.merged, path));
  for (const path of shared) {
    await bind(aside(path), join(overlay.merged, path));
    await unmountEverywhere(aside(path));
  }
};

/** After `cutDisks` and the host's end: ext4 replays its journal. */
export const recoverDisks = async (disks: Disks): Promise<void> => {
  const { folder, overlay } = disks;
  await remountDisks(disks);
  // A full disk may have no room for it.
  const putBack = 'test -d "$0" && rm -rf "$1" && cp -a "$0" "$1"';
  await run(['sh', '-c', putBack, join(folder, 'journal'), join(overlay.merged, journal)]);
  rmSync(join(folder, 'journal'), { recursive: true, force: true });
};
