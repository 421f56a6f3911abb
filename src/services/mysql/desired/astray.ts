/**
 * A replica that was moved within an epoch. Orchestrator moves replicas under a successor before the record says so, and
 * when that successor never claims, they stay there: under a server that is not the writer.
 */
import { isDeepStrictEqual } from 'node:util';
import { isRunning, unsettled } from '../../../failover/role/evidence.ts';
import type { ArbiterView, SeenRecovery } from '../../../model/arbiter.ts';
import type { JsonObject } from '../../../model/json.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { ReplicationState } from '../observed.ts';
import { noteKeys } from './role-input.ts';
import type { FollowInput } from './turn.ts';

/**
 * Longer than a failover takes from the move of a replica to the record of it: some seconds until its recovery is listed,
 * the claim, and a fence wait of at most 12 s (the lease rule in docs/roles.md). ms.
 */
const astrayMs = 30_000;

const namesAnother = ({ kind, successful, successor }: SeenRecovery, writer: string): boolean =>
  kind !== 'intermediate' && successful && successor !== undefined && successor.host !== writer;

/** Why it may be a takeover that moved the replica; undefined when none runs and none waits for its claim. */
export const takeover = (
  follow: FollowInput,
  arbiter: Reading<ArbiterView> | undefined,
): string | undefined => {
  // Where nothing recovers, only a person moves a replica.
  if (arbiter === undefined) return undefined;
  if (arbiter.kind === 'unknown') return `whether a recovery runs is not known: ${arbiter.because}`;
  const record = lastKnown(follow.facts.roles)?.value;
  const recoveries = record === undefined ? [] : unsettled(record, arbiter.value);
  const running = recoveries.find(isRunning);
  if (running !== undefined) return `recovery ${running.uid} runs`;
  const open = recoveries.find((r) => !r.acknowledged && namesAnother(r, follow.decision.address));
  return open && `recovery ${open.uid} names ${open.successor?.host}, which has not claimed an epoch`;
};

/**
 * A takeover stops both threads of its successor, a person either; a receiver that stands with an error beside a running
 * applier was stopped by nobody. Its source lacks what it has: a takeover that gave up had put it below a server that
 * was behind.
 */
const isTurnedAway = ({ io, sql, error }: ReplicationState): boolean =>
  io === 'stopped' && sql === 'running' && error !== '';

const standsStill = (replication: ReplicationState): boolean =>
  (replication.io === 'stopped' || replication.sql === 'stopped') && !isTurnedAway(replication);

export type Astray =
  /** Replication stands still: a takeover stops it, and so does a person. */
  | { readonly kind: 'stopped' }
  | { readonly kind: 'takeover'; readonly because: string }
  /** `note`: what is to be noted when it is seen first. */
  | { readonly kind: 'waits'; readonly ms: number; readonly note?: JsonObject }
  | { readonly kind: 'move'; readonly because: string };

/** Of a server that followed the writer in this epoch, and now follows another one, or nobody. */
export const astrayOf = (follow: FollowInput): Astray => {
  const { facts, input, decision, present } = follow;
  const { replication } = present.server;
  if (replication !== undefined && standsStill(replication)) return { kind: 'stopped' };
  const because = takeover(follow, present.role.arbiter);
  if (because !== undefined) return { kind: 'takeover', because };
  const now = facts.at.mono;
  const source = replication === undefined ? 'nobody' : `${replication.host}:${replication.port}`;
  const place = { epoch: decision.epoch, source, boot: facts.host.bootId };
  const { since, ...noted } = facts.state.notes[noteKeys.astray(input.service)] ?? {};
  if (typeof since !== 'number' || !isDeepStrictEqual(noted, place)) {
    return { kind: 'waits', ms: astrayMs, note: { ...place, since: now } };
  }
  if (now - since < astrayMs) return { kind: 'waits', ms: since + astrayMs - now };
  const writer = decision.writer.instance;
  const seconds = Math.round((now - since) / 1_000);
  return {
    kind: 'move',
    because: `epoch ${decision.epoch} is still ${writer}'s, no takeover runs, and this server has followed ${source} for ${seconds} s`,
  };
};
