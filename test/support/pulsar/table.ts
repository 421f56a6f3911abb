/** The truth tables of docs/internals/pulsar-checks.md. HOSTKEEL_GOLDEN=write writes them again. Read them before you commit. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Verdict } from '../../../src/model/verdict.ts';

/** By check: outcome and what was found. */
export type Said = { readonly [check: string]: string };

export const saidBy = (verdicts: readonly Verdict[]): Said =>
  Object.fromEntries(verdicts.map((v) => [v.check, `${v.outcome}: ${v.found}`]));

export interface Row {
  /** What was done to the server that is asked. */
  readonly forced: string;
  /** What weaker questions are told, in the order of the table's columns. */
  readonly weaker: readonly string[];
  readonly said: Said;
}

export interface Table {
  readonly name: string;
  readonly about: string;
  readonly weaker: readonly string[];
  readonly checks: readonly string[];
}

const page = join(import.meta.dirname, '../../../docs/internals/pulsar-checks.md');

/** Numbers of elections, of servers and of bookies differ from run to run. */
const cell = (said: string | undefined): string =>
  (said ?? '')
    .replace(/, epoch \d+$/, '')
    .replace(/^pass: \d+ % full$/, 'pass')
    .replace(/server \d$/, 'itself')
    .replace(/^pass: bookie-\w+/, 'pass: itself')
    .replace(/bookie-\w+/, 'another');

const tableOf = ({ about, weaker, checks }: Table, rows: readonly Row[]): string => {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  const head = [about, ...weaker, ...checks];
  const body = rows.map((row) => line([row.forced, ...row.weaker, ...checks.map((c) => cell(row.said[c]))]));
  return [line(head), line(head.map(() => '---')), ...body].join('\n');
};

const placeOf = ({ name }: Table): RegExp =>
  new RegExp(`(<!-- truth of ${name}: [^\\n]*-->\\n)[\\s\\S]*?(<!-- /truth -->)`);

/** Fails where the page says something else than the servers did. */
export const expectTable = (table: Table, rows: readonly Row[]): void => {
  const place = placeOf(table);
  const text = readFileSync(page, 'utf8');
  expect(text).toMatch(place);
  const wanted = text.replace(
    place,
    (_, begin: string, end: string) => `${begin}\n${tableOf(table, rows)}\n\n${end}`,
  );
  if (process.env['HOSTKEEL_GOLDEN'] === 'write') writeFileSync(page, wanted);
  expect(readFileSync(page, 'utf8')).toBe(wanted);
};
