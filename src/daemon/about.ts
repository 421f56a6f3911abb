/** What this agent tells the others for their overview. Names only: a reason may quote data, and anybody may ask a peer. */
import type { LeaseView } from '../model/lease.ts';
import type { About } from '../model/peer.ts';
import type { Instant } from '../model/time.ts';
import type { Board, Snapshot } from './snapshot.ts';

export interface AboutInput {
  readonly hostname: string;
  readonly board: Pick<Board, 'isFailing' | 'refused'> & {
    readonly latest: Pick<Snapshot, 'at' | 'durationMs' | 'outcome' | 'verdicts'> | undefined;
  };
  readonly now: Instant;
  readonly lease: LeaseView | undefined;
  readonly switchesTo: string | undefined;
}

export const aboutOf = ({ hostname, board, now, lease, switchesTo }: AboutInput): About => {
  const { latest } = board;
  return {
    hostname,
    ...(latest && { checkedMs: Math.max(0, Math.round(now.mono - latest.at.mono - latest.durationMs)) }),
    checks: (latest?.verdicts ?? [])
      .filter(({ outcome }) => outcome !== 'pass')
      .map(({ service, check, level, outcome }) => ({ service, check, level, outcome })),
    stages: (latest?.outcome.stages ?? [])
      .filter(({ result, required }) => result === 'failed' || (required && result === 'waiting'))
      .map(({ name, result }) => ({ name, result })),
    ...(board.isFailing ? { failing: true } : {}),
    ...(board.refused === undefined ? {} : { refused: true }),
    ...(lease === undefined || lease.kind === 'none'
      ? {}
      : { lease: lease.kind === 'held' ? 'held' : 'lost' }),
    ...(switchesTo === undefined ? {} : { switchesTo }),
  };
};
