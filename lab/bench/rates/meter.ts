/** What a job costs each host: processor time by its cgroup, and bytes by the kernel's counters of its disks. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { groupsOf } from '../../bed/cgroup.ts';
import type { Bed, Host } from '../../bed/index.ts';
import type { HostCost, Run } from './results.ts';

const sampleMs = 500;
const sectorBytes = 512;

/** A thread may end at any time. */
const textOf = (path: string): string => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
};

/** The unified tree counts processor time even without its controller. */
const groupOf = (bed: Bed, host: Host): string => {
  const own = `/hostkeel/${bed.name}/${host.name}`;
  const found = groupsOf(host.leaderPid() ?? 0, bed.name)
    .map((path) => path.slice(0, path.indexOf(own) + own.length))
    .find((path) => existsSync(join(path, 'cgroup.threads')));
  if (found === undefined) throw new Error(`${host.name} has no unified cgroup, which counts its time`);
  return found;
};

const cpuSecondsOf = (group: string): number =>
  Number(/^usage_usec (\d+)$/m.exec(textOf(join(group, 'cpu.stat')))?.[1]) / 1e6;

const threadsIn = (group: string): readonly string[] =>
  readdirSync(group, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('cgroup.threads'))
    .flatMap((path) => textOf(join(group, path)).split('\n').filter(Boolean));

const trafficAt = (host: Host, path: string): HostCost['disks'][number] => {
  const { dev } = statSync(join(host.root, path));
  const device = `${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
  const fields = readFileSync(`/sys/dev/block/${device}/stat`, 'utf8').trim().split(/\s+/).map(Number);
  return { read: (fields[2] ?? 0) * sectorBytes, written: (fields[6] ?? 0) * sectorBytes };
};

const meterOf = (bed: Bed, host: Host, paths: readonly string[]) => {
  const group = groupOf(bed, host);
  const threads = new Map<string, { name: string; first: number; last: number }>();
  const sample = (isFirst = false): void => {
    for (const id of threadsIn(group)) {
      const last = Number.parseInt(textOf(`/proc/${id}/schedstat`), 10) / 1e9;
      if (Number.isNaN(last)) continue;
      const first = threads.get(id)?.first ?? (isFirst ? last : 0);
      threads.set(id, { name: textOf(`/proc/${id}/comm`).trim(), first, last });
    }
  };
  sample(true);
  const cpuBefore = cpuSecondsOf(group);
  const before = paths.map((path) => trafficAt(host, path));
  const cost = (): HostCost => {
    const busiest: Record<string, number> = {};
    for (const { name, first, last } of threads.values())
      busiest[name] = Math.max(busiest[name] ?? 0, last - first);
    const disks = paths.map((path, at) => {
      const { read, written } = trafficAt(host, path);
      return { read: read - (before[at]?.read ?? 0), written: written - (before[at]?.written ?? 0) };
    });
    return { cpuSeconds: cpuSecondsOf(group) - cpuBefore, threads: busiest, disks };
  };
  return { sample, cost };
};

/** Measures `job`. `paths`: where each host has the disks that count. */
export const metered = async (
  bed: Bed,
  paths: readonly string[],
  job: () => Promise<unknown>,
): Promise<Run> => {
  const meters = bed.hosts.map((host) => ({ name: host.name, ...meterOf(bed, host, paths) }));
  const sampler = setInterval(() => {
    try {
      for (const { sample } of meters) sample();
    } catch {
      // A unit's cgroup went away while it was listed.
    }
  }, sampleMs);
  const began = performance.now();
  await job().finally(() => clearInterval(sampler));
  const seconds = (performance.now() - began) / 1_000;
  return { seconds, hosts: Object.fromEntries(meters.map(({ name, cost }) => [name, cost()])) };
};
