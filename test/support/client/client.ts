/** A client that writes all the time, and what became of its rows. */
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sql } from '../cluster/look.ts';
import { write } from '../cluster/standing.ts';
import type { Login, Row } from './row.ts';

const account = { user: 'client', password: 'client-of-the-test' } as const;

export interface Client {
  /** So far. */
  rows(): readonly Row[];
  stop(): Promise<readonly Row[]>;
}

/** Its table and account come to the other servers by replication. */
const welcome = (hosts: readonly Host[]): Promise<void> =>
  write(
    hosts,
    'CREATE DATABASE IF NOT EXISTS client',
    'CREATE TABLE IF NOT EXISTS client.numbers (n BIGINT PRIMARY KEY)',
    `CREATE USER IF NOT EXISTS '${account.user}'@'%' IDENTIFIED BY '${account.password}'`,
    `GRANT INSERT, SELECT ON client.* TO '${account.user}'@'%'`,
  );

let next = 1;

/** Rows of different clients never have the same number. */
export const startClient = async ({ bed, hosts }: Pick<Cluster, 'bed' | 'hosts'>): Promise<Client> => {
  await welcome(hosts);
  const login: Login = { hosts: hosts.map((h) => h.address), ...account, first: next };
  next += 1_000_000;
  const argv = [process.execPath, join(import.meta.dirname, 'process.ts'), JSON.stringify(login)];
  const child = bed.spawnInNamespace(argv);
  if (child.stdout === null) throw new Error('the client has no output to read');
  const ended = once(child, 'exit');
  const rows: Row[] = [];
  const lines = createInterface({ input: child.stdout });
  lines.on('line', (line) => rows.push(JSON.parse(line) as Row));
  await once(lines, 'line');
  return {
    rows: () => rows,
    stop: async () => {
      if (child.exitCode !== null) throw new Error(`the client died: ${child.exitCode}`);
      child.kill('SIGTERM');
      await ended;
      return rows;
    },
  };
};

/** Numbers that are in the table of this server. */
export const numbersOn = async (host: Host): Promise<ReadonlySet<number>> => {
  const text = await sql(host, 'SELECT n FROM client.numbers');
  return new Set(text === '' ? [] : text.split('\n').map(Number));
};

export interface Losses {
  /** Acknowledged by the server that writes now, and not on it: must be none. */
  readonly ofNew: readonly number[];
  /** Acknowledged by an earlier writer alone. */
  readonly ofOld: readonly number[];
}

export const lossesOf = (rows: readonly Row[], writer: Host, there: ReadonlySet<number>): Losses => {
  const missing = rows.filter((r) => r.acknowledged === true && !there.has(r.n));
  return {
    ofNew: missing.filter((r) => r.host === writer.address).map((r) => r.n),
    ofOld: missing.filter((r) => r.host !== writer.address).map((r) => r.n),
  };
};

/** Between two rows that were acknowledged one after the other. */
export interface Pause {
  readonly ms: number;
  /** By different servers. */
  readonly moved: boolean;
  /** The wall clock's, when it ended. */
  readonly until: number;
  /** What became of the attempts in between. */
  readonly because: readonly string[];
}

const pausesOf = (rows: readonly Row[]): readonly Pause[] => {
  const pauses: Pause[] = [];
  let before: Row | undefined;
  let because: readonly string[] = [];
  for (const row of rows) {
    if (row.acknowledged !== true) {
      because = [...because, row.because ?? ''];
      continue;
    }
    if (before !== undefined)
      pauses.push({ ms: row.at - before.at, moved: row.host !== before.host, until: row.at, because });
    [before, because] = [row, []];
  }
  return pauses;
};

/** Longest time between two acknowledged rows, ms. */
export const outageOf = (rows: readonly Row[]): number => Math.max(0, ...pausesOf(rows).map((p) => p.ms));

/** The longest pause in which the writes stayed where they were; there is none before the third row or so. */
export const stallIn = (rows: readonly Row[]): Pause | undefined =>
  pausesOf(rows)
    .filter((p) => !p.moved)
    .toSorted((a, b) => b.ms - a.ms)[0];
