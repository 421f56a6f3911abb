import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { describeFound, explainIssue } from '../../../src/config/explain.ts';
import {
  absolutePath,
  duration,
  endpoint,
  ipv4,
  isLoopback,
  name,
  parseEndpoint,
  size,
  text,
} from '../../../src/config/values.ts';

/** The value, or the first problem as it is shown. */
const judged = (schema: z.ZodType, value: unknown): unknown => {
  const result = schema.safeParse(value, { error: explainIssue });
  return result.success ? result.data : `! ${result.error.issues[0]?.message}`;
};

const listen = endpoint({ wanted: 'host:port', example: 'auto:1' }, ['auto'], (host) => !isLoopback(host));

describe('a value', () => {
  it.each<readonly [string, z.ZodType, unknown, unknown]>([
    ['duration', duration(), '5m', 300_000],
    ['duration', duration(), 300, '! expected a duration such as 500ms, 30s, 5m or 2h, found the number 300'],
    [
      'duration',
      duration(1000),
      '1ms',
      '! expected a duration such as 500ms, 30s, 5m or 2h of at least 1s, found the text "1ms"',
    ],
    ['duration', duration(), undefined, '! is missing: expected a duration such as 500ms, 30s, 5m or 2h'],
    ['size', size(), '64MiB', 67_108_864],
    ['size', size(), 4096, 4096],
    ['size', size(), '4096', 4096],
    ['size', size(), 1.5, '! expected a size such as 512MiB or 4GiB, found the number 1.5'],
    [
      'size',
      size(1024 ** 2),
      '1KiB',
      '! expected a size such as 512MiB or 4GiB of at least 1 MiB, found the text "1KiB"',
    ],
    ['size', size(), ['1KiB'], '! expected a size such as 512MiB or 4GiB, found a list'],
    ['address', ipv4(), '10.0.0.1', '10.0.0.1'],
    ['address', ipv4(), '10.0.0', '! expected an IPv4 address such as 10.0.0.11, found the text "10.0.0"'],
    ['endpoint', listen, 'auto:8701', 'auto:8701'],
    ['endpoint', listen, '127.0.0.1:8701', '! expected host:port, found the text "127.0.0.1:8701"'],
    ['name', name('a name'), 'orders-1.x_Y', 'orders-1.x_Y'],
    [
      'name',
      name('a name'),
      '../x',
      '! expected a name of letters, digits, ".", "_" and "-", at most 63, a letter or digit first, found the text "../x"',
    ],
    ['text', text('words'), ' ', '! expected words, found the text " "'],
    ['path', absolutePath('a file'), 'x', '! expected a file, an absolute path, found the text "x"'],
  ])('of kind %s: %#', (_kind, schema, value, expected) => {
    expect(judged(schema, value)).toEqual(expected);
  });

  it('as endpoint is read into host and port', () => {
    expect(parseEndpoint('[::1]:80')).toEqual({ host: '[::1]', port: 80 });
    expect(parseEndpoint('db:80', ['db'])).toEqual({ host: 'db', port: 80 });
    for (const wrong of [
      'db:80',
      '80',
      ':80',
      '10.0.0.1:',
      '10.0.0.1:65536',
      '300.0.0.1:80',
      '10.0.0.1:80 ',
    ]) {
      expect(parseEndpoint(wrong)).toBeUndefined();
    }
  });

  it('is on loopback only in 127.0.0.0/8, at [::1] and as localhost', () => {
    expect(['127.0.0.1', '127.255.0.1', '[::1]', 'localhost'].every(isLoopback)).toBe(true);
    expect(['128.0.0.1', '0.0.0.0', '[::]', 'auto', '127.x'].some(isLoopback)).toBe(false);
  });

  it('never makes a schema throw, whatever it is', async () => {
    const schemas = [duration(), size(), ipv4(), listen, name('n'), text('t'), absolutePath('p')];
    await fc.assert(
      fc.property(fc.anything(), fc.constantFrom(...schemas), (value, schema) => {
        const result = schema.safeParse(value, { error: explainIssue });
        if (!result.success) expect(result.error.issues[0]?.message).toMatch(/^(is missing: )?expected /);
      }),
    );
  });
});

describe('a problem is explained', () => {
  const shape = z.strictObject({ a: z.string() });

  it.each<readonly [z.ZodType, unknown, string]>([
    [z.string(), 7, 'expected text, found the number 7: put it in quotes'],
    [z.string(), true, 'expected text, found true: put it in quotes'],
    [z.string(), null, 'expected text, found nothing'],
    [z.number(), undefined, 'is missing: expected a number'],
    [z.int(), 1.5, 'expected a whole number, found the number 1.5'],
    [z.boolean(), 'off', 'expected true or false, found the text "off": YAML 1.2 knows only true and false'],
    [z.array(z.string()), {}, 'expected a list, found a mapping'],
    [shape, [], 'expected a mapping, found a list'],
    [z.int().min(1), 0, 'must be at least 1, found the number 0'],
    [z.int().lt(5), 5, 'must be less than 5, found the number 5'],
    [z.int().gt(5), 5, 'must be more than 5, found the number 5'],
    [z.int().max(5), 6, 'must be at most 5, found the number 6'],
    [z.string().min(3), 'ab', 'must be at least 3 characters, found the text "ab"'],
    [z.array(z.int()).min(1), [], 'must be at least 1 entry, found a list'],
    [z.int().multipleOf(4), 6, 'must be a multiple of 4, found the number 6'],
    [z.string().regex(/^x/), 'y', 'expected text like /^x/, found the text "y"'],
    [z.enum(['a', 'b']), undefined, 'is missing: expected one of "a", "b"'],
    [z.literal('a'), 'b', 'expected "a", found the text "b"'],
    [z.union([z.literal('auto'), z.int()]), 'x', 'expected "auto" or a number, found the text "x"'],
    [z.union([z.literal('auto'), z.int()]), undefined, 'is missing: expected "auto" or a number'],
    [z.union([z.int(), shape]), { a: 1 }, 'a: expected text, found the number 1: put it in quotes'],
    [z.string().refine((s) => s === 'x', 'is not x'), 'y', 'is not x'],
  ])('%#', (schema, value, message) => {
    expect(judged(schema, value)).toBe(`! ${message}`);
  });

  it('without the value of a key that sounds like a secret', () => {
    const secret = z.object({ db_password: z.enum(['x']), token: z.int() });
    const result = secret.safeParse({ db_password: 'hunter2', token: 'hunter2' }, { error: explainIssue });
    const messages = result.error?.issues.map((i) => i.message) ?? [];
    expect(messages).toHaveLength(2);
    expect(messages.join()).not.toContain('hunter2');
  });

  it('without a long value', () => {
    expect(describeFound('y'.repeat(100))).toBe(`the text "${'y'.repeat(57)}…"`);
  });
});
