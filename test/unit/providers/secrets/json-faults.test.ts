/** A secret as people save it: the place and the cause are named, and never a byte of it. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { reveal } from '../../../../src/host/reveal.ts';
import { jsonFaults } from '../../../../src/providers/secrets/json-faults.ts';
import { parseBundle } from '../../../../src/providers/secrets/parse.ts';

const good = '{\n  "peer": "QQQ",\n  "monitor": "ZZZ"\n}\n';
const parse = (text: string) => parseBundle(text, 'orders', 'v1');

describe('a secret that is not JSON', () => {
  it.each(
    [
      ['"QQQ",', '"QQQ"', 'line 3, column 3: a comma or "}" is expected'],
      ['"ZZZ"', '"ZZZ",', 'line 3, column 19: no comma may follow the last entry'],
      ['"QQQ"', 'QQQ', 'line 2, column 11: a value is expected'],
      ['"QQQ"', "'QQQ'", 'line 2, column 11: JSON has only double quotes'],
      ['"QQQ"', '\u201cQQQ\u201d', 'line 2, column 11: this is a typographic quote (U+201C)'],
      ['"QQQ"', '"QQQ\u201d', 'line 2, column 11: this text has no closing straight quote'],
      ['QQQ', 'QQ\\Q', 'line 2, column 11: this text has an escape that JSON does not know'],
      ['QQQ', 'QQ\tQ', 'line 2, column 11: this text has a tab'],
      ['"peer"', 'peer', 'line 2, column 3: a key in double quotes is expected'],
      ['"peer":', '"peer"=', 'line 2, column 9: a colon is expected'],
      [': "QQQ', ':\u00a0"QQQ', 'line 2, column 10: this is a no-break space (U+00A0)'],
      ['{\n', '{\r\n  // QQQ\r', 'line 2, column 3: JSON has no comments'],
      ['{', '```json\n{', 'line 1, column 1: this is the fence of a Markdown code block'],
      ['}\n', '', 'line 4, column 1: it ends too early'],
      ['}\n', '}\n{}', 'line 5, column 1: the JSON has ended before this'],
      ['{', '\ufeff{,', 'line 1, column 2: a key in double quotes is expected'],
      [good, Buffer.from(`\ufeff${good}`, 'utf16le').toString(), 'it is UTF-16 text'],
      [good, '\n', 'it is empty'],
      [good, '['.repeat(60_000), 'line 1, column 202: it is nested too deeply'],
    ].map(([from = '', to = '', said]) => [said, good.replace(from, to)]),
  )('%s', (said, text = '') => {
    expect(() => parse(text)).toThrow(`the secret orders is not JSON: ${said}`);
    expect(() => parse(text)).not.toThrow(/Q|Z/);
  });

  it('is what JSON.parse refuses, and nothing else', async () => {
    const isJson = (text: string): boolean => {
      try {
        JSON.parse(text);
        return true;
      } catch {
        return false;
      }
    };
    const piece = fc.constantFrom(...'{}[],:"\\ \n\t0-.eu\u00a0\u007fQ', '', 'null');
    await fc.assert(
      fc.property(fc.json({ maxDepth: 3 }), fc.nat(), fc.nat(2), piece, (json, where, cut, put) => {
        const at = where % (json.length + 1);
        const text = `${json.slice(0, at)}${put}${json.slice(at + cut)}`;
        expect(jsonFaults(text).error === undefined).toBe(isJson(text));
        expect(jsonFaults(text).error ?? '').not.toContain('Q');
      }),
      { numRuns: 1_000 },
    );
  });
});

describe('a key that appears twice', () => {
  it('is named with both places; the last one counts', () => {
    const { duplicates, credentials } = parse(good.replace('monitor', 'p\\u0065er'));
    expect(duplicates).toEqual(['key "peer" appears twice: line 2, column 3 and line 3, column 3']);
    expect(reveal([credentials['peer']?.password ?? ''])).toBe('ZZZ');
  });

  it('is found within a login, and not named where it may be a password', () => {
    const text = '{"peer":{"password":"a","password":"b","QQQ":1,"QQQ":2},"ZZZ":1,"ZZZ":2}';
    expect(parse(text).duplicates?.map((one) => one.split(':')[0])).toEqual([
      'key "peer.password" appears twice',
      'a key appears twice',
      'a key appears twice',
    ]);
  });

  it('is not the same key in two logins', () => {
    expect(parse('{"peer":{"password":"a"},"monitor":{"password":"b"}}').duplicates).toBeUndefined();
  });
});

it.each([
  ['QQQ ', 'a space at one end'],
  ['Q\u200bQ', 'an invisible character'],
  ['Q\ufffdQ', 'bytes that are not UTF-8'],
])('the password %j is used as it is, with a warning', (password, doubt) => {
  const { credentials, doubts } = parse(good.replace('QQQ', password));
  expect(reveal([credentials['peer']?.password ?? ''])).toBe(password);
  expect(doubts).toEqual([expect.stringContaining(doubt)]);
});
