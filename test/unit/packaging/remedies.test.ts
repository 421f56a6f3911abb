/** What a message tells people to type or to read works on a host that has the package. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { docsBeside, docsFolder } from '../../../src/model/remedies.ts';
import { sources, textOf, top } from '../../support/architecture/graph.ts';
import { readTexts, type Text } from '../../support/architecture/texts.ts';
import { wrongCommands } from '../../support/manual/commands.ts';

let texts: readonly Text[] = [];
beforeAll(async () => {
  texts = await readTexts(/agent |systemctl |\.md/);
}, 120_000);

const complaints = (judge: (text: string) => readonly string[]): readonly string[] =>
  texts.flatMap(({ file, text }) => judge(text).map((complaint) => `${file}: ${complaint}`));

/** Our units count as started when the host has converged, or when a backup is done. */
const blocking = (text: string): readonly string[] =>
  [...text.matchAll(/systemctl (?:start|restart|reload[a-z-]*|enable --now)(?: --[a-z-]+)* hostkeel\S*/g)]
    .map(([command]) => command)
    .filter((command) => !command.includes('--no-block'));

describe('commands in messages', () => {
  it('are in the command table, with their actions and options', () => {
    expect(texts.filter(({ text }) => text.includes('agent switchover --yes'))).not.toEqual([]);
    expect(complaints(wrongCommands)).toEqual([]);
  });

  it.each([
    ['look at it: agent stauts', 'no command agent stauts'],
    ['move the writes (agent switchover --to … --now)', 'agent switchover has no --now'],
    ['the agent waits; run agent backup create', 'agent backup has no create'],
  ])('would be found wrong in "%s"', (text, complaint) => {
    expect(wrongCommands(text)).toEqual([complaint]);
  });

  it('do not wait for a unit of ours', () => {
    expect(blocking('start it: systemctl start hostkeel')).toHaveLength(1);
    expect(complaints(blocking)).toEqual([]);
  });
});

describe('pages in messages', () => {
  it(`are named by docPage(), because a host has them in ${docsFolder} only`, () => {
    expect(complaints((text) => text.match(/[\w/-]+\.md\b/g) ?? [])).toEqual([]);
  });

  it('are beside the programs where npm has installed them', () => {
    expect(docsBeside('/opt/node_modules/hostkeel/dist')).toBe('/opt/node_modules/hostkeel/docs');
    expect(docsBeside('/usr/lib/hostkeel')).toBe(docsFolder);
  });

  it('are in docs/, all of which the package installs', () => {
    const named = sources().flatMap((file) => [...textOf(file).matchAll(/docPage\(([^)]*)\)/g)]);
    const pages = named.map(([, name = '']) => `docs/${name.replaceAll("'", '')}.md`);
    expect(pages).toContain('docs/mysql/adopting.md');
    expect(pages.filter((page) => !existsSync(join(top, page)))).toEqual([]);
  });
});
