/** What the file of `fleet test` says reaches the hosts as it is written, and pushed files get the names that cp would give. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { planPush } from '../../../src/fleet/files/push.ts';
import { loadWorkload } from '../../../src/fleet/workload.ts';

const here = mkdtempSync(join(tmpdir(), 'hostkeel-workload-'));
mkdirSync(join(here, 'd/sub'), { recursive: true });
writeFileSync(join(here, 'd/sub/file'), '');
afterAll(() => rmSync(here, { recursive: true }));

const load = (text: string) => {
  writeFileSync(join(here, 'run.yaml'), text);
  return loadWorkload(join(here, 'run.yaml'));
};

it('keeps every scalar as it is written', async () => {
  const words = ['1.10', '0755', '1e3', '0x10', '+1', '-0', 'True', 'null', '~', '.inf'];
  const text = `hosts: 007\nfiles: [1.0, d/.]\nrun: [echo, ${words.join(', ')}]\ncollect: 2.50\ncleanup: true\n`;
  expect(await load(text)).toMatchObject({
    select: ['007'],
    files: [`${here}/1.0`, `${here}/d/.`],
    argv: ['echo', ...words],
    collect: ['2.50'],
    cleanup: ['sh', '-c', 'true'],
  });
});

it.each(['', 'run:\n', 'run: x\ntimeout: 30\n', 'run: [echo, !!int 010]\n'])('refuses %j', (text) =>
  expect(load(text)).rejects.toThrow(/run\.yaml/),
);

it.each([
  ['d', '/srv/e/d/sub/file'],
  ['d/', '/srv/e/d/sub/file'],
  ['d/.', '/srv/e/sub/file'],
  ['d/./', '/srv/e/sub/file'],
  ['d/sub/..', '/srv/e/sub/file'],
])('a push of %s to /srv/e writes %s', async (source, target) =>
  expect(
    await planPush({ sources: [`${here}/${source}`], target: '/srv/e', hasBucket: false }),
  ).toMatchObject([{ target }]),
);
