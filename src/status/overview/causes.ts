/** Finds for each problem the one that causes it, so that a reader gets one line and one remedy for one cause. Pure. */
import type { Problem } from '../../model/overview.ts';
import type { FailingCheck } from '../../model/peer.ts';

/**
 * The kinds of problem that a host can have. `silent`: its agent does not answer.
 * `server`: anything with its database server; `absent`: that server does not answer.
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
  | `${'down' | 'role' | 'errant' | 'stage'} ${string}`;

export type Cause =
  | `${string}: ${ProblemKind}`
  | 'role store'
  | 'cluster pause'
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

/** Keeps the order. A consequence points to its first cause, and takes that one's remedy. */
export const withCauses = (findings: readonly Finding[]): readonly Problem[] =>
  findings.map((finding) => {
    const { severity, instance, because } = finding;
    const root = rootOf(findings, finding);
    return {
      severity,
      ...(instance === undefined ? {} : { instance }),
      because,
      remedy: root.remedy,
      ...(root === finding ? {} : { cause: findings.indexOf(root) }),
    };
  });
