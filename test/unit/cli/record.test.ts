/** What the record of a command keeps of its arguments. */
import { expect, it } from 'vitest';
import { argumentWords } from '../../../src/cli/record.ts';

it.for([
  [['orders@shop'], ['orders@shop']],
  [
    ['rotate', 'shop'],
    ['rotate', 'shop'],
  ],
  [['mysql://shop:secret@db', 'later'], ['…']],
] as const)('records %j as %j', ([given, recorded]) => {
  expect(argumentWords(given)).toEqual(recorded);
});
