/** Processor, memory and fsync pressure on one host, within bounds that leave the rest of the machine usable. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Bed, Host } from '../bed/index.ts';

const top = '/sys/fs/cgroup';
const isLegacy = (): boolean => existsSync(join(top, 'cpu/cpu.cfs_quota_us'));

/** All of the host gets half a processor; µs of each 100 000. */
const quota = 50_000;
/** Memory that is left for the page cache and for growth, MiB. With none, the kernel would kill the server. */
const spareMb = 96;

const memoryGroup = (bed: Bed, host: Host): string =>
  join(top, isLegacy() ? 'memory' : '', 'hostkeel', bed.name, host.name);

/** In legacy cgroups the bed's hosts have no group for the processor. */
const processorGroup = (bed: Bed, host: Host): string =>
  isLegacy() ? join(top, 'cpu', `hostkeel-${bed.name}`) : memoryGroup(bed, host);

const figure = (group: string, file: string, name: string): number =>
  Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(readFileSync(join(group, file), 'utf8'))?.[1] ?? 0);

const processesIn = (group: string): readonly string[] =>
  readdirSync(group, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('cgroup.procs'))
    .flatMap((file) => readFileSync(join(group, file), 'utf8').split('\n').filter(Boolean));

const setQuota = (group: string, to: number | undefined): void =>
  isLegacy()
    ? writeFileSync(join(group, 'cpu.cfs_quota_us'), String(to ?? -1))
    : writeFileSync(join(group, 'cpu.max'), String(to ?? 'max'));

const limitProcessor = (bed: Bed, host: Host): void => {
  const group = processorGroup(bed, host);
  if (isLegacy()) {
    mkdirSync(group, { recursive: true });
    for (const pid of processesIn(memoryGroup(bed, host))) {
      try {
        writeFileSync(join(group, 'cgroup.procs'), pid);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }
  } else
    for (const up of ['../../..', '../..', '..'])
      writeFileSync(join(group, up, 'cgroup.subtree_control'), '+cpu');
  setQuota(group, quota);
  // With the default weight, the agents of the other hosts would leave it a small part of its quota.
  writeFileSync(join(group, isLegacy() ? 'cpu.shares' : 'cpu.weight'), isLegacy() ? '102400' : '10000');
};

/** What the kernel cannot reclaim, MiB. */
const heldMb = (group: string): number =>
  (isLegacy() ? ['total_rss', 'total_shmem'] : ['anon', 'shmem'])
    .map((name) => figure(group, 'memory.stat', name) / 2 ** 20)
    .reduce((sum, mb) => sum + mb);

const forever = (line: string): readonly string[] => ['sh', '-c', `while :; do ${line}; done`];
const writes = (name: string, how: string): string =>
  `dd if=/dev/zero of=/var/lib/pressure-${name} status=none ${how}`;

/** Shell commands, by the names of their units. `tail` holds a line without end in memory. */
const hogs = (memoryMb: number): { readonly [name: string]: readonly string[] } => ({
  ...Object.fromEntries([1, 2, 3].map((n) => [`processor-${n}`, forever(':')])),
  memory: forever(`{ head -c ${memoryMb}M /dev/zero; sleep 60; } | tail >/dev/null`),
  'small-syncs': forever(writes('small', 'bs=16k count=512 oflag=dsync')),
  // More than the page cache has room for. In place, because new blocks would grow the host's sparse disk by a gigabyte a minute.
  'large-syncs': forever(`${writes('large', `bs=1M count=${2 * spareMb} conv=notrunc,fsync`)}; sleep 1`),
});

export interface Squeezed {
  /** The share of the time in which the host had used up its half processor. On a busy machine it gets less than that. */
  readonly throttled: number;
  /** How often its memory was at the limit. */
  readonly atLimit: number;
  /** Units of the pressure that did not last. */
  readonly ended: readonly string[];
}

const hitsOf = (group: string): number =>
  isLegacy()
    ? Number(readFileSync(join(group, 'memory.failcnt'), 'utf8'))
    : figure(group, 'memory.events', 'max');

/** Begins the pressure. Returns what ends it, and tells how much of it there was. */
export const squeeze = async (bed: Bed, host: Host): Promise<() => Promise<Squeezed>> => {
  const memory = memoryGroup(bed, host);
  const processor = processorGroup(bed, host);
  const all = Object.entries(hogs(Math.max(1, Math.floor(host.memoryMb - heldMb(memory) - spareMb))));
  const units = all.map(([name]) => `pressure-${name}`);
  const hits = hitsOf(memory);
  limitProcessor(bed, host);
  for (const [name, argv] of all)
    await host.run([
      ...[
        'systemd-run',
        '-q',
        `--unit=pressure-${name}`,
        '-p',
        'OOMScoreAdjust=1000',
        '-p',
        'OOMPolicy=continue',
      ],
      ...argv,
    ]);
  return async () => {
    const throttled =
      figure(processor, 'cpu.stat', 'nr_throttled') / figure(processor, 'cpu.stat', 'nr_periods');
    const states = (await host.exec(['systemctl', 'is-active', ...units])).stdout.split('\n');
    await host.exec(['systemctl', 'stop', ...units]);
    setQuota(processor, undefined);
    return {
      throttled,
      atLimit: hitsOf(memory) - hits,
      ended: units.filter((_, i) => states[i] !== 'active'),
    };
  };
};

/** For a bed that is down: its own groups have gone with it. */
export const removeProcessorGroup = (bed: Bed, host: Host): void => {
  if (existsSync(processorGroup(bed, host))) rmdirSync(processorGroup(bed, host));
};
