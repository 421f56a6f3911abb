/** The guard asks the server itself: what happens between two passes, or while one hangs, is seen within P. */
import { describe, expect, it } from 'vitest';
import { presentIn } from '../../../src/daemon/wiring/guard.ts';
import { WritableWatch } from '../../../src/guard/writable-watch.ts';
import { takeoverGraceMs } from '../../../src/protocol/terms/types.ts';
import { boundService } from '../../support/builders/daemon.ts';
import * as by from '../../support/builders/mysql.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { guardIn } from '../../support/fakes/guard.ts';

const setUp = () => {
  const clock = new FakeClock();
  const woken: string[] = [];
  const world: { open: boolean | undefined; lastPass: { open: boolean; mono: number } | undefined } = {
    open: false,
    lastPass: { open: false, mono: clock.now().mono },
  };
  const watch = new WritableWatch({
    clock,
    pollMs: 1_000,
    ask: async () => (world.open === undefined ? undefined : { service: 'mysql', open: world.open }),
    lastPass: () => world.lastPass,
    wake: (because) => void woken.push(because),
  });
  const look = async () => {
    clock.advance(1_000);
    await watch.poll();
    return watch.seen;
  };
  return { clock, woken, world, watch, look };
};

describe('polling the server', () => {
  it('notices between passes that it became writable, and since when, and wakes the loop', async () => {
    const { look, world, woken, clock } = setUp();
    expect(await look()).toMatchObject({ open: false });
    expect(woken).toEqual([]);
    world.open = true;
    const first = await look();
    const since = clock.now().mono;
    expect(first).toEqual({ service: 'mysql', open: true, since, mono: since });
    expect(await look()).toEqual({ service: 'mysql', open: true, since, mono: since + 1_000 });
    expect(woken[0]).toBe('its server became writable since the last pass');
  });

  it('yields to a newer pass, and restarts its count after an unanswered poll', async () => {
    const { look, world, watch, clock } = setUp();
    world.open = true;
    await look();
    world.lastPass = { open: true, mono: clock.now().mono };
    expect(watch.seen).toBeUndefined();
    world.open = undefined;
    expect(await look()).toBeUndefined();
    world.open = true;
    expect(await look()).toMatchObject({ since: clock.now().mono });
  });

  it('wakes the loop once when a replica has restarted between two passes', async () => {
    const { look, world, woken } = setUp();
    for (const open of [false, undefined, undefined, false, false]) {
      world.open = open;
      await look();
    }
    expect(woken).toEqual(['its server answers again']);
  });

  it('also notices that an operator made it read-only', async () => {
    const { look, world, woken } = setUp();
    world.lastPass = { open: true, mono: 0 };
    await look();
    expect(woken).toEqual(['its server became read-only since the last pass']);
  });
});

describe('a server that an operator makes writable while every pass hangs', () => {
  it('gets the grace period without an epoch, and is then fenced', async () => {
    const { guard, clock, climbed, world } = guardIn();
    const { guarded: open } = world.present ?? {};
    if (open === undefined || open === 'unknown') throw new Error('nothing is guarded');
    const facts = by.facts('i-1', { at: clock.now(), observed: { mysql: {} } });
    const service = boundService('mysql', {
      serverToGuard: (_, opened) =>
        opened === undefined ? undefined : { ...open, epoch: 0, until: opened + takeoverGraceMs },
    });
    let seen: WritableWatch['seen'];
    const present = presentIn({ facts, assembled: { services: [service] } }, () => seen);
    const look = (): void => {
      world.present = present();
      guard.checkLease();
    };
    look();
    clock.advance(1_000);
    const since = clock.now().mono;
    for (let ms = 0; ms < takeoverGraceMs; ms += 1_000) {
      seen = { service: 'mysql', open: true, since, mono: clock.now().mono };
      look();
      expect(climbed).toEqual([]);
      clock.advance(1_000);
    }
    look();
    expect(climbed).toMatchObject([{ epoch: 0, until: since + takeoverGraceMs }]);
  });
});
