/** The guard and its gate: when clients get through, when a lapse ends in a fence, and when the rule is lifted. */
import { describe, expect, it } from 'vitest';
import { defaultTerms, enforcement, type Guarded } from '../../../src/model/lease.ts';
import { watchdogMs } from '../../../src/protocol/lease/terms.ts';
import { guardedServer, guardIn, proved, unproved } from '../../support/fakes/guard.ts';

const { leaseMs, closeMs } = defaultTerms;
const port = 3_306;
const client = { address: '10.0.0.9', port: 40_000 };
const replica = { address: '10.0.0.2', port: 40_000 };
const long = { gate: { ports: [port], replicas: [replica] } } as const;
const short = { ...long, needsGate: true, mayLapse: true } as const;
const higher = { kind: 'higher', epoch: 4, because: 'i-2 has acknowledged epoch 4' } as const;

const settle = () => new Promise((resolve) => setImmediate(resolve));

/** A writable server with one client and one replica, whose lease has just been renewed. */
const serving = async (terms: Partial<Guarded>) => {
  const made = guardIn();
  const { clock, guard, kernel, world } = made;
  const sees = (guarded: Guarded | undefined): void => {
    world.present = { mono: clock.now().mono, guarded };
    guard.checkLease();
  };
  sees(guardedServer(terms));
  await guard.renew();
  kernel.clients = [client, replica];
  const pass = async (ms: number): Promise<void> => {
    clock.advance(ms);
    guard.checkLease();
    await settle();
  };
  return { ...made, sees, pass };
};

describe('under the short terms', () => {
  it('a lapse is a pause, which a renewal ends', async () => {
    const { guard, kernel, climbed, pass, said } = await serving(short);
    await pass(leaseMs - 1);
    expect(kernel.passes(port)).toBe(true);
    await pass(enforcement.lapseMs);
    expect([
      kernel.passes(port),
      guard.serving({ primary: true, replica: false, because: '' }).primary,
    ]).toEqual([false, false]);
    await guard.renew();
    await pass(1);
    expect([kernel.passes(port), guard.view.kind, climbed, kernel.clients]).toEqual([
      true,
      'held',
      [],
      [client, replica],
    ]);
    expect(said.at(-1)).toBe('mysql has its lease again, and its clients have waited 10.0 s');
  });

  it('ten seconds end in the fence, and the rule goes after the sockets of the clients', async () => {
    const { kernel, climbed, pass, budgets } = await serving(short);
    kernel.destroys = false;
    await pass(leaseMs + enforcement.lapseMs);
    expect([climbed.length, budgets, kernel.passes(port)]).toEqual([1, [enforcement.fenceMs], false]);
    kernel.destroys = true;
    await pass(200);
    expect([kernel.passes(port), kernel.clients]).toEqual([true, [replica]]);
  });

  it('word of a higher epoch ends in the fence at once', async () => {
    const { guard, world, kernel, climbed } = await serving(short);
    world.proof = higher;
    await guard.renew();
    await settle();
    expect([climbed.length, kernel.clients]).toEqual([1, [replica]]);
  });

  it('a lease that nothing would enforce has no lapse', async () => {
    const { guard, world, climbed, pass } = await serving(short);
    world.proof = { kind: 'none', because: 'the fencing unit is masked', isWithheld: true };
    await guard.renew();
    await pass(leaseMs);
    expect(climbed).toHaveLength(1);
  });

  it('a kernel that refuses the rules has the server fenced before its lease ends', async () => {
    const { guard, kernel, climbed, pass, said } = await serving(short);
    kernel.trouble = new Error('nftables: no memory');
    await pass(500);
    await guard.renew();
    await pass(leaseMs - closeMs - 501);
    expect(climbed).toEqual([]);
    await pass(1);
    expect(said.at(-1)).toContain('need the kernel to end the lease, but nftables: no memory');
  });

  it('a server that is found writable serves nobody before a renewal', async () => {
    const { guard, kernel, world } = guardIn();
    world.present = { mono: 1, guarded: guardedServer(short) };
    guard.checkLease();
    expect(kernel.passes(port)).toBe(false);
  });

  it('the watchdog gives a starved agent ten seconds', async () => {
    const { guard, clock } = await serving(short);
    expect(watchdogMs(clock.now().mono, guard.killAt ?? 0, short)).toBe(10_000);
  });
});

describe('under the long terms', () => {
  it('the gate shuts too, and the fence begins at the end of the lease', async () => {
    const { clock, kernel, climbed, pass } = await serving(long);
    clock.advance(leaseMs);
    expect(kernel.passes(port)).toBe(false);
    await pass(0);
    expect(climbed).toHaveLength(1);
  });

  it('a host without the gate keeps its lease, and says why it has none', async () => {
    const { guard, kernel, pass } = await serving(long);
    kernel.trouble = new Error('nftables: not permitted');
    await pass(leaseMs - 1);
    await guard.renew();
    await pass(leaseMs - 1);
    expect(guard.view).toMatchObject({ kind: 'held', gateFault: 'nftables: not permitted' });
    expect(guard.view.hasGate).toBeUndefined();
  });
});

describe('the rule', () => {
  it('stands before the server is writable, and goes without a reset when it is seen read-only in time', async () => {
    const { clock, kernel, sees } = await serving({ ...long, needsGate: true, open: false });
    expect(kernel.gate('agent').read()?.ports).toEqual([port]);
    sees(undefined);
    clock.advance(leaseMs);
    expect([kernel.passes(port), kernel.clients]).toEqual([true, [client, replica]]);
  });

  it('ends by the request, however late the answer is written', async () => {
    const { clock, guard, kernel, world } = guardIn({
      prove: async () => {
        clock.advance(leaseMs - 1);
        return proved;
      },
    });
    world.present = { mono: 1, guarded: guardedServer(short) };
    guard.checkLease();
    await guard.renew();
    expect(kernel.passes(port)).toBe(true);
    clock.advance(1);
    expect(kernel.passes(port)).toBe(false);
  });

  it('is written again after a flush, also without a renewal', async () => {
    const stop = new AbortController();
    const { guard, kernel, file } = guardIn({ prove: async () => unproved, tellKeeper: () => stop.abort() });
    file.write({ guarded: guardedServer(short), end: 99_000, pid: 1 });
    expect(kernel.passes(port)).toBe(true);
    await guard.begin().renewals(stop.signal);
    expect(kernel.passes(port)).toBe(false);
  });

  it('of an earlier agent stays until a pass has seen the server, and then goes after the sockets', async () => {
    const { guard, kernel, world } = guardIn();
    kernel.gate('agent').write(long.gate);
    kernel.clients = [client];
    world.present = undefined;
    guard.checkLease();
    await settle();
    expect(kernel.passes(port)).toBe(false);
    world.present = { mono: 1, guarded: undefined };
    guard.checkLease();
    await settle();
    expect([kernel.passes(port), kernel.clients, guard.view.hasGate]).toEqual([true, [], true]);
  });
});
