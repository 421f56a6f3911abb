/**
 * An application's requests through the connection pool of mysql2 or node-postgres. Each writes one numbered row, every other one in a
 * transaction. As a program it takes a `PoolPlan` as JSON, says when it runs, and prints its `Requests` after SIGTERM.
 */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import mysql2 from 'mysql2/promise';
import pg from 'pg';
import { type Driver, drivers } from '../database/index.ts';

export interface PoolPlan {
  readonly driver: Driver['name'];
  readonly login: {
    readonly host: string;
    readonly port: number;
    readonly user: string;
    readonly password: string;
    readonly database?: string;
    readonly ssl?: { readonly ca: string; readonly host: string };
  };
  /** Has the column `n`. */
  readonly table: string;
  /** Number of the first row. */
  readonly first: number;
  readonly workers: number;
  /** Between two requests of one worker, ms. */
  readonly betweenMs: number;
  /** A statement with which each transaction begins. */
  readonly prelude?: string;
  /** Each request ends with a ROLLBACK, this long after its commit, as a pool resets a connection that it takes back; ms. */
  readonly resetsAfterMs?: number;
}

export interface Requests {
  readonly acknowledged: number[];
  readonly failed: { readonly n: number; readonly code: string }[];
  /** The longest time between two acknowledged requests, ms. */
  gapMs: number;
  /** PostgreSQL's connections that broke, idle ones too. */
  dropped?: number;
}

interface Borrowed {
  query(statement: string): Promise<unknown>;
  giveBack(isBroken: boolean): void;
}

const poolOf = ({ driver, login, workers }: PoolPlan, onDropped: () => void) => {
  if (driver === 'mysql') {
    const pool = mysql2.createPool({
      ...login,
      connectionLimit: workers,
      connectTimeout: 120_000,
      allowPublicKeyRetrieval: true,
    });
    const borrow = async (): Promise<Borrowed> => {
      const one = await pool.getConnection();
      return {
        query: (text) => one.query(text),
        giveBack: (isBroken) => (isBroken ? one.destroy() : one.release()),
      };
    };
    return { borrow, end: () => pool.end() };
  }
  const pool = new pg.Pool({ database: 'postgres', ...login, max: workers });
  pool.on('error', () => undefined).on('connect', (one) => one.on('error', onDropped));
  const borrow = async (): Promise<Borrowed> => {
    const one = await pool.connect();
    return { query: (text) => one.query(text), giveBack: (isBroken) => one.release(isBroken) };
  };
  return { borrow, end: () => pool.end() };
};

export const startRequests = (plan: PoolPlan) => {
  const pool = poolOf(plan, () => {
    seen.dropped = (seen.dropped ?? 0) + 1;
  });
  const seen: Requests = { acknowledged: [], failed: [], gapMs: 0 };
  let next = plan.first;
  let isOver = false;
  let lastAt: number | undefined;
  const request = async (n: number): Promise<void> => {
    const insert = `INSERT INTO ${plan.table} (n) VALUES (${n})`;
    const statements = n % 2 === 0 ? [insert] : ['BEGIN', plan.prelude ?? 'SELECT 1', insert, 'COMMIT'];
    const connection = await pool.borrow();
    try {
      for (const statement of statements) await connection.query(statement);
      if (plan.resetsAfterMs !== undefined)
        await sleep(plan.resetsAfterMs).then(() => connection.query('ROLLBACK'));
    } catch (error) {
      connection.giveBack(true);
      throw error;
    }
    connection.giveBack(false);
  };
  const work = async (): Promise<void> => {
    while (!isOver) {
      const n = next++;
      try {
        await request(n);
        seen.acknowledged.push(n);
        seen.gapMs = Math.max(seen.gapMs, Date.now() - (lastAt ?? Date.now()));
        lastAt = Date.now();
      } catch (error) {
        seen.failed.push({ n, code: drivers[plan.driver].codeOf(error) });
      }
      if (plan.betweenMs > 0) await sleep(2 * Math.random() * plan.betweenMs);
    }
  };
  const working = Promise.all(Array.from({ length: plan.workers }, work));
  return {
    seen,
    stop: async (): Promise<Requests> => {
      isOver = true;
      await working;
      await pool.end();
      return seen;
    },
  };
};

/** What a planned step must never cause. `stored`: the table's rows afterwards. */
export const faultsOfRequests = (
  { acknowledged, failed }: Requests,
  driver: Driver['name'],
  stored: ReadonlySet<number>,
) => ({
  refused: failed.filter(({ code }) => drivers[driver].refusals.includes(code)).length,
  failedButCommitted: failed.filter(({ n }) => stored.has(n)).length,
  lost: acknowledged.filter((n) => !stored.has(n)).length,
});

export const noFaults = { refused: 0, failedButCommitted: 0, lost: 0 };

export const describeRequests = ({ acknowledged, failed, gapMs }: Requests): string =>
  `${acknowledged.length} requests acknowledged, ${failed.length} failed; ${gapMs} ms without a commit`;

if (import.meta.main) {
  const { seen, stop } = startRequests(JSON.parse(process.argv[2] ?? ''));
  while (seen.acknowledged.length === 0) await sleep(50);
  process.stdout.write('running\n');
  await once(process, 'SIGTERM');
  process.stdout.write(`${JSON.stringify(await stop())}\n`);
}
