import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeMessage, encodeMessage } from '../../../src/services/pulsar/protobuf.ts';

it('writes the examples of the encoding guide', () => {
  expect(encodeMessage([1, 150], [2, 'testing']).toString('hex')).toBe('089601120774657374696e67');
  expect(encodeMessage([1, -2]).toString('hex')).toBe('08feffffffffffffffff01');
});

it('reads what it wrote, beside fields of fixed size', async () => {
  const fixed = Buffer.from('1901020304050607082501020304', 'hex');
  await fc.assert(
    fc.property(
      fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
      fc.array(fc.string()),
      (number, texts) => {
        const message = decodeMessage(
          Buffer.concat([fixed, encodeMessage([1, number], ...texts.map((text) => [200, text] as const))]),
        );
        expect([message.integer(1), message.all(200).map(String)]).toEqual([number, texts]);
      },
    ),
  );
});

it('throws nothing but a RangeError at noise', async () => {
  const thrown = (bytes: Uint8Array): unknown => {
    try {
      return void decodeMessage(Buffer.from(bytes));
    } catch (error) {
      return error instanceof RangeError ? undefined : error;
    }
  };
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => thrown(bytes) === undefined),
    { numRuns: 2_000 },
  );
});
