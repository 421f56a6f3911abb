/** The adapters of `agent up`: children in place of systemd, and everything of its own below one folder. */
import { join } from 'node:path';
import type { Adapters } from '../engine/wiring/adapters.ts';
import { diskFiles } from '../host/files/disk.ts';
import { withScratch } from '../host/files/scratch.ts';
import { linuxMachine } from '../host/machine/linux.ts';
import type { Machine } from '../host/machine/port.ts';
import { systemPackages } from '../host/packages/index.ts';
import { plainProcesses } from '../host/processes/plain.ts';
import { fileStateStore } from '../host/state/file.ts';
import { type StateHolder, stateHolder } from '../host/state/holder.ts';
import { tcpLines } from '../host/tcp/tcp.ts';
import { localUsers } from '../host/users/local.ts';
import type { AgentState } from '../model/state.ts';
import type { Programs } from './programs.ts';
import { stoppableSql } from './stoppable-sql.ts';

/** Caches the machine's facts. Each pass of each service reads them, and they do not change. */
const readOnce = (machine: Machine): Machine => {
  const known = new Map<number | undefined, ReturnType<Machine['facts']>>();
  return { facts: (limit) => known.getOrInsertComputed(limit, () => machine.facts(limit)) };
};

export const foregroundAdapters = (home: string, { clock, units, output }: Programs) => {
  const processes = plainProcesses(output);
  return {
    clock,
    processes,
    files: withScratch(diskFiles({ root: '/', state: join(home, 'state') }), join(home, 'programs')),
    units,
    seenUnits: units,
    forgetUnits: () => undefined,
    packages: systemPackages('/', processes),
    users: localUsers('/', processes),
    machine: readOnce(linuxMachine('/')),
    // Most files need none of these three, and loading them delays the start.
    sql: stoppableSql({
      query: async (...asked) => {
        const { mysql2Sql } = await import('../host/sql/mysql2.ts');
        const { withPostgres } = await import('../host/sql/postgres.ts');
        return withPostgres(mysql2Sql(clock)).query(...asked);
      },
    }),
    http: {
      request: async (...asked) => (await import('../host/http/node.ts')).createHttp().request(...asked),
    },
    download: async (wanted, ctx) => (await import('../host/http/download.ts')).downloads(wanted, ctx),
    dns: () => Promise.reject(new Error('agent up runs no service that has a primary')),
    lines: tcpLines(),
  } satisfies Omit<Adapters, 'aws' | 'machineId'>;
};

export type ForegroundAdapters = ReturnType<typeof foregroundAdapters>;

/** The programs end with `agent up`, and so do their trials and backoffs. What lasts is what has been done, such as tasks. */
const lasting = ({
  rejected: _,
  graph: __,
  work: ___,
  restartRequests: ____,
  ...state
}: AgentState): AgentState => ({
  ...state,
  loaded: {},
  stages: {},
});

export const foregroundState = async (home: string): Promise<StateHolder> => {
  const store = fileStateStore(join(home, 'state', 'state.json'));
  let state = lasting(await store.load());
  const disk = stateHolder(store, state);
  return {
    now: () => state,
    saved: disk.saved,
    hasFailed: disk.hasFailed,
    update: (change) => {
      state = change(state);
      return disk.update(() => lasting(state));
    },
    amend: (change) => {
      state = change(state);
    },
  };
};
