/** sysbench at a fixed rate, beside the hosts. It cannot fail over, so it is started anew wherever the writes go. */
import type { ChildProcess } from 'node:child_process';
import { text } from 'node:stream/consumers';
import type { Bed, Host } from '../../bed/index.ts';
import { until } from '../../cluster/look.ts';
import { type Driver, driverOf } from '../../database/index.ts';
import { account } from './table.ts';

/** Transactions a second. Three servers on two cores leave room for a failover at this rate. */
export const rate = 100;
export const threads = 8;

export interface Sysbench {
  /** The transactions of each second that it has reported. */
  readonly seconds: readonly number[];
  /** Until it reports commits on that host. */
  untilCommits(on: Host): Promise<void>;
  stop(): void;
}

const logins: Readonly<Record<Driver['name'], { readonly driver: string; readonly database: string }>> = {
  mysql: { driver: 'mysql', database: 'bench' },
  postgresql: { driver: 'pgsql', database: 'postgres' },
};

/** Threads that load MySQL's login plugin at the same moment fail to log in, so it is loaded before they start. */
export const sysbenchProgram = ['env', 'LIBMYSQL_PLUGINS=caching_sha2_password', 'sysbench'] as const;

const argvFor = (host: Host, rows: number, pace: readonly string[]): readonly string[] => {
  const { driver, database } = logins[driverOf(host).name];
  const login = Object.entries({ host: host.address, db: database, ...account });
  return [
    ...[...sysbenchProgram, 'oltp_write_only', `--db-driver=${driver}`],
    ...login.map(([name, value]) => `--${driver}-${name}=${value}`),
    ...[`--table-size=${rows}`, '--rand-type=uniform', `--threads=${threads}`, ...pace, 'run'],
  ];
};

/** Writes as fast as the server can. Returns the number of transactions. */
export const burstOf = async (bed: Bed, host: Host, rows: number, seconds: number): Promise<number> => {
  const { stdout } = bed.spawnInNamespace(argvFor(host, rows, [`--time=${seconds}`]));
  const printed = stdout === null ? '' : await text(stdout);
  const [, transactions] = /transactions: +(\d+)/.exec(printed) ?? [];
  if (transactions === undefined) throw new Error(`sysbench has failed: ${printed}`);
  return Number(transactions);
};

/** `writer`: the host that has acknowledged a commit last. */
export const startSysbench = (bed: Bed, rows: number, writer: () => Host, perSecond = rate): Sysbench => {
  const steadily = [`--rate=${perSecond}`, '--time=0', '--report-interval=1'];
  const seconds: number[] = [];
  let run: { readonly on: Host; readonly child: ChildProcess; commits: boolean; said: string } | undefined;
  const start = (on: Host): NonNullable<typeof run> => {
    const started = {
      on,
      child: bed.spawnInNamespace(argvFor(on, rows, steadily)),
      commits: false,
      said: '',
    };
    const read = (part: Buffer): void => {
      started.said = `${started.said}${part}`.slice(-1_000);
      for (const [, tps] of String(part).matchAll(/ tps: ([\d.]+)/g)) {
        seconds.push(Number(tps));
        started.commits ||= Number(tps) > 0;
      }
    };
    for (const output of [started.child.stdout, started.child.stderr]) output?.on('data', read);
    return started;
  };
  const follow = (): void => {
    if (run?.on === writer() && run.child.exitCode === null && run.child.signalCode === null) return;
    run?.child.kill('SIGKILL');
    run = start(writer());
  };
  follow();
  const timer = setInterval(follow, 500);
  return {
    seconds,
    untilCommits: (on) =>
      until(
        `sysbench commits on ${on.name}`,
        async () => run?.on === on && run.commits,
        async () => run?.said ?? '',
        60_000,
      ),
    stop: () => {
      clearInterval(timer);
      run?.child.kill('SIGKILL');
    },
  };
};
