import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { balancerOf } from '../../../../lab/client/balancer.ts';

const listen = async (host: string, port: number, answer: (response: ServerResponse) => void) => {
  const server = createServer((_, response) => answer(response)).listen(port, host);
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
};

it('a poll waits for no host that was silent, and finds that host once it is the primary', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const replica = '127.0.0.1';
  const lost = '127.0.0.2';
  let answer = (_: ServerResponse): unknown => undefined;
  const port = await listen(replica, 0, (response) => response.writeHead(503).end());
  await listen(lost, port, (response) => answer(response));
  const primary = balancerOf([replica, lost], port);

  const first = primary();
  vi.advanceTimersByTime(400);
  expect(await first).toBeUndefined();
  vi.advanceTimersByTime(100);
  // The clock stands still, so this request does not time out.
  expect(await primary()).toBeUndefined();

  vi.advanceTimersByTime(100);
  vi.useRealTimers();
  answer = (response) => response.end();
  await expect.poll(primary, { timeout: 10_000 }).toBe(lost);
});
