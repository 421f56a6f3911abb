/** Finds for each problem the one that causes it, so that a reader gets one line and one remedy for one cause. Pure. */
import type { Problem } from '../../model/overview.ts';
import type { FailingCheck } from '../../model/peer.ts';
import { onlyWaits } from '../../model/remedies.ts';

/**
 * The kinds of problem that a host can have. `silent`: its agent does not answer.
 * `server`: anything with its database server; `absent`: that server does not answer;
 * `full`: it has no connection free; `crowd`: its check `connections` names who holds them.
 * `down`, `role` and `errant` are of a service: it does not run, it does not play its
 * role, it has errant transactions. `stage` is of a stage that has failed.
 */
export type ProblemKind =
  | 'silent'
  | 'agent'
  | 'paused'
  | 'unfenced'
  | 'disk'
  | 'process'
  | 'server'
  | 'absent'
  | 'full'
  | 'crowd'
  | `${'down' | 'role' | 'errant' | 'stage'} ${string}`;

export type Cause =
  | `${string}: ${ProblemKind}`
  | 'role store'
  | 'cluster pause'
  | 'rewind'
  | 'delay'
  | 'security'
  | `fault of ${string}`;

export interface Finding extends Problem {
  /** The check or the stage that reports it. */
  readonly source?: { readonly service: string; readonly check?: FailingCheck; readonly stage?: string };
  /** The stages of its host that would end it, the likeliest first. */
  readonly stages?: readonly string[];
  /** The causes that this problem stands for. */
  readonly is?: readonly Cause[];
  /** The causes that would explain it, the likeliest first. */
  readonly after?: readonly Cause[];
}

export const on = (instances: readonly string[], ...kinds: readonly ProblemKind[]): readonly Cause[] =>
  kinds.flatMap((kind) => instances.map((instance): Cause => `${instance}: ${kind}`));

const rootOf = (all: readonly Finding[], finding: Finding, seen: readonly Finding[] = []): Finding => {
  const path = [...seen, finding];
  const [cause] = (finding.after ?? []).flatMap((name) =>
    all.filter((other) => other.is?.includes(name) === true && !path.includes(other)),
  );
  return cause === undefined ? finding : rootOf(all, cause, path);
};

/** A person's order that keeps the agents from mending anything. */
const isPause = ({ instance, is = [] }: Finding): boolean =>
  is.includes('cluster pause') || is.includes(`${instance}: paused`);

/**
 * The order of the causes, each of which is as bad as the worst that follows from it. Among equals, what a person can end comes before
 * what can only be watched. A pause may be why a failure lasts, so it comes before those too.
 */
const rankOf = (root: Finding, group: readonly Finding[]): number => {
  const has = (severity: Problem['severity']): boolean => group.some((one) => one.severity === severity);
  const waits = onlyWaits(root.remedy);
  if (has('fail')) return waits ? 2 : 0;
  if (isPause(root)) return 1;
  if (has('unknown')) return waits ? 5 : 3;
  return waits ? 6 : 4;
};

/** The most useful first; equals keep their order. A consequence points to its first cause, and takes that one's remedy. */
export const withCauses = (findings: readonly Finding[]): readonly Problem[] => {
  const rooted = findings.map((finding) => ({ finding, root: rootOf(findings, finding) }));
  const groupOf = (cause: Finding) =>
    rooted.flatMap(({ finding, root }) => (root === cause ? [finding] : []));
  const ordered = rooted
    .map((one) => ({ ...one, rank: rankOf(one.root, groupOf(one.root)) }))
    .toSorted((a, b) => a.rank - b.rank);
  return ordered.map(({ finding, root }) => {
    const { severity, instance, because } = finding;
    return {
      severity,
      ...(instance === undefined ? {} : { instance }),
      because,
      remedy: root.remedy,
      ...(root === finding ? {} : { cause: ordered.findIndex((other) => other.finding === root) }),
    };
  });
};
