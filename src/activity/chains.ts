/** Orders sessions that block each other into trees, each with the session at its root first. Pure. */
import { oldestFirst, type Session, waitsForLock } from './sessions.ts';

export interface Link {
  readonly session: Session;
  /** How many wait for it, directly or not. */
  blocks: number;
  /** Those that wait for it directly, the ones that block most first. */
  readonly waiters: Link[];
}

const mostBlockingFirst = (a: Link, b: Link): number =>
  b.blocks - a.blocks || oldestFirst(a.session, b.session);

/** Of several blockers, the one that stands nearest to the root: it waits for nothing itself, or is the oldest. */
const parentOf = ({ blockedBy }: Session, links: ReadonlyMap<string, Link>): Link | undefined =>
  blockedBy
    .flatMap((id) => links.get(id) ?? [])
    .toSorted(
      (a, b) =>
        Number(waitsForLock(a.session)) - Number(waitsForLock(b.session)) ||
        oldestFirst(a.session, b.session),
    )[0];

/** A circle is a deadlock, which the server will soon end. It is cut where it closes. */
const cutCircles = (parents: Map<Link, Link>): void => {
  const walks = new Map<Link, Link>();
  for (const start of [...parents.keys()]) {
    let link: Link | undefined = start;
    while (link !== undefined && !walks.has(link)) {
      walks.set(link, start);
      link = parents.get(link);
    }
    if (link !== undefined && walks.get(link) === start) parents.delete(link);
  }
};

/** Each session is in one chain at most. One that waits for nobody known is a chain by itself. */
export const chainsOf = (sessions: readonly Session[]): readonly Link[] => {
  const links = new Map(sessions.map((session) => [session.id, { session, blocks: 0, waiters: [] } as Link]));
  const parents = new Map<Link, Link>();
  for (const link of links.values()) {
    const parent = parentOf(link.session, links);
    if (parent !== undefined) parents.set(link, parent);
  }
  cutCircles(parents);
  for (const [link, parent] of parents) parent.waiters.push(link);
  const roots = [...links.values()].filter(
    (link) => !parents.has(link) && (link.waiters.length > 0 || waitsForLock(link.session)),
  );
  // No recursion: a chain may be thousands long.
  const downwards = [...roots];
  for (const link of downwards) for (const waiter of link.waiters) downwards.push(waiter);
  for (const link of downwards.toReversed()) {
    link.waiters.sort(mostBlockingFirst);
    const parent = parents.get(link);
    if (parent !== undefined) parent.blocks += link.blocks + 1;
  }
  return roots.toSorted(mostBlockingFirst);
};
