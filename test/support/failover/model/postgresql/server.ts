/** A PostgreSQL server of the model: its WAL, its timelines and its stream. Like the real one, it knows nothing of tags. */

import type { AgentState } from '../../../../../src/model/state.ts';
import { sourceIn, standbyName } from '../../../../../src/services/postgresql/cluster/connection.ts';
import type { MemberFile, MemberSeen } from '../../../../../src/services/postgresql/cluster/observed.ts';
import { positionAt, showLsn } from '../../../../../src/services/postgresql/cluster/position.ts';
import { noStandby } from '../../../../../src/services/postgresql/cluster/role-settings.ts';
import { addressOf } from '../../../builders/mysql.ts';
import type { Member } from '../commits/database.ts';
import { release } from '../commits/traffic.ts';
import { setOpen } from '../host.ts';
import type { PostgresqlWorld } from './world.ts';

/** It takes one byte. Only a commit has a row. */
interface WalRecord {
  readonly timeline: number;
  readonly row?: string;
}

export interface Postgres {
  /** All of it is on disk. */
  wal: WalRecord[];
  replayed: number;
  histories: Map<number, string>;
  /** The settings of its role: in their file, which a reboot deletes, and as the server has loaded them. */
  roleText: string;
  loaded: string;
  boot: number;
  isUnpromoted: boolean;
  /** systemd starts it again after a crash. Its recovery lasts until then, in true ms. */
  recovery?: { readonly until: number; readonly hasLittleToReplay: boolean } | undefined;
  /** The copy of the control file from a primary's last clean shutdown. It stays until the next one, or a reboot. */
  shutdown?: MemberSeen['shutdown'];
  member: MemberFile;
  order?: MemberFile | undefined;
  notes: AgentState['notes'];
}

export type Node = Member & { readonly pg: Postgres };

export const timelineOf = ({ wal, replayed }: Postgres): number => wal[replayed - 1]?.timeline ?? 1;

export const settingOf = ({ loaded }: Postgres, name: string): string | undefined =>
  loaded
    .split('\n')
    .find((line) => line.startsWith(`${name} = `))
    ?.split("'")[1];

export const standbyNamesOf = (pg: Postgres): string =>
  settingOf(pg, 'synchronous_standby_names') ?? noStandby;

export const replay = ({ pg, server }: Node): void => {
  for (const { row } of pg.wal.slice(pg.replayed)) if (row !== undefined) server.executed.add(row);
  pg.replayed = pg.wal.length;
};

export const append = (node: Node, record: Partial<WalRecord> = {}): void => {
  node.pg.wal.push({ timeline: timelineOf(node.pg), ...record });
  replay(node);
};

export const reload = (world: PostgresqlWorld, node: Node): void => {
  const { pg, server, db } = node;
  pg.loaded = pg.roleText;
  const source = server.open
    ? undefined
    : world.nodes.find(({ id }) => addressOf(id) === sourceIn(pg.loaded));
  if (source?.index !== server.master) db.connection = undefined;
  Object.assign(server, { master: source?.index, replicates: source !== undefined });
  db.waits =
    standbyNamesOf(pg) === ''
      ? undefined
      : { acks: Number(/^ANY (\d)/.exec(standbyNamesOf(pg))?.[1] ?? 1), forever: true };
  release(world, node);
};

/** The new timeline gets the first number of which this server has not heard. */
export const fork = (node: Node): void => {
  const { pg, db } = node;
  replay(node);
  const parent = timelineOf(pg);
  let timeline = parent + 1;
  while (pg.histories.has(timeline)) timeline += 1;
  pg.histories.set(
    timeline,
    `${pg.histories.get(parent) ?? ''}\n${parent}\t${showLsn(BigInt(pg.replayed))}\tpromoted\n`,
  );
  db.connection = undefined;
  append(node, { timeline });
};

const forksIn = (history = ''): string => history.replaceAll(/#.*|\s/g, '');

/** It fetches the history files before it finds out whether it can follow, and then insists on the newest. */
const canFollow = ({ pg }: Node, { pg: source }: Node): boolean => {
  for (const [timeline, text] of source.histories)
    if (timeline > timelineOf(pg) && timeline <= timelineOf(source) && !pg.histories.has(timeline))
      pg.histories.set(timeline, text);
  const newest = Math.max(...pg.histories.keys());
  return (
    forksIn(pg.histories.get(newest)) === forksIn(source.histories.get(newest)) &&
    source.wal[pg.wal.length - 1] === pg.wal.at(-1)
  );
};

/** A receiver starts only once all local WAL is replayed. A standby sends no timeline that it has yet to reach. */
export const stream = (world: PostgresqlWorld, node: Node, share = node.receives): void => {
  const { pg, db } = node;
  const source = world.nodes[world.sourceOf(node)?.index ?? -1];
  if (db.connection === undefined && pg.replayed < pg.wal.length) return;
  db.connection = source && canFollow(node, source) ? { acknowledges: true } : undefined;
  if (!source || !db.connection || world.now < db.starvedUntil || !world.chance.happens(share)) return;
  pg.wal.push(
    ...source.pg.wal.slice(pg.wal.length).filter(({ timeline }) => timeline <= timelineOf(source.pg)),
  );
  if (!standbyNamesOf(source.pg).includes(standbyName(node.id))) return;
  for (const { ackedBy } of source.db.waiting) ackedBy.add(node.index);
  release(world, source);
};

/** A fast shutdown answers no commit that waits. A primary writes a checkpoint, and sends it to the standbys that it reaches. */
export const shutDown = (world: PostgresqlWorld, node: Node, wasPrimary = node.server.open): void => {
  node.db.waiting = [];
  if (wasPrimary) {
    append(node);
    const { pg, server } = node;
    const timeline = timelineOf(pg);
    const end = BigInt(pg.wal.length);
    const position = positionAt(timeline, pg.histories.get(timeline) ?? '', end);
    pg.shutdown = { start: `s${server.start}`, system: '1', timeline, end, position };
  }
  for (const other of world.nodes)
    if (other.powered && other.server.up && other.server.master === node.index) stream(world, other, 1);
  setOpen(node, false, world.now);
  node.server.up = false;
  node.lease = undefined;
};

/** pg_rewind and pg_basebackup both leave the source's WAL and history files. */
export const copy = (node: Node, { pg: source }: Node): void => {
  Object.assign(node.pg, {
    wal: source.wal.slice(0, source.replayed),
    replayed: 0,
    histories: new Map(source.histories),
  });
  node.server.executed = new Set();
  replay(node);
};
