/**
 * A takeover by Orchestrator lets the old writer follow its successor without a word on how often to try again, and the server's
 * own is a minute, or ten times at most: so long it would be away after each loss of its connection. That changes only while
 * replication stands, and a start deletes what was not applied by then (the opening rule in docs/roles.md): so the receiver
 * is stopped first, and the rest applied.
 */
import { lastKnown } from '../../../model/reading.ts';
import { takeover } from './astray.ts';
import { errantNow } from './errant.ts';
import { noteKeys } from './role-input.ts';
import { isWriterOpen } from './stranded.ts';
import type { FollowInput } from './turn.ts';

const isSlow = ({ present, facts }: FollowInput): boolean => {
  const { replication } = present.server;
  if (replication === undefined || replication.persistent || replication.sql !== 'running') return false;
  const { io, error, lagSeconds, user } = replication;
  const account = lastKnown(facts.secrets)?.value.credentials['replication']?.username;
  const hasGivenUp = io === 'stopped' && error !== '';
  // While it applies the rest it receives nothing: that must be short.
  const isClose = io === 'running' && lagSeconds !== undefined && lagSeconds <= 1;
  return user === account && (hasGivenUp || isClose);
};

/** Why replication is to be set up anew; undefined where it is not. */
export const slowToReturn = (follow: FollowInput): string | undefined => {
  const { input, facts, present, decision } = follow;
  // Only the note tells that nobody else stopped it.
  const begun = facts.state.notes[noteKeys.renewal(input.service)]?.['epoch'] === decision.epoch;
  const isBegun = begun && present.server.replication?.io === 'stopped';
  if (!isBegun && (!isSlow(follow) || errantNow(follow).length > 0)) return undefined;
  if (!isWriterOpen(follow) || takeover(follow, present.role.arbiter) !== undefined) return undefined;
  return `it would not be back at once whenever ${decision.address} is`;
};
