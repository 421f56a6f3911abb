/** The loop of the unit that follows a source. It tells the agent what it sees by a file. */
import type { BackupOptions } from '../../backup/backups.ts';
import { replaceFile } from '../../host/files/atomic.ts';
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import { again, poll, repeat } from '../../lib/poll.ts';
import { OperatorError } from '../../model/errors.ts';
import { type FollowStatus, statusPath } from '../../services/postgresql/source/names.ts';
import { tryLock } from './closure.ts';
import { begin, type Positions, standingOf, statusOf, survey } from './follow.ts';
import { type Opened, openMove, reachSource } from './open.ts';
import { onServer } from './side.ts';

type Status = Omit<FollowStatus, 'at'>;

/** In ms. A large schema is read less often. The configuration and the secret are read again after `reopen`. */
const pace = { least: 3_000, most: 15_000, pass: 120_000, reopen: 60_000 };

const detached = { because: 'this cluster is detached from its source', remedy: 'form it anew' };

export const runFollow = async (options: BackupOptions, log: (line: string) => void): Promise<void> => {
  const { signal } = options;
  const positions: Positions = [];
  let status: Status = { direction: 'in', doing: 'it asks the source', problems: [] };
  let opened: (Opened & { readonly at: number }) | undefined;
  let restMs = 0;
  let firstSeen: { readonly bytes: number; readonly at: number } | undefined;
  const doing = (line: string): void => {
    log(line);
    status = { ...status, doing: line };
  };

  const pass = async ({ moves }: Opened, own: PostgresSession): Promise<Status> => {
    // A cutover has the lock.
    if ((await own.value('SELECT pg_is_in_recovery()')) || !(await tryLock(own))) return status;
    const all = await moves(own, { signal, doing, accepted: [] });
    const standing = await standingOf(all[0].id, own);
    const direction = standing === 'left' ? 'back' : 'in';
    if (direction !== status.direction) positions.length = 0;
    status = { ...status, direction };
    if (standing === 'unrelated') return { direction: 'none', problems: [] };
    if (standing === 'detached') return { direction, problems: [detached] };
    const move = await reachSource(all);
    const asked = performance.now();
    const problems = standing === 'new' || standing === 'filling' ? await begin(move, own) : [];
    restMs = 3 * (performance.now() - asked);
    if (problems.length > 0) return { direction, host: move.source.name, problems };
    const began = performance.now();
    const found = await withDeadline({ signal, deadlineMs: pace.pass }, (limited) =>
      survey({ ...move, signal: limited }, own),
    );
    restMs = Math.min(pace.most, 3 * (performance.now() - began));
    firstSeen = found.copied && (firstSeen ?? { bytes: found.copied.bytes, at: began });
    const copyStart = firstSeen && { bytes: firstSeen.bytes, agoMs: began - firstSeen.at };
    return statusOf(move, found, positions, Date.now(), copyStart);
  };

  const reopen = async (): Promise<Opened> => {
    if (opened !== undefined && performance.now() - opened.at < pace.reopen) return opened;
    // While AWS is away, the last secret serves.
    const now = await openMove(options).catch((error: unknown) => {
      if (opened === undefined) throw error;
      return opened;
    });
    opened = { ...now, at: performance.now() };
    return opened;
  };

  const following = poll({ everyMs: () => Math.max(pace.least, restMs), signal }, async () => {
    const known = new Set(status.problems.map(({ because }) => because));
    try {
      const now = await reopen();
      status = await onServer(options, now.own, (own) => pass(now, own));
    } catch (error) {
      restMs = 0;
      const { direction, host, seenAt } = status;
      status = {
        direction,
        host,
        seenAt,
        problems: [
          {
            because: messageOf(error),
            remedy: error instanceof OperatorError ? error.remedy : 'it is tried again',
          },
        ],
      };
    }
    for (const { because, remedy } of status.problems) if (!known.has(because)) log(`${because}: ${remedy}`);
    return again;
  });
  const telling = repeat({ everyMs: 1_000, signal }, () =>
    replaceFile(statusPath, JSON.stringify({ ...status, at: Date.now() }), { mode: 0o600, uid: 0, gid: 0 }),
  );
  await Promise.race([telling, following.catch(() => undefined)]);
};
