/** Writers that keep an application in use, and the judgement of what they saw. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { until } from '../../../lab/cluster/look.ts';
import type { Application } from './application.ts';

interface Write {
  readonly entry: string;
  readonly writer: number;
  /** Unix ms, as `answered` is. */
  readonly sent: number;
  readonly answered: number;
  readonly error?: string;
}

interface Outage {
  readonly from: number;
  readonly to: number;
}

export interface ApplicationLedger {
  /** Requests may fail from the start of `act` until, after its end, each writer has succeeded again. No others may. */
  withOutage(act: () => Promise<unknown>): Promise<void>;
  /** Waits for some more requests, prints the figures since the last audit, and judges all requests so far. */
  audit(title: string): Promise<void>;
  stop(): Promise<void>;
}

const writers = [1, 2];
const betweenMs = 400;
const steadyRequests = 5;

/** With characters that a wrong quoting or encoding would change. */
const entryOf = (writer: number, number: number): string => `${writer}-${number}: it's "é" \\ 🐘`;

const isAcknowledged = ({ error }: Write): boolean => error === undefined;

/** The longest time in which no request succeeded. */
const longestPauseMs = (writes: readonly Write[], since: number): number => {
  const times = writes.filter(isAcknowledged).map(({ answered }) => answered);
  return Math.max(...times.map((time, i) => (time > since ? time - (times[i - 1] ?? since) : 0)));
};

const describeWrites = (writes: readonly Write[], since: number): string => {
  const recent = writes.filter(({ answered }) => answered > since);
  const errors = recent.flatMap(({ error }) => error ?? []);
  const figures = `${recent.length} requests, ${errors.length} failed; longest pause ${longestPauseMs(writes, since)} ms`;
  return [figures, ...[...new Set(errors)].slice(0, 5)].join('\n  ');
};

const faultsOf = (writes: readonly Write[], outages: readonly Outage[], stored: readonly string[]) => {
  const isInOutage = ({ sent, answered }: Write): boolean =>
    outages.some(({ from, to }) => answered >= from && sent <= to);
  return {
    lost: writes.filter((write) => isAcknowledged(write) && !stored.includes(write.entry)),
    repeated: stored.filter((entry, i) => stored.indexOf(entry) !== i),
    failed: writes.filter((write) => !isAcknowledged(write) && !isInOutage(write)),
  };
};

export const openApplicationLedger = (application: Application): ApplicationLedger => {
  const writes: Write[] = [];
  const outages: Outage[] = [];
  let audited = Date.now();
  let isOver = false;

  const keepWriting = async (writer: number): Promise<void> => {
    for (let number = 1; !isOver; number++) {
      const request = { entry: entryOf(writer, number), writer, sent: Date.now() };
      const outcome = await application.write(request.entry, writer).then(
        () => ({}),
        (error: Error) => ({ error: error.message }),
      );
      writes.push({ ...request, answered: Date.now(), ...outcome });
      await sleep(2 * Math.random() * betweenMs);
    }
  };
  const writing = Promise.all(writers.map(keepWriting));

  /** Returns when the last writer sent the first of these requests. */
  const untilEachSucceeds = async (times: number): Promise<number> => {
    const since = Date.now();
    const successesOf = (writer: number) =>
      writes.filter((write) => write.writer === writer && write.sent > since && isAcknowledged(write));
    await until(
      'the requests of each writer succeed',
      async () => writers.every((writer) => successesOf(writer).length >= times),
      async () => JSON.stringify(writes.slice(-4)),
    );
    return Math.max(...writers.map((writer) => successesOf(writer)[0]?.sent ?? since));
  };

  return {
    withOutage: async (act) => {
      const from = Date.now();
      await act();
      outages.push({ from, to: await untilEachSucceeds(1) });
    },
    audit: async (title) => {
      await untilEachSucceeds(steadyRequests);
      const answered = [...writes];
      console.log(`${title}: ${describeWrites(answered, audited)}`);
      audited = Date.now();
      const faults = faultsOf(answered, outages, await application.read());
      expect(faults).toEqual({ lost: [], repeated: [], failed: [] });
    },
    stop: async () => {
      isOver = true;
      await writing;
    },
  };
};
