/** Disks of their own for a member's data and for its agent's state, so that each can be slow, stalled or full alone. */
import type { Disk, Host } from '../bed/index.ts';
import { driverOf } from '../database/index.ts';

export const statePath = '/var/lib/hostkeel';
export const dataPathOf = (host: Host): string => `/var/lib/${driverOf(host).folder}`;

const pathsOf = (host: Host): readonly string[] => [dataPathOf(host), statePath];

/** For a host that is off. */
export const attachDataDisks = async (host: Host): Promise<void> => {
  for (const path of pathsOf(host)) await host.attachDisk(path);
};

export const dataDisksOf = (host: Host): readonly Disk[] => pathsOf(host).map((path) => host.disk(path));
