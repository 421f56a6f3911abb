/** What comes before a read replica's replication is set up again. No failover waits for it, so it may be ahead of the successor. Pure. */

import { lastKnown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { unionOf } from '../../../protocol/durability/testimony.ts';
import { isProved } from '../../../protocol/record/handovers.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { note, sql, waitFor } from '../desired/steps.ts';
import { followingNote, renewalNote } from '../notes.ts';
import type { Observed } from '../observed.ts';
import { successionOfSource } from '../rejoin/returned.ts';
import type { ReplicaContext } from '../replication/desired/context.ts';
import { isPrimaryWritable } from '../replication/desired/stranded.ts';
import { errantBeside } from '../replication/errant.ts';
import { isDelayed } from './choice.ts';

const isOwnStop = ({ input, facts }: ReplicaContext): boolean =>
  renewalNote(input.service).read(facts.state).epoch !== undefined;

/** Comes before the agent stops replication, so that its stop is not taken for an operator's. */
export const ownStopWants = (follow: ReplicaContext, because: string): readonly Want[] => {
  const { stage, input, decision } = follow;
  const notes = renewalNote(input.service).write({ epoch: decision.epoch });
  return isOwnStop(follow) ? [] : [note(stage, 'renewal', { notes }, because)];
};

/** An operator stops the delayed replica to keep a mistake from it. No failover, password or option may start it again. */
const whileStopped = (follow: ReplicaContext): readonly Want[] | undefined => {
  const { sql: applier, applierError } = follow.present.server.replication ?? {};
  if (applier !== 'stopped' || applierError !== '' || !isDelayed(follow) || isOwnStop(follow))
    return undefined;
  const because = 'an operator has stopped the delayed replica; START REPLICA lets it go on';
  return [waitFor('barrier', 'its applier is started', ['an operator'], because)];
};

/** A primary that was filled by a copy lacks the older binary logs, and turning to it drops the relay log that has them. */
const untilWithinReach = (
  { present, decision }: ReplicaContext,
  reach: Observed['reach'],
): readonly Want[] | undefined => {
  const { executed, replication } = present.server;
  if (reach === undefined || replication?.sql !== 'running') return undefined;
  const { contains } = present.role.gtid;
  const advances = replication.io === 'running' || !contains(executed, replication.retrieved ?? '');
  if (!advances || (reach.kind === 'known' && contains(executed, reach.value.gone))) return undefined;
  const { instance } = decision.writer;
  const because =
    reach.kind === 'known' ? `it first applies what it received from ${replication.host}` : reach.because;
  return [
    waitFor('barrier', `the binary logs of ${instance} reach back to this server`, [instance], because),
  ];
};

/** Stops replication that has received what the new primary lacks. Only then is it certain whether any of that was applied. */
const stopIfAhead = (follow: ReplicaContext): readonly Want[] | undefined => {
  const { stage, input, facts, dialect, present, decision } = follow;
  const { executed, replication } = present.server;
  if (replication === undefined || (replication.io === 'stopped' && replication.sql === 'stopped'))
    return undefined;
  const { writer } = decision;
  const received = unionOf(executed, replication.retrieved);
  const ahead = errantBeside(
    dialect,
    lastKnown(facts.roles)?.value,
    writer,
    received,
    decision.executed ?? '',
  );
  if (ahead?.length === 0) return undefined;
  const because = `this server may have received transactions that ${writer.instance} lacks`;
  if (!isPrimaryWritable(follow))
    return [waitFor('barrier', 'the primary is writable', [writer.instance], because)];
  return [
    ...ownStopWants(follow, because),
    sql(stage, 'stop-ahead', input.options.socket, dialect.stopReplication, because),
    waitFor('local', "the server's state is read again", [dialect.unit], because),
  ];
};

/** A successor does not wait for a voter outside the in-sync set, nor for every other where commits need two replicas. */
const mayBeAhead = ({ input, facts, decision }: ReplicaContext): boolean => {
  const record = lastKnown(facts.roles)?.value;
  const succession = record && successionOfSource(input.service, facts, record);
  return (
    decision.executed !== undefined &&
    record !== undefined &&
    succession !== undefined &&
    isProved(record, succession)
  );
};

/** Undefined if replication may be handled as on any replica. */
export const turningWants = (follow: ReplicaContext, { reach }: Observed): readonly Want[] | undefined => {
  const { input, facts, present, decision } = follow;
  const turns =
    present.server.replication?.host !== decision.address &&
    followingNote(input.service).read(facts.state).epoch !== decision.epoch;
  if (!isReader(input.config, facts)) return turns && mayBeAhead(follow) ? stopIfAhead(follow) : undefined;
  return (
    whileStopped(follow) ?? (turns ? (untilWithinReach(follow, reach) ?? stopIfAhead(follow)) : undefined)
  );
};
