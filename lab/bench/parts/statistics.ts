/** What the option `statistics` costs: two servers of each kind, with and without it, take turns under sysbench. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mariadbStatistics } from '../../../src/services/mysql/settings/statistics.ts';
import { startAlone } from '../../../test/support/mysql/alone.ts';
import { startPostgresql } from '../../../test/support/postgresql/server.ts';
import { ensurePackages } from '../../apt.ts';
import { step } from '../../bed/index.ts';
import { must } from '../../bed/run.ts';
import { median, pairwise } from '../measure.ts';
import type { Part } from '../part.ts';
import { sysbenchProgram } from '../size/sysbench.ts';
import { tableOf } from '../table.ts';

const seconds = 3;
const threads = 4;
const workloads = ['oltp_point_select', 'oltp_read_write'] as const;

interface Running {
  /** sysbench's options. */
  readonly login: readonly string[];
  readonly pidFile: string;
  stop(): Promise<void>;
}

const mariadb = async (counts: boolean): Promise<Running> => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-statistics-'));
  const settings = Object.entries(counts ? mariadbStatistics : {}).map(
    ([name, value]) => `--${name}=${value}`,
  );
  const server = await startAlone(top, [
    '--innodb-buffer-pool-size=256M',
    '--innodb-flush-log-at-trx-commit=2',
    ...settings,
  ]);
  await server.query(['CREATE DATABASE sbtest']);
  return {
    login: ['--db-driver=mysql', `--mysql-socket=${server.socket}`, '--mysql-user=root'],
    pidFile: join(top, 'pid'),
    stop: () => server.stop().finally(() => rmSync(top, { recursive: true, force: true })),
  };
};

const postgresql = async (counts: boolean): Promise<Running> => {
  const { top, bin, sql, stop } = await startPostgresql();
  await sql(`ALTER SYSTEM SET shared_preload_libraries = ${counts ? 'pg_stat_statements' : 'DEFAULT'}`);
  const restart = [join(bin, 'pg_ctl'), 'restart', '-D', join(top, 'data'), '-l', join(top, 'log')];
  await must(['runuser', '-u', 'nobody', '--', ...restart], { timeoutMs: 120_000 });
  return {
    login: ['--db-driver=pgsql', `--pgsql-host=${top}`, '--pgsql-user=postgres', '--pgsql-db=postgres'],
    pidFile: join(top, 'data/postmaster.pid'),
    stop,
  };
};

const sysbench = ({ login }: Running, workload: string, ...more: readonly string[]): Promise<string> =>
  must(
    [
      ...sysbenchProgram,
      workload,
      ...login,
      '--table-size=100000',
      '--rand-type=uniform',
      '--db-ps-mode=disable',
      ...more,
    ],
    {
      timeoutMs: 120_000,
    },
  );

const rateOf = async (server: Running, workload: string): Promise<number> => {
  const printed = await sysbench(server, workload, `--threads=${threads}`, `--time=${seconds}`, 'run');
  return Number(/transactions: +(\d+)/.exec(printed)?.[1]) / seconds;
};

const residentMib = ({ pidFile }: Running): number => {
  const status = readFileSync(`/proc/${Number.parseInt(readFileSync(pidFile, 'utf8'), 10)}/status`, 'utf8');
  return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1_024;
};

const rowOf = async (title: string, start: typeof mariadb, rounds: number): Promise<readonly string[]> => {
  const off = await start(false);
  const on = await start(true);
  try {
    const memory = residentMib(on) - residentMib(off);
    const cells: string[] = [];
    for (const server of [off, on]) await sysbench(server, 'oltp_read_write', 'prepare');
    for (const workload of workloads) {
      const rates = { off: [] as number[], on: [] as number[] };
      while (rates.on.length < rounds) {
        rates.off.push(await rateOf(off, workload));
        rates.on.push(await rateOf(on, workload));
      }
      cells.push(
        `${median(rates.off).toFixed(0)}, ${median(rates.on).toFixed(0)} (${pairwise(rates.on, rates.off).toFixed(2)} ×)`,
      );
    }
    return [title, ...cells, memory.toFixed(0)];
  } finally {
    await Promise.all([off.stop(), on.stop()]);
  }
};

export const statistics: Part = {
  name: 'statistics',
  title: 'What statistics cost',
  about:
    `Transactions a second without the option \`statistics\`, and with it. Two servers take turns under sysbench, with ${threads} ` +
    `clients for ${seconds} s; medians of the rounds. The data is in memory, no statement is prepared and no commit waits for the ` +
    'disk, so the processors are the limit. That is the worst case. MySQL counts with or without the option.',
  here: async ({ rounds }) => {
    await ensurePackages(['sysbench']);
    const count = Math.ceil(rounds / 2);
    const rows = [
      await step('MariaDB', () => rowOf('MariaDB', mariadb, count)),
      await step('PostgreSQL', () => rowOf('PostgreSQL', postgresql, count)),
    ];
    const head = ['', ...workloads.map((name) => `\`${name}\``), 'more memory at the start, MiB'];
    return [{ text: tableOf(head, rows), budgets: [] }];
  },
};
