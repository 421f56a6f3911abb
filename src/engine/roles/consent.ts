/** Decides which of the cycle's steps need the consent of the roles' loop, and whether it is given. Pure. */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Step } from '../../model/step.ts';
import { highestClaim, lastActivated } from '../../protocol/record/epochs.ts';
import { isMoving } from '../../protocol/succession/election/outage.ts';

/** `units`: those of the servers that have a role. Every restart, rebuild and rewind stops one before it changes anything. */
export const needsConsent = (step: Step, units: readonly (string | undefined)[]): boolean =>
  step.withConsent === true ||
  ((step.kind === 'unit.stop' || step.kind === 'unit.restart') && units.includes(step.unit));

const standingOf = (facts: Facts): string => {
  const record = lastKnown(facts.roles)?.value;
  const epochs = record && [highestClaim(record)?.epoch, lastActivated(record)?.epoch];
  const writable = Object.entries(facts.writability ?? {}).flatMap(([service, { open }]) =>
    open ? [service] : [],
  );
  return JSON.stringify([epochs, writable, isMoving(facts)]);
};

/** Whether a step that was planned from `planned` still rests on the roles as they are. */
export const isSameStanding = (planned: Facts, now: Facts): boolean =>
  standingOf(planned) === standingOf(now);
