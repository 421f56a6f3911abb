/**
 * Writers that cancel a commit which takes too long, and then wait for its answer for ever. Each is a program that inserts numbered
 * rows, and prints `cancel N` when it cancels one and `ok N` when it is told that one is committed. It ends after three errors in a row.
 */
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { until } from '../cluster/look.ts';
import { type Driver, driverOf } from '../database/index.ts';
import { accounts, password, takeNumbers } from './ledger.ts';

export interface ImpatientPlan {
  readonly driver: Driver['name'];
  readonly host: string;
  readonly user: string;
  readonly password: string;
  readonly first: number;
  readonly writers: number;
  readonly patienceMs: number;
}

export interface Impatient {
  /** The rows that it was told are committed. */
  readonly acknowledged: readonly number[];
  /** The rows whose commits it has cancelled. */
  readonly cancelled: readonly number[];
  hasEnded(): boolean;
  /** Resolves once it has lost its connections. */
  untilEnded(): Promise<void>;
  stop(): void;
}

/** Resolves at its first acknowledged row. */
export const followImpatient = async (name: string, child: ChildProcess): Promise<Impatient> => {
  if (child.stdout === null || child.stderr === null) throw new Error(`${name} has no output to read`);
  const acknowledged: number[] = [];
  const cancelled: number[] = [];
  let errors = '';
  let hasEnded = false;
  child.stderr.on('data', (part: Buffer) => {
    errors = `${errors}${part}`.slice(-1_500);
  });
  child.once('close', () => {
    hasEnded = true;
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [word, n] = line.split(' ');
    if (word === 'ok') acknowledged.push(Number(n));
    if (word === 'cancel') cancelled.push(Number(n));
  });
  const untilIt = (what: string, isSo: () => boolean) =>
    until(
      `${name} ${what}`,
      async () => isSo(),
      async () => errors,
      90_000,
    );
  await untilIt('has written a row', () => acknowledged.length > 0);
  return {
    acknowledged,
    cancelled,
    hasEnded: () => hasEnded,
    untilEnded: () => untilIt('has lost its connections', () => hasEnded),
    stop: () => void child.kill(),
  };
};

/** Five writers with a time-out of a second, straight to that server. They use the table and the account of a ledger. */
export const startImpatient = ({ bed }: Pick<Cluster, 'bed'>, primary: Host): Promise<Impatient> => {
  const plan: ImpatientPlan = {
    driver: driverOf(primary).name,
    host: primary.address,
    user: accounts.plain.user,
    password,
    first: takeNumbers(),
    writers: 5,
    patienceMs: 1_000,
  };
  const argv = [process.execPath, join(import.meta.dirname, 'impatient-process.ts'), JSON.stringify(plan)];
  return followImpatient('the impatient writers', bed.spawnInNamespace(argv));
};
