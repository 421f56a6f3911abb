/** Adds a run's findings to what earlier runs have found. What a run could not compare keeps its earlier result. Pure. */

import { someNames } from '../lib/some-names.ts';
import type { ComparisonStatus, Findings, Scope, Stamp } from '../model/comparison.ts';

export interface Run {
  readonly server: string;
  readonly scope: Scope;
  readonly stamp: Stamp;
  readonly endedAt: number;
  readonly findings: Findings;
}

/** The daemon reads the file in each cycle. */
const mostKept = 1_000;

const leftOutBy = ({ failure, uncompared }: Findings): string | undefined => {
  const [first] = uncompared;
  return failure ?? (first && `${someNames(uncompared.map(({ name }) => name))}: ${first.because}`);
};

export const withRun = (stored: ComparisonStatus | undefined, run: Run): ComparisonStatus => {
  const { server, scope, stamp, endedAt, findings } = run;
  const earlier = stored?.server === server ? stored : undefined;
  const hasEnded = findings.failure === undefined;
  const ranThrough = hasEnded && scope === 'all';
  const found = new Set(findings.differences.map(({ name }) => name));
  const uncompared = new Set(findings.uncompared.map(({ name }) => name));
  const kept = (earlier?.differences ?? []).filter(
    ({ name }) => !found.has(name) && (!ranThrough || uncompared.has(name)),
  );
  const differences = [...findings.differences, ...kept].slice(0, mostKept);
  const isWhole = ranThrough && uncompared.size === 0;
  const coversOutside = hasEnded && findings.uncompared.every(({ isTransactional }) => isTransactional);
  const differed = found.size > 0 ? stamp : earlier?.differed;
  const equal = isWhole ? stamp : earlier?.equal;
  const all = isWhole ? stamp : earlier?.all;
  const outsideInnodb = coversOutside ? stamp : earlier?.outsideInnodb;
  const ranThroughAt = ranThrough ? stamp.at : earlier?.ranThroughAt;
  const leftOut = leftOutBy(findings);
  return {
    v: 1,
    server,
    differences,
    ...(differences.length > 0 ? differed && { differed } : equal && { equal }),
    ...(all && { all }),
    ...(outsideInnodb && { outsideInnodb }),
    ...(ranThroughAt !== undefined && { ranThroughAt }),
    last: { startedAt: stamp.at, endedAt, ...(leftOut !== undefined && { leftOut }) },
  };
};
