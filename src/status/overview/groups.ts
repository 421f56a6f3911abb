/** Puts consequences under their cause, for the terminal and the page alike. Pure. */
import type { Overview, Problem } from '../../model/overview.ts';

/** A cause, with the worst severity of all that follows from it. */
export interface Group extends Problem {
  readonly consequences?: readonly string[];
}

/** More would hide the next cause. JSON has them all. */
const mostShown = 5;

const shortened = (lines: readonly string[]): readonly string[] =>
  lines.length <= mostShown + 1
    ? lines
    : [...lines.slice(0, mostShown), `and ${lines.length - mostShown} more`];

export const groupsOf = ({ problems, members }: Pick<Overview, 'problems' | 'members'>): readonly Group[] => {
  const byCause = problems.map(({ cause }, index) =>
    cause === undefined || !problems[cause] ? index : cause,
  );
  return [...new Set(byCause)].flatMap((root) => {
    const cause = problems[root];
    const group = problems.filter((_, index) => byCause[index] === root);
    if (cause === undefined) return [];
    const host = `${members.find(({ instance }) => instance === cause.instance)?.name}: `;
    const consequences = group
      .filter((problem) => problem !== cause)
      .map(({ because }) => (because.startsWith(host) ? because.slice(host.length) : because));
    // The problems of one cause come with the worst first.
    return [{ ...cause, severity: (group[0] ?? cause).severity, consequences: shortened(consequences) }];
  });
};
