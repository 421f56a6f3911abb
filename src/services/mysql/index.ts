/** Profile `mysql`: a MariaDB or MySQL server, read-only until the role record names it the primary. */

import { rewindReport } from '../../cluster/reports/rewind.ts';
import type { Profile } from '../../engine/profile/profile.ts';
import type { Facts } from '../../model/facts.ts';
import { known, lastKnown } from '../../model/reading.ts';
import type { Published } from '../../model/report.ts';
import { sourceKey } from '../../model/source.ts';
import { upgradeUnit } from '../../model/upgrade.ts';
import { standstillReport } from '../../operations/backlog/standstill.ts';
import { noStoreOf } from '../../protocol/arbiter/store-outage.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import type { ServerReport } from '../../protocol/terms/server-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { withExporter } from '../common/exporter/index.ts';
import { withPremises } from '../common/premises/index.ts';
import { actionAdvice } from '../common/replication/actions.ts';
import { coordinatorStages } from '../common/replication/coordinator.ts';
import { publishDelay } from '../common/replication/delay.ts';
import { publishEquipment } from '../common/replication/equipment.ts';
import { tagsOf } from '../common/replication/follow-up-options.ts';
import { publishRewind } from '../common/replication/rewind.ts';
import { dnsNameOf } from '../common/replication/route53.ts';
import { tlsSecretKeys } from '../common/tls-option.ts';
import { publishLogins } from './accounts/published.ts';
import { withAdminPort } from './admin-port/index.ts';
import { backupStages } from './backup/desired/backup-timer.ts';
import { firstBackupStages, firstBackupUnit } from './backup/desired/first-backup.ts';
import { leftCopyStages } from './backup/desired/left-copy.ts';
import { logExpiryStages } from './backup/desired/log-expiry.ts';
import { rewindStages } from './backup/desired/rewind.ts';
import { backupOf, cloneOf } from './backup/options.ts';
import { publishChangeOver } from './change-over.ts';
import { check, isOpen, serving } from './checks.ts';
import { withComparison } from './comparison/index.ts';
import { contentStages } from './contents/desired/stages.ts';
import { noCloneBecause } from './datadir/clones.ts';
import { donorCommand, givesCopies, recipientUnit } from './datadir/copies.ts';
import { lacksBaseline } from './datadir/desired/adoption.ts';
import { publishBeginning } from './datadir/desired/beginning.ts';
import { forgetStages } from './datadir/desired/removal.ts';
import { names } from './datadir/marker.ts';
import { rebuild } from './datadir/rebuild.ts';
import { copiesReport } from './datadir/report.ts';
import { withDeclared } from './declared/index.ts';
import { desired, render } from './desired.ts';
import type { Dialect } from './dialect/dialect.ts';
import { dialects } from './dialect/index.ts';
import { mysqldExporter } from './exporter.ts';
import { observe } from './observe.ts';
import { markerOf, type Observed, receivedOf, type ServerState } from './observed.ts';
import { hasOrchestrator, type Input, type MysqlOptions, optionsSchema, problemsOf } from './options.ts';
import { mysqlPremises } from './premises/index.ts';
import { ariaLogReading } from './rejoin/aria-log.ts';
import { publishCrash } from './rejoin/crash.ts';
import { publishCopyWait, publishRejoin } from './rejoin/repair.ts';
import { rollbackStages } from './rejoin/rollback.ts';
import { savedDirectory } from './rejoin/unacknowledged.ts';
import { commitWaits } from './replication/commit-waits.ts';
import { haltOf } from './replication/desired/broken.ts';
import { errantStages } from './replication/desired/errant.ts';
import { holdStages } from './replication/desired/hold.ts';
import { publishServerInSync, serverInSyncStages } from './replication/desired/in-sync.ts';
import { logSizeStages } from './replication/desired/log-size.ts';
import { promotion } from './replication/desired/role-input.ts';
import { unblockStages } from './replication/desired/unblock.ts';
import { serverDisk } from './replication/disk.ts';
import { drill } from './replication/drill.ts';
import { gtidsOf, reportOf } from './replication/durability.ts';
import { publishElection } from './replication/election.ts';
import { findErrant } from './replication/errant.ts';
import { changesVoters, isByAgents, isLeftToAgents } from './replication/failover-option.ts';
import { flowControl } from './replication/flow-control.ts';
import { guarded } from './replication/guarded.ts';
import { publishPassive } from './replication/passive.ts';
import { misreadAdvice } from './settings/misread.ts';
import { sourceStages } from './source/desired.ts';
import { dialectOf } from './source/dialect.ts';
import { publishSource } from './source/verdict.ts';
import { sqlAccess } from './sql-access.ts';
import { sqlClient } from './sql-client.ts';
import { tlsStages } from './tls/desired.ts';
import { tlsPaths } from './tls/paths.ts';
import { publishTls } from './tls/state.ts';
import { withUpgrade } from './upgrade/desired.ts';
import { publishUpgrade } from './upgrade/state.ts';

/**
 * What the other agents base decisions on: the server's identity, whether it is blank, its GTIDs, whether it has applied all
 * that it received, and whether it can give copies.
 */
export const publish = (observed: Observed): Published => {
  const { dialect, server, blockers } = observed;
  const marker = markerOf(observed);
  const always = {
    ...serverReport.write({
      dialect,
      server: marker?.server,
      adopted: marker?.adopted,
      rebuilds: observed.rebuilds !== undefined || undefined,
      dataBytes: observed.dataBytes,
    }),
    ...copiesReport.write({
      givesCopies: givesCopies(observed),
      noCopies: dialect === 'mysql' ? noCloneBecause(observed) : undefined,
      lacksSince: observed.copy && lastKnown(observed.copy)?.value.progress?.joining?.made,
    }),
  };
  if (server.kind === 'unknown' || (marker !== undefined && lacksBaseline(marker, server.value)))
    return always;
  const { blank, executed, readOnly, version, replication } = server.value;
  return {
    ...always,
    ...serviceReport.write({ clone: server.value.clone }),
    ...copiesReport.write({ watchedSince: observed.watchedSince }),
    ...standstillReport.write({ standstill: replication?.standstill?.cause }),
    ...serverReport.write({
      version,
      blank,
      executed,
      readOnly,
      replicatesFrom: replication?.host ?? null,
      lagSeconds: replication?.lagSeconds ?? null,
      received: receivedOf(server.value),
      ...haltOf(server.value),
      blockers: blockers && {
        id: blockers.inquiry.id,
        found: blockers.found,
        behind: blockers.behind === true,
        ...(blockers.catchesUp && { catchesUp: true }),
      },
    }),
  };
};

/** What the applier has left to do, once nothing more arrives. */
const backlogOf = (dialect: Dialect, { executed, replication }: ServerState): ServerReport['backlog'] => {
  if (replication?.io !== 'stopped' || replication.sql !== 'running' || replication.received !== 'pending')
    return undefined;
  const { retrieved = '' } = replication;
  const gtids = gtidsOf(dialect).lacks(executed, retrieved)?.join(', ') ?? '';
  const transactionsLeft = dialect.behind(executed, retrieved) ?? 0;
  return transactionsLeft === 0 ? undefined : { gtids, transactionsLeft };
};

const publishDurability = (input: Input, observed: Observed, facts: Facts): Published => {
  const marker = markerOf(observed);
  const { server } = observed;
  if (marker === undefined || server.kind === 'unknown') return {};
  const dialect = dialects[observed.dialect];
  const durability = reportOf(input, facts, { dialect, marker, server: server.value });
  return serverReport.write({ durability, backlog: backlogOf(dialect, server.value) });
};

const serverProfile: Profile<MysqlOptions, Observed> = {
  name: 'mysql',
  summary: 'MariaDB or MySQL with GTID replication: one recorded primary and its replicas',
  options: optionsSchema,
  votes: true,
  validate: problemsOf,
  advise: ({ options }) => [...misreadAdvice(options.settings), ...actionAdvice(options.actions)],
  suspends: ({ options }) => (options.source ? ['orchestrator'] : []),
  render,
  listens: ({ options }) => [options.port],
  authority: () => tlsPaths.authority,
  logUnits: ({ service }) => [
    ...Object.values(dialects).map(({ unit }) => unit),
    recipientUnit(service),
    upgradeUnit,
    'hostkeel-backup.service',
    'hostkeel-proof.service',
    firstBackupUnit,
  ],
  sqlClient,
  sqlAccess,
  observe,
  desired: (input, facts, observed) =>
    rewindStages(input, facts, observed) ?? [
      ...tlsStages(input, facts, observed),
      ...withUpgrade(input, facts, observed, desired(input, facts, observed)),
      ...serverInSyncStages(input, facts, observed),
      ...errantStages(input, facts, observed),
      ...rollbackStages(input, facts, observed),
      ...(changesVoters(input, facts) ? coordinatorStages(input, facts) : []),
      ...unblockStages(input, observed),
      ...holdStages(input, facts, observed),
      ...contentStages(input, facts, observed),
      ...sourceStages(input, facts, observed),
      ...forgetStages(input, facts, observed),
      ...backupStages(input, facts, observed),
      ...firstBackupStages(input, facts),
      ...leftCopyStages(input, observed),
      ...logSizeStages(input, facts, observed),
      ...logExpiryStages(input, facts, observed),
    ],
  publish: (input, observed, facts) => ({
    ...publish(observed),
    ...publishBeginning(input, observed, facts),
    ...publishDurability(input, observed, facts),
    ...publishServerInSync(input, observed, facts),
    ...publishLogins(input, observed, facts),
    ...publishTls(input, facts, observed),
    ...publishElection(input, facts, observed),
    ...publishChangeOver(input, facts, observed),
    ...serverReport.write({ noStore: hasOrchestrator(input.config) ? noStoreOf(facts) : undefined }),
    ...serverReport.write(publishPassive(input, facts, lastKnown(observed.server)?.value)),
    ...publishEquipment(input.service, facts, observed.equipment, lastKnown(observed.server)?.value),
    ...publishSource(input.options, observed),
    ...publishCrash(input, facts, observed),
    ...publishRejoin(input, facts, observed),
    ...publishCopyWait(input, facts, observed),
    ...publishUpgrade(input.service, facts, observed, () => ({
      ...publish(observed),
      ...publishDurability(input, observed, facts),
      ...serverReport.write(publishPassive(input, facts, lastKnown(observed.server)?.value)),
    })),
    ...(input.options.backup && { ...publishRewind(facts), ...rewindReport.write({ backsUpFirst: true }) }),
    ...publishDelay(input, facts, lastKnown(observed.server)?.value?.replication?.delaySeconds),
  }),
  check,
  needs: {
    secretKeys: ({ options }) => [
      'orchestrator',
      'replication',
      'monitor',
      ...tlsSecretKeys(options.tls),
      ...(options.source ? [sourceKey] : []),
    ],
    tags: tagsOf,
    dnsName: ({ options }) => options.route53 && dnsNameOf(options.route53),
  },
  primary: {
    probeRole: serving,
    isWritable: isOpen,
    guard: guarded,
    serverDisk,
    flowControl,
    commitWaits,
    readings: ariaLogReading,
    decidePromotion: promotion,
    assessRebuild: rebuild,
    errantFinder: ({ service }, facts, observed) =>
      findErrant(dialectOf(service, facts, observed), lastKnown(facts.roles)?.value),
    drillSettings: drill,
  },
  data: {
    places: ({ service, options }) => ({
      directories: [options.datadir],
      ...(!options.adopt && { marker: `${options.datadir}/${names.marker}` }),
      links: options.datadir,
      savedTransactions: { directory: savedDirectory, prefix: `${service}-epoch-` },
    }),
    donorCommand: ({ options }, _facts, observed) => donorCommand(options, observed),
    backup: ({ options }) => backupOf(options),
    clone: ({ options }) => cloneOf(options),
    recovers: (input, { roles, at }) =>
      isLeftToAgents(input) || isByAgents(input, undefined)
        ? known(clusterPause(roles, at) === undefined, at)
        : undefined,
  },
};

export const mysqlProfile = withExporter(
  withDeclared(withPremises(withComparison(withAdminPort(serverProfile)), mysqlPremises)),
  mysqldExporter,
);
