/**
 * Restarts a lossless primary that lets no replica in (docs/durability.md): it has no connection left, or hangs on a replica's
 * former one. Each waiting commit keeps its connection until a replica acknowledges, so that state never ends by itself. Killing
 * single connections would not do: MariaDB answers other waiting commits with OK then. Pure.
 */

import type { Facts } from '../../../../model/facts.ts';
import type { NoteOf } from '../../../../model/note.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Want } from '../../../../model/want.ts';
import { activationOf, highestClaim, sameHolder } from '../../../../protocol/record/epochs.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { command, note } from '../../desired/steps.ts';
import { dialects } from '../../dialect/index.ts';
import { lockedOutNote } from '../../notes.ts';
import { markerOf, type Observed } from '../../observed.ts';
import { isStalled } from '../durability.ts';

/** How long replicas are locked out before the restart, ms. They try each second, and a client may leave meanwhile. */
const patienceMs = 10_000;
/** The same where the agent gets in by the admin port, and keeps a connection free for them. Refused clients compete for it. */
const withRoomMs = 30_000;

const isLosslessPrimary = (facts: Facts, observed: Observed): boolean => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  const instance = lastKnown(facts.identity)?.value.instance;
  const server = markerOf(observed)?.server;
  if (record === undefined || top?.lossless === undefined || instance === undefined || server === undefined)
    return false;
  return sameHolder(top.holder, { instance, server }) && activationOf(record, top.epoch) !== undefined;
};

/** No replica acknowledges, and one would if it got in: it is trying, or its agent stopped it for a failover. */
const isReplicaOutside = ({ peers, identity }: Facts, service: string): boolean => {
  const reports = peers.map(({ status }) => serverReport.anyAge(status, service));
  return (
    !reports.some(({ durability }) => durability?.acknowledges === true) &&
    reports.some(
      ({ replicatesFrom, halted, durability, passive }) =>
        passive === undefined &&
        replicatesFrom === lastKnown(identity)?.value.address &&
        (halted === undefined || durability?.received?.final === true),
    )
  );
};

/** Times the lockout, then restarts the server. Needs no answer from the server, which may have refused the agent too. */
export const lockedOutWants = (
  stage: string,
  service: string,
  facts: Facts,
  observed: Observed,
): readonly Want[] => {
  const { server, unit, connectionsFull } = observed;
  if (unit.kind === 'unknown' || unit.value.active !== 'active') return [];
  const lockedOut = lockedOutNote(service);
  const { start, since } = lockedOut.read(facts.state);
  const noting = (value: Partial<NoteOf<typeof lockedOutNote>>, because: string): Want =>
    note(stage, 'locked-out', { notes: lockedOut.write(value) }, because);
  const hangs = server.kind === 'known' && server.value.semiSync?.senderHangs === true;
  const isLockedOut =
    (hangs || (connectionsFull === true && isReplicaOutside(facts, service))) &&
    (server.kind === 'unknown' || isStalled(server.value)) &&
    isLosslessPrimary(facts, observed);
  if (!isLockedOut) return since === undefined ? [] : [noting({}, 'no replica is locked out')];
  const why = hangs ? "it hangs on a replica's former connection" : 'its connections are used up';
  const because = `${why}, so no replica can connect and acknowledge the commits that wait`;
  const begun = noting({ start: unit.value.invocation, since: facts.at.mono }, because);
  if (start !== unit.value.invocation || since === undefined) return [begun];
  const hasRoom = server.kind === 'known' && server.value.connections?.adminPort !== undefined;
  if (facts.at.mono - since < (hasRoom ? withRoomMs : patienceMs) && !hangs) return [];
  // The unit's ExecStop= fences the server first.
  const restart = ['systemctl', 'restart', '--no-block', dialects[observed.dialect].unit];
  return [begun, command(stage, 'restart', restart, because)];
};
