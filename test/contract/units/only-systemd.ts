/** The part of the contract that is about what only systemd has: masks and drop-ins. */
import { describe, expect, it } from 'vitest';
import { ctx, type Part, unitNames } from './suite.ts';

const { well, hangs, masked, missing } = unitNames;

export const onlySystemd: Part = (subject) => {
  describe('what only systemd has', () => {
    it('inactive, masked and unknown units are told apart, in the order asked', async () => {
      const states = await subject().states([missing, well, masked], ctx);
      expect(states.map((state) => [state.name, state.load, state.active])).toEqual([
        [missing, 'not-found', 'inactive'],
        [well, 'loaded', 'inactive'],
        [masked, 'masked', 'inactive'],
      ]);
    });

    it('commands are told as drop-ins have made them, and none of what is masked or unknown', async () => {
      expect(await subject().commands([missing, hangs, masked], ctx)).toEqual([
        { load: 'not-found', start: [], stopPost: [] },
        { load: 'loaded', start: ['/bin/sleep 1000'], stopPost: ['/bin/echo it has ended'] },
        { load: 'masked', start: [], stopPost: [] },
      ]);
    });

    it('what is masked is refused in words', async () => {
      await expect(subject().start(masked, ctx)).rejects.toMatchObject({
        name: 'OperatorError',
        message: expect.stringContaining('masked'),
      });
    });
  });
};
