/** Secrets: how they are shown, written into other languages, derived and compared without being opened. */
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { reveal } from '../../../src/host/reveal.ts';
import {
  deriveSecret,
  describeText,
  encodeSecret,
  encodeText,
  hasSecret,
  Secret,
  secretTag,
} from '../../../src/model/secret.ts';

const secret = new Secret('orders/mysql:monitor', 'v7', 'hunter2"\\\'\n');

describe('a secret', () => {
  it('is shown by name and version, however it is printed', () => {
    const shown = '[secret orders/mysql:monitor v7]';
    expect([String(secret), `${secret}`, JSON.stringify({ secret }), inspect(secret)]).toEqual([
      shown,
      shown,
      JSON.stringify({ secret: shown }),
      shown,
    ]);
  });

  it('has nothing of its value among its keys', () => {
    expect(Object.values(secret)).toEqual(['orders/mysql:monitor', 'v7']);
  });

  it('makes a text secret', () => {
    const text = ['password = ', secret];
    expect(hasSecret(text)).toBe(true);
    expect(hasSecret(['password = '])).toBe(false);
    expect(describeText(text)).toBe('password = [secret orders/mysql:monitor v7]');
  });
});

describe('an encoded secret', () => {
  it('keeps its name, so that it is shown like the one it was made from', () => {
    expect(String(encodeSecret(secret, 'sql'))).toBe(String(secret));
  });

  it('stands in the quotes of JSON, SQL and option files', () => {
    expect(reveal([encodeSecret(secret, 'json')])).toBe('hunter2\\"\\\\\'\\n');
    expect(reveal([encodeSecret(secret, 'sql')])).toBe("hunter2\"\\\\''\n");
    expect(reveal([encodeSecret(secret, 'cnf')])).toBe('hunter2\\"\\\\\'\\n');
  });

  it('never breaks out of its quotes', async () => {
    const open = { json: /(?<!\\)(?:\\\\)*"/, cnf: /(?<!\\)(?:\\\\)*"/ } as const;
    const unit = fc.constantFrom('"', "'", '\\', '\n', '\0', 'a', 'é', '\u{1f600}');
    await fc.assert(
      fc.property(fc.string({ unit }), (value) => {
        expect(encodeText(value, 'json')).not.toMatch(open.json);
        expect(encodeText(value, 'cnf')).not.toMatch(open.cnf);
        expect(encodeText(value, 'sql').replaceAll("''", '').replaceAll('\\\\', '')).not.toMatch(/['\\]/);
      }),
    );
  });
});

describe('a derived secret', () => {
  it('is the same for the same purpose, another for another, and does not show the first', () => {
    const [a, again, other] = ['api', 'api', 'peer'].map((purpose) =>
      reveal([deriveSecret(secret, purpose)]),
    );
    expect(a).toMatch(/^[0-9a-f]{64}$/);
    expect(again).toBe(a);
    expect(other).not.toBe(a);
    expect(String(deriveSecret(secret, 'api'))).toBe('[secret api from orders/mysql:monitor v7]');
  });
});

describe('a tag', () => {
  it('changes with the value and not with the version', () => {
    const tag = secretTag(secret);
    expect(tag).toMatch(/^[0-9a-f]{6}$/);
    expect(secretTag(new Secret(secret.name, 'v8', reveal([secret])))).toBe(tag);
    expect(secretTag(new Secret(secret.name, 'v7', 'other'))).not.toBe(tag);
  });
});
