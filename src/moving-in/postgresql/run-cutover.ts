/** `agent cutover` on the primary of a logical standby: chooses the job by the cluster's standing. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { OperatorError, ProviderError } from '../../model/errors.ts';
import { forgetComparison, saveComparison, savedComparison } from '../comparison.ts';
import { type CutoverOptions, requirePrimary } from '../options.ts';
import type { CutoverReport } from '../report.ts';
import { detach } from './detach.ts';
import { type Standing, standingOf } from './follow.ts';
import { type ComparedRows, check, cutOver, giveUpSource, type Outcome } from './jobs.ts';
import { openMove, reachSource } from './open.ts';
import { preflight } from './preflight.ts';
import { type Move, onServer } from './side.ts';
import { endHandOver, lock } from './upkeep.ts';

type Moves = readonly [Move, ...Move[]];

const refusal = (because: string, remedy: string): Outcome => ({
  result: 'refused',
  reasons: [{ because, remedy }],
});

const unlessGone = (moves: Moves): Promise<Move | undefined> =>
  reachSource(moves).catch((error: unknown) => {
    if (error instanceof ProviderError && error.fault === 'unreachable') return undefined;
    throw error;
  });

const detachJob = async (
  { goes, doing }: CutoverOptions,
  moves: Moves,
  own: PostgresSession,
): Promise<Outcome> => {
  const move = await unlessGone(moves);
  if (move === undefined)
    doing('the source does not answer: if it comes back, run this again, or a slot may fill its disk');
  if (!goes) return { result: 'planned' };
  if (move !== undefined)
    await onServer(move, move.admin, async (admin) => {
      await lock(move, admin);
      await endHandOver(move, own, admin);
    });
  await detach(move ?? moves[0], own, move !== undefined);
  return { result: 'done' };
};

/** For a cluster that has no link to its source. */
const unlinked = async (
  { action }: CutoverOptions,
  moves: Moves,
  own: PostgresSession,
  standing: Standing,
): Promise<Outcome> => {
  if (standing === 'unrelated' && action === 'cutover') return { result: 'unchanged' };
  if (standing === 'unrelated' || standing === 'detached')
    return refusal(
      'neither this cluster nor its source follows the other',
      'only a new cluster can begin to follow a source',
    );
  const move = await reachSource(moves);
  const reasons =
    standing === 'new'
      ? (await onServer(move, move.source, (source) => preflight(move, source, own))).objections
      : [];
  return reasons.length > 0
    ? { result: 'refused', reasons }
    : refusal('the first copy is not over', 'agent status');
};

const run = async (options: CutoverOptions, moves: Moves, own: PostgresSession): Promise<Outcome> => {
  const { action, goes, isGone, overview } = options;
  if (action === 'detach') return detachJob(options, moves, own);
  const standing = await standingOf(moves[0].id, own);
  if (!['following', 'handing-over', 'left'].includes(standing))
    return unlinked(options, moves, own, standing);
  if (isGone)
    return (await unlessGone(moves))
      ? refusal('the source answers', 'run agent cutover without --source-gone')
      : giveUpSource(moves[0], own, goes, overview.source?.seenAt);
  const move = await reachSource(moves);
  if (action !== 'check') {
    const saved: Partial<ComparedRows> | undefined = await savedComparison(options);
    // Without its columns, nobody can tell whether a comparison still holds.
    const rows = saved?.columns && (saved as ComparedRows);
    return cutOver(move, own, action === 'cutover' ? 'own' : 'source', { ...options, rows });
  }
  const { rows, ...outcome } = await check(move, own);
  if (rows !== undefined) await saveComparison(options, rows);
  return outcome;
};

export const runCutover = async (options: CutoverOptions): Promise<CutoverReport> => {
  const { action, overview, signal, doing, accepts } = options;
  requirePrimary(overview);
  const opened = await openMove(options);
  const outcome = await onServer(options, opened.own, async (own) => {
    requirePrimary(overview, !(await own.value('SELECT pg_is_in_recovery()')));
    if (overview.durability?.commitsWait)
      return refusal("this cluster's commits wait for a replica", 'agent status');
    await lock(options, own);
    return run(options, await opened.moves(own, { signal, doing, accepted: accepts }), own).catch(
      (error: unknown) => {
        if (error instanceof OperatorError && error.exit === 'refused')
          return refusal(error.message, error.remedy);
        throw error;
      },
    );
  });
  if (action !== 'check' && outcome.result === 'done') await forgetComparison(options);
  return { schema: 'hostkeel/cutover/1', action, replication: 'logical', ...outcome };
};
