/** Starts a pool that holds every connection of the servers, and writes on some of them. */
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sentenceOf, until } from '../cluster/look.ts';
import { type Driver, driverOf } from '../database/index.ts';
import { accounts, password, takeNumbers, welcome } from './ledger.ts';

export interface CrowdPlan {
  readonly driver: Driver['name'];
  readonly hosts: readonly string[];
  readonly user: string;
  readonly password: string;
  /** The number of its first row. */
  readonly first: number;
  /** It lets go of a server that has become the primary. */
  readonly isForReads: boolean;
}

export interface Crowd {
  /** Resolves when each of these has refused it from now on. */
  untilFull(hosts: readonly Host[]): Promise<void>;
  /** The first of these that acknowledges a row from now on. */
  untilAcknowledged(by: readonly Host[]): Promise<Host>;
  /** The numbers of the acknowledged rows in `client.numbers`. */
  stop(): Promise<readonly string[]>;
}

/** `readsFrom`: it fills only these, each for as long as that is a replica. */
export const startCrowd = async (
  { bed, hosts }: Pick<Cluster, 'bed' | 'hosts'>,
  { readsFrom }: { readonly readsFrom?: readonly Host[] } = {},
): Promise<Crowd> => {
  const [anyHost] = hosts;
  if (anyHost === undefined) throw new Error('there is no host');
  const driver = driverOf(anyHost);
  await welcome(hosts, driver, 'plain');
  const plan: CrowdPlan = {
    driver: driver.name,
    hosts: (readsFrom ?? hosts).map(({ address }) => address),
    isForReads: readsFrom !== undefined,
    user: accounts.plain.user,
    password,
    first: takeNumbers(),
  };
  const program = join(import.meta.dirname, 'crowd-process.ts');
  const child = bed.spawnInNamespace([process.execPath, program, JSON.stringify(plan)]);
  if (child.stdout === null) throw new Error('the pool has no output to read');
  child.stderr?.pipe(process.stderr);
  const ended = once(child, 'close');
  const lines: (readonly string[])[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => lines.push(line.split(' ')));
  const watch = (kind: 'full' | 'row') => {
    const from = lines.length;
    return ({ address }: Host) => lines.slice(from).some((line) => line[0] === kind && line[1] === address);
  };
  const said = (asked: readonly Host[]) => async () => (await Promise.all(asked.map(sentenceOf))).join('\n');
  return {
    untilFull: (wanted) => {
      const isFull = watch('full');
      return until('the servers are full', async () => wanted.every(isFull), said(wanted), 120_000);
    },
    untilAcknowledged: async (by) => {
      const commits = watch('row');
      await until('a row is acknowledged', async () => by.some(commits), said(by), 120_000);
      return by.find(commits) ?? anyHost;
    },
    stop: async () => {
      child.stdin?.end();
      await ended;
      return lines.flatMap(([kind, , n]) => (kind === 'row' && n !== undefined ? [n] : []));
    },
  };
};
