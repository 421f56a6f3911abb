/** A server is lost, a disk is blank, a host is replaced: the ensemble goes on and no data is lost. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabHost } from '../../support/pulsar/host.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { client } from '../../support/zookeeper/client.ts';
import { installZookeeper, startLab } from '../../support/zookeeper/lab.ts';

let lab: Lab;
beforeAll(async () => {
  await installZookeeper();
  lab = startLab();
});
afterAll(() => lab.stop());

const modeOf = async (host: LabHost): Promise<string | undefined> =>
  (await host.check()).find((v) => v.check === 'serving')?.found;

const allServe = async (): Promise<boolean> => {
  const modes = await Promise.all(lab.hosts.map(modeOf));
  return (
    modes.filter((m) => m === 'leader').length === 1 && modes.filter((m) => m === 'follower').length === 2
  );
};

const starts = (host: LabHost): number => host.service('zookeeper').starts;

it('is formed by its first members, each started once, and starts from empty data only once', async () => {
  await lab.until('formed', allServe);
  expect(lab.hosts.map(starts)).toEqual([1, 1, 1]);
  expect([...lab.world.store.keys()].toSorted()).toEqual([
    'once/pulsar.origin/1',
    'slots/zookeeper/1/1',
    'slots/zookeeper/2/1',
    'slots/zookeeper/3/1',
    'voters/1',
  ]);
  for (const host of lab.hosts) expect(existsSync(join(host.dir, 'data/initialize'))).toBe(false);
  await client(lab.host(1), 'create', '/kept', 'so');
});

it('takes a server with a blank disk back as the same number, with the data of the others', async () => {
  const host = lab.host(1);
  await host.process?.stop('SIGKILL');
  rmSync(join(host.dir, 'data'), { recursive: true });
  await lab.until('whole again', allServe);
  expect(host.steps.filter((s) => s.includes('initialize'))).toHaveLength(1);
  expect(lab.world.store.has('slots/zookeeper/1/2')).toBe(true);
  expect(await client(host, 'get', '/kept')).toContain('so');
});

it('gives the slot of a host that is gone to its replacement, and restarts the others one by one', async () => {
  await lab.lose(2);
  const heir = lab.add(4);
  await lab.until('the heir serves', async () => (await modeOf(heir)) === 'follower');
  expect(lab.world.store.has('slots/zookeeper/2/2')).toBe(true);
  const others = lab.hosts.filter((h) => h !== heir);
  const before = others.map(starts);
  expect((await lab.verdicts(1))['identity']?.outcome).toBe('degraded');
  const leaderFirst = await Promise.all(others.map(modeOf));
  const inOrder = leaderFirst[0] === 'leader' ? others.toReversed() : others;
  for (const host of inOrder) {
    host.mayRestart = true;
    await lab.until(`${host.id} is through`, allServe);
    host.mayRestart = false;
  }
  expect(others.map(starts)).toEqual(before.map((n) => n + 1));
  await lab.look();
  for (const number of [1, 3, 4])
    expect((await lab.verdicts(number))['identity']).toMatchObject({ outcome: 'pass' });
  expect(await client(heir, 'get', '/kept')).toContain('so');
});

it('never lets blank disks outvote the data: two of them and one that has it serve no client', async () => {
  const [first, second, third] = lab.hosts;
  if (first === undefined || second === undefined || third === undefined) throw new Error('no hosts');
  for (const host of lab.hosts) await host.process?.stop();
  for (const host of [first, second]) rmSync(join(host.dir, 'data/version-2'), { recursive: true });
  for (const host of lab.hosts) host.start();
  await expect.poll(() => modeOf(first), { timeout: 20_000 }).toBe('no quorum');
  await new Promise((resolve) => setTimeout(resolve, 8_000));
  const modes = await Promise.all(lab.hosts.map(modeOf));
  expect(modes).toEqual(['no quorum', 'no quorum', 'no quorum']);
});
