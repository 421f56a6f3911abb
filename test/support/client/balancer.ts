/** Where a new connection goes: to whoever answers `/primary` with 200, as behind a load balancer. */
import { get } from 'node:http';

/** Not by fetch, which takes several times the processor's time. Rejects unless it is the primary. */
const ask = (host: string): Promise<string> =>
  new Promise((resolve, reject) => {
    const asking = get({ host, port: 8701, path: '/primary' }, (answer) =>
      answer.resume().statusCode === 200 ? resolve(host) : reject(new Error(`${host} is not the primary`)),
    );
    const late = setTimeout(() => asking.destroy(), 400);
    asking.on('error', reject).once('close', () => clearTimeout(late));
  });

/** For so long one look serves all clients, ms. A real balancer looks far less often. */
const believedMs = 100;

export const balancerOf = (hosts: readonly string[]): (() => Promise<string | undefined>) => {
  let look: Promise<string | undefined> | undefined;
  const forget = (): void => {
    look = undefined;
  };
  return () => {
    look ??= Promise.any(hosts.map(ask))
      .catch(() => undefined)
      .finally(() => setTimeout(forget, believedMs));
    return look;
  };
};
