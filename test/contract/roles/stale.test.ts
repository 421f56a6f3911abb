/** An SSM that is behind for as long as it likes: no writer keeps its lease by it (the lease rule in docs/internals/protocol.md). */
import { expect, it } from 'vitest';
import { requestRenewal } from '../../../src/guard/renewal.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import { fenceEnd } from '../../../src/protocol/lease/terms.ts';
import { decodeRecord, encode } from '../../../src/protocol/record/entries.ts';
import { createSsmStore } from '../../../src/providers/role-store/ssm.ts';
import * as by from '../../support/builders/mysql.ts';
import { living, stateWith } from '../../support/builders/mysql-stages.ts';
import { startBench } from '../../support/contract/aws.ts';
import { within } from '../../support/contract/limits.ts';
import { runGuard } from '../../support/failover/run-guard.ts';
import { guardedServer, guardIn } from '../../support/fakes/guard.ts';
import { FakePeers } from '../../support/fakes/peers.ts';

const setUp = async () => {
  const bench = await startBench();
  const clock = systemClock();
  const host = () =>
    createSsmStore({ prefix: '/hostkeel/orders/inc-1', region: bench.region, aws: bench.aws, clock });
  const create = async (epoch: number, holder: string): Promise<void> => {
    const { key, value } = encode.writer(by.writerEntry(epoch, holder));
    expect(await host().create(key, value, within(5_000))).toBe('created');
  };
  await create(1, 'i-1');
  return { bench, clock, host, create };
};

it('hides a newly written parameter from reads, and still refuses to create it again', async () => {
  const { bench, host, create } = await setUp();
  const before = host();
  const stale = await bench.emulator.faults.add({
    kind: 'stale',
    since: Date.now(),
    service: 'ssm',
    count: 'always',
  });
  await new Promise((resolve) => setTimeout(resolve, 5));
  await create(2, 'i-2');
  expect(await before.get('writer/2', within(5_000))).toBeUndefined();
  expect((await before.list(within(5_000))).map(({ key }) => key)).toEqual(['writer/1']);
  expect(await before.create('writer/2', 'another', within(5_000))).toBe('exists');
  await stale.clear();
  expect((await before.list(within(5_000))).map(({ key }) => key)).toEqual(['writer/1', 'writer/2']);
  await bench.stop();
});

it('fences a primary that is cut off from its peers and reaches a stale SSM, before its successor is writable', async () => {
  const { bench, clock, host, create } = await setUp();
  await bench.emulator.faults.add({ kind: 'stale', since: Date.now(), service: 'ssm', count: 'always' });
  const store = host();
  const peers = new FakePeers();
  const facts = living('i-1');
  const state = stateWith();
  const witnesses = { peers, store: () => store, decode: decodeRecord };
  const present = { mono: clock.now().mono, guarded: guardedServer({ epoch: 1 }) };
  const { guard, climbed } = guardIn({
    clock,
    present: () => present,
    prove: (guarded) =>
      requestRenewal(
        guarded,
        facts,
        { clock, state: () => state, cluster: 'orders', witnesses, environment: {} },
        defaultTerms.deadlineMs,
      ),
  });
  const stop = new AbortController();
  const running = runGuard(guard, stop.signal);
  const claimed = clock.now().mono;
  await create(2, 'i-2');
  // So does SSM tell this host for as long as it is asked.
  expect(await store.get('writer/2', within(5_000))).toBeUndefined();
  await expect.poll(() => climbed.length, { timeout: 15_000 }).toBeGreaterThan(0);
  expect(clock.now().mono).toBeLessThan(fenceEnd(claimed, defaultTerms) - defaultTerms.closeMs);
  stop.abort();
  await running;
  await bench.stop();
});
