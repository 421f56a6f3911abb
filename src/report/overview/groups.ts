/** Puts consequences under their cause, for the terminal and the page alike. Pure. */
import type { Overview, Problem } from '../../model/overview.ts';

/** A cause, with the worst severity of all that follows from it. */
export interface Group extends Problem {
  readonly consequences?: readonly string[];
}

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
    // Problems come with the worst first.
    return [{ ...cause, severity: (group[0] ?? cause).severity, consequences }];
  });
};
