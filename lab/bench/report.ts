/** docs/internals/bench.md: one section for each part, replaced by the run that measured it. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Budget, Result } from './part.ts';
import { tableOf } from './table.ts';

export const reportFile = join(import.meta.dirname, '../../docs/internals/bench.md');

const head = `# Measurements

## Summary

- **How long writes stop** is measured [on idle clusters](#time-without-commits), [against Patroni](#postgresql-against-patroni),
  [with gigabytes under load](#more-data-mariadb) and [on a saturated primary](#a-saturated-primary-mariadb). The loss of a host costs
  mostly the wait for its lease. A saturated MySQL or MariaDB adds its replica's backlog.
- **How fast data moves** in copies, backups and restores is measured with \`npm run bench -- rates\`, against a disk's rate and the databases' own tools.
- **What applications see** is measured with [connection pools](#connection-pools-in-a-switchover), [the router](#through-the-router),
  [the pooler](#through-the-pooler) and [Pulsar's producers](#gaps-of-pulsars-producers).
- **What safety costs** is measured for [lossless commits](#commits), [TLS](#what-tls-costs) and [backups](#what-a-backup-costs-the-writes).
- **Whether the promises hold** is tried with [random faults](#random-faults) and [random histories](#random-histories).

All hosts of a cluster, their clients and an emulator of AWS share one small machine, which each section names. It is a virtual machine, whose
speed varies by a factor of two from day to day, and at times within a run. So compare the columns of one table, and not the times of two
sections. Commands that are compared run in turn, and their ratio is the median of the pairwise ratios. The load in a section's line is that
of the minute before the run began.

\`npm run bench -- PART\` measures one part, and keeps the others. A *budget* is a goal that the project has set itself.`;

export interface Section {
  readonly name: string;
  readonly title: string;
  readonly about: string;
  readonly machine: string;
  readonly results: readonly Result[];
}

const digits = new Map([
  ['×', 2],
  ['s', 1],
]);
const number = ({ unit }: Budget, value: number): string => `${value.toFixed(digits.get(unit) ?? 0)} ${unit}`;

export const budgetTable = (budgets: readonly Budget[]): string =>
  tableOf(
    ['budget', 'measured', 'allowed', ''],
    budgets.map((b) => [
      b.what,
      number(b, b.measured),
      `${b.isLeast ? 'at least ' : ''}${number(b, b.allowed)}`,
      (b.isLeast ? b.measured >= b.allowed : b.measured <= b.allowed) ? 'met' : '**not met**',
    ]),
  );

const begin = (name: string): string => `<!-- ${name} -->`;
const end = (name: string): string => `<!-- /${name} -->`;

export const sectionText = ({ name, title, about, machine, results }: Section): string => {
  const budgets = results.flatMap((r) => r.budgets);
  return [
    begin(name),
    `## ${title}`,
    '',
    about,
    '',
    machine,
    ...(budgets.length === 0 ? [] : ['', budgetTable(budgets)]),
    ...results.flatMap((r) => ['', r.text]),
    end(name),
  ].join('\n');
};

/** A section's row in the summary. It has no figure, so that each stands once. */
const summaryRow = (text: string): string => {
  const [, name = '', title = ''] = /^<!-- (\S+) -->\n## (.+)/.exec(text) ?? [];
  const anchor = title
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
  const met = text.match(/ \| met \|$/gm)?.length ?? 0;
  const missed = [...text.matchAll(/^\| (.+?) \|.* \*\*not met\*\* \|$/gm)].map(([, what]) => what);
  const budgets = met + missed.length === 0 ? '' : `${met} of ${met + missed.length}`;
  return `| [${title}](#${anchor}) | \`${name}\` | ${budgets} | ${missed.join('; ')} |`;
};

const summaryOf = (texts: readonly string[]): string =>
  ['| section | part | budgets met | not met |', '|---|---|---|---|', ...texts.map(summaryRow)].join('\n');

/** `order`: names of all parts as they shall stand. What other commands measured stays behind them. */
export const merged = (before: string, sections: readonly Section[], order: readonly string[]): string => {
  const kept = (name: string): string | undefined => {
    const from = before.indexOf(begin(name));
    const to = before.indexOf(end(name));
    return from < 0 || to < from ? undefined : before.slice(from, to + end(name).length);
  };
  const texts = order.flatMap((name) => {
    const fresh = sections.find((s) => s.name === name);
    const text = fresh === undefined ? kept(name) : sectionText(fresh);
    return text === undefined ? [] : [text];
  });
  const others = [...before.matchAll(/^<!-- ([^/ ]+) -->$/gm)]
    .map(([, name = '']) => name)
    .filter((name) => !order.includes(name));
  const all = [...texts, ...others.flatMap((name) => kept(name) ?? [])];
  return `${[head, '', summaryOf(all), '', ...all].join('\n')}\n`;
};

export const writeReport = (file: string, sections: readonly Section[], order: readonly string[]): void => {
  const before = existsSync(file) ? readFileSync(file, 'utf8') : '';
  writeFileSync(file, merged(before, sections, order));
};
