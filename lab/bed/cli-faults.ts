/** `bed fault` and `bed mend`: the faults of the scenarios, by hand. */
import { attachBed } from './bed.ts';
import { countOf, parse, UsageError } from './cli-usage.ts';
import type { Bed, Disk, Host } from './types.ts';

interface Aim {
  readonly bed: Bed;
  readonly host: Host;
  readonly disk: Disk;
  readonly bytesPerSecond: number;
  /** Hosts, or `bridge`. */
  readonly from: readonly string[];
}

interface Fault {
  readonly about: string;
  /** The options that it takes. */
  readonly takes: readonly string[];
  /** Returns what has happened to the host. */
  begin(aim: Aim): Promise<string>;
}

export const faults: Readonly<Record<string, Fault>> = {
  power: {
    about: 'the host loses power, and its disks what was not synced',
    takes: [],
    begin: ({ host }) => host.pullPlug().then(() => 'has lost power'),
  },
  freeze: {
    about: 'the whole host stands still, as a paused machine',
    takes: [],
    begin: ({ host }) => host.freeze().then(() => 'is frozen'),
  },
  cut: {
    about: 'its packets vanish: to all, or to each --from (a host, or bridge for AWS)',
    takes: ['from'],
    begin: ({ bed, host, from }) =>
      bed.partition([host.name], from).then(() => `is cut off from ${from.join(', ')}`),
  },
  slow: {
    about: 'the disk reads and writes at --rate, by default 1 MB/s',
    takes: ['disk', 'rate'],
    begin: ({ disk, bytesPerSecond }) =>
      disk.slow(bytesPerSecond).then(() => `has ${bytesPerSecond / 1e6} MB/s for the disk at ${disk.path}`),
  },
  stall: {
    about: 'every write to the disk waits',
    takes: ['disk'],
    begin: ({ disk }) => disk.stall().then(() => `has a stalled disk at ${disk.path}`),
  },
  full: {
    about: 'the disk has no block left',
    takes: ['disk'],
    begin: ({ disk }) => disk.fill().then(() => `has a full disk at ${disk.path}`),
  },
};

/** The data's disk is a bookie's for ledgers, or else the last by its path. */
const diskOf = (host: Host, path: string | undefined): Disk => {
  if (path !== undefined && !path.startsWith('/'))
    throw new UsageError(`--disk ${path}: give a path of the host, such as /var/lib/hostkeel`);
  const paths = host.disks().map((disk) => disk.path);
  return host.disk(path ?? paths.find((one) => one === '/ledgers') ?? paths.at(-1) ?? '/');
};

export const fault = async (args: readonly string[]): Promise<number> => {
  const options = {
    disk: { type: 'string' },
    rate: { type: 'string' },
    from: { type: 'string', multiple: true },
  } as const;
  const { values, positionals } = parse('fault', args, options, 2);
  const [name, kind] = positionals;
  if (name === undefined || kind === undefined)
    throw new UsageError('fault needs a host and a kind: npm run bed -- fault orders-1 power');
  const chosen = Object.hasOwn(faults, kind) ? faults[kind] : undefined;
  if (chosen === undefined)
    throw new UsageError(`no fault ${kind}; there are: ${Object.keys(faults).join(', ')}`);
  const odd = Object.keys(options).find((option) => option in values && !chosen.takes.includes(option));
  if (odd !== undefined) throw new UsageError(`the fault ${kind} takes no --${odd}`);
  const bytesPerSecond = countOf(values.rate ?? '1', 'rate') * 1e6;
  const bed = attachBed(values.name);
  const host = bed.host(name);
  const remedy = `npm run bed -- mend ${name} --name ${bed.name}`;
  if (host.leaderPid() === undefined) throw new Error(`${name} is off. Remedy: ${remedy}`);
  const others = bed.hosts.filter((other) => other !== host).map((other) => other.name);
  const from = values.from ?? [...others, 'bridge'];
  const said = await chosen.begin({ bed, host, disk: diskOf(host, values.disk), bytesPerSecond, from });
  console.log(`${name} ${said}; to end that: ${remedy}`);
  return 0;
};

export const mend = async (args: readonly string[]): Promise<number> => {
  const { values, positionals } = parse('mend', args, {}, 1);
  const [name] = positionals;
  if (name === undefined) throw new UsageError('mend needs a host: npm run bed -- mend orders-1');
  const bed = attachBed(values.name);
  const host = bed.host(name);
  for (const disk of host.disks()) await disk.mend();
  await bed.heal(name);
  await host.thaw();
  if (host.leaderPid() === undefined) await host.boot();
  console.log(`${name} is on, and has no fault`);
  return 0;
};
