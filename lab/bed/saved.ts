/** Saved clusters: the disks of all hosts, kept as read-only layers, so that starting from them copies nothing. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cachedPath } from './cache.ts';
import { disksOf, hasAttachedDisk } from './disks.ts';
import { mountHost, type Roster } from './hosts.ts';
import { unmountOverlay } from './overlay.ts';
import type { BedRecord, HostRecord } from './record.ts';
import { must } from './run.ts';
import type { Image } from './types.ts';

interface Manifest {
  readonly hosts: readonly HostRecord[];
  readonly blob: string;
}

/** A state belongs to the exact image that it grew on: with another agent or package it is another state. */
export const savedPath = (record: BedRecord, key: string): string =>
  cachedPath({ name: `saved-${key}`, inputs: record.image.layers });

const moveDisk = async (roster: Roster, host: HostRecord, folder: string): Promise<void> => {
  const disks = disksOf(roster.record, host);
  if (hasAttachedDisk(disks))
    throw new Error(`host ${host.name} has an attached disk, which cannot be saved`);
  const { overlay } = disks;
  await unmountOverlay(overlay);
  await must(['mv', '--no-target-directory', overlay.upper, join(folder, host.name)], { timeoutMs: 300_000 });
  // A work directory is only good for the upper directory that it was made with.
  rmSync(overlay.work, { recursive: true });
};

/** Turns what was written on the host into a read-only layer. */
export const captureHost = async (roster: Roster, name: string): Promise<Image> => {
  const host = roster.record.hosts.find((h) => h.name === name);
  if (host === undefined) throw new Error(`no host ${name} in bed ${roster.record.name}`);
  await roster.hosts.get(name)?.powerOff();
  const folder = join(roster.record.directory, 'captured');
  mkdirSync(folder, { recursive: true });
  await moveDisk(roster, host, folder);
  const layers = [join(folder, name), ...host.lower];
  await mountHost(roster, { ...host, lower: layers });
  return { name, layers, unified: host.unified };
};

/** Powers all hosts off, keeps their disks, and gives each a fresh upper layer above its kept disk. */
export const saveHosts = async (roster: Roster, key: string, blob: string): Promise<void> => {
  const path = savedPath(roster.record, key);
  if (existsSync(path)) {
    throw new Error(
      `${key} is saved already as ${path}. Remedy: restore it, or remove that directory once no bed uses it.`,
    );
  }
  const building = `${path}.building-${process.pid}`;
  mkdirSync(building, { recursive: true });
  const { hosts } = roster.record;
  await Promise.all([...roster.hosts.values()].map((host) => host.powerOff()));
  for (const host of hosts) await moveDisk(roster, host, building);
  const manifest: Manifest = { hosts, blob };
  writeFileSync(join(building, 'manifest.json'), JSON.stringify(manifest, null, 2));
  renameSync(building, path);
  for (const host of hosts)
    await mountHost(roster, { ...host, lower: [join(path, host.name), ...host.lower] });
};

const readManifest = (path: string): Manifest | undefined => {
  const file = join(path, 'manifest.json');
  if (!existsSync(file)) return undefined;
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as Manifest;
  const whole = manifest.hosts.every((host) => host.lower.every((layer) => existsSync(layer)));
  if (!whole) rmSync(path, { recursive: true, force: true });
  if (!whole) return undefined;
  // `bed clean` looks at the time of last use.
  utimesSync(path, new Date(), new Date());
  return manifest;
};

export const restoreHosts = async (
  roster: Roster,
  key: string,
): Promise<{ readonly blob: string } | undefined> => {
  if (roster.record.hosts.length > 0)
    throw new Error(`bed ${roster.record.name}: only an empty bed can be restored into`);
  const path = savedPath(roster.record, key);
  const manifest = readManifest(path);
  if (manifest === undefined) return undefined;
  for (const host of manifest.hosts) {
    await mountHost(roster, { ...host, lower: [join(path, host.name), ...host.lower] });
  }
  return { blob: manifest.blob };
};
