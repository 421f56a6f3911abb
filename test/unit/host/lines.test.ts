/** A child's output becomes the same lines, however the pipe cuts it. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { lineSplitter, MAX_LINE } from '../../../src/host/processes/lines.ts';

const linesOf = (chunks: readonly Uint8Array[]): readonly string[] => {
  const split = lineSplitter();
  return [...chunks.flatMap((chunk) => split(chunk)), ...split()];
};

const part = fc.oneof(
  fc.uint8Array({ maxLength: 4 }),
  fc.constantFrom('\n', '\r\n', '\r', 'ü', '😀', 'x'.repeat(MAX_LINE - 1)).map((text) => Buffer.from(text)),
);

it('loses no character, cuts none in two, and keeps each line within its limit', async () => {
  await fc.assert(
    fc.property(fc.array(part), fc.array(fc.nat()), (parts, places) => {
      const bytes = Buffer.concat(parts);
      const cuts = [0, ...places.map((at) => at % (bytes.length + 1)).toSorted((a, b) => a - b)];
      const lines = linesOf(cuts.map((at, i) => bytes.subarray(at, cuts[i + 1])));
      expect(lines).toEqual(linesOf([bytes]));
      expect(lines.join('')).toBe(bytes.toString().replaceAll(/\r?\n|\r$/g, ''));
      expect(lines.filter((line) => line.length > MAX_LINE || /\p{Surrogate}/u.test(line))).toEqual([]);
    }),
    { numRuns: 300 },
  );
});

it('passes a line without an end on in pieces, before the stream ends', () => {
  expect(lineSplitter()(Buffer.alloc(3 * MAX_LINE + 1, 'x'))).toHaveLength(3);
});
