/** No lease where nothing would close the server in the agent's place. */
import { describe, expect, it } from 'vitest';
import { missingFenceUnit } from '../../../src/guard/fence-unit-check.ts';
import type { UnitCommands } from '../../../src/model/units.ts';
import { agentUnit, closingUnit, packaged, watched } from '../../support/failover/closing-units.ts';
import { FakeClock } from '../../support/fakes/clock.ts';

const gone = { start: [], stopPost: [] };
const masked = { ...gone, load: 'masked' } as const;
const whole: { readonly [unit: string]: UnitCommands } = {
  [closingUnit]: packaged(closingUnit),
  [agentUnit]: packaged(agentUnit),
};

const setUp = (changed: { readonly [unit: string]: Partial<UnitCommands> } = {}) => {
  const clock = new FakeClock();
  const world = { changed, asked: 0, isSilent: false };
  const units = {
    commands: async (names: readonly string[]) => {
      world.asked += 1;
      if (world.isSilent) throw new Error('systemctl did not answer');
      return names.map((name) => ({
        ...gone,
        load: 'not-found' as const,
        ...whole[name],
        ...world.changed[name],
      }));
    },
  };
  const missing = (open = false, environment = {}) =>
    missingFenceUnit(units, { open }, clock, { ...watched, ...environment });
  return { clock, world, missing };
};

describe('nothing would fence the server', () => {
  const undone = (unit: string): string =>
    `remove the drop-in that changes it (systemctl cat ${unit}), then systemctl daemon-reload`;

  it.each([
    ['is masked', masked, `systemctl unmask ${closingUnit}`],
    ['is not-found', { ...gone, load: 'not-found' }, 'install the package again'],
    // What systemd makes of an ExecStart= that a drop-in has emptied.
    ['is bad-setting', { ...gone, load: 'bad-setting' }, undone(closingUnit)],
    ['does not run agent close-after-lease', { start: ['/bin/true'] }, undone(closingUnit)],
    ['does not run agent close-after-lease', { start: [] }, undone(closingUnit)],
  ] as const)('where the fencing unit %s', async (what, change, remedy) => {
    expect(await setUp({ [closingUnit]: change }).missing()).toBe(
      `${closingUnit} ${what}, so nothing would fence the server after the agent exits: ${remedy}`,
    );
  });

  it.each([
    [[]],
    [['/usr/bin/systemctl stop hostkeel-close.service']],
    [['/usr/bin/systemctl restart --no-block orders.service']],
  ])('where the end of its agent runs %j', async (stopPost) => {
    expect(await setUp({ [agentUnit]: { stopPost } }).missing()).toBe(
      `${agentUnit} does not start ${closingUnit} when it stops, so nothing would fence the server after the agent exits: ${undone(agentUnit)}`,
    );
  });

  it('while an agent hangs that systemd does not watch, or after its end outside of its unit', async () => {
    const { missing } = setUp();
    expect(await missing(false, { WATCHDOG_USEC: undefined })).toMatch(/^systemd does not watch the agent/);
    const byHand = { NOTIFY_SOCKET: undefined, WATCHDOG_USEC: undefined };
    expect(await missing(true, byHand)).toMatch(
      /^this agent runs outside of hostkeel\.service.* systemctl start/,
    );
  });
});

describe('the units would fence the server', () => {
  it.each([
    ['in another path', { [closingUnit]: { start: ['/opt/hostkeel/bin/agent close-after-lease'] } }],
    ['below a wrapper', { [closingUnit]: { start: ['/usr/bin/nice agent close-after-lease'] } }],
    [
      'after a command of the operator',
      { [agentUnit]: { stopPost: ['/usr/local/bin/tell', 'systemctl start hostkeel-close'] } },
    ],
    ['also when the unit of the running agent is masked', { [agentUnit]: masked }],
  ])('%s', async (_, changed) => {
    expect(await setUp(changed).missing()).toBeUndefined();
  });
});

describe('systemd', () => {
  it('is asked each 5 s, and one late answer changes nothing', async () => {
    const { clock, world, missing } = setUp();
    expect([await missing(), await missing()]).toEqual([undefined, undefined]);
    expect(world.asked).toBe(1);
    world.changed = { [closingUnit]: masked };
    clock.advance(5_000);
    expect(await missing()).toMatch(/masked/);
    world.isSilent = true;
    clock.advance(5_000);
    expect(await missing()).toMatch(/masked/);
    Object.assign(world, { isSilent: false, changed: {} });
    clock.advance(5_000);
    expect(await missing()).toBeUndefined();
  });

  it('is waited for by an activation, but not by a writable server', async () => {
    const { missing } = setUp({ [closingUnit]: masked });
    expect(await missing(true)).toBeUndefined();
    await new Promise((resolve) => setImmediate(resolve));
    expect(await missing(true)).toMatch(/masked/);
  });

  it('that never answered fences no writable server, and makes none writable', async () => {
    const { clock, world, missing } = setUp();
    world.isSilent = true;
    for (const _ of [1, 2]) {
      expect(await missing()).toMatch(/could not be read: systemctl did not answer$/);
      expect(await missing(true)).toBeUndefined();
      clock.advance(5_000);
    }
    world.isSilent = false;
    expect(await missing()).toBeUndefined();
  });
});
