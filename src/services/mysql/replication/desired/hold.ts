/**
 * Stage `<service>/hold`: writes the file by which the hook before a failover holds Orchestrator back (the successor rule in
 * docs/internals/protocol.md). It needs no server on this host, and runs during a pause. Pure.
 */

import type { Facts } from '../../../../model/facts.ts';
import { holdPath } from '../../../../model/places.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { DesiredStage } from '../../../../model/want.ts';
import { holdLines } from '../../../../protocol/arbiter/hold.ts';
import { unsettled } from '../../../../protocol/arbiter/recoveries.ts';
import { isStoreOut } from '../../../../protocol/arbiter/store-outage.ts';
import { voterReportsOf } from '../../../../protocol/durability/voter-reports.ts';
import { lastActivated, replacedByElection } from '../../../../protocol/record/epochs.ts';
import { addressOf } from '../../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../../protocol/terms/server-report.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { ordersIn } from '../../../common/replication/switchover.ts';
import { evenPaused, write } from '../../desired/steps.ts';
import { dialects } from '../../dialect/index.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { gtidsOf } from '../durability.ts';

const contentOf = (service: string, facts: Facts, observed: Observed): string | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const self = lastKnown(facts.identity)?.value;
  const opened = record && lastActivated(record);
  if (record === undefined || opened === undefined || self === undefined) return undefined;
  const at = (instance: string) => (instance === self.instance ? self.address : addressOf(facts, instance));
  const address = at(opened.holder.instance);
  const former = replacedByElection(record);
  if (address === undefined) return undefined;
  const own = { ...serverReport.own(facts, service), voter: self };
  const standings = voterReportsOf({ peers: facts.peers, service }, own, record, opened);
  // Every host names the recoveries: a hook may still wait on a host that no longer leads raft.
  const view = facts.arbiter?.kind === 'known' ? facts.arbiter.value : undefined;
  const open = view === undefined ? [] : unsettled(record, view);
  const input = {
    opened,
    address,
    replaced: former && at(former),
    elects: facts.election !== undefined && !own.castsNoVote,
    isOrdered: ordersIn(facts).some(({ epoch }) => epoch === opened.epoch),
    outage: facts.election?.outage,
    standings,
    gtid: gtidsOf(dialects[observed.dialect]),
  };
  // No successor could claim, so a recovery would only take the replicas from a primary that is back.
  const isFutile =
    standings.primary?.readOnly !== undefined && isStoreOut({ ...facts, service }, self.instance);
  return holdLines(input, view?.recoveries ?? [], (recovery) => isFutile || !open.includes(recovery))
    .map((line) => `${line.join(' ')}\n`)
    .join('');
};

/** Only beside an Orchestrator. Only the daemon keeps the file: `agent once` has the stage, and nothing to do in it. */
export const holdStages = ({ service }: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  if (facts.arbiter === undefined) return [];
  const name = `${service}/hold`;
  const content = facts.lease === undefined ? undefined : contentOf(service, facts, observed);
  const because = 'Orchestrator repoints no replica before what it received is safe';
  const wants =
    content === undefined || content === observed.hold
      ? []
      : [evenPaused(write(name, holdPath, 'root', content, because))];
  return [{ ...sideStage({ service, name, timeoutMs: 10_000 }, wants), movesRoles: true }];
};
