/** One step of a server of the model: it takes a commit, receives and acknowledges its source's, and applies. */
import { isShut } from '../gate.ts';
import { isServing } from '../host.ts';
import { logOf, type Member, stopReceiver } from './database.ts';
import type { CommitWorld } from './world.ts';

const clients = 3;

/** Answers the clients whose commits have enough acknowledgements, or need none any more. */
export const release = (world: CommitWorld, { server, db }: Member): void => {
  const done = db.waiting.filter(({ ackedBy }) => ackedBy.size >= (db.waits?.acks ?? 0));
  db.waiting = db.waiting.filter((commit) => !done.includes(commit));
  for (const commit of done) {
    server.executed.add(commit.row);
    world.books.acknowledge(commit);
  }
};

export const commit = (world: CommitWorld, member: Member, log?: (row: string) => void): void => {
  const { server, db } = member;
  if (!isServing(member) || db.waiting.length >= clients || !world.chance.happens(world.load)) return;
  const row = `${member.id}:${world.now / 200}`;
  log?.(row);
  if (db.dialect === 'mariadb') server.executed.add(row);
  db.waiting.push({ row, epoch: db.epoch, ackedBy: new Set() });
  release(world, member);
};

/** MariaDB refuses a replica that is ahead of it. */
const connect = (member: Member, source: Member): void => {
  const { server, db } = member;
  db.failed =
    db.dialect === 'mariadb' && [...server.executed].some((row) => !source.server.executed.has(row));
  if (db.failed) stopReceiver(member);
  else db.connection = { acknowledges: db.acknowledges };
};

export const receive = (world: CommitWorld, member: Member): void => {
  const { server, db } = member;
  const source = world.sourceOf(member);
  const isLockedOut =
    db.connection === undefined &&
    source !== undefined &&
    (source.db.locked.includes(member.index) || isShut(world, source));
  if (source === undefined || !server.replicates || isLockedOut) {
    db.connection = undefined;
    db.failed ||= server.replicates;
    return;
  }
  if (db.connection === undefined) connect(member, source);
  if (db.connection === undefined || world.now < db.starvedUntil || !world.chance.happens(member.receives))
    return;
  for (const row of logOf(source)) {
    if (!server.executed.has(row) && !server.received.includes(row)) server.received.push(row);
  }
  if (!db.connection.acknowledges) return;
  for (const { ackedBy } of source.db.waiting) ackedBy.add(member.index);
  release(world, source);
};

export const apply = (world: CommitWorld, member: Member): void => {
  const { server, db } = member;
  db.lagSeconds = world.now < db.lockedUntil ? db.lagSeconds + 0.2 : 0;
  if (!db.applies || world.now < db.lockedUntil || !world.chance.happens(member.applies)) return;
  for (const row of server.received) server.executed.add(row);
  server.received = [];
};
