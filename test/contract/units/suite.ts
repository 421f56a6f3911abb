/** What every Units does: states told apart, jobs awaited by their result. */
import { beforeAll, describe, expect, it } from 'vitest';
import type { Units } from '../../../src/host/units/port.ts';
import type { CallContext } from '../../../src/model/call.ts';

/** Units that the subject has: each behaves as its name says. */
export const unitNames = {
  well: 'hk-well.service',
  fails: 'hk-fails.service',
  hangs: 'hk-hangs.service',
  dies: 'hk-dies-at-reload.service',
  masked: 'hk-masked.service',
  missing: 'hk-missing.service',
} as const;

const { well, fails, hangs, dies, missing } = unitNames;
const within = (deadlineMs: number): CallContext => ({ deadlineMs, signal: new AbortController().signal });
export const ctx = within(20_000);

/** Tests that only some adapters can pass. `subject` may be called once the tests run. */
export type Part = (subject: () => Units) => void;

export const unitsContract = (name: string, make: () => Promise<Units>, parts: readonly Part[]): void => {
  describe(`units: ${name}`, () => {
    let units: Units;
    const one = async (unit: string) => {
      const [state] = await units.states([unit], ctx);
      if (state === undefined) throw new Error(`no state of ${unit}`);
      return state;
    };
    beforeAll(async () => {
      units = await make();
    }, 600_000);

    it('inactive and unknown units are told apart, in the order asked', async () => {
      const states = await units.states([missing, well], ctx);
      expect(states.map((state) => [state.name, state.load, state.active])).toEqual([
        [missing, 'not-found', 'inactive'],
        [well, 'loaded', 'inactive'],
      ]);
    });

    it('the command of a unit is told, and none of what is unknown', async () => {
      expect(await units.commands([missing, hangs], ctx)).toMatchObject([
        { load: 'not-found', start: [], stopPost: [] },
        { load: 'loaded', start: ['/bin/sleep 1000'] },
      ]);
    });

    it('a start ends with a running unit of a new invocation', async () => {
      const { result, unit, journal } = await units.start(well, ctx);
      expect({ result, active: unit.active, journal }).toEqual({
        result: 'done',
        active: 'active',
        journal: [],
      });
      expect(unit.invocation).not.toBe('');
      expect(unit.startedAt).toBeGreaterThan(0);
      expect(await one(well)).toEqual(unit);
    });

    it('a start of what runs changes nothing', async () => {
      const before = await one(well);
      expect(await units.start(well, ctx)).toMatchObject({
        result: 'done',
        unit: { invocation: before.invocation },
      });
    });

    it('a restart gives another invocation, a reload the same one', async () => {
      const before = await one(well);
      const { unit } = await units.restart(well, ctx);
      expect(unit.invocation).not.toBe(before.invocation);
      expect(await units.reload(well, ctx)).toMatchObject({
        result: 'done',
        unit: { invocation: unit.invocation },
      });
    });

    it('a process that does not survive its reload comes back as another invocation or not at all', async () => {
      const { unit } = await units.start(dies, ctx);
      await units.reload(dies, ctx);
      await new Promise((resolve) => setTimeout(resolve, 500));
      expect((await one(dies)).invocation).not.toBe(unit.invocation);
    });

    it('a failed start is failed, with the end of its journal, and can be tried again and again', async () => {
      for (let attempt = 0; attempt < 7; attempt += 1) {
        const { result, unit, journal } = await units.start(fails, ctx);
        expect([result, unit.active, unit.result]).toEqual(['failed', 'failed', 'exit-code']);
        expect(journal.join('\n')).toContain('it did not work');
      }
    });

    it('a start that takes longer than its deadline is a time-out of a unit on its way', async () => {
      const { result, unit } = await units.start(hangs, within(500));
      expect([result, unit.active]).toEqual(['timeout', 'activating']);
    });

    it('a stop ends with an inactive unit', async () => {
      expect(await units.stop(hangs, ctx)).toMatchObject({ result: 'done' });
      expect(await units.stop(well, ctx)).toMatchObject({ result: 'done', unit: { active: 'inactive' } });
    });

    it('what is unknown is refused in words', async () => {
      await expect(units.start(missing, ctx)).rejects.toMatchObject({
        name: 'OperatorError',
        message: expect.stringContaining('not found'),
      });
    });

    it('enabling and disabling is seen', async () => {
      await units.enable(well, ctx);
      expect((await one(well)).enabled).toBe('enabled');
      await units.disable(well, ctx);
      expect((await one(well)).enabled).toBe('disabled');
    });

    for (const part of parts) part(() => units);
  });
};
