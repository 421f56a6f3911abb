/**
 * Keeps the file that lets the hook stop recoveries while the cluster is paused (the veto rule in
 * docs/internals/protocol.md).
 */

import type { Clock } from '../../../host/clock/port.ts';
import type { Files } from '../../../host/files/port.ts';
import type { Facts } from '../../../model/facts.ts';
import { vetoPath } from '../../../model/places.ts';
import { clusterPause } from '../../../protocol/record/pause.ts';
import { vetoContent } from '../events/veto.ts';

export interface VetoPorts {
  readonly clock: Clock;
  readonly files: Pick<Files, 'write' | 'remove'>;
}

/** Call after each cycle: a veto that is not renewed expires. Orchestrator's user reads the file; only root may write it. */
export const keepVeto = async (
  { clock, files }: VetoPorts,
  { roles, at }: Pick<Facts, 'roles' | 'at'>,
): Promise<void> => {
  const pause = clusterPause(roles, at);
  const maintenance = pause && { reason: pause.reason, by: pause.by, until: Date.parse(pause.until) };
  const content = vetoContent(maintenance, clock.now());
  if (content === undefined) await files.remove(vetoPath);
  else await files.write({ path: vetoPath, mode: 0o644, owner: 'root', group: 'root', content: [content] });
};
