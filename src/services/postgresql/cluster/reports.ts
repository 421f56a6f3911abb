/** Reads what the other members publish, and this member's own identity and notes. Pure. */

import * as z from 'zod';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { field } from '../../../model/fields.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import { declareReport } from '../../../model/report.ts';
import type { Voter } from '../../../model/roles.ts';
import type { WitnessNote } from '../../../protocol/durability/testimony.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { addressOf } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { ServerView } from '../../common/replication/driver.ts';
import { currentNote, witnessNote } from '../../common/replication/notes.ts';
import { isSeenClosed } from '../../common/replication/record-stage.ts';
import { markerOf, type Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import type { BasicState, MemberDisk, MemberFile, ServerState } from './observed.ts';

export const memberReport = declareReport('A member of a PostgreSQL cluster', {
  system: field.text('the system identifier of its data'),
  limits: z
    .record(z.string(), z.number())
    .describe('the settings that a standby must have at least as high as its primary'),
  oldestWal: z
    .string()
    .regex(/^\d+$/)
    .describe('on the primary: the position at which its oldest WAL segment starts'),
  admitsReplicas: field.flag('on the primary: the role for replication exists'),
  waitsForList: field.number(
    'on the primary: the number of the list of voters outside of which no standby acknowledges',
  ),
  memberCertificate: field.text(
    "whether it `presents` a member's certificate, `demands` one, `refuses` any, or has `none`",
  ),
  certifiedAddress: field.text("the address that its server's certificate names"),
});

export const reportBy = ({ service }: Input, facts: BaseFacts, instance: string) => {
  const status = peerStatus(facts, instance);
  const {
    system,
    oldestWal = 0,
    waitsForList = 0,
    admitsReplicas,
    limits = {},
  } = memberReport.fresh(status, service);
  const server = serverReport.fresh(status, service);
  return { ...server, system, oldestWal: BigInt(oldestWal), waitsForList, admitsReplicas, limits };
};

export const isHolder = ({ roles }: BaseFacts, server: string | undefined): boolean =>
  server !== undefined && lastKnown(roles)?.value.writers.at(-1)?.holder.server === server;

/** The report of another host that holds the highest epoch, if that is active and its server answers. */
export const holderReport = (input: Input, facts: BaseFacts) => {
  const entry = activeEpoch(facts);
  if (entry === undefined || !isHolder(facts, entry.holder.server)) return undefined;
  const { instance, server } = entry.holder;
  const { executed, ...report } = reportBy(input, facts, instance);
  const address = addressOf(facts, instance);
  return report.server !== server || executed === undefined || address === undefined
    ? undefined
    : { ...report, executed, instance, address, entry };
};

export type HolderReport = NonNullable<ReturnType<typeof holderReport>>;

/** The other hosts that hold all that they acknowledged in the active epoch. */
export const witnessesAmongPeers = (input: Input, facts: BaseFacts): readonly Voter[] =>
  facts.peers
    .filter(({ instance }) => {
      const { witness } = reportBy(input, facts, instance).durability ?? {};
      return witness !== undefined && witness.epoch === activeEpoch(facts)?.epoch;
    })
    .map(({ instance, address }) => ({ instance, address }));

/** Without the read replicas, on which no failover rests. */
export const otherWitnesses = (input: Input, facts: BaseFacts): readonly Voter[] =>
  witnessesAmongPeers(input, facts).filter(({ instance }) => !isReader(input.config, facts, instance));

export const witnessNoteOf = ({ service }: Input, facts: BaseFacts): WitnessNote | undefined =>
  currentNote(facts, witnessNote(service));

export const memberDiskOf = ({ cluster }: Observed): MemberDisk | undefined =>
  cluster && lastKnown(cluster.files)?.value;

export const serverOf = ({ cluster }: Observed): ServerState | undefined =>
  cluster && lastKnown(cluster.server)?.value;

/** The member file, if it describes the data that is here. A blank server's identity is that of its data's marker. */
export const memberOf = (observed: Observed): MemberFile | undefined => {
  const { member, order } = memberDiskOf(observed) ?? {};
  const marker = markerOf(observed);
  if (member?.kind !== 'ok' || order?.kind !== 'absent' || marker === undefined) return undefined;
  return member.value.phase === 'blank' && member.value.server !== marker.id ? undefined : member.value;
};

export const incarnationOf = (facts: BaseFacts, observed: Observed): string | undefined =>
  lastKnown(facts.members)?.value.incarnation ?? memberOf(observed)?.incarnation;

/** A standby that was told to promote may take writes at any moment. */
export const isPromoting = (observed: Observed): boolean =>
  serverOf(observed)?.readOnly === true && memberDiskOf(observed)?.isUnpromoted !== true;

/** A new cluster with a logical source is closed from its first start. */
export const isClosed = ({ options }: Input, server: BasicState | undefined): boolean =>
  server?.isClosed === true || (server?.isUnused === true && options.source?.replication === 'logical');

/** The primary of a physical standby stays in recovery. To the protocol it is writable, and replicates from no member. */
export const inProtocol = <T extends BasicState>(server: T): T =>
  server.leads === undefined
    ? server
    : {
        ...server,
        readOnly: false,
        source: undefined,
        streams: false,
        lagSeconds: undefined,
        isReplayPaused: false,
      };

/** By the highest claim, so that no primary is promoted after a demotion has begun. */
export const isStandbyCluster = ({ roles }: BaseFacts): boolean =>
  lastKnown(roles)?.value.writers.at(-1)?.standby === true;

export const viewOf = (observed: Observed): ServerView => ({
  identity: memberOf(observed)?.server,
  unit: observed.unit,
  state: isPromoting(observed) ? undefined : serverOf(observed),
});

/** The server takes no writes, and will not before its agent activates it. Crash recovery can take long, and no successor need wait for it. */
export const isKnownClosed = (observed: Observed): boolean =>
  isSeenClosed(viewOf(observed)) ||
  (observed.cluster?.isDown === true &&
    memberDiskOf(observed)?.isUnpromoted === true &&
    lastKnown(observed.disk)?.value.data.includes('standby.signal') === true);
