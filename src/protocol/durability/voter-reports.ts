/**
 * Reads the old primary's and the replicas' reports while the primary moves (the successor rule in docs/internals/protocol.md).
 * Pure.
 */

import type { ClaimEntry, RoleRecord, Voter } from '../../model/roles.ts';
import { activationOf } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import type { DurabilityReport } from '../terms/durability-report.ts';
import type { SetKeeper } from '../terms/in-sync-set.ts';
import { keepsSet, outsideSet } from '../terms/in-sync-set.ts';
import { freshServer } from '../terms/server-report.ts';
import type { Gtids, RoleInput } from '../terms/types.ts';
import { isUnannounced } from './announcement.ts';
import { lastReportOf, mayHaveSuccessor } from './last-reports.ts';
import { unionOf } from './testimony.ts';

/** What a voter's agent reports about its server. Only `voter` is set if the agent does not answer. */
export interface VoterReport extends SetKeeper {
  readonly voter: Voter;
  readonly server?: string | undefined;
  readonly version?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly executed?: string | undefined;
  /** `applied`: it has applied all that it received, and receives no more. */
  readonly received?: string | undefined;
  readonly replicatesFrom?: string | undefined;
  readonly durability?: DurabilityReport | undefined;
  /** It is an old primary that repairs itself. */
  readonly rejoins?: boolean | undefined;
  readonly mayNeedCopy?: boolean | undefined;
  /** It is outside the in-sync set: no successor waits for it. */
  readonly isOut?: boolean;
  /** It no longer reports. `durability` has its last report as a drained witness. */
  readonly isLost?: boolean;
}

export interface VoterReports {
  /**
   * The holder of the epoch, unless its agent is unreachable or its instance has other data now. Once it is fenced, `executed` no
   * longer moves.
   */
  readonly primary: VoterReport | undefined;
  /** All other voters. */
  readonly replicas: readonly VoterReport[];
  /** The voters that report their in-sync set. */
  readonly keepers: readonly Voter[];
  /** All that the primary has, if it has taken no write and a replica has that too. */
  readonly unwritten?: string;
}

/** The reports of the epoch's primary and of its replicas. `own`: this host's report. */
export const voterReportsOf = (
  input: Pick<RoleInput, 'peers' | 'service'>,
  own: VoterReport,
  record: RoleRecord,
  opened: ClaimEntry,
): VoterReports => {
  const list = newestVoters(record);
  const { holder, epoch } = opened;
  const all = (list?.members ?? []).map(
    (voter): VoterReport =>
      voter.instance === own.voter.instance ? own : { ...freshServer(input, voter.instance), voter },
  );
  const primary = all.find(
    ({ voter, server }) => voter.instance === holder.instance && server === holder.server,
  );
  const { fenced, fencedWith } = primary?.durability ?? {};
  const out = outsideSet(
    opened,
    list,
    (instance) => all.find(({ voter }) => voter.instance === instance) ?? {},
  );
  // A later claimant may have taken writes, although SSM does not show its `opened` entry yet.
  const mayHaveServed = ({ voter, server }: VoterReport): boolean =>
    server === undefined &&
    record.writers.some((entry) => entry.epoch > epoch && entry.holder.instance === voter.instance);
  return {
    primary:
      primary && fenced === epoch && fencedWith !== undefined
        ? { ...primary, executed: fencedWith }
        : primary,
    replicas: all
      .filter(({ voter }) => voter.instance !== holder.instance)
      .map((one) =>
        out.includes(one.voter.instance) && !mayHaveServed(one) ? { ...one, isOut: true } : one,
      ),
    keepers: all.filter(keepsSet).map(({ voter }) => voter),
  };
};

const lost = {
  wanted: 'lossless',
  capable: true,
  commits: 'async',
  acknowledges: false,
  stalled: false,
} as const;

export const voterReportsIn = (input: RoleInput, record: RoleRecord, opened: ClaimEntry): VoterReports => {
  const { self, local, durability } = input;
  const own = {
    voter: { instance: self.instance, address: self.address },
    server: self.server,
    version: local.version,
    readOnly: !local.open,
    executed: local.executed,
    received: local.received,
    replicatesFrom: local.source,
    durability: durability?.report,
    inSync: durability?.inSync,
  };
  const reports = voterReportsOf(input, own, record, opened);
  const orLast = (replica: VoterReport): VoterReport => {
    const isSilent = replica.durability === undefined && replica.isOut !== true;
    const last = isSilent ? lastReportOf(input, record, opened, replica.voter.instance) : undefined;
    if (last === undefined) return replica;
    const received = { epoch: opened.epoch, gtids: last.gtids, final: true };
    return { ...replica, isLost: true, durability: { ...lost, witness: last.witness, received } };
  };
  const { position } = activationOf(record, opened.epoch) ?? {};
  const isUnwritten =
    position !== undefined &&
    isUnannounced(input, record, opened) &&
    !mayHaveSuccessor(input, record, opened) &&
    reports.replicas.some(
      ({ executed }) => executed !== undefined && input.gtid.contains(executed, position),
    );
  return { ...reports, replicas: reports.replicas.map(orLast), ...(isUnwritten && { unwritten: position }) };
};

/** Outside the in-sync set, a replica counts only once it has applied everything: what it has beyond the successor would be errant. */
export const receivedIn = (
  { durability, isOut, received }: VoterReport,
  epoch: number,
): DurabilityReport['received'] =>
  durability?.received?.epoch === epoch && (!isOut || (durability.received.final && received === 'applied'))
    ? durability.received
    : undefined;

/**
 * The replicas that no successor needs as witnesses: those outside the in-sync set, and former primaries that have acknowledged
 * nothing in this epoch. One with errant transactions is needed all the same: it could not replicate from the successor, whose
 * commits would then wait for its rebuild.
 */
export const abstainersOf = (
  { contains }: Pick<Gtids, 'contains'>,
  replicas: readonly VoterReport[],
  epoch: number,
): readonly Voter[] => {
  const witnessed = replicas
    .filter(({ durability }) => durability?.witness?.epoch === epoch)
    .map((one) => unionOf(one.executed, receivedIn(one, epoch)?.gtids));
  const abstains = ({ durability, executed }: VoterReport): boolean =>
    durability?.abstains === epoch &&
    executed !== undefined &&
    witnessed.some((set) => contains(set, executed));
  return replicas.filter((one) => one.isOut === true || abstains(one)).map(({ voter }) => voter);
};

/** The primary is read-only, and no client is left that could write all the same. One that has shut down has no `durability`. */
export const isFenced = (primary: VoterReport | undefined, epoch: number): boolean =>
  primary?.readOnly === true && (primary.durability === undefined || primary.durability.fenced === epoch);

/** Whether the epoch's commits may have waited for replicas, so that a relay log may hold the only copy of one. */
export const isRelayed = ({ lossless }: ClaimEntry, { replicas }: VoterReports): boolean =>
  lossless !== undefined || replicas.some(({ durability }) => durability?.wanted === 'semi-sync');
