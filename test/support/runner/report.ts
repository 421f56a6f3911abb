/** What vitest's JSON report says of a suite: its sum, and by name what failed, for whoever reads only the end of the output. */
import { stripVTControlCharacters } from 'node:util';

interface Assertion {
  readonly fullName: string;
  readonly status: string;
  readonly failureMessages?: readonly string[];
  /** What each host said last (last-words.ts). */
  readonly meta?: { readonly hosts?: Readonly<Record<string, readonly string[]>> };
}

/** The part of the report that is read here. */
export interface Report {
  readonly success: boolean;
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
  readonly testResults?: readonly {
    readonly name: string;
    readonly status: string;
    readonly message?: string;
    readonly assertionResults: readonly Assertion[];
  }[];
}

export interface Count {
  readonly passed: number;
  readonly failed: number;
  /** An entry for each test, or file, that failed. */
  readonly failures: readonly string[];
}

const nameOf = (path: string): string => path.replace(/^.*?\/(?=test\/)/, '');

/** Long enough for a reason, short enough for a list. */
const longest = 400;

const firstLine = (text = ''): string =>
  (stripVTControlCharacters(text).trim().split('\n')[0] ?? '').slice(0, longest);

/** A command that has failed prints its progress first, and its error last. */
const lastOfMessage = 3;

const endOf = (message: string): string => {
  const [text = ''] = stripVTControlCharacters(message)
    .trim()
    .split(/^\s+at /m);
  const [, ...further] = text.split('\n').filter((line) => line.trim() !== '');
  return further
    .slice(-lastOfMessage)
    .map((line) => `\n    ${line.trim().slice(0, longest)}`)
    .join('');
};

/** Of each host; the output above has more. */
const lastOfHost = 3;

const hostsIn = ({ meta }: Assertion): string =>
  Object.entries(meta?.hosts ?? {})
    .flatMap(([host, lines]) => lines.slice(-lastOfHost).map((line) => `\n    ${host}: ${line}`))
    .join('');

/** The file and line of the test's own code in a stack. */
const placeIn = (stack: string): string | undefined =>
  /^\s+at .*?\/(test\/(?!support\/)\S+?\.ts:\d+)/m.exec(stack)?.[1];

const failuresOf = ({ testResults = [] }: Report): readonly string[] =>
  testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = nameOf(name);
    const tests = assertionResults.filter((test) => test.status === 'failed');
    if (tests.length === 0 && status === 'failed') return [`${file}: ${firstLine(message)}`];
    return tests.map((test) => {
      const [message = ''] = test.failureMessages ?? [];
      return `${placeIn(message) ?? file}: ${firstLine(message)}${endOf(message)}\n    in: ${test.fullName}${hostsIn(test)}`;
    });
  });

/** One short line of a failure, so that all of them fit into the last screen. */
export const inShort = (failure: string): string =>
  `failed: ${firstLine(failure)
    .replace(/^test\//, '')
    .slice(0, 250)}`;

/** A suite that ran nothing, or skipped something where `strict`, did not pass. */
export const countReport = (report: Report, strict: boolean): Count => {
  const skipped = report.numPendingTests + report.numTodoTests;
  const nothing = report.numPassedTests + report.numFailedTests === 0 ? 1 : 0;
  const broken = !report.success && report.numFailedTests === 0 ? 1 : 0;
  const skips = skipped === 0 ? [] : [`${skipped} skipped${strict ? ', which counts as a failure' : ''}`];
  return {
    passed: report.numPassedTests,
    failed: report.numFailedTests + Math.max(nothing, broken) + (strict ? skipped : 0),
    failures: [...failuresOf(report), ...skips],
  };
};
