/** The text that checks read and show: JSON paths, and quotes of what a server said. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeText, Secret } from '../../../../src/model/secret.ts';
import { parseJsonPath, valueAtPath } from '../../../../src/services/described/checks/json-path.ts';
import { quoted } from '../../../../src/services/described/checks/quote.ts';

describe('a JSON path', () => {
  it.each([
    ['status', ['status']],
    ['$.nodes[0].name', ['nodes', 0, 'name']],
    ['.a.b-c', ['a', 'b-c']],
    ['[2]', [2]],
    ['.[2]', [2]],
    [`output["stdout.0"]['a b']`, ['output', 'stdout.0', 'a b']],
    ['$', []],
  ])('reads %s', (text, steps) => expect(parseJsonPath(text)).toEqual(steps));

  it.each(['', 'a..b', 'a.', 'a[', 'a[*]', '*', '$..a', 'a[-1]', 'a[?(@.b)]', 'a b', 'a[0]b', '["\\x"]'])(
    'refuses %j',
    (text) => expect(parseJsonPath(text)).toBeUndefined(),
  );

  const written = (steps: readonly (string | number)[]): string =>
    `$${steps.map((step) => `[${JSON.stringify(step)}]`).join('')}`;

  it('finds the value at any depth, under any key', async () => {
    const steps = fc.array(fc.oneof(fc.string({ unit: 'binary' }), fc.constant('__proto__'), fc.nat(5)));
    await fc.assert(
      fc.property(steps, fc.integer(), (path, value) => {
        const document = path.reduceRight<unknown>(
          (inner, step) =>
            typeof step === 'number' ? [...Array(step).fill(null), inner] : { [step]: inner },
          value,
        );
        const parsed = parseJsonPath(written(path));
        expect(parsed).toEqual(path);
        expect(valueAtPath(JSON.parse(JSON.stringify(document)), parsed ?? [])).toBe(value);
      }),
    );
  });

  it('never throws, and what it accepts means the same when written out', async () => {
    const text = fc.string({ unit: fc.constantFrom(...`ab01.[]"'$\\* `), maxLength: 8 });
    await fc.assert(
      fc.property(text, (path) => {
        const steps = parseJsonPath(path);
        if (steps !== undefined) expect(parseJsonPath(written(steps))).toEqual(steps);
      }),
      { numRuns: 3_000 },
    );
  });

  it.each(['constructor', 'list.length', 'text.length', 'text[0]', 'none.a'])('finds nothing at %s', (path) =>
    expect(valueAtPath({ list: [1], text: 'abc', none: null }, parseJsonPath(path) ?? [])).toBeUndefined(),
  );
});

describe('a quote', () => {
  it('is one short line that a terminal only prints', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 400, size: 'max' }), (text) => {
        expect(quoted(`\u001b[2J\r\n${text}`, [])).toMatch(/^"[^\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]{1,161}"$/u);
      }),
    );
  });

  it('shows no secret, whether whole, escaped or cut', async () => {
    const value = fc.string({ unit: fc.constantFrom(...'QXZ"\\&'), minLength: 10, maxLength: 300 });
    const form = fc.constantFrom(undefined, 'json' as const, 'url' as const);
    await fc.assert(
      fc.property(value, form, fc.integer({ min: 8, max: 400 }), (clear, encoding, cut) => {
        const echo = (encoding === undefined ? clear : encodeText(clear, encoding)).slice(0, cut);
        expect(quoted(`bad <${echo}>`, [new Secret('key', '1', clear)])).toBe('"bad <[secret]>"');
      }),
    );
  });

  it('hides a secret at each place where a long answer is cut', () => {
    const secret = new Secret('key', '1', 'QXZQQXXZZQ');
    for (let at = 4_080; at < 4_100; at++)
      expect(quoted(`${' '.repeat(at)}QXZQQXXZZQ and more`, [secret])).not.toMatch(/[QXZ]/);
  });
});
