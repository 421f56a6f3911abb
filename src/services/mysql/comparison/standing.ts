/** What is known about this server's data: whether it differs, was found equal, or is in doubt after a crash. Pure. */

import type { ComparisonStatus, Difference, Stamp } from '../../../model/comparison.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote, type NoteWrites } from '../../../model/note.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { knownVoters } from '../../../protocol/record/voters/listed.ts';
import { type ComparisonReport, comparisonReport } from '../../../protocol/terms/comparison-report.ts';
import { activationIn, isUnattached } from '../../common/replication/notes.ts';
import type { Observed } from '../observed.ts';

export const endedNote = declareNote('<service>.ended', 'The server ended while it was the primary', {
  server: field.text('the identity of its data'),
  start: field.text("systemd's id of the start that ended"),
  at: field.number('when its next start was seen, Unix ms'),
  outsideInnodb: field.flag('it has tables outside InnoDB, so it has to be compared'),
});

export const comparedNote = declareNote(
  '<service>.compared',
  'The replicas have compared themselves with this primary, so what was known against its data has ended',
  { upTo: field.number('the time of the newest finding that has ended, Unix ms') },
);

export interface Seen extends Observed {
  readonly comparison?: { readonly status?: ComparisonStatus; readonly isGrantRequested: boolean };
}

export interface Standing {
  /** The identity of its data. */
  readonly server: string;
  /** Absent unless it is about the present data. */
  readonly status: ComparisonStatus | undefined;
  readonly differences: readonly Difference[];
  /** When the server was found to have ended as the primary, until it is compared; Unix ms. */
  readonly endedAt: number | undefined;
  /** The newest of the findings against its data, Unix ms. */
  readonly doubtedSince: number | undefined;
  /** What the last run left out, unless that was before the server ended. */
  readonly leftOut: string | undefined;
  readonly isPrimary: boolean;
  /** The identity of the primary's data, and what its agent reports. */
  readonly primary: { readonly server: string | undefined; readonly report: ComparisonReport };
  readonly notes: NoteWrites | undefined;
}

/** The scan of the tables has ended this long after a start, ms. A table that appears later is new. */
const scanMs = 3_600_000;

const holderOf = ({ roles }: Facts, epoch: number | undefined): string | undefined =>
  lastKnown(roles)?.value.writers.find((claim) => claim.epoch === epoch)?.holder.server;

/** The note as it should be. A clean stop counts like a crash: it empties a MEMORY table. */
const endingOf = (service: string, facts: Facts, seen: Seen, identities: readonly string[]) => {
  const noted = endedNote(service).whole(facts.state);
  const activation = activationIn(facts.state, service);
  const server = holderOf(facts, activation?.epoch);
  const isRestarted =
    activation !== undefined &&
    seen.server.kind === 'known' &&
    seen.unit.kind === 'known' &&
    seen.unit.value.invocation !== activation.start &&
    noted?.start !== activation.start &&
    isUnattached(facts, service);
  const ending =
    isRestarted && server !== undefined && identities.includes(server)
      ? { server, start: activation.start, at: facts.at.wall, outsideInnodb: false }
      : noted;
  if (ending === undefined || !identities.includes(ending.server)) return undefined;
  const isFound =
    (seen.contents?.tables?.nonTransactional.count ?? 0) > 0 && facts.at.wall - ending.at < scanMs;
  const outsideInnodb = ending.outsideInnodb || isFound;
  return { ...ending, outsideInnodb, isNew: ending !== noted || outsideInnodb !== ending.outsideInnodb };
};

/** Whether a replica has compared what the primary's doubt is about, since it arose. */
export const hasAnswered = (
  since: ComparisonReport['comparedSince'],
  primary: { readonly server: string | undefined; readonly doubtedSince: number; readonly differs: boolean },
): boolean =>
  since !== undefined &&
  since.server === primary.server &&
  ((primary.differs ? since.all : since.outsideInnodb) ?? 0) > primary.doubtedSince;

export const standingOf = (service: string, facts: Facts, seen: Seen): Standing | undefined => {
  const marker = lastKnown(seen.datadir)?.value.marker;
  if (marker?.kind !== 'ok') return undefined;
  // A rollback gives the same data a new identity.
  const { server, former = server } = marker.value;
  const stored = seen.comparison?.status;
  const status = stored && [server, former].includes(stored.server) ? stored : undefined;
  const holder = activeEpoch(facts)?.holder;
  const isPrimary = holder?.server === server;
  const { upTo = 0 } = comparedNote(service).read(facts.state);
  const ending = endingOf(service, facts, seen, [server, former]);
  const isAwaited =
    ending?.outsideInnodb === true && ending.at > Math.max(upTo, status?.outsideInnodb?.at ?? 0);
  const endedAt = isAwaited ? ending.at : undefined;
  const differedAt = (status?.differed?.at ?? 0) > upTo ? status?.differed?.at : undefined;
  const doubtedSince = (endedAt ?? differedAt) && Math.max(endedAt ?? 0, differedAt ?? 0);
  const others = knownVoters(facts).filter(({ instance }) => instance !== holder?.instance);
  const isCompared =
    isPrimary &&
    doubtedSince !== undefined &&
    others.every(({ instance }) =>
      hasAnswered(comparisonReport.anyAge(peerStatus(facts, instance), service).comparedSince, {
        server,
        doubtedSince,
        differs: differedAt !== undefined,
      }),
    );
  const { isNew, ...ended } = ending ?? {};
  const notes = isNew ? endedNote(service).write(ended) : undefined;
  return {
    server,
    status,
    differences: differedAt === undefined ? [] : (status?.differences ?? []),
    endedAt,
    doubtedSince,
    leftOut: status && status.last.startedAt > (endedAt ?? 0) ? status.last.leftOut : undefined,
    isPrimary,
    primary: {
      server: holder?.server,
      report: comparisonReport.anyAge(peerStatus(facts, holder?.instance), service),
    },
    notes: notes ?? (isCompared ? comparedNote(service).write({ upTo: doubtedSince }) : undefined),
  };
};

export const comparedSinceOf = (
  facts: Facts,
  { status, primary }: Standing,
): ComparisonReport['comparedSince'] => {
  const timeOf = (stamp: Stamp | undefined) =>
    stamp && holderOf(facts, stamp.epoch) === primary.server ? stamp.primaryAt : undefined;
  const all = timeOf(status?.all);
  const outsideInnodb = timeOf(status?.outsideInnodb);
  return primary.server === undefined || outsideInnodb === undefined
    ? undefined
    : { server: primary.server, all, outsideInnodb };
};

/** After a change of primary, equality holds only if the new one was found equal to the same data. */
const equalAtOf = (facts: Facts, standing: Standing): number | undefined => {
  const { status, endedAt, isPrimary, primary } = standing;
  const comparedWith = holderOf(facts, status?.equal?.epoch);
  if (comparedWith === undefined || endedAt !== undefined) return undefined;
  const isHandedOn = primary.report.equalAt !== undefined && primary.report.comparedWith === comparedWith;
  return isPrimary || comparedWith === primary.server || isHandedOn ? status?.equal?.at : undefined;
};

/** Every agent's status carries them. */
const mostPublished = 10;

export const publishComparison = (facts: Facts, standing: Standing): Published => {
  const { status, differences, endedAt, doubtedSince, isPrimary } = standing;
  const some = differences.slice(0, mostPublished);
  const equalAt = equalAtOf(facts, standing);
  const differs = differences.length > 0;
  return comparisonReport.write({
    differingTables: differs ? some.map(({ name }) => name) : undefined,
    differingCount: differs ? differences.length : undefined,
    differenceFingerprints: differs ? some.map(({ fingerprint }) => fingerprint) : undefined,
    equalAt,
    awaitsComparison: endedAt !== undefined || undefined,
    comparedWith: holderOf(facts, (differs ? status?.differed : status?.equal)?.epoch),
    notCompared: isPrimary ? undefined : standing.leftOut?.slice(0, 500),
    doubtedSince: isPrimary ? doubtedSince : undefined,
    comparedSince: comparedSinceOf(facts, standing),
  });
};
