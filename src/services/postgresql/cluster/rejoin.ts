/** Decides what a standby needs before it can follow the primary (the rejoin rule in docs/internals/protocol.md). Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { currentNote, unattachedNote, witnessNote } from '../../common/replication/notes.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import type { MemberFile, ServerState } from './observed.ts';
import { collide, divergence, isFurther, isSameTimeline, showLsn, spansOf, tipOf } from './position.ts';
import type { HolderReport } from './reports.ts';
import { memberOf, serverOf, witnessNoteOf } from './reports.ts';
import { hasCaughtUp, isStray } from './testimony.ts';
export type Obstacle =
  | { readonly kind: 'rewind' | 'copy'; readonly because: string }
  /** It waits for a timeline of which it has only the history file. */
  | { readonly kind: 'dead-end'; readonly because: string }
  /** Only a person may give its data up. */
  | { readonly kind: 'errant'; readonly because: string };

/** Whether every successor since this data last had a role was proved to have all acknowledged commits. */
export const wasHandedOver = (input: Input, facts: BaseFacts, member: MemberFile): boolean => {
  const notes = [
    currentNote(facts, witnessNote(input.service))?.epoch ?? 0,
    currentNote(facts, unattachedNote(input.service))?.epoch ?? 0,
  ];
  const last = Math.max(1, member.fill?.epoch ?? 0, ...notes);
  const since = lastKnown(facts.roles)?.value.opened.filter(({ epoch }) => epoch > last) ?? [];
  return since.length > 0 && since.every(({ handover }) => handover?.kind === 'complete');
};

/** The data comes from a fill, and has had no role since. */
export const isFresh = (input: Input, facts: BaseFacts, member: MemberFile): boolean =>
  member.fill !== undefined &&
  !lastKnown(facts.roles)?.value.writers.some(({ holder }) => holder.server === member.server) &&
  witnessNoteOf(input, facts)?.marks.includes(member.server) !== true;

/** Such data may come from the repository, so its replacement must not. */
export const hasJustCopied = (input: Input, facts: BaseFacts, member: MemberFile): boolean =>
  member.fill?.method === 'copy' && isFresh(input, facts, member);

/** It would take the source's next timeline of that number for the one that it knows, or never leave its own. */
export const deadEndOf = ({ later }: ServerState, source: string): Obstacle | undefined => {
  const next = later.at(-1);
  return next === undefined || spansOf(source)?.some((span) => isSameTimeline(span, next))
    ? undefined
    : { kind: 'dead-end', because: `timeline ${next.timeline} was given up` };
};

/** Undefined if nothing keeps it from streaming. `primary` is writable. */
export const obstacleOf = (
  input: Input,
  facts: BaseFacts,
  { member, server }: { readonly member: MemberFile; readonly server: ServerState },
  primary: HolderReport,
): Obstacle | undefined => {
  if (member.phase === 'blank') return { kind: 'copy', because: 'this server is blank' };
  if (server.system !== primary.system)
    return { kind: 'errant', because: "its data comes from another initdb than the primary's" };
  // It has more of the source, which its primary has yet to receive.
  if (primary.entry.standby && isFurther(server.executed, primary.executed)) return undefined;
  const errant = divergence(server.executed, primary.executed) ?? [];
  if (errant.length > 0) {
    const because = `the primary lacks this server's ${errant.join(', ')}`;
    if (isStray(server.executed, primary.entry))
      return { kind: 'errant', because: `it was promoted by hand, and ${because}` };
    if (isFresh(input, facts, member)) return { kind: 'copy', because };
    if (!wasHandedOver(input, facts, member))
      return { kind: 'errant', because: `${because}, which may hold acknowledged commits` };
    return {
      // pg_rewind needs a checkpoint that a standby's primary cannot make.
      kind: primary.entry.standby || collide(server.executed, primary.executed) ? 'copy' : 'rewind',
      because: `${because}, which no replica has acknowledged`,
    };
  }
  const deadEnd = deadEndOf(server, primary.executed);
  if (deadEnd !== undefined) return deadEnd;
  const needs = tipOf(server.executed)?.end ?? 0n;
  return needs < primary.oldestWal && server.isWaiting
    ? { kind: 'copy', because: `the primary no longer has the WAL from ${showLsn(needs)}` }
    : undefined;
};

/** Where a failover may lack a witness, each must have all that the primary has, also what it got after its claim. */
export const needsPosition = ({ entry }: HolderReport): boolean => (entry.lossless?.acks ?? 1) > 1;

/** Whether the primary itself must be asked: to confirm an obstacle, or for a witness's note. */
export const needsAnswer = (
  input: Input,
  facts: BaseFacts,
  observed: Observed,
  primary: HolderReport,
): boolean => {
  const member = memberOf(observed);
  const server = serverOf(observed);
  const note = witnessNoteOf(input, facts);
  if (member === undefined || server?.readOnly !== true || !primary.admitsReplicas) return false;
  return (
    note?.marks.includes(member.server) !== true ||
    (note.epoch === primary.entry.epoch
      ? note.voters < primary.waitsForList
      : needsPosition(primary) || !hasCaughtUp({ server: member.server, position: server.executed, note })) ||
    obstacleOf(input, facts, { member, server }, primary) !== undefined
  );
};

/** The receiver reports its errors only to the log, so a login of the agent's own has to show them. */
export const isFailingToStream = (observed: Observed, { address, admitsReplicas }: HolderReport): boolean => {
  const server = serverOf(observed);
  return (
    admitsReplicas &&
    memberOf(observed) !== undefined &&
    server?.readOnly === true &&
    server.source === address &&
    !server.streams
  );
};
