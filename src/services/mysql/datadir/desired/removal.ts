/**
 * Deletes data that was given up. That can take minutes, in which the agent must stay responsive, so a separate unit does
 * it. Pure.
 */

import type { Facts } from '../../../../model/facts.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { command, detached, waitFor } from '../../desired/steps.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { keptFolder, keptPath } from '../marker.ts';
import { inside } from './inside.ts';

export const removingUnit = (service: string): string => `hostkeel-remove-${service}.service`;

/** Starts the deletion and waits for it. `kept`: directory names, as read from the disk. */
export const removalWants = (
  { service, options }: Input,
  observed: Observed,
  kept: readonly string[],
): readonly Want[] => {
  const unit = removingUnit(service);
  const because = 'the old data is being discarded';
  const done = { ...waitFor('barrier', 'the old data is removed', [unit], because), apart: true as const };
  if (observed.removing) return [done];
  const remove = inside(options.datadir, keptFolder, ['/bin/rm', '-rf', '--', ...kept]);
  const argv = detached(unit, 'removes old data', ['Nice=5'], remove);
  return [command(service, 'remove-kept', argv, because), done];
};

/** Deletes kept data on an operator's request, in an optional stage that the server does not depend on. */
export const forgetStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  if (facts.rebuild?.kind !== 'forget' || observed.datadir.kind === 'unknown') return [];
  const { kept: given } = facts.rebuild;
  const all = observed.datadir.value.kept ?? [];
  const kept = all.filter((name) => given.includes(keptPath(input.options.datadir, name)));
  if (kept.length === 0) return [];
  const { service } = input;
  const side = { service, name: `${service}/kept`, timeoutMs: 60_000, because: 'an operator requested it' };
  return [sideStage(side, removalWants(input, observed, kept))];
};
