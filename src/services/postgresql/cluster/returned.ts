/** What a former primary has beyond its successor: it notes that for the verdict, and saves the WAL before a rewind. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { segmentName } from '../../../lib/postgresql-wal.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { successionOf } from '../../../protocol/record/handovers.ts';
import { activationIn, isUnattached } from '../../common/replication/notes.ts';
import { awaitsReturn, returnedNote } from '../../common/replication/returned.ts';
import { note } from '../../common/replication/steps.ts';
import { warningsNote } from '../notes.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import type { LastStart } from './cancelled-commits.ts';
import type { Fill } from './observed.ts';
import { savedPrefix } from './places.ts';
import { divergence, positions, sharedWith, tipOf } from './position.ts';
import { holderReport, memberOf, serverOf } from './reports.ts';
import type { Pass } from './steps.ts';

interface Returned {
  /** The epoch that succeeded its own. */
  readonly epoch: number;
  readonly lacks: readonly string[];
  /** Absent if the successor lacks nothing. */
  readonly saves?: NonNullable<Fill['saves']>;
}

/** Undefined unless this server was the primary and has not replicated since, and its successor is writable. */
export const returnedOf = (input: Input, facts: BaseFacts, observed: Observed): Returned | undefined => {
  const member = memberOf(observed);
  const server = serverOf(observed);
  const primary = holderReport(input, facts);
  const record = lastKnown(facts.roles)?.value;
  const instance = lastKnown(facts.identity)?.value.instance;
  if (!member || !server?.readOnly || !primary?.admitsReplicas || !record || !instance) return undefined;
  const { next } = successionOf(record, { instance, server: member.server }) ?? {};
  const lacks = divergence(server.executed, primary.executed);
  const tip = tipOf(server.executed);
  if (next === undefined || lacks === undefined || tip === undefined || !isUnattached(facts, input.service))
    return undefined;
  // Data that has lost WAL of its own, to a restored volume for instance, proves nothing.
  if (!positions.contains(server.executed, next.baseGtid)) return undefined;
  const fork = tipOf(sharedWith(server.executed, primary.executed));
  const [first = '', last = ''] = [fork?.end ?? 0n, tip.end].map((lsn) =>
    segmentName(tip.timeline, lsn, server.segmentBytes),
  );
  const saves = { first, last, file: `${savedPrefix}epoch-${next.epoch}.tar.gz` };
  return { epoch: next.epoch, lacks, ...(lacks.length > 0 && { saves }) };
};

/** Undefined unless the successor lacks WAL of this former primary. Each promotion begins a timeline, and tags it with its start. */
export const lastStartOf = (input: Input, facts: BaseFacts, observed: Observed): LastStart | undefined => {
  const { lacks = [] } = returnedOf(input, facts, observed) ?? {};
  const server = serverOf(observed);
  const tag = tipOf(server?.executed)?.tag;
  const id = activationIn(facts.state, input.service)?.start;
  const present = lastKnown(observed.unit)?.value.invocation;
  if (lacks.length === 0 || !tag || !id?.startsWith(tag) || !present) return undefined;
  // The present settings show a change that came after the agent's last look at that start.
  const isLogged =
    warningsNote(input.service).read(facts.state).start === id && server?.logsWarnings === true;
  return { id, present, isWatched: isLogged && lacks.length === 1 };
};

/** `isSaved`: the data is replaced next, which saves the WAL first. */
export const returnedWants = ({ stage, input, facts, observed }: Pass, isSaved: boolean): readonly Want[] => {
  const { epoch = 0, lacks, saves } = returnedOf(input, facts, observed) ?? {};
  if (lacks === undefined || !awaitsReturn(input.service, facts, epoch)) return [];
  const cancelled = observed.cluster?.wasCancelled;
  const notes = returnedNote(input.service, facts, {
    epoch,
    lacks: lacks.join(', '),
    ...(saves && isSaved && { saved: `${placesOf(input).folder}/${saves.file}` }),
    ...(cancelled !== undefined && { cancelled }),
  });
  return [note(stage, 'returned', { notes }, `the WAL that epoch ${epoch} lacks is now known`)];
};
