/** The hosts of one bed: laying them out on disk, finding them, throwing them away. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { disksOf, mountRoot, unmountDisks } from './disks.ts';
import { createHost } from './host.ts';
import { layOut } from './layout.ts';
import type { Machine } from './machine.ts';
import type { BedRecord, HostRecord } from './record.ts';
import { hostProcess, readRecord, writeRecord } from './record.ts';
import type { Host, HostSpec } from './types.ts';

/** The bed's record, and the hosts that this process made from it. */
export interface Roster {
  readonly record: BedRecord;
  readonly hosts: Map<string, Host>;
}

/** The record is read at each use, because another process may have given a host a new root. */
export const rosterOf = (first: BedRecord): Roster => {
  let last = first;
  return {
    get record() {
      const found = readRecord(first.name);
      if (found?.owner.pid === first.owner.pid) last = found;
      return last;
    },
    hosts: new Map(),
  };
};

const machineOf = (roster: Roster, host: HostRecord): Machine => {
  const { folder, overlay } = disksOf(roster.record, host);
  // A save, a capture or a new root changes the layers of a host that callers still hold.
  const present = (): HostRecord => roster.record.hosts.find(({ name }) => name === host.name) ?? host;
  return {
    bed: roster.record.name,
    get host() {
      return present();
    },
    root: overlay.merged,
    console: join(folder, 'console.log'),
    get disks() {
      return disksOf(roster.record, present());
    },
  };
};

export const setHosts = (roster: Roster, hosts: readonly HostRecord[]): void =>
  writeRecord({ ...roster.record, hosts });

/** Makes the host known; its record is written before its disk is mounted. */
export const mountHost = async (roster: Roster, host: HostRecord): Promise<Host> => {
  setHosts(roster, [...roster.record.hosts.filter((h) => h.name !== host.name), host]);
  await mountRoot(disksOf(roster.record, host));
  const made = createHost(machineOf(roster, host));
  roster.hosts.set(host.name, made);
  return made;
};

/** Finds again the hosts that another process laid out. */
export const findHosts = (roster: Roster): void => {
  for (const host of roster.record.hosts) roster.hosts.set(host.name, createHost(machineOf(roster, host)));
};

const freeAddress = (record: BedRecord): string => {
  const taken = new Set(record.hosts.map((host) => host.address));
  for (let last = 11; last < 255; last += 1) {
    if (!taken.has(`10.77.0.${last}`)) return `10.77.0.${last}`;
  }
  throw new Error(`bed ${record.name}: all addresses are taken`);
};

const toRecord = (bed: BedRecord, spec: HostSpec): HostRecord => {
  const image = spec.image ?? bed.image;
  return {
    name: spec.name,
    address: spec.address ?? freeAddress(bed),
    memoryMb: spec.memoryMb ?? 1024,
    ...(spec.ipFilters && { ipFilters: true }),
    ...(spec.cpuGroup && { cpuGroup: true }),
    ...(spec.devices && { devices: spec.devices }),
    instanceId: spec.instanceId,
    unified: image.unified ?? false,
    lower: image.layers,
  };
};

const assertFree = (bed: BedRecord, host: HostRecord): void => {
  if (!/^[a-z][a-z0-9-]{0,10}$/.test(host.name)) {
    throw new Error(
      `${host.name}: a host's name is 1 to 11 lower-case letters, digits and dashes: it names its interface too`,
    );
  }
  const other = bed.hosts.find((h) => h.name === host.name || h.address === host.address);
  if (other !== undefined)
    throw new Error(`${host.name} (${host.address}): the bed has ${other.name} (${other.address}) already`);
};

export const layOutHost = async (roster: Roster, spec: HostSpec): Promise<Host> => {
  const host = toRecord(roster.record, spec);
  assertFree(roster.record, host);
  const made = await mountHost(roster, host);
  layOut(made.root, host);
  return made;
};

export const discardHost = async (roster: Roster, name: string): Promise<void> => {
  const host = roster.record.hosts.find((h) => h.name === name);
  if (host === undefined) throw new Error(`no host ${name} in bed ${roster.record.name}`);
  await roster.hosts.get(name)?.pullPlug();
  const disks = disksOf(roster.record, host);
  await unmountDisks(disks);
  rmSync(disks.folder, { recursive: true, force: true });
  rmSync(hostProcess(roster.record.name, name), { force: true });
  roster.hosts.delete(name);
  setHosts(
    roster,
    roster.record.hosts.filter((h) => h.name !== name),
  );
};
