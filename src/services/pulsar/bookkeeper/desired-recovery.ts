/**
 * Turns BookKeeper's autorecovery off while the cluster is paused. The switch is in ZooKeeper and applies to all bookies, so
 * any bookie's agent can turn it off, and any other can turn it on again. Also ends the hold of a restart. Pure.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { rootNote } from '../../../model/root-replacement.ts';
import type { DesiredStage, DoWant } from '../../../model/want.ts';
import { clusterPause } from '../../../protocol/record/pause.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { pauseWants, type Switch } from '../../common/pause-wants.ts';
import { evenPaused } from '../../common/wants.ts';
import { holderOf } from './holders.ts';
import { bookieOn, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { apiCall } from './places.ts';
import { isRegistered, type Registry, registryOf } from './registry.ts';
import { type RestartHold, restartHoldIn } from './restart-hold.ts';

const timeoutMs = 10_000;

/** Why a restart's hold is over. Only the bookie's own agent knows that the registration is that of the new process. */
const endOf = (
  { bookie, invocation, until, root }: RestartHold,
  service: string,
  facts: Facts,
  { volumes, unit }: Observed,
  registry: Registry,
): string | undefined => {
  const isOwn = bookie === bookieOn(volumes);
  const isNew = unit.kind === 'known' && unit.value.invocation !== invocation;
  const isOver = root ? rootNote().isEmpty(facts.state) : isNew;
  if (isOwn && isOver && isRegistered(bookie, registry))
    return isNew ? `${bookie} is back from its restart` : `the host of ${bookie} keeps its root volume`;
  const host = lastKnown(facts.members)?.value.members.find(
    ({ id }) => id === holderOf(service, facts, bookie),
  );
  if (host?.lifecycle === 'gone') return `the host of ${bookie} was lost during its restart`;
  return facts.at.wall < until ? undefined : `the time for the restart of ${bookie} is over`;
};

/** An optional stage, present only while there is something to switch. */
export const recoveryStages = (
  { service }: ProfileInput<BookkeeperOptions>,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] => {
  const { zookeeper, state, listens } = observed;
  // The call needs both ZooKeeper and the bookie.
  if (zookeeper.nodes === undefined || state.kind === 'unknown') return [];
  const name = `${service}/recovery`;
  const call = (subject: string, path: string, because: string): DoWant => ({
    kind: 'do',
    step: apiCall(`${name}/api.call/${subject}`, listens, `autorecovery/${path}`, because),
  });
  const registry = registryOf(zookeeper.nodes);
  const hold = restartHoldIn(zookeeper.nodes);
  if (hold !== undefined && clusterPause(facts.roles, facts.at) === undefined) {
    const because = endOf(hold, service, facts, observed, registry);
    if (because === undefined) return [];
    // The auditor would begin its own delay only now.
    const isOverdue = facts.at.wall >= hold.until && !isRegistered(hold.bookie, registry);
    const calls = [
      call(`enable/${hold.until}`, 'status?enabled=true', because),
      ...(isOverdue ? [call(`audit/${hold.until}`, 'trigger_audit', because)] : []),
    ];
    return [sideStage({ service, name, timeoutMs, because }, calls.map(evenPaused))];
  }
  const change: Switch = (to, { number }, because) =>
    call(`${to}/${number}`, `status?enabled=${to === 'enable'}`, because);
  const wants = pauseWants(name, facts, registry.recovers, change);
  if (wants.length === 0) return [];
  return [sideStage({ service, name, timeoutMs, because: 'the cluster was paused' }, wants)];
};
