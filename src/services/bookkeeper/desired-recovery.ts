/**
 * Bookies make up for a lost one by themselves. That holds while the cluster is paused, for all of them at once: it stands in
 * ZooKeeper, so any bookie's agent says it, and any other ends it. Pure.
 */
import type { Facts } from '../../model/facts.ts';
import type { DesiredStage } from '../../model/want.ts';
import { pauseWants, type Switch } from '../common/pause-wants.ts';
import type { ProfileInput } from '../profile.ts';
import type { Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { apiUrl } from './places.ts';
import { registryOf } from './registry.ts';

const timeoutMs = 10_000;

/** Only while there is something to say. A host is whole without it. */
export const recoveryStages = (
  { service }: ProfileInput<BookkeeperOptions>,
  facts: Facts,
  { zookeeper, state, listens }: Observed,
): readonly DesiredStage[] => {
  // Without either of them the call would fail.
  if (zookeeper.nodes === undefined || state.kind === 'unknown') return [];
  const name = `${service}/recovery`;
  const change: Switch = (to, { number }, because) => ({
    kind: 'do',
    step: {
      id: `${name}/api.call/${to}/${number}`,
      kind: 'api.call',
      method: 'PUT',
      url: apiUrl(listens, `autorecovery/status?enabled=${to === 'enable'}`),
      timeoutMs,
      accept: [],
      because,
    },
  });
  const wants = pauseWants(name, facts, registryOf(zookeeper.nodes).recovers, change);
  if (wants.length === 0) return [];
  const shouldRun = { run: true, because: 'the cluster was paused' };
  return [{ name, service, dependsOn: [], required: false, timeoutMs, shouldRun, prerequisites: [], wants }];
};
