/** Templates with secrets: whatever the texts, tags and passwords are, only a written reference opens a secret. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { resolveWith } from '../../../src/config/references.ts';
import {
  folderMark,
  secretMark,
  secretText,
  withFolders,
  withNames,
} from '../../../src/config/secret-text.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { describeText, Secret, splitLogin } from '../../../src/model/secret.ts';
import { templating, wordsOf } from '../../../src/services/described/prepare.ts';

const pieces = [
  '$',
  '{',
  '}',
  '${',
  '$$',
  '${secret.db}',
  'secret.db}',
  '|',
  '"',
  "'",
  '\\',
  '\n',
  ' ',
  '/',
  '$&',
];
const awkward = fc.string({ unit: fc.constantFrom(...pieces, 'a', 'ü', '😀', '@', ':', '%', '?', '&') });
const folders = { data: '/da"ta', settings: '/settings' };

/** Undefined if the template is refused. */
const open = (template: string, tag: string, password: string) => {
  const options = { files: { a: template }, vars: { tag: '${instance.tags.T}', key: '${secret.db}' } };
  const { value, problems } = resolveWith(options, () => ({ value: tag }), [
    { base: [], options, templating },
  ]);
  if (problems.length > 0) return undefined;
  const credentials = { db: { username: 'shop', password: new Secret('db', '1', password) } };
  const text = withFolders((value as typeof options).files.a, folders);
  return secretText(text, { name: 'test', version: '1', credentials });
};

it('puts each value in its place, and takes none of them for a reference', async () => {
  const names = [
    'secret.db',
    'secret.db.username',
    'instance.tags.T',
    'vars.tag',
    'vars.key',
    'service.data',
  ];
  // A dollar sign before a reference would make it the literal `$${`.
  const parts = fc.array(
    fc.tuple(
      awkward.map((text) => `${text}.`),
      fc.constantFrom(...names),
    ),
  );
  await fc.assert(
    fc.property(parts, awkward, awkward, (given, tag, password) => {
      const values = [password, 'shop', tag, tag, password, folders.data];
      const template = given
        .map(([text, name]) => `${text.replaceAll('${', () => '$${')}\${${name}}`)
        .join('');
      const expected = given.map(([text, name]) => `${text}${values[names.indexOf(name)]}`).join('');
      expect(reveal(open(template, tag, password) ?? ['refused'])).toBe(expected);
    }),
  );
});

it('opens no secret for a tag, whatever stands around it', async () => {
  const marked = fc.string({ unit: fc.constantFrom(...pieces, '\ufdd0', '\ufdd1', 'password db') });
  await fc.assert(
    fc.property(marked, (tag) => {
      const text = open('${instance.tags.T}{secret.db}${vars.tag}${vars.tag | json}', tag, 'Pa55') ?? [];
      expect(reveal(text)).not.toContain('Pa55');
    }),
  );
});

it('escapes a value for its format, and shows no secret', async () => {
  await fc.assert(
    fc.property(awkward, (text) => {
      const password = `Pa55${text}`;
      const made = open(
        '["${secret.db | json}", "${vars.key|url|json}", "${service.data | json}"]',
        '',
        password,
      );
      expect(JSON.parse(reveal(made ?? []))).toEqual([password, encodeURIComponent(password), folders.data]);
      expect(describeText(made ?? [])).not.toContain('Pa55');
    }),
  );
});

it('has no text while the secret lacks a key, also one that every object has', () => {
  expect(open('${secret.constructor}', '', '')).toBeUndefined();
});

it('takes any password out of a database URL', async () => {
  await fc.assert(
    fc.property(awkward, (text) => {
      const encoded = new Secret('db', '1', encodeURIComponent(text));
      for (const [before, after, rest] of [
        ['postgresql://a:', '@h:1/d?x=y', 'postgresql://a@h:1/d?x=y'],
        ['postgres://a@h:1/d?password=', '&x=y', 'postgres://a@h:1/d?x=y'],
        ['postgres://h:1/d?user=a@b&password=', '', 'postgres://h:1/d?user=a@b'],
      ] as const) {
        const { url, password = 'none' } = splitLogin([before, encoded, after]);
        expect([url, reveal([password])]).toEqual([rest, text]);
      }
    }),
  );
});

it('splits a command line into the words that were quoted', async () => {
  await fc.assert(
    fc.property(fc.array(awkward.map((text) => text.replaceAll('\n', ''))), (words) => {
      expect(wordsOf(words.map((word) => `'${word.replaceAll("'", `'"'"'`)}'`).join(' '))).toEqual(words);
    }),
  );
});

it('shows open references in a message as they were written', () => {
  const marked = `${secretMark('db', 'username')}:${secretMark('db', 'password')} in ${folderMark('data')}`;
  expect(withNames(marked)).toBe('${secret.db.username}:${secret.db} in ${service.data}');
});
