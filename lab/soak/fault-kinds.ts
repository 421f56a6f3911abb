/** The faults that `npm run soak -- faults` draws from. Each begins on one host, and returns what ends it. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { BreachName } from '../../src/model/premise.ts';
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { dataDisksOf } from '../cluster/data-disks.ts';
import { unitOf } from '../cluster/server.ts';
import { sql } from '../cluster/sql.ts';
import { driverOf } from '../database/index.ts';

type End = () => Promise<unknown>;

export interface Fault {
  readonly name: string;
  /** It lasts this long at most, ms. Absent: until writes are back, or it is clear that they wait for its end. */
  readonly briefMs?: number;
  readonly needsOrchestrator?: true;
  /** It is the loss of the host, of which status foretells the outcome. */
  readonly isLoss?: true;
  /** PostgreSQL's sessions outlive their postmaster for a moment, and end their waits for a replica: others can read those commits. */
  readonly showsWaitingCommits?: true;
  /** Meanwhile no agent holds back the answers of that host's server. */
  readonly endsWatch?: true;
  /** As a standing trouble, it leaves every server and agent at work. */
  readonly sparesServers?: true;
  /** As a standing trouble, it is what an application does, so status has to foretell a failover. */
  readonly isApplication?: true;
  /** As a standing trouble, it breaks this premise. */
  readonly breaks?: BreachName;
  /** The cluster was laid with `attachDataDisks`. */
  readonly needsDisk?: true;
  readonly begin: (cluster: Cluster, host: Host) => Promise<End>;
}

const nothing: End = async () => undefined;

/** The unit may have no process at that moment, and its host no power. */
export const signal = async (host: Host, name: string, unit: string, whom = 'main'): Promise<void> => {
  if (host.leaderPid() !== undefined)
    await host.exec(['systemctl', 'kill', `--kill-whom=${whom}`, '-s', name, unit]);
};

const units = {
  server: unitOf,
  agent: (): string => 'hostkeel',
  Orchestrator: (): string => 'orchestrator',
} as const;

const ofProcess = (what: keyof typeof units): readonly Fault[] => {
  const traits = {
    ...(what === 'Orchestrator' && { needsOrchestrator: true as const }),
    ...(what === 'agent' && { endsWatch: true as const }),
  };
  const kill: Fault['begin'] = (_, host) => signal(host, 'KILL', units[what](host)).then(() => nothing);
  // PostgreSQL's sessions would go on beside a paused postmaster.
  const whom = what === 'server' ? 'all' : 'main';
  const pause: Fault['begin'] = async (_, host) => {
    await signal(host, 'STOP', units[what](host), whom);
    return () => signal(host, 'CONT', units[what](host), whom);
  };
  return [
    {
      name: `${what} killed`,
      begin: kill,
      ...traits,
      ...(what === 'server' && { showsWaitingCommits: true }),
    },
    { name: `${what} paused`, begin: pause, ...traits },
  ];
};

const othersOf = ({ hosts }: Cluster, host: Host): readonly string[] =>
  hosts.filter((other) => other !== host).map(({ name }) => name);

const cut =
  (from: (others: readonly string[]) => readonly string[]): Fault['begin'] =>
  async (cluster, host) => {
    await cluster.bed.partition([host.name], from(othersOf(cluster, host)));
    return () => cluster.bed.heal();
  };

/** What the host sends to its peers is dropped, and what they send arrives. */
const mute: Fault['begin'] = async ({ hosts }, host) => {
  const route = (verb: string) =>
    Promise.all(
      hosts
        .filter((other) => other !== host && host.leaderPid() !== undefined)
        .map(({ address }) => host.exec(['ip', 'route', verb, 'blackhole', `${address}/32`])),
    );
  await route('add');
  return () => route('del');
};

/** The clients write too little to meet a full disk by themselves. Replicas refuse the statement, and the primary may die of it. */
const useUpLogs = ({ hosts }: Cluster): void => {
  for (const host of hosts) {
    const statement = driverOf(host).useUpLogs;
    if (statement !== undefined) sql(host, statement).catch(() => undefined);
  }
};

const fillDisk = (host: Host) => Promise.all(dataDisksOf(host).map((disk) => disk.fill()));
const mendDisk = (host: Host) => Promise.all(dataDisksOf(host).map((disk) => disk.mend()));

const full: Fault['begin'] = async (cluster, host) => {
  await fillDisk(host);
  useUpLogs(cluster);
  return () => mendDisk(host);
};

/** Another program takes whatever the agent frees. */
const keptFull: Fault['begin'] = async (cluster, host) => {
  let isOver = false;
  await fillDisk(host);
  useUpLogs(cluster);
  const filling = (async () => {
    // The disks of a host without power are being mounted again.
    for (; !isOver; await sleep(100)) if (host.leaderPid() !== undefined) await fillDisk(host);
  })();
  // The end reports it.
  filling.catch(() => undefined);
  return async () => {
    isOver = true;
    await filling.finally(() => mendDisk(host));
  };
};

const stalled: Fault['begin'] = async (_, host) => {
  await Promise.all(dataDisksOf(host).map((disk) => disk.stall()));
  return () => mendDisk(host);
};

export const faults: readonly Fault[] = [
  {
    name: 'power lost',
    isLoss: true,
    begin: (_, host) => host.pullPlug().then(() => () => host.boot()),
  },
  ...ofProcess('server'),
  ...ofProcess('agent'),
  ...ofProcess('Orchestrator'),
  { name: 'cut off from everybody', isLoss: true, begin: cut((others) => [...others, 'bridge']) },
  { name: 'cut off from its peers', begin: cut((others) => others) },
  { name: 'cut off from one peer', begin: cut((others) => others.slice(0, 1)) },
  { name: 'cut off for a moment', briefMs: 9_000, begin: cut((others) => others) },
  { name: 'cut off one way', begin: mute },
  { name: 'disk full', begin: full, needsDisk: true },
  { name: 'disk kept full', begin: keptFull, needsDisk: true },
  { name: 'disk stalled', begin: stalled, needsDisk: true },
];
