/** Reads what the other members publish, and this member's own identity and notes. Pure. */

import { lastActivated } from '../../../cluster/record/epochs.ts';
import { addressOf } from '../../../cluster/voters/listed.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { WitnessNote } from '../../../failover/lossless/testimony.ts';
import { peerOf, publishedIn } from '../../../failover/role/voters.ts';
import { isFields } from '../../../lib/json.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ClaimEntry, Voter } from '../../../model/roles.ts';
import type { ServerView } from '../../common/replication/driver.ts';
import { noteOf, roleNotes } from '../../common/replication/notes.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import type { MemberDisk, MemberFile, ServerState } from './observed.ts';

export const reportBy = ({ service }: Input, facts: BaseFacts, instance: string) => {
  const fields = peerOf(facts, instance)?.status?.services[service];
  const { system, oldestWal, waitsForList, admitsReplicas, limits } = fields ?? {};
  return {
    ...publishedIn(fields),
    system: typeof system === 'string' ? system : undefined,
    oldestWal: /^\d+$/.test(String(oldestWal)) ? BigInt(String(oldestWal)) : 0n,
    /** The number of the list of voters outside of which no standby acknowledges. */
    waitsForList: typeof waitsForList === 'number' ? waitsForList : 0,
    admitsReplicas: admitsReplicas === true,
    limits: isFields(limits) ? limits : {},
  };
};

export const activeEpoch = ({ roles }: BaseFacts): ClaimEntry | undefined => {
  const record = lastKnown(roles)?.value;
  return record && lastActivated(record);
};

export const isHolder = ({ roles }: BaseFacts, server: string | undefined): boolean =>
  server !== undefined && lastKnown(roles)?.value.writers.at(-1)?.holder.server === server;

/** The report of another host that holds the highest epoch, if that is active and its server answers. */
export const holderReport = (input: Input, facts: BaseFacts) => {
  const entry = activeEpoch(facts);
  if (entry === undefined || !isHolder(facts, entry.holder.server)) return undefined;
  const { instance, server } = entry.holder;
  const [{ executed, ...report }, address] = [reportBy(input, facts, instance), addressOf(facts, instance)];
  return report.server !== server || executed === undefined || address === undefined
    ? undefined
    : { ...report, executed, instance, address, entry };
};

export type HolderReport = NonNullable<ReturnType<typeof holderReport>>;

/** The other hosts that hold all that they acknowledged in the active epoch. */
export const otherWitnesses = (input: Input, facts: BaseFacts): readonly Voter[] =>
  facts.peers
    .filter(({ instance }) => {
      const { witness } = reportBy(input, facts, instance).durability ?? {};
      return witness !== undefined && witness.epoch === activeEpoch(facts)?.epoch;
    })
    .map(({ instance, address }) => ({ instance, address }));

export const witnessNoteOf = ({ service }: Input, facts: BaseFacts) =>
  noteOf(facts, roleNotes.witness(service)) as WitnessNote | undefined;

export const memberDiskOf = ({ cluster }: Observed): MemberDisk | undefined =>
  cluster && lastKnown(cluster.files)?.value;

export const serverOf = ({ cluster }: Observed): ServerState | undefined =>
  cluster && lastKnown(cluster.server)?.value;

/** The member file, if it describes the data that is here. A blank server's identity is that of its data's marker. */
export const memberOf = (observed: Observed): MemberFile | undefined => {
  const [{ member, order } = {}, marker] = [memberDiskOf(observed), lastKnown(observed.disk)?.value.marker];
  if (member?.kind !== 'ok' || order?.kind !== 'absent' || marker?.kind !== 'ok') return undefined;
  return member.value.phase === 'blank' && member.value.server !== marker.value.id ? undefined : member.value;
};

export const incarnationOf = (facts: BaseFacts, observed: Observed): string | undefined =>
  lastKnown(facts.members)?.value.incarnation ?? memberOf(observed)?.incarnation;

/** A standby that was told to promote may take writes at any moment. */
export const isPromoting = (observed: Observed): boolean =>
  serverOf(observed)?.readOnly === true && memberDiskOf(observed)?.isUnpromoted !== true;

export const viewOf = (observed: Observed): ServerView => ({
  identity: memberOf(observed)?.server,
  unit: observed.unit,
  state: isPromoting(observed) ? undefined : serverOf(observed),
});
