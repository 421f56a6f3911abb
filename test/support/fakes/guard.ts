/** What a guard is joined from: a server, a lease's file in memory, and ports that do what the test says. */

import type { FenceResult } from '../../../src/guard/fence/server.ts';
import { Guard, type GuardDeps, type LatestPass } from '../../../src/guard/guard.ts';
import type { LeaseFile } from '../../../src/guard/lease-file/port.ts';
import type { FencedRecord, Guarded, LeaseRecord } from '../../../src/model/lease.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import type { RenewalResult } from '../../../src/protocol/lease/decide.ts';
import { FakeClock } from './clock.ts';
import { FakeKernel } from './gate.ts';

export const guardedServer = (more: Partial<Guarded> = {}): Guarded => {
  const { epoch = 3, start = 'start-1' } = more;
  return {
    service: 'mysql',
    epoch,
    start,
    open: true,
    unit: 'mariadb.service',
    socket: '/run/mysqld/mysqld.sock',
    closing: [['SET GLOBAL read_only = 1'], ['KILL CLIENTS']],
    note: {
      key: 'mysql.opening',
      instead: { epoch, start, phase: 'open' },
      value: { epoch, start, phase: 'closed' },
    },
    ...more,
  };
};

export class FakeLeaseFile implements LeaseFile {
  record: LeaseRecord | undefined;
  #renewal: LeaseRecord | undefined;
  #closed: FencedRecord | undefined;
  /** The end in a file of another version. */
  end: number | undefined;
  /** Thrown by each writing. */
  trouble: Error | undefined;
  /** The ends that were written. */
  readonly ends: number[] = [];

  read(): LeaseRecord | undefined {
    return this.record;
  }

  left(): number | undefined {
    return this.end;
  }

  write(record: LeaseRecord): void {
    if (this.trouble !== undefined) throw this.trouble;
    this.record = record;
    this.ends.push(record.end);
  }

  remove(): void {
    this.record = undefined;
    this.#renewal = undefined;
  }

  renewal(): LeaseRecord | undefined {
    return this.#renewal;
  }

  leaveRenewal(record: LeaseRecord): void {
    this.#renewal = record;
  }

  closed(): FencedRecord | undefined {
    return this.#closed;
  }

  leaveClosed(record: FencedRecord): void {
    this.#closed = record;
  }

  removeClosed(): void {
    this.#closed = undefined;
  }
}

export const proved: RenewalResult = { kind: 'proved', because: '2 of 3 voters know no higher epoch' };
export const unproved: RenewalResult = { kind: 'none', because: 'no voter answers' };

/** A guard whose clock, witnesses and fencing steps are the test's; the server is writable by default. */
export const guardIn = (over: Partial<GuardDeps> = {}) => {
  const clock = new FakeClock();
  const file = new FakeLeaseFile();
  const kernel = new FakeKernel(over.clock ?? clock);
  const told = {
    said: [] as string[],
    woken: [] as string[],
    kept: [] as boolean[],
    mandates: [] as (readonly [end: number | undefined, isWanted: boolean])[],
    budgets: [] as number[],
    climbed: [] as Guarded[],
    noted: [] as FencedRecord[],
  };
  const world: {
    present: LatestPass | undefined;
    proof: RenewalResult;
    closes: FenceResult;
    stalled?: string;
  } = {
    present: { mono: clock.now().mono, guarded: guardedServer() },
    proof: proved,
    closes: { by: 'read_only', wasOpen: true, because: '', ms: 40 },
  };
  const say = (_: object, message: string): void => void told.said.push(message);
  const guard: Guard = new Guard({
    clock,
    log: { debug: say, info: say, warn: say, error: say },
    terms: defaultTerms,
    pid: 7,
    file,
    gate: kernel.keptBy('agent'),
    present: () => world.present,
    probe: { stalled: () => world.stalled, run: async () => undefined },
    watch: { run: async () => undefined, lastPoll: undefined },
    prove: async () => world.proof,
    fenceServer: async (guarded, withinMs) => {
      told.budgets.push(withinMs);
      told.climbed.push(guarded);
      return world.closes;
    },
    noteClosed: async (closed) => void told.noted.push(closed),
    wake: (because) => void told.woken.push(because),
    leaseChanged: () => void told.kept.push(guard.killAt !== undefined),
    tellKeeper: (lease, isWanted) => void told.mandates.push([lease?.end, isWanted]),
    ...over,
  });
  return { clock, file, kernel, world, guard, ...told };
};
