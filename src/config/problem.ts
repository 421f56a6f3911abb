/** Problems in a configuration, each with its position, and the error that reports them all at once. */
import { counted } from '../lib/style.ts';
import type { Origin } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';

export interface Problem {
  /** Absent only when no file can be blamed. */
  readonly at?: Origin;
  /** Shown path of the value: `cluster.expected`; empty for the file as a whole. */
  readonly subject: string;
  readonly message: string;
}

export const showOrigin = (origin: Origin): string => `${origin.file}:${origin.line}:${origin.column}`;

/** One line: `agent.yaml:4:3: cluster.expcted: unknown key`. */
export const showProblem = (problem: Problem): string =>
  [
    ...(problem.at === undefined ? [] : [showOrigin(problem.at)]),
    ...(problem.subject === '' ? [] : [problem.subject]),
    problem.message,
  ].join(': ');

const place = (p: Problem): readonly [string, number, number] => [
  p.at?.file ?? '',
  p.at?.line ?? 0,
  p.at?.column ?? 0,
];

/** Sorts by file, line and column, and removes duplicates. */
export const sortProblems = (problems: readonly Problem[]): readonly Problem[] => {
  const once = new Map(problems.map((p) => [showProblem(p), p]));
  return [...once.values()].sort((a, b) => {
    const [fa, la, ca] = place(a);
    const [fb, lb, cb] = place(b);
    return fa === fb ? la - lb || ca - cb : fa < fb ? -1 : 1;
  });
};

/** Exit code 78. The message lists every problem, one a line. */
export class ConfigProblems extends OperatorError {
  readonly problems: readonly Problem[];

  constructor(
    path: string,
    problems: readonly Problem[],
    remedy = 'correct the lines named above; "agent config schema" describes every key',
    kind = 'configuration',
  ) {
    const sorted = sortProblems(problems);
    const heading = `${kind} ${path}: ${counted(sorted.length, 'problem')}`;
    super('config', [heading, ...sorted.map((p) => `  ${showProblem(p)}`)].join('\n'), remedy);
    this.name = 'ConfigProblems';
    this.problems = sorted;
  }
}
