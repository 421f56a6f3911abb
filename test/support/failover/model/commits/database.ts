/** A server of the model as far as commits go: those that wait, its two threads of replication, and its relay log. */

import type { Hold } from '../../../../../src/protocol/arbiter/hold.ts';
import type { UnfitSince } from '../../../../../src/protocol/durability/in-sync/decide.ts';
import type { DrainNote, WitnessNote } from '../../../../../src/protocol/durability/testimony.ts';
import type { InSyncSet } from '../../../../../src/protocol/terms/in-sync-set.ts';
import type { Host } from '../host.ts';

export type Dialect = 'mariadb' | 'mysql' | 'postgresql';

/** It is in the binary log, and its client has no answer yet. */
export interface Commit {
  readonly row: string;
  /** The epoch that the server served; undefined if Orchestrator made it writable and the record does not name it yet. */
  readonly epoch: number | undefined;
  readonly ackedBy: Set<number>;
}

/** What its agent keeps on disk. */
export interface DiskNotes {
  witness?: WitnessNote | undefined;
  drain?: DrainNote | undefined;
  fenced?: { readonly fenced: number; readonly fencedWith?: string } | undefined;
  following?: number;
  /** It was the primary, and has not replicated since. */
  unattached?: boolean;
  /** True ms. */
  astraySince?: number | undefined;
  inSync?: InSyncSet | undefined;
  unfit?: { readonly start: string; readonly since: UnfitSince };
}

/** `server.replicates` is the receiver, and `server.received` the relay log. */
export interface Database {
  readonly dialect: Dialect;
  epoch: number | undefined;
  /** The source's side of semi-sync. The fall-back of `semi-sync` is not modelled. */
  waits: { readonly acks: number; readonly forever: boolean } | undefined;
  waiting: Commit[];
  /** The replica's side, which takes effect at the next connection. */
  acknowledges: boolean;
  connection: { readonly acknowledges: boolean } | undefined;
  /** The receiver's last error: it did not reach its source, or was refused. */
  failed: boolean;
  applies: boolean;
  /** Counters of which the marks of its relay log are made. */
  commands: number;
  applier: number;
  boot: number;
  /** True ms: until when a lock holds its applier, and until when nothing reaches its receiver. */
  lockedUntil: number;
  starvedUntil: number;
  /** For how long a lock has held its applier. */
  lagSeconds: number;
  /** The hosts that cannot log in to it. A restart changes nothing. */
  locked: readonly number[];
  notes: DiskNotes;
  /** The file that the hook reads. A reboot deletes it. */
  hold: readonly (readonly [subject: string, word: Hold])[];
}

export type Member = Host & { readonly db: Database };

export const makeDatabase = (dialect: Dialect): Database => ({
  dialect,
  epoch: undefined,
  waits: undefined,
  waiting: [],
  acknowledges: false,
  connection: undefined,
  failed: false,
  applies: false,
  commands: 0,
  applier: 0,
  boot: 0,
  lockedUntil: 0,
  starvedUntil: 0,
  lagSeconds: 0,
  locked: [],
  notes: {},
  hold: [],
});

/** Its binary log. MySQL does not count a commit as executed while it waits. */
export const logOf = ({ server, db }: Member): ReadonlySet<string> =>
  db.waiting.length === 0
    ? server.executed
    : new Set([...server.executed, ...db.waiting.map(({ row }) => row)]);

/** A row's name begins with that of the host on which a client wrote it. */
export const isMadeBy = ({ id }: Host, row: string): boolean => row.startsWith(`${id}:`);

/** As `marksOf` in src/services/mysql/dialect/semi-sync.ts. */
export const marksOf = ({ server: { start, master }, db }: Member): readonly string[] => {
  if (db.dialect === 'mysql') return [`${db.boot} from ${master}`];
  return [`${start} commands ${db.commands}`, ...(db.applies ? [`${start} applier ${db.applier}`] : [])];
};

export const stopReceiver = ({ server, db }: Member): void => {
  server.replicates = false;
  db.connection = undefined;
};

export const stopReplication = (member: Member): void => {
  stopReceiver(member);
  member.db.applies = false;
};

/** As the agent does it, which keeps the relay log. */
export const startApplier = ({ server, db }: Member): void => {
  if (db.applies || server.master === undefined) return;
  db.applies = true;
  db.applier += 1;
  db.commands += 1;
};

/** MariaDB drops its relay log if both threads were stopped. */
export const startReplication = (member: Member): void => {
  const { server, db } = member;
  if (server.master === undefined) return;
  if (db.dialect === 'mariadb' && !server.replicates && !db.applies) server.received = [];
  startApplier(member);
  db.commands += 1;
  db.failed = false;
  server.replicates = true;
};

/** Both drop the relay log. Without a source, replication is reset. */
export const repoint = (member: Member, source: number | undefined): void => {
  const { server, db } = member;
  stopReplication(member);
  server.received = [];
  db.commands += 1;
  server.master = source;
  startReplication(member);
};

/** Commits that waited are in the data now, unacknowledged. Both threads start. */
export const afterStart = (member: Member): void => {
  const { server, db } = member;
  for (const { row } of db.waiting) server.executed.add(row);
  if (db.dialect === 'mariadb') server.received = [];
  Object.assign(db, { epoch: undefined, waits: undefined, waiting: [], connection: undefined });
  Object.assign(db, { acknowledges: false, lockedUntil: 0 });
  startReplication(member);
};

/** Neither server syncs its relay log. */
export const afterPowerLoss = ({ server, db }: Member): void => {
  server.received = [];
  db.boot += 1;
  db.hold = [];
};

/** A server whose commits wait is killed, so that no client gets OK. */
export const disconnect = ({ server, db }: Member): void => {
  if (db.waiting.length > 0) server.up = false;
};
