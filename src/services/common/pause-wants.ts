/**
 * Applies and ends a pause of the cluster, for any service that performs recoveries (the pause rule in docs/internals/protocol.md). These
 * steps run even when this agent is paused or a stage has failed. Pure.
 */

import type { Facts } from '../../model/facts.ts';
import type { ClusterPause } from '../../model/roles.ts';
import type { DoWant, Want } from '../../model/want.ts';
import { encode } from '../../protocol/record/entries.ts';
import { decidePause } from '../../protocol/record/pause.ts';
import { create } from './replication/steps.ts';
import { evenPaused } from './wants.ts';

/** Builds the step that turns the service's recoveries off or on. */
export type Switch = (to: 'enable' | 'disable', pause: ClusterPause, because: string) => DoWant;

/** `enabled`: whether the service's recoveries are on, read after the role record. */
export const pauseWants = (
  stage: string,
  { roles, at }: Pick<Facts, 'roles' | 'at'>,
  enabled: boolean,
  change: Switch,
): readonly Want[] => {
  const decision = decidePause(roles, enabled, at);
  if (decision === undefined) return [];
  const { kind, pause, because } = decision;
  const want =
    kind === 'lifted'
      ? create(stage, encode.pauseLifted(pause.number), because, true)
      : change(kind, pause, because);
  return [evenPaused(want)];
};
