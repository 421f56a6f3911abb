/** A run of the bench goes on after a failure, and reports only whole parts. */
import { expect, it } from 'vitest';
import type { Options, Part } from '../../../../lab/bench/part.ts';
import { type Labs, measureParts } from '../../../../lab/bench/stages.ts';

const gives = (text: string) => async () => [{ text, budgets: [] }];
const breaks = () => Promise.reject(new Error('broken'));
const comesUp = (measure: (hosts: never) => Promise<void>) => measure(undefined as never);

const run = async (parts: Record<string, Partial<Part>>, labs: Partial<Labs> = {}) => {
  const written: Record<string, string> = {};
  const failed = await measureParts(
    Object.entries(parts).map(([name, stages]) => ({ name, title: name, about: '', ...stages })),
    {} as Options,
    { withAlone: comesUp, withGroup: comesUp, ...labs },
    {
      measured: () => undefined,
      completed: ({ name }, results) => {
        written[name] = results.map(({ text }) => text).join();
      },
      failed: () => undefined,
    },
  );
  return { written, failed: failed.map(({ name }) => name) };
};

it('measures the other parts after one has failed, and completes none by half', async () => {
  const parts = {
    first: { here: breaks, grouped: gives('a') },
    half: { alone: gives('b'), grouped: breaks },
    whole: { here: gives('c'), alone: gives('d'), grouped: gives('e') },
  };
  expect(await run(parts)).toEqual({ written: { whole: 'c,d,e' }, failed: ['first', 'half'] });
});

it('fails only the parts whose hosts do not come up', async () => {
  const parts = { lone: { alone: gives('a') }, three: { grouped: gives('b') } };
  expect(await run(parts, { withAlone: breaks })).toEqual({ written: { three: 'b' }, failed: ['lone'] });
});
