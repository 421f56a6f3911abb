/**
 * Decides whether this server may be rebuilt from another's data, and reports what that loses and how far it has come
 * (docs/mysql/operations.md). Pure.
 */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RebuildDecision, RebuildPlan, RebuildView, RequiredCopy } from '../../../model/rebuild.ts';
import { comparisonReport } from '../../../protocol/terms/comparison-report.ts';
import type { NoPlan } from '../../common/replication/rebuild-scope.ts';
import {
  acknowledgersOf,
  rebuildScopeOf,
  refuseRebuild,
  reportedBy,
} from '../../common/replication/rebuild-scope.ts';
import { showErrant } from '../gtid/select.ts';
import { errantNote, rebuildNote } from '../notes.ts';
import { markerOf, type Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { repairObjections, repairSeen } from '../rejoin/repair.ts';
import { hasApplierFailed } from '../replication/desired/broken.ts';
import { incarnationOf } from '../replication/desired/role-input.ts';
import { errantApart, errantBeside } from '../replication/errant.ts';
import { dialectOf } from '../source/dialect.ts';
import { copyPlace } from './copies.ts';
import { seedFrom } from './desired/seed.ts';
import { keptPath, type Marker } from './marker.ts';
import type { RebuildContext } from './rebuild-context.ts';
import { rebuildObjections } from './rebuild-objections.ts';
import { causeOf, isWritablePrimary, rebuildProgress } from './rebuild-progress.ts';
import { mayDiffer } from './report.ts';

/** The primary's logs have led to this data, or its backups may hold it. So they would lead to the same fault. */
const hasFaultyData = (service: string, facts: Facts, observed: Observed): boolean => {
  const replication = lastKnown(observed.server)?.value.replication;
  const isStuck = replication && (hasApplierFailed(replication) || replication.standstill !== undefined);
  return isStuck === true || mayDiffer(comparisonReport.own(facts, service));
};

/** An order keeps its choice, because the server is stopped for it. After a copy that has failed too, only the primary is left. */
const requiredCopy = (service: string, facts: Facts, observed: Observed): RequiredCopy | undefined => {
  const order = facts.rebuild;
  const ordered = order?.kind === 'forget' ? undefined : order?.copy;
  if (ordered !== undefined) return ordered;
  if (rebuildNote(service).read(facts.state).copy !== undefined) return 'primary';
  return hasFaultyData(service, facts, observed) ? 'equal' : undefined;
};

const contextOf = (input: Input, facts: Facts, observed: Observed): RebuildContext | NoPlan => {
  const scope = rebuildScopeOf(input, facts, incarnationOf(facts, observed));
  if ('kind' in scope) return scope;
  const { cluster, incarnation } = scope;
  const copy = requiredCopy(input.service, facts, observed);
  const seed = seedFrom(facts, observed, input.service, 0, { cluster, incarnation }, copy);
  return { ...scope, observed, seed, ...(copy && { copy }) };
};

/** Only data that is known to be this cluster's is rebuilt. An operator must decide about any other data. */
const ownMarker = ({ options }: Input, observed: Observed, context: RebuildContext): Marker | NoPlan => {
  const marker = markerOf(observed);
  if (marker?.cluster === context.cluster && marker.incarnation === context.incarnation) return marker;
  return refuseRebuild(
    `${options.datadir} holds no data with this cluster's marker`,
    'see what is there and what to do about it: agent explain',
  );
};

/** The errant transactions by name; absent while this server or the primary's agent does not report its GTIDs. */
const errantOf = (context: RebuildContext): Pick<RebuildPlan, 'errant' | 'since' | 'show'> => {
  const { observed, facts, service, record, top, primary } = context;
  const dialect = dialectOf(service, facts, observed);
  const { gtids, since } = errantNote(service).read(facts.state);
  const noted = since === undefined ? {} : { since };
  const { executed } = reportedBy(context, primary.instance);
  if (observed.server.kind === 'unknown' || executed === undefined)
    return gtids.length > 0 ? { errant: gtids, ...noted } : {};
  const { executed: own, replication } = observed.server.value;
  const receives = replication !== undefined && replication.io !== 'stopped';
  const found = receives
    ? errantBeside(dialect, record, top.holder, own, executed)
    : errantApart(dialect, own, executed);
  if (found === undefined) return {};
  const errant = found.map(({ name }) => name);
  if (found.length === 0) return { errant };
  return { errant, ...noted, show: showErrant(dialect.name, found, own, executed) };
};

const isHealthyReplica = (
  { service, facts, observed, primary }: RebuildContext,
  { errant }: Pick<RebuildPlan, 'errant'>,
): boolean => {
  const replication = lastKnown(observed.server)?.value.replication;
  const runs = replication?.io === 'running' && replication.sql === 'running';
  const follows = runs && replication.host === primary.address && errant?.length === 0;
  return follows && !hasFaultyData(service, facts, observed);
};

const emptiedOf = ({ observed, seed }: RebuildContext): Pick<RebuildPlan, 'emptied'> => {
  const tables = observed.contents?.tables?.nonTransactional.first ?? [];
  const emptied = tables.filter(({ engine }) => engine === 'MEMORY').map((t) => `${t.schema}.${t.name}`);
  return seed.kind === 'copy' && emptied.length > 0 ? { emptied } : {};
};

const planOf = (input: Input, context: RebuildContext, marker: Marker): RebuildPlan => {
  const { observed, seed, primary, copy } = context;
  const { options, config } = input;
  const space = lastKnown(observed.datadir)?.value;
  const bytesPerSecond = options.copy?.rate
    ? copyPlace('mysql', options, config.api.peerListen).bytesPerSecond
    : 0;
  const donor = seed.kind === 'copy' ? seed.from : primary;
  const { dataBytes: comingBytes } = reportedBy(context, donor.instance);
  return {
    kind: 'plan',
    server: marker.server,
    datadir: options.datadir,
    writer: primary,
    ...(seed.kind === 'copy' ? { from: seed.from } : {}),
    ...(copy && { copy }),
    ...(comparisonReport.own(context.facts, context.service).differingTables.length > 0 && { differs: true }),
    ...(typeof comingBytes === 'number' ? { comingBytes } : {}),
    ...errantOf(context),
    ...acknowledgersOf(context),
    ...emptiedOf(context),
    ...(bytesPerSecond ? { bytesPerSecond } : {}),
    freeBytes: space?.freeBytes ?? 0,
    totalBytes: space?.totalBytes ?? 0,
  };
};

export const decideRebuild = (input: Input, facts: Facts, observed: Observed): RebuildDecision => {
  const context = contextOf(input, facts, observed);
  if ('kind' in context) return context;
  const marker = ownMarker(input, observed, context);
  if ('kind' in marker) return marker;
  const link = lastKnown(observed.datadir)?.value.untrustedLink;
  const reasons = [
    ...(link ? [link] : []),
    ...rebuildObjections(context),
    ...repairObjections(input, context),
  ];
  if (reasons.length > 0) return { kind: 'refuse', reasons };
  const plan = planOf(input, context, marker);
  return isHealthyReplica(context, plan) ? { kind: 'well', plan } : plan;
};

/** Whether this server is the writable primary or a healthy replica, regardless of objections such as having replicas itself. */
const isWhole = (input: Input, facts: Facts, observed: Observed): boolean => {
  const context = contextOf(input, facts, observed);
  if ('kind' in context || 'kind' in ownMarker(input, observed, context)) return false;
  return isWritablePrimary(context.record, observed) || isHealthyReplica(context, errantOf(context));
};

export const rebuild = (input: Input, facts: Facts, observed: Observed): RebuildView => {
  const { datadir } = input.options;
  const server = markerOf(observed)?.server;
  const kept = lastKnown(observed.datadir)?.value.kept ?? [];
  const decision = decideRebuild(input, facts, observed);
  return {
    decision,
    ...causeOf(input, facts, observed, decision),
    ...repairSeen(input, facts, observed),
    seen: observed.datadir.kind === 'known',
    ...(lastKnown(observed.unit)?.value.active === 'deactivating' && { stopping: true }),
    ...(server === undefined ? {} : { server }),
    ...rebuildProgress(input, facts, observed),
    datadir,
    whole: isWhole(input, facts, observed),
    kept: kept.map((name) => keptPath(datadir, name)),
    removing: observed.removing === true,
  };
};
