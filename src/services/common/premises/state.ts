/** Derives what an agent publishes and notes about premises (the premise rule in docs/internals/protocol.md). Pure. */

import { isDeepStrictEqual } from 'node:util';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { encode } from '../../../model/fields.ts';
import { isNoted } from '../../../model/note.ts';
import { peerStatus } from '../../../model/peer.ts';
import { type BrokenPremise, breachOf } from '../../../model/premise.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import type { ClaimEntry } from '../../../model/roles.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { activeEpoch, clusterStatuses } from '../../../protocol/record/epochs.ts';
import { voterIds } from '../../../protocol/record/voters/listed.ts';
import { comparisonReport } from '../../../protocol/terms/comparison-report.ts';
import { type Aftermath, type Observation, premisesReport } from '../../../protocol/terms/premises-report.ts';
import type { ServerReport } from '../../../protocol/terms/server-report.ts';
import { sideStage } from '../desired-stage.ts';
import { inIncarnation } from '../replication/notes.ts';
import { note } from '../replication/steps.ts';
import { evenPaused } from '../wants.ts';
import { notedPremises, premisesNote } from './note.ts';
import { type Waiving, withWaivers } from './option.ts';

type Input = ProfileInput<Waiving>;

/** The part for which a server is examined. `before`: what this primary had found until now. */
export type Part =
  | { readonly kind: 'primary'; readonly claim: ClaimEntry; readonly before: readonly BrokenPremise[] }
  | { readonly kind: 'replica' };

export interface Findings {
  readonly broken: readonly BrokenPremise[];
  /** The primary has answered a commit whose wait a client had killed or cancelled. */
  readonly cancels?: boolean;
}

export interface Examined {
  /** What this host reports of its server in this pass. */
  readonly server: Pick<ServerReport, 'server' | 'readOnly'>;
  /** Undefined if the server could not be read. */
  readonly findings: (part: Part) => Findings | undefined;
  /** `agent compare` works with this kind of server. */
  readonly isComparable: boolean;
}

/** The primary's own word comes first among equal numbers: it may have changed twice before it stored a number. */
const newestKnown = ({ service, config }: Input, facts: Facts): Observation | undefined => {
  const holder = activeEpoch(facts)?.holder.instance;
  const statuses = clusterStatuses(
    facts.peers,
    config.cluster.name,
    lastKnown(facts.members)?.value.incarnation ?? '',
  );
  const reportedBy = (isHolder: boolean) =>
    statuses
      .filter(({ instance }) => (instance === holder) === isHolder)
      .map((status) => premisesReport.anyAge(status, service).primaryPremises);
  return [...reportedBy(true), notedPremises(facts, service)?.newest, ...reportedBy(false)]
    .filter((one) => one !== undefined)
    .toSorted((a, b) => b.epoch - a.epoch || b.number - a.number)[0];
};

/** A cluster whose premises have always held has no observation, and so stores none. */
const observationAfter = (
  known: Observation | undefined,
  epoch: number,
  found: Findings,
): Observation | undefined => {
  if (known !== undefined && known.epoch > epoch) return known;
  const current = known?.epoch === epoch ? known : undefined;
  const cancels = found.cancels === true || known?.cancels === true;
  const isSame =
    isDeepStrictEqual(encode(current?.broken ?? []), encode(found.broken)) &&
    cancels === (known?.cancels === true);
  return isSame
    ? known
    : { epoch, number: (current?.number ?? 0) + 1, broken: found.broken, ...(cancels && { cancels }) };
};

/** A comparison since then has settled it, either way. A primary needs that of each voter. */
const isComparedSince = ({ service }: Input, facts: Facts, part: Part, since: number): boolean => {
  const reports =
    part.kind === 'replica'
      ? [comparisonReport.own({ published: facts.publishedBefore }, service)]
      : voterIds(facts)
          .filter((instance) => instance !== part.claim.holder.instance)
          .map((instance) => comparisonReport.anyAge(peerStatus(facts, instance), service));
  return reports.every(({ equalAt = 0, differingTables }) => equalAt > since || differingTables.length > 0);
};

const aftermathOf = (input: Input, facts: Facts, part: Part, { broken }: Findings): Aftermath | undefined => {
  const lasting = broken.find(({ name }) => breachOf(name).outlasts);
  if (lasting !== undefined) return { name: lasting.name };
  const noted = notedPremises(facts, input.service)?.aftermath;
  if (noted === undefined) return undefined;
  const { name, endedAt = facts.at.wall } = noted;
  return isComparedSince(input, facts, part, endedAt) ? undefined : { name, endedAt };
};

const uncompared = (aftermath: Aftermath | undefined): readonly BrokenPremise[] =>
  aftermath?.endedAt === undefined
    ? []
    : [
        {
          name: 'uncompared-data',
          because: `its data has not been compared since it ran with ${aftermath.name}`,
          remedy: 'agent compare',
        },
      ];

/** Undefined for a server that has no role yet, and for a primary that is read-only: its last observation stands. */
const partOf = (facts: Facts, { server }: Examined, known: Observation | undefined): Part | undefined => {
  const claim = activeEpoch(facts);
  if (claim === undefined) return undefined;
  if (claim.holder.server !== server.server) return { kind: 'replica' };
  const before = known?.epoch === claim.epoch ? known.broken : [];
  return server.readOnly === false ? { kind: 'primary', claim, before } : undefined;
};

export const publishPremises = (input: Input, facts: Facts, examined: Examined): Published => {
  const known = newestKnown(input, facts);
  const part = partOf(facts, examined, known);
  const found = part && examined.findings(part);
  if (part === undefined || found === undefined)
    return premisesReport.write({
      primaryPremises: known,
      aftermath: notedPremises(facts, input.service)?.aftermath,
    });
  const aftermath = examined.isComparable ? aftermathOf(input, facts, part, found) : undefined;
  const broken = withWaivers([...found.broken, ...uncompared(aftermath)], input.options);
  if (part.kind === 'primary')
    return premisesReport.write({
      primaryPremises: observationAfter(known, part.claim.epoch, { ...found, broken }),
      aftermath,
    });
  return premisesReport.write({
    primaryPremises: known,
    brokenPremises: broken.length > 0 ? broken : undefined,
    aftermath,
  });
};

/** Stores what this pass has published. No role waits for that. */
export const premisesStages = ({ service }: Input, facts: Facts): readonly DesiredStage[] => {
  const { primaryPremises: newest, aftermath } = premisesReport.own(facts, service);
  const noted = notedPremises(facts, service);
  if (newest === undefined && aftermath === undefined && noted === undefined) return [];
  const claim = lastKnown(facts.roles)?.value.writers.find(({ epoch }) => epoch === newest?.epoch);
  const isOwn = claim !== undefined && claim.holder.instance === lastKnown(facts.identity)?.value.instance;
  const held = isOwn ? newest : noted?.held;
  const notes = premisesNote(service).write(inIncarnation(facts, { newest, held, aftermath }));
  if (isNoted(facts.state, notes)) return [];
  const name = `${service}/premises`;
  const because = 'the verdict on a failover goes by the last observation of each premise';
  return [
    sideStage({ service, name, timeoutMs: 10_000, because }, [
      evenPaused(note(name, 'seen', { notes }, because)),
    ]),
  ];
};
