/** The keeper renews a lease for an agent that is late, and kills a server that has outlived its lease. */
import { describe, expect, it } from 'vitest';
import { type Electorate, Keeper, type Mandate, standInMs } from '../../../src/guard/keeper/keeper.ts';
import { decodeMandate, encodeMandate } from '../../../src/guard/keeper/mandate-line.ts';
import { KeeperProcess } from '../../../src/guard/keeper/process.ts';
import { renewalFromOthers } from '../../../src/guard/renewal.ts';
import { defaultTerms, enforcement } from '../../../src/model/lease.ts';
import { Secret, type SecretBundle } from '../../../src/model/secret.ts';
import { peerKeysOf } from '../../../src/providers/peers/sign.ts';
import { addressOf, votersEntry } from '../../support/builders/mysql.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { FakeKernel } from '../../support/fakes/gate.ts';
import { FakeLeaseFile, guardedServer, guardIn, proved, unproved } from '../../support/fakes/guard.ts';
import { FakePeers, fakeStatus } from '../../support/fakes/peers.ts';

const { leaseMs, pollMs } = defaultTerms;
const { graceMs, watchdogMs } = enforcement;
const list = votersEntry(['i-1', 'i-2', 'i-3']);
const electorate: Electorate = { cluster: 'orders', incarnation: 'first', self: 'i-1', list, port: 7946 };

const keeping = () => {
  const clock = new FakeClock();
  const file = new FakeLeaseFile();
  const kernel = new FakeKernel(clock);
  const began = clock.now().mono;
  const since = (): number => clock.now().mono - began;
  const world = {
    proof: proved,
    asked: 0,
    renewersAt: [] as number[],
    killedAt: undefined as number | undefined,
    watchdogAt: watchdogMs as number,
  };
  const keeper = new Keeper({
    clock,
    file,
    gate: kernel.keptBy('keeper'),
    prove: async () => {
      world.asked += 1;
      return world.proof;
    },
    kill: () => {
      world.killedAt ??= since();
      return true;
    },
    watch: (ms) => {
      world.watchdogAt = since() + ms;
    },
    startRenewer: () => void world.renewersAt.push(since()),
    say: () => undefined,
  });
  const renewByAgent = (more: Pick<Mandate, 'electorate'> = { electorate }): void => {
    const at = clock.now().mono;
    const lease = { guarded: guardedServer(), end: at + leaseMs, pid: 7 };
    file.write(lease);
    keeper.take({ at, lease, ...more });
  };
  const runFor = async (ms: number): Promise<void> => {
    const until = clock.now().mono + ms;
    while (clock.now().mono < until) {
      const nextMs = keeper.look();
      await new Promise((resolve) => setImmediate(resolve));
      clock.advance(Math.min(nextMs, until - clock.now().mono));
    }
  };
  return { clock, file, began, world, renewByAgent, runFor };
};

describe('the keeper', () => {
  it('asks nobody while the agent renews in time', async () => {
    const { world, renewByAgent, runFor } = keeping();
    for (let round = 0; round < 20; round += 1) {
      renewByAgent();
      await runFor(pollMs);
    }
    expect(world).toMatchObject({ asked: 0, killedAt: undefined });
  });

  it('stands in for a stalled agent, and has the watchdog replace it while the lease is fresh', async () => {
    const { file, began, world, renewByAgent, runFor } = keeping();
    renewByAgent();
    await runFor(60_000);
    const end = (file.renewal()?.end ?? 0) - began;
    expect(world.watchdogAt).toBeGreaterThan(standInMs);
    expect(world.watchdogAt).toBeLessThanOrEqual(standInMs + watchdogMs);
    expect(end - world.watchdogAt).toBeGreaterThan(leaseMs / 2);
    expect(world.killedAt).toBe(end + graceMs);
  });

  it('starts the renewer once, seconds before the watchdog ends the unit, and not in a short stall', async () => {
    const { world, renewByAgent, runFor } = keeping();
    renewByAgent();
    await runFor(4_000);
    expect(world.renewersAt).toEqual([]);
    await runFor(20_000);
    expect(world.renewersAt).toHaveLength(1);
    expect(world.watchdogAt - Number(world.renewersAt[0])).toBeGreaterThan(4_000);
  });

  it('holds the watchdog off for its full time while the renewer renews in its place', async () => {
    const { clock, file, world, renewByAgent, runFor } = keeping();
    renewByAgent();
    while (world.renewersAt.length === 0) await runFor(pollMs);
    for (let round = 0; round < 20; round += 1) {
      file.leaveRenewal({ guarded: guardedServer(), end: clock.now().mono + leaseMs, pid: 7 });
      await runFor(pollMs);
    }
    expect(world.watchdogAt).toBeGreaterThan(standInMs);
    expect(world.watchdogAt).toBeLessThanOrEqual(standInMs + watchdogMs);
  });

  it('kills the server at the end of the grace if the voters renew nothing, and holds the watchdog off only once', async () => {
    const { world, renewByAgent, runFor } = keeping();
    world.proof = unproved;
    renewByAgent();
    await runFor(10_000);
    expect(world.killedAt).toBe(leaseMs + graceMs);
    expect(world.asked).toBeGreaterThan(2);
    expect(world.watchdogAt).toBeLessThan(leaseMs);
  });

  it('never sets the watchdog beyond the time of the kill', async () => {
    const { clock, world, renewByAgent, runFor } = keeping();
    world.proof = unproved;
    renewByAgent();
    clock.advance(leaseMs - 100);
    await runFor(50);
    expect(world.watchdogAt).toBe(leaseMs + graceMs);
  });

  it('renews no lease that the agent wants to end', async () => {
    const { world, renewByAgent, runFor } = keeping();
    renewByAgent({});
    await runFor(10_000);
    expect(world).toMatchObject({ asked: 0, killedAt: leaseMs + graceMs });
  });

  it('leaves a server alone that the agent has fenced', async () => {
    const { file, world, renewByAgent, runFor } = keeping();
    renewByAgent();
    file.remove();
    await runFor(10_000);
    expect(world).toMatchObject({ asked: 0, killedAt: undefined });
  });

  it('kills nothing by an old mandate after a stall of its own', async () => {
    const { clock, file, world, renewByAgent, runFor } = keeping();
    renewByAgent();
    clock.advance(30_000);
    file.write({ guarded: guardedServer(), end: clock.now().mono + leaseMs, pid: 7 });
    await runFor(100);
    expect(world.killedAt).toBeUndefined();
  });
});

const secret = (...purposes: readonly string[]): SecretBundle => ({
  name: 'orders',
  version: 'v1',
  credentials: Object.fromEntries(
    purposes.map((name) => [name, { username: name, password: new Secret(name, 'v1', `key of ${name}`) }]),
  ),
});

describe("the keeper's renewal", () => {
  const renewal = (acknowledged: { readonly [instance: string]: number }) => {
    const peers = new FakePeers();
    for (const [id, epoch] of Object.entries(acknowledged))
      peers.up.set(addressOf(id), fakeStatus(id, addressOf(id), { acknowledged: epoch }));
    return renewalFromOthers({ ...electorate, epoch: 3, key: secret('peer') }, peers);
  };

  it("needs a majority without this host's own vote", async () => {
    expect(await renewal({ 'i-2': 3, 'i-3': 3 })).toMatchObject({ kind: 'proved' });
    expect(await renewal({ 'i-2': 3 })).toMatchObject({ kind: 'none' });
    expect(await renewal({ 'i-2': 3, 'i-3': 4 })).toMatchObject({ kind: 'higher' });
  });

  it("gets the peers' keys, and no other part of the secret", () => {
    const mandate = { at: 1, lease: { guarded: guardedServer(), end: 2, pid: 7 }, electorate };
    const line = encodeMandate(mandate, secret('peer', 'peer-other', 'replication'));
    const told = decodeMandate(line);
    expect(line).not.toContain('key of replication');
    expect(told?.mandate).toEqual(mandate);
    expect(told && peerKeysOf(told.key)).toEqual(['key of peer', 'key of peer-other']);
    expect(decodeMandate(line.replace('"v":1', '"v":2'))).toBeUndefined();
  });
});

describe('the guard', () => {
  const leased = async () => {
    const all = guardIn();
    all.guard.checkLease();
    await all.guard.renew();
    return all;
  };

  it("takes the keeper's renewals after a stall, before the watchdog is set", async () => {
    const { clock, file, guard, climbed } = await leased();
    clock.advance(8_000);
    const end = clock.now().mono + 2_500;
    file.leaveRenewal({ guarded: guardedServer(), end, pid: 7 });
    expect(guard.killAt).toBe(end + graceMs);
    guard.checkLease();
    expect(climbed).toEqual([]);
  });

  it('sets the watchdog before the fencing unit can see its first renewal', async () => {
    const file = new FakeLeaseFile();
    const writtenBefore: number[] = [];
    const { guard } = guardIn({ file, leaseChanged: () => void writtenBefore.push(file.ends.length) });
    guard.checkLease();
    expect([writtenBefore, file.ends.length]).toEqual([[0], 1]);
  });

  it('has only the grace for a lease that has ended, and tells the keeper not to renew it', async () => {
    const { clock, guard, budgets, mandates } = await leased();
    clock.advance(leaseMs);
    guard.checkLease();
    expect(budgets).toEqual([graceMs]);
    expect(mandates.at(-1)).toEqual([clock.now().mono, false]);
  });

  it('has the whole time for a fence while the lease lasts', async () => {
    const { world, guard, budgets } = await leased();
    world.proof = { kind: 'higher', epoch: 4, because: '' };
    await guard.renew();
    expect(budgets).toEqual([enforcement.fenceMs]);
  });
});

it("the keeper's process starts soon after an activation, is started again, and ends with the lease", () => {
  const clock = new FakeClock();
  const events: string[] = [];
  const losses: ((because: string) => void)[] = [];
  const say = (_: object, message: string): void => void events.push(message);
  const keeper = new KeeperProcess({
    clock,
    log: { debug: say, info: say, warn: say, error: say },
    start: (onLost) => {
      losses.push(onLost);
      return { tell: (line) => void events.push(line), end: () => void events.push('ended') };
    },
  });
  const tellAfter = (ms: number, line?: string): void => {
    clock.advance(ms);
    keeper.tell(line);
  };
  tellAfter(0, 'too early');
  tellAfter(2_000, 'one');
  losses[0]?.('SIGKILL');
  tellAfter(500, 'unheard');
  tellAfter(10_000, 'two');
  tellAfter(0);
  expect(events).toEqual(['one', expect.stringContaining('SIGKILL'), 'two', 'ended']);
});
