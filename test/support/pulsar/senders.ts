/** Producers of Pulsar's own client that stay connected to a lab's brokers. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { frugalFlags } from './frugal.ts';
import type { LabHost } from './host.ts';
import { optionOf } from './secure.ts';

export interface Senders {
  /** Whether each topic has had two receipts since then (Unix ms). The first may have been on its way. */
  haveSent(since: number): boolean;
  /** By topic, the longest time between two receipts that ended since then, s. */
  gaps(since: number): { readonly [topic: string]: number };
  stop(): void;
}

export const startSenders = (
  distribution: string,
  brokers: readonly LabHost[],
  topics: readonly string[],
): Senders => {
  const url = `pulsar://${brokers.map((host) => `${host.address}:${optionOf(host, 'broker', 'port')}`)}`;
  const program = ['-cp', `${distribution}/lib/*`, join(import.meta.dirname, 'Senders.java')];
  const child = spawn('java', [...frugalFlags, '-Xmx256m', ...program, url, ...topics], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const receipts = new Map(topics.map((topic): [string, number[]] => [topic, []]));
  createInterface({ input: child.stdout }).on('line', (line) =>
    receipts.get(line.replace('receipt ', ''))?.push(Date.now()),
  );
  const longest = (times: readonly number[], since: number): number =>
    Math.max(...times.map((time, at) => (time < since ? 0 : time - (times[at - 1] ?? time))));
  return {
    haveSent: (since) => [...receipts.values()].every((times) => (times.at(-2) ?? 0) > since),
    gaps: (since) =>
      Object.fromEntries(
        [...receipts].map(([topic, times]) => [topic, Math.round(longest(times, since) / 1000)]),
      ),
    stop: () => void child.kill('SIGKILL'),
  };
};
