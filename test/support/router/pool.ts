/** A connection pool behind a router, whose requests are judged by the rows that the primary has afterwards. */
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { accounts, numbersOn, password, takeNumbers } from '../../../lab/client/ledger.ts';
import {
  describeRequests,
  faultsOfRequests,
  noFaults,
  type PoolPlan,
  type Requests,
} from '../../../lab/client/requests.ts';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { driverOf } from '../../../lab/database/index.ts';

const program = join(import.meta.dirname, '../../../lab/client/requests.ts');

/** Resolves at its first commit, with the function that stops it. */
export const startPool = async (bed: Cluster['bed'], plan: PoolPlan): Promise<() => Promise<Requests>> => {
  const child = bed.spawnInNamespace([process.execPath, program, JSON.stringify(plan)]);
  onTestFinished(() => void child.kill('SIGKILL'));
  if (child.stdout === null) throw new Error('the pool has no output to read');
  child.stderr?.pipe(process.stderr);
  const lines = createInterface({ input: child.stdout });
  await once(lines, 'line');
  return async () => {
    child.kill('SIGTERM');
    return JSON.parse((await once(lines, 'line'))[0]);
  };
};

/** Expects that `work` causes no refused write, and no failed request that is committed. It uses the table of an open ledger. */
export const unnoticedByPool = async (
  { bed, hosts }: Pick<Cluster, 'bed' | 'hosts'>,
  router: Host,
  what: string,
  work: () => Promise<unknown>,
): Promise<void> => {
  const driver = driverOf(hosts[0] as Host).name;
  const login = { host: router.address, port: 6446, user: accounts.plain.user, password };
  const plan: PoolPlan = {
    driver,
    login,
    table: 'client.numbers',
    first: takeNumbers(),
    workers: 10,
    betweenMs: 200,
  };
  const stop = await startPool(bed, plan);
  await work();
  const requests = await stop();
  const faults = faultsOfRequests(requests, driver, await numbersOn(await primaryHostOf(hosts)));
  console.log(`${what}: ${describeRequests(requests)}; ${JSON.stringify(faults)}`);
  expect.soft(faults, what).toEqual(noFaults);
};
