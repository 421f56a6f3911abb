/**
 * Handles a replica that was repointed within an epoch. Orchestrator moves replicas under a successor before the record
 * names it. If that successor never claims an epoch, they are left replicating from a server that is not the primary.
 */
import { isDeepStrictEqual } from 'node:util';
import type { ArbiterView, SeenRecovery } from '../../../../model/arbiter.ts';
import type { NoteOf } from '../../../../model/note.ts';
import { peerStatus } from '../../../../model/peer.ts';
import { lastKnown, type Reading } from '../../../../model/reading.ts';
import { isRunning, unsettled } from '../../../../protocol/arbiter/recoveries.ts';
import { rulesOutTakeovers } from '../../../../protocol/arbiter/right.ts';
import { isStoreOut } from '../../../../protocol/arbiter/store-outage.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { astrayNote } from '../../notes.ts';
import type { ReplicationState } from '../../observed.ts';
import { notesOf } from '../durability.ts';
import type { ReplicaContext } from './context.ts';

/**
 * The wait before the replica is moved back, in ms. A failover needs less from moving a replica to recording the epoch: some
 * seconds until its recovery is listed, the claim, and a fence wait of at most 12 s (the lease rule in docs/internals/protocol.md).
 */
const moveBackMs = 30_000;
/** The same while the primary's agent reports it writable. A takeover that has the right makes it read-only right after the move. */
const moveBackWhileWritableMs = 8_000;

const namesAnother = ({ kind, successful, successor }: SeenRecovery, primary: string): boolean =>
  kind !== 'intermediate' && successful && successor !== undefined && successor.host !== primary;

/** Where the agents elect, the report of the primary's agent counts for more than Orchestrator's. */
const isServed = ({ facts, input, decision, present }: ReplicaContext): boolean =>
  present.role.election !== undefined &&
  serverReport.fresh(peerStatus(facts, decision.writer.instance), input.service).readOnly === false;

/** No recovery can lead to an epoch then, and a replica follows only a writable primary. */
export const isWithoutStore = ({ present: { role } }: ReplicaContext): boolean =>
  isStoreOut(role, role.self.instance);

/** Why it may be a takeover that moved the replica; undefined when none runs and none waits for its claim. */
export const takeover = (
  follow: ReplicaContext,
  arbiter: Reading<ArbiterView> | undefined,
): string | undefined => {
  // Without an arbiter, only an operator moves a replica.
  if (arbiter === undefined || isWithoutStore(follow)) return undefined;
  if (arbiter.kind === 'unknown')
    return isServed(follow) ? undefined : `whether a recovery runs is not known: ${arbiter.because}`;
  const record = lastKnown(follow.facts.roles)?.value;
  const recoveries = record === undefined ? [] : unsettled(record, arbiter.value);
  const running = recoveries.find(isRunning);
  if (running !== undefined) return `recovery ${running.uid} runs`;
  const open = recoveries.find((r) => !r.acknowledged && namesAnother(r, follow.decision.address));
  return open && `recovery ${open.uid} names ${open.successor?.host}, which has not claimed an epoch`;
};

/**
 * A takeover stops both threads of its successor, and an operator may stop either. But nobody stopped a receiver that has an
 * error while the applier runs. Its source lacks transactions that this server has: an aborted takeover put it under a
 * server that was behind.
 */
const isTurnedAway = ({ io, sql, error }: ReplicationState): boolean =>
  io === 'stopped' && sql === 'running' && error !== '';

const wasStopped = (replication: ReplicationState): boolean =>
  (replication.io === 'stopped' || replication.sql === 'stopped') && !isTurnedAway(replication);

export type Repointed =
  /** Replication is stopped, by a takeover or by an operator. */
  | { readonly kind: 'stopped' }
  | { readonly kind: 'takeover'; readonly because: string }
  /** `note`: what to save when the move is first seen. */
  | { readonly kind: 'waits'; readonly ms: number; readonly note?: NoteOf<typeof astrayNote> }
  | { readonly kind: 'move'; readonly because: string };

/** What to do with a server that replicated from the primary in this epoch, and now has another source or none. */
export const repointedOf = (follow: ReplicaContext): Repointed => {
  const { facts, input, decision, present } = follow;
  const { replication } = present.server;
  const isOwnStop = notesOf(facts, input.service).drain?.resumes === true;
  if (replication !== undefined && wasStopped(replication) && !isOwnStop) return { kind: 'stopped' };
  const isWritable = isServed(follow);
  const source = replication === undefined ? 'nobody' : `${replication.host}:${replication.port}`;
  const primary = decision.writer.instance;
  const record = lastKnown(facts.roles)?.value;
  // The move has dropped its relay log. Until it is back, it is no witness, and a failover could not be proved.
  if (isWritable && record !== undefined && rulesOutTakeovers(present.role, record))
    return { kind: 'move', because: `${primary} is writable, and this server replicates from ${source}` };
  const waitMs = isWritable ? moveBackWhileWritableMs : moveBackMs;
  const because = isWritable ? undefined : takeover(follow, present.role.arbiter);
  if (because !== undefined) return { kind: 'takeover', because };
  const now = facts.at.mono;
  const place = { epoch: decision.epoch, source, boot: facts.host.bootId };
  const { since, ...noted } = astrayNote(input.service).read(facts.state);
  if (since === undefined || !isDeepStrictEqual(noted, place)) {
    return { kind: 'waits', ms: waitMs, note: { ...place, since: now } };
  }
  if (now - since < waitMs) return { kind: 'waits', ms: since + waitMs - now };
  const seconds = Math.round((now - since) / 1_000);
  return {
    kind: 'move',
    because: `epoch ${decision.epoch} is still ${primary}'s, no takeover runs, and this server has replicated from ${source} for ${seconds} s`,
  };
};
