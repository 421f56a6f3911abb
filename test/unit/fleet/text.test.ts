/** What hosts and tags say stays text: in a terminal, in a shell, and as a path on the operator's machine. */
import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseListing } from '../../../src/fleet/files/pull.ts';
import { progressOf } from '../../../src/fleet/files/transfer.ts';
import { findHosts, labelled, needHosts, parseSelection } from '../../../src/fleet/hosts.ts';
import type { Cloud } from '../../../src/fleet/port.ts';
import { Prefixer } from '../../../src/fleet/run.ts';
import { quoted, safe, safeJson } from '../../../src/fleet/text.ts';
import { instance } from '../../support/fleet/sample.ts';

const pieces = [
  "'",
  '"',
  '\\',
  '$(id)',
  '`',
  '{',
  '{{ssm:x}}',
  '\n',
  '\r',
  '\x1b',
  '\x9b',
  '\u202e',
  '..',
  '/',
  'a',
  'A',
  'ü',
  ' ',
  '*',
];
const nasty = fc.array(fc.constantFrom(...pieces)).map((all) => all.join(''));

it('a shell gets each quoted word back, and SSM sees no parameter in it', async () => {
  const words = await fc.sample(nasty, { numRuns: 200 });
  const script = `printf '%s\\0' ${words.map(quoted).join(' ')}`;
  expect(script).not.toContain('{{');
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('\0').slice(0, -1)).toEqual(words);
});

it('no control character is shown, in text or in JSON', async () => {
  await fc.assert(
    fc.property(nasty, (text) => {
      expect(safe(text) + safeJson(text)).not.toMatch(/[\p{Cc}\u202e]/u);
      expect(JSON.parse(safeJson(text))).toBe(text);
    }),
  );
});

it('output has the same lines wherever its pieces end', async () => {
  await fc.assert(
    fc.property(nasty, fc.nat(), (text, number) => {
      const bytes = Buffer.from(text);
      const cut = number % (bytes.length + 1);
      const prefixer = new Prefixer('h | ');
      const shown =
        prefixer.write(bytes.subarray(0, cut)) + prefixer.write(bytes.subarray(cut)) + prefixer.end();
      const lines = text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/);
      expect(shown).toBe(lines.map((line) => `h | ${safe(line)}\n`).join(''));
    }),
  );
});

it('each host has a label of its own, which is one harmless name of a folder', async () => {
  await fc.assert(
    fc.property(fc.array(nasty), (names) => {
      const labels = labelled(names.map((Name, n) => instance(n, { Name }))).map(({ label }) => label);
      expect(new Set(labels.map((label) => label.toLowerCase())).size).toBe(names.length);
      for (const label of labels) expect(label).toMatch(/^[\p{L}\d_][\p{L}\d_.-]*$/u);
    }),
  );
});

it('a label has the id wherever an instance that is not selected may have the same name', async () => {
  const alone = { ...instance(1, { Name: 'web' }), address: '10.0.0.1' };
  const grouped = instance(2, { Name: 'db', 'aws:autoscaling:groupName': 'orders' });
  const cloud = { instances: async () => [alone, grouped] } as Pick<Cloud, 'instances'> as Cloud;
  const labelOf = async (word: string) => (await findHosts(cloud, parseSelection([word]))).hosts[0]?.label;
  expect(await Promise.all(['web', alone.id, alone.address, 'db'].map(labelOf))).toEqual([
    'web',
    `web.${alone.id}`,
    `web.${alone.id}`,
    `db.${grouped.id}`,
  ]);
});

it('a named host that lacks a selected tag is not said to be missing from the region', async () => {
  const instances: Cloud['instances'] = async (filters) =>
    filters.length > 0 ? [] : [instance(1, { Name: 'web-1' })];
  const need = (...words: readonly string[]) =>
    needHosts({ region: 'eu-west-1', instances } as Cloud, parseSelection(words));
  await expect(need('component=client', 'web-1')).rejects.toMatchObject({
    message: 'there is no instance in eu-west-1 named "web-1" among those with component=client',
    remedy: expect.stringContaining('must also have the selected tags'),
  });
  await expect(need('database')).rejects.toThrow(/named "database"$/);
});

it("a host's list of files never leads out of its folder", async () => {
  const record = (path: string): string => `5 4755 ${'0'.repeat(64)} ${path}\0`;
  expect(parseListing(record('/srv/out/a\nb'), '/srv/out', 'here')).toMatchObject([
    { local: 'here/out/a\nb', bytes: 5, mode: 0o755 },
  ]);
  for (const path of ['/srv/out/../../x', '/srv/outer', '/etc/passwd'])
    expect(parseListing(record(path), '/srv/out', 'here')).toBeUndefined();
  await fc.assert(
    fc.property(nasty, (rest) => {
      for (const { local } of parseListing(record(`/srv/out/${rest}`), '/srv/out', 'here') ?? [])
        expect(local).toMatch(/^here\/out\//);
    }),
  );
});

it('a selection adds up the values of one tag, and refuses an empty part', () => {
  expect(parseSelection(['component=a,b', 'asg=orders', 'component=c', 'web-1, 10.0.0.1'])).toMatchObject({
    filters: [
      { name: 'tag:component', values: ['a', 'b', 'c'] },
      { name: 'tag:aws:autoscaling:groupName', values: ['orders'] },
    ],
    names: ['web-1', '10.0.0.1'],
  });
  // As from a shell variable that is not set: it must not mean all hosts.
  for (const word of ['', 'component=', '=x', 'a,'])
    expect(() => parseSelection([word])).toThrow(/empty part/);
  expect(() => parseSelection(['component=client,env=test'])).toThrow(/a --select of its own/);
});

it('the rate and the time left leave out what was there already', () => {
  const lines: string[] = [];
  let now = 0;
  const progress = progressOf(
    (line) => lines.push(line),
    () => now,
  );
  progress.expect(10 * 1024);
  progress.advance(4 * 1024, true);
  now = 2_000;
  progress.advance(2 * 1024);
  expect(lines).toEqual(['6 KiB of 10 KiB, 1 KiB/s, 4s left']);
});
