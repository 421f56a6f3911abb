/**
 * Decides whether an old primary may be rebuilt automatically: no replica has acknowledged its errant transactions,
 * and they are saved (the rejoin rule in docs/internals/protocol.md). Pure.
 */

import type { Facts } from '../../../model/facts.ts';
import { breachOf } from '../../../model/premise.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RebuildView, Repair } from '../../../model/rebuild.ts';
import type { Published } from '../../../model/report.ts';
import { effectOf, pauseInForce } from '../../../model/state.ts';
import type { Objection } from '../../../model/switchover.ts';
import { isStarting } from '../../../model/units.ts';
import { nameOfVoter } from '../../../protocol/record/digest.ts';
import { activationOf, knownClaim } from '../../../protocol/record/epochs.ts';
import { isProved } from '../../../protocol/record/handovers.ts';
import { clusterPause } from '../../../protocol/record/pause.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { executedForRepair, peerOf } from '../../../protocol/terms/voters.ts';
import { brokenBefore } from '../../common/premises/note.ts';
import { isUnattached } from '../../common/replication/notes.ts';
import { otherReplicas, reportedBy } from '../../common/replication/rebuild-scope.ts';
import type { RebuildContext } from '../datadir/rebuild-context.ts';
import { rebuildProgress } from '../datadir/rebuild-progress.ts';
import { dialects } from '../dialect/index.ts';
import { rebuildNote, savedNote } from '../notes.ts';
import { markerOf, type Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { type RoleContext, roleContextOf } from '../replication/desired/context.ts';
import { awaitsReplica } from '../replication/desired/primary.ts';
import { type Errant, errantApart } from '../replication/errant.ts';
import { isRollingBack } from './crash.ts';
import { type Returned, returnedOf, successionOfData, successionOfSource } from './returned.ts';
import { standInOf } from './stand-in.ts';
import { saveEffect } from './unacknowledged.ts';

export const savedFile = ({ input, facts, present }: RoleContext): string | undefined => {
  const { server, executed = '', file } = savedNote(input.service).read(facts.state);
  const isCurrent =
    server === present.marker.server && present.role.gtid.contains(executed, present.server.executed);
  return isCurrent ? file : undefined;
};

/** What that file has. A rollback may have left the server with fewer errant transactions than were saved. */
export const savedErrant = (
  { input, facts, dialect }: RoleContext,
  { primaryHas }: Returned,
): readonly Errant[] | undefined => {
  const { executed } = savedNote(input.service).read(facts.state);
  return executed === undefined || primaryHas === undefined
    ? undefined
    : errantApart(dialect, executed, primaryHas);
};

/** This server's errant transactions were saved, so it was seen to have no replication source. */
export const wasSaved = (service: string, { state }: Facts, server: string | undefined): boolean =>
  server !== undefined && savedNote(service).read(state).server === server;

/** Why the last attempt to save them failed; undefined if it did not. */
export const saveFailure = (context: RoleContext, returned: Returned): string | undefined => {
  const { result, detail = 'no reason was given' } =
    effectOf(context.facts.state, saveEffect(context.present.role, returned)) ?? {};
  return result === 'failed' ? detail : undefined;
};

/** The saved transactions are then not all that only this server has. */
const mayHaveUnlogged = ({ input, facts }: RoleContext, { next }: Returned): boolean => {
  const record = lastKnown(facts.roles)?.value;
  const recorded = (record && activationOf(record, next.epoch)?.handover?.broken) ?? [];
  return [...recorded, ...brokenBefore(facts, input.service, next.epoch)].some(
    ({ name }) => breachOf(name).leavesRows,
  );
};

const repairOf = (context: RoleContext): Repair | undefined => {
  const returned = returnedOf(context);
  if (returned?.unacknowledged !== true || !returned.errant?.length) return undefined;
  const saved = savedFile(context);
  if (saved === undefined && saveFailure(context, returned) !== undefined) return undefined;
  const errant = returned.errant.map(({ name }) => name);
  const { state, roles, at } = context.facts;
  const paused = (pauseInForce(state.pause, at) ?? clusterPause(roles, at)) ? { paused: true as const } : {};
  const isKept =
    standInOf(context.input.service, context.facts) !== undefined || mayHaveUnlogged(context, returned);
  const keeps = isKept ? { keeps: true as const } : {};
  return {
    epoch: returned.held.epoch,
    errant,
    ...(saved === undefined ? {} : { saved }),
    ...paused,
    ...keeps,
  };
};

export const repairSeen = (input: Input, facts: Facts, observed: Observed): Pick<RebuildView, 'repair'> => {
  const context = roleContextOf(input, facts, observed);
  const repair = typeof context === 'string' ? undefined : repairOf(context);
  return repair === undefined ? {} : { repair };
};

/** Once the server is stopped, only the record and the note can be read again. */
const stillHolds = (input: Input, { facts, observed, record, self }: RebuildContext): boolean => {
  if (observed.server.kind === 'known') return repairSeen(input, facts, observed).repair?.saved !== undefined;
  const marker = markerOf(observed);
  const succession =
    (marker && successionOfData(record, self.instance, marker)) ??
    successionOfSource(input.service, facts, record);
  return (
    wasSaved(input.service, facts, marker?.server) && succession !== undefined && isProved(record, succession)
  );
};

/** The repair keeps no old data, so what the primary began with must be on a second server first. */
const secondCopy = (context: RebuildContext): readonly Objection[] => {
  const { top, observed } = context;
  const others = otherReplicas(context);
  const has = others.some(({ instance }) => {
    const { executed } = reportedBy(context, instance);
    return executed !== undefined && dialects[observed.dialect].errant(top.baseGtid, executed)?.length === 0;
  });
  if (has || others.length === 0) return [];
  const because = `no other replica has all that epoch ${top.epoch} began with`;
  return [{ because, remedy: `see what ${others.map(nameOfVoter).join(' or ')} waits for: agent status` }];
};

/** The objections that apply only to an automatic rebuild. */
export const repairObjections = (input: Input, context: RebuildContext): readonly Objection[] => {
  const { rebuild: order } = context.facts;
  if (order === undefined || order.kind === 'forget' || order.repairs !== true) return [];
  if (stillHolds(input, context)) return secondCopy(context);
  const because = 'the errant transactions of this server are not all saved, or may have been acknowledged';
  return [{ because, remedy: 'see what they are: agent explain' }];
};

/** Whether a former primary has errant transactions, may have some, or is getting its copy. A server that cannot start gets none. */
const mayNeedCopy = (input: Input, facts: Facts, observed: Observed, rejoins: boolean): boolean => {
  if (!isUnattached(facts, input.service)) return false;
  const context = roleContextOf(input, facts, observed);
  if (typeof context !== 'string') {
    const returned = returnedOf(context);
    return (
      returned?.unacknowledged === true && (returned.errant === undefined || repairOf(context) !== undefined)
    );
  }
  const unit = lastKnown(observed.unit)?.value;
  return rejoins || isStarting(unit) || (observed.crash !== undefined && unit?.active !== 'failed');
};

/** Whether its errant transactions are saved. That holds while the primary restarts and reports nothing. */
const needsCopy = (context: RoleContext): boolean => {
  const { role, server } = context.present;
  const top = knownClaim(role);
  if (top === undefined || top.holder.instance === role.self.instance) return false;
  if (savedFile(context) === undefined || (server.replication?.io ?? 'stopped') !== 'stopped') return false;
  const primaryHas = executedForRepair(peerOf(role, top.holder.instance), context.input.service, top);
  return primaryHas === undefined || !role.gtid.contains(primaryHas, server.executed);
};

/** Publishes who waits for a copy: a server for its repair, or the primary for its first replica. */
export const publishCopyWait = (input: Input, facts: Facts, observed: Observed): Published => {
  const context = roleContextOf(input, facts, observed);
  return typeof context === 'string'
    ? {}
    : serverReport.write({
        ...(needsCopy(context) && { needsCopy: true }),
        ...(awaitsReplica(context) && { awaitsReplica: true }),
      });
};

/** Publishes that this old primary is repairing itself, and needs no operator. */
export const publishRejoin = (input: Input, facts: Facts, observed: Observed): Published => {
  const { rebuild: order, state } = facts;
  if (order?.kind === 'look' && order.hindered?.lasting) return {};
  const isBegun = order?.kind === 'go' && order.repairs === true;
  const { going } = rebuildProgress(input, facts, observed);
  const isGoing = rebuildNote(input.service).read(state).repairs && going !== undefined;
  const isSeen = repairSeen(input, facts, observed).repair !== undefined;
  const rejoins = isBegun || isSeen || isRollingBack(input, facts, observed) || (isGoing && !going.broken);
  return serverReport.write({
    ...(rejoins && { rejoins }),
    ...(mayNeedCopy(input, facts, observed, rejoins) && { mayNeedCopy: true }),
  });
};
