/** How much callers without the key delay a lease renewal and a load balancer's check. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createHttp } from '../../../src/host/http/node.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import { createHttpPeers } from '../../../src/providers/peers/http.ts';
import { bundle } from '../../../test/support/builders/view.ts';
import { median } from '../measure.ts';
import type { Part } from '../part.ts';
import { tableOf } from '../table.ts';

const crowds = [
  [0, 'silent'],
  [2_560, 'silent'],
  [2_560, 'slow'],
  [320, 'pipelining'],
] as const;

const start = async (...argv: readonly string[]) => {
  const child = fork(join(import.meta.dirname, '../listener-process.ts'), argv);
  const next = async (): Promise<number> =>
    (await once(child, 'message', { signal: AbortSignal.timeout(120_000) }))[0];
  return { child, next, first: await next() };
};

const limits = { signal: new AbortController().signal, deadlineMs: 30_000 };

const renewerAt = (port: number) => {
  const peers = createHttpPeers({ http: createHttp(), port });
  return async (): Promise<void> => {
    const voter = { instance: 'i-0a', address: '127.0.0.1' };
    const [answer] = await peers.ask([voter], bundle, { wake: false, lease: 1 }, limits);
    if (answer?.status === undefined) throw new Error(`no renewal: ${answer?.because}`);
  };
};

const timesOf = async (rounds: number, ask: () => Promise<unknown>): Promise<readonly number[]> => {
  const times: number[] = [];
  while (times.length < rounds) {
    await sleep(500);
    const began = performance.now();
    await ask();
    times.push(performance.now() - began);
  }
  return times;
};

const measure = async (count: number, kind: string, rounds: number) => {
  const { child, next, first: port } = await start();
  const children = [child];
  try {
    const renew = renewerAt(port);
    await renew();
    const renewing = setInterval(() => void renew().catch(() => undefined), 500);
    children.push(
      (await start(String(port), kind, String(count)).finally(() => clearInterval(renewing))).child,
    );
    const check = () =>
      createHttp().request({ method: 'GET', url: `http://127.0.0.1:${port}/primary` }, limits);
    const times = await Promise.all(
      [renew, () => renewerAt(port)(), check].map((ask) => timesOf(rounds, ask)),
    );
    child.send('pause');
    return { name: count === 0 ? 'none' : `${count} ${kind}`, times, pauseMs: await next() };
  } finally {
    for (const one of children.toReversed()) one.kill();
  }
};

export const listener: Part = {
  name: 'listener',
  title: 'The listener under load',
  about:
    "The agent's peer listener with a sample status, on loopback. Callers without the key share the asker's address, and reconnect at once. A slow one sends a byte a second, a pipelining one 1,000 requests at a time.",
  here: async ({ rounds }) => {
    const all = [];
    for (const [count, kind] of crowds) all.push(await measure(count, kind, rounds));
    const rows = all.map(({ name, times, pauseMs }) => [
      name,
      ...times.map((ms) => `${median(ms).toFixed(0)} / ${Math.max(...ms).toFixed(0)}`),
      pauseMs.toFixed(0),
    ]);
    const head = [
      'callers',
      'renewal',
      'renewal on a new connection',
      '`/primary`',
      'longest pause of the event loop',
    ];
    const slowest = Math.max(...all.flatMap(({ times }) => times.flat()));
    return [
      {
        text: `### Delay in ms, median / most\n\n${tableOf(head, rows)}`,
        budgets: [
          { what: 'slowest answer', measured: slowest, allowed: defaultTerms.deadlineMs, unit: 'ms' },
        ],
      },
    ];
  },
};
