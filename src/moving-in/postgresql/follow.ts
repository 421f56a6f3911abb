/** One pass of the unit that follows a source. It runs on the primary, outside the agent, so that a slow source delays no failover. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import type { Objection } from '../../model/switchover.ts';
import { earlier } from '../../services/postgresql/cluster/position.ts';
import type { FollowStatus } from '../../services/postgresql/source/names.ts';
import { isAccepted } from '../accept.ts';
import type { Difference } from '../report.ts';
import { atOnce, beginClosure, type Closure, readAccess, readClosure } from './closure.ts';
import { serverDifferences } from './compare.ts';
import { fill } from './fill.ts';
import { flushedOn } from './link.ts';
import { preflight } from './preflight.ts';
import { type Copied, type CopyStart, copiedText, measureCopy } from './progress.ts';
import { type Direction, type Move, onServer, refusalOf, wayBackRole, withPair } from './side.ts';
import { findDirection, keepLink, type LinkState } from './upkeep.ts';

/** `new`: it has no role of an application yet. `left`: it is writable, and its former source follows it. */
export type Standing = 'new' | Closure['phase'] | 'left' | 'unrelated';

export const standingOf = async (id: string, own: PostgresSession): Promise<Standing> => {
  const closure = await readClosure(own);
  if (closure?.move === id) return closure.phase;
  if (await own.value(`SELECT to_regrole('${wayBackRole}')`)) return 'left';
  return (await own.value("SELECT true FROM pg_roles WHERE rolname !~ '^(postgres$|pg_|hostkeel_)'"))
    ? 'unrelated'
    : 'new';
};

/** Returns why the copy cannot begin. `own` has the lock. */
export const begin = (move: Move, own: PostgresSession): Promise<readonly Objection[]> =>
  onServer(move, move.source, async (source) => {
    let closure = await readClosure(own);
    if (closure === undefined) {
      const closed = await readClosure(source);
      if (closed)
        return [
          {
            because: `${move.source.name} is closed, and follows ${closed.follows}`,
            remedy: 'name that one in source.hosts',
          },
        ];
      const { databases, objections } = await preflight(move, source, own);
      if (objections.length > 0) return objections;
      closure = {
        v: 1,
        move: move.id,
        phase: 'filling',
        follows: move.source.name,
        access: await readAccess(source, databases),
        tookStock: true,
      };
      await atOnce(own, beginClosure(closure));
    }
    await fill(move, source, own, closure);
    return [];
  });

export interface Survey extends LinkState {
  readonly direction: Direction;
  /** The publisher's position at the start. */
  readonly flushed: bigint;
  /** While this cluster copies tables. */
  readonly copied?: Copied | undefined;
}

/** Undefined if the source does not tell, as while a migration has locked a table. */
const measureAll = async (
  move: Move,
  direction: Direction,
  copying: readonly string[],
): Promise<Copied | undefined> => {
  let sum = { bytes: 0, total: 0 };
  for (const database of direction.databases) {
    const measuring = withPair(move, direction, database, (pair) => measureCopy(move, pair, copying));
    if ((await refusalOf(measuring)) !== undefined) return undefined;
    const { bytes, total } = await measuring;
    sum = { bytes: sum.bytes + bytes, total: sum.total + total };
  }
  return sum;
};

/** Keeps all links, and sums their states up. `own` has the lock. */
export const survey = (move: Move, own: PostgresSession): Promise<Survey> =>
  onServer(move, move.source, async (source) => {
    const direction = await findDirection(move, own, source);
    const [from, to] = direction.to === move.own ? [source, own] : [own, source];
    const flushed = await flushedOn(from);
    const links: LinkState[] = [];
    for (const database of direction.databases)
      links.push(await withPair(move, direction, database, (pair) => keepLink(move, direction, pair)));
    const copying = links.flatMap((link) => link.copying);
    return {
      direction,
      flushed,
      copied:
        copying.length > 0 && direction.to === move.own
          ? await measureAll(move, direction, copying)
          : undefined,
      stopped: links.flatMap(({ stopped }) => stopped),
      differences: [
        ...links.flatMap(({ differences }) => differences),
        ...(await serverDifferences(move, direction, { database: 'postgres', from, to })),
      ],
      tables: links.reduce((sum, { tables }) => sum + tables, 0),
      copying,
      confirmed: links.map(({ confirmed }) => confirmed).reduce(earlier, flushed),
    };
  });

export const copyingText = ({ tables, copying, copied }: Survey, start?: CopyStart): string =>
  `it has copied ${tables - copying.length} of ${tables} tables${copied ? ` (${copiedText(copied, start)})` : ''}; next: ${copying.slice(0, 3).join(', ')}`;

/** When the publisher was at each position that is not confirmed yet. */
export type Positions = { readonly at: number; readonly flushed: bigint }[];

export const statusOf = (
  move: Move,
  found: Survey,
  positions: Positions,
  now: number,
  copyStart?: CopyStart,
): Omit<FollowStatus, 'at'> => {
  const { direction, stopped, differences, copying, confirmed, flushed } = found;
  positions.push({ at: now, flushed });
  while (positions[0] !== undefined && positions[0].flushed <= confirmed) positions.shift();
  const changed = ({ name, because }: Difference): Objection => ({
    because: `${name}: ${because}`,
    remedy: `make the same change on ${direction.to.name}, after BEGIN READ WRITE and SET ROLE to its owner; or name it in source.accept`,
  });
  return {
    direction: direction.to === move.own ? 'in' : 'back',
    host: move.source.name,
    seenAt: now,
    ...(copying.length > 0 && { doing: copyingText(found, copyStart) }),
    ...(stopped.length + copying.length === 0 && {
      lagSeconds: Math.floor((now - (positions[0]?.at ?? now)) / 1_000),
    }),
    problems: [...differences.filter((one) => !isAccepted(one, move.accepted)).map(changed), ...stopped],
  };
};
