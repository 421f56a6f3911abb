/** The manual's index is complete, and the README quotes the measurements. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { top } from '../../support/architecture/graph.ts';
import { linksOf } from '../../support/manual/links.ts';

const read = (path: string): string => readFileSync(join(top, path), 'utf8');
const pages = globSync('**/*.md', { cwd: join(top, 'docs') }).filter(
  (page) => !/^(reference|internals)\//.test(page),
);

it('the index links every page', () => {
  const linked = linksOf(join(top, 'docs/README.md')).map((link) => link.split('#')[0]);
  expect(pages.filter((page) => page !== 'README.md' && !linked.includes(page))).toEqual([]);
});

it('the README has the measured times without commits', () => {
  const sections = read('docs/internals/bench.md').split(/^## /m);
  const section = sections.find((one) => one.startsWith('Time without commits')) ?? '';
  const rows = section.matchAll(/^\| [^|]+ \| [\d.]+ \| ([\d.]+) \|/gm);
  const medians = [...rows].map(([, figure]) => `${figure} s`);
  expect(medians).toHaveLength(12);
  expect(read('README.md').match(/(?<=\| )[\d.]+ s(?= \|)/g)).toEqual(medians);
});
