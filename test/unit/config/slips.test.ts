/** YAML as people type, paste and save it: it is read as it looks, or the cause is named at its place. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseConfigDocument } from '../../../src/config/document.ts';
import { showProblem } from '../../../src/config/problem.ts';
import { load as loadImage } from '../image/sample.ts';
import { base, main, problemsOf } from './sample.ts';

const good = 'cluster:\n  name: orders\n  expected: 3\nroles:\n  path: /a-b\n  list:\n    - x\n';
const parse = (text: string) => parseConfigDocument({ path: 'f', text });
const problems = (text: string): readonly string[] => parse(text).problems.map(showProblem);
const meant = parse(good).value;

describe('a file as it was saved', () => {
  it.each([
    ['CRLF', good.replaceAll('\n', '\r\n')],
    ['CR, and LF at its end', `${good.replaceAll('\n', '\r')}\n`],
    ['one CR among LF', good.replace('orders\n', 'orders\r')],
    ['CRLF converted twice', good.replaceAll('\n', '\r\r\n')],
    ['a byte order mark', `\ufeff${good}`],
  ])('is read with %s', (_name, text) => {
    expect(parse(text)).toMatchObject({ value: meant, problems: [] });
    expect(parse(text).places.get('roles.path')?.value).toMatchObject({ line: 5, column: 9 });
  });

  it.each([
    ['name: orders', 'name:orders', '2:7', 'a space is missing after the colon'],
    ['expected: 3', 'expected:3', '3:11', 'a space is missing after the colon'],
    ['path: /a-b', 'path: {a:5}', '5:11', 'a space is missing after the colon'],
    ['expected: 3', 'expected = 3', '3:12', 'not "="'],
    ['expected: 3', 'expected\uff1a3', '3:11', 'full-width colon'],
    ['    - x', '    - x\n    \u2013 y', '8:5', 'a plain hyphen and a space'],
    ['cluster:', '```yaml\ncluster:', '1:1', 'fence of a Markdown code block'],
    ['- x\n', '- x\n```\n', '8:1', 'fence of a Markdown code block'],
    ['cluster:', 'yaml\ncluster:', '1:1', 'label of a Markdown code block'],
    ['roles:', '=======\nroles:', '4:1', 'merge conflict'],
    ['  expected', '\texpected', '3:1', 'indented with a tab'],
    ['expected: 3', 'expected:\u202f3', '3:12', 'a no-break space (U+202F)'],
    ['- x', '- y:\u00a0x', '7:9', 'a no-break space (U+00A0)'],
    ['orders', 'orders\u00a0# ours', '2:15', 'a no-break space (U+00A0)'],
    ['  name', '\u3000name', '2:1', 'a typographic space (U+3000)'],
    ['orders', '\u201corders\u201d', '2:9', 'a typographic quote (U+201C)'],
    ['orders', '"orders\u201d', '2:16', 'a typographic quote (U+201D)'],
    ['a-b', 'a\u2011b', '5:11', 'a typographic dash'],
    ['orders', 'orders\u200b', '2:15', 'a zero-width space (U+200B)'],
    ['orders', '"\u200eorders"', '2:10', 'an invisible character (U+200E)'],
    ['roles', '\ufeffroles', '4:1', 'a byte order mark (U+FEFF)'],
    ['- x\n', '- x\n\u001a', '8:1', 'a control character (U+001A)'],
  ])('with %j as %j has the cause at %s: %s', (from, to, place, cause) => {
    const { problems: found, broken } = parse(good.replace(from, to));
    expect(found.map(showProblem)[0]).toMatch(new RegExp(`^f:${place}: `));
    expect(found[0]?.message).toContain(cause);
    expect(broken).toBe(true);
  });

  it.each([
    'a: 127.0.0.1:8700\nb: [arn:aws:s3, -x]\nc:\n  - host:3306\nhostkeel:role: x\n',
    'a: |\n  ```\n  \u201cx\u201d\u200b\n  \tname:x\n',
    'a: "\u201cx\u201d"\nb: say \u201cx\u201d \u2013 or not # \u200b\nc: "\\u200b"\n',
    'a: \u{1f468}\u200d\u{1f469}\nb: \u0645\u06cc\u200c\u0631\u0648\u0645\n',
  ])('keeps what is meant: %j', (text) => {
    expect(problems(text)).toEqual([]);
  });

  it('does not blame what is valid for an error elsewhere', () => {
    const found = problems('a: |\n  ```\n  x:y\nb:\n  arn:aws\nc: 1\nd: 2\ne: [1\n');
    expect(found).toEqual([expect.stringMatching(/^f:9:1: not valid YAML: /)]);
  });

  it('is never silently misread, wherever an invisible character stands', () => {
    for (const odd of ['\u200b', '\u00ad', '\u2060', '\u200e', '\u001b'])
      for (let at = 0; at <= good.length; at += 1) {
        const text = `${good.slice(0, at)}${odd}${good.slice(at)}`;
        expect(problems(text).join(), JSON.stringify(text)).toContain('editors do not show');
      }
  });

  it('has a place in the file for each problem, whatever it holds', async () => {
    const piece = fc.constantFrom(...'\n\r\t :-#"\'|[{`a\u00a0\u200b\u201c\ufeff', '```', ': ', '\n  ');
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
        const text = pieces.join('');
        for (const { at } of parse(text).problems)
          expect(at?.line).toBeLessThanOrEqual(text.split(/\r\n?|\n/).length);
      }),
      { numRuns: 300 },
    );
  });
});

describe('the cause', () => {
  it('is named where a slip gives valid YAML of another shape, in conf.d too', async () => {
    const fragment = 'timing:\n  cycle:5s\nservices:\n  a:\n    profile: mysql\n    depends_on:\n      -b\n';
    const found = await problemsOf({ [main]: base, '/etc/hostkeel/conf.d/a.yaml': fragment });
    expect(found).toContainEqual(
      expect.stringMatching(/a\.yaml:2:3: timing: .*space is missing after the colon/),
    );
    expect(found).toContainEqual(
      expect.stringMatching(/a\.yaml:7:7: .*depends_on: .*a plain hyphen and a space/),
    );
  });

  it('is all that is said of an image specification', async () => {
    await expect(loadImage('ima\u200bge: orders\n')).rejects.toThrow(
      /^image specification image\.yaml: 1 problem\n {2}image\.yaml:1:4: here is a zero-width space/,
    );
  });
});
