/** The logical slots that a switchover would lose, because its target has no copy of them. Pure. */
import type { Objection, SwitchoverPlan } from '../../model/switchover.ts';
import { serviceOf } from '../role/server-report.ts';
import { publishedOf, type SwitchoverInput, type SwitchoverSnapshot, statusesOf } from './snapshot.ts';

export const slotsMissingAt = (
  snapshot: Pick<SwitchoverSnapshot, 'statuses' | 'service'>,
  primary: string,
  target: string,
): readonly string[] =>
  (publishedOf(snapshot, primary).failoverSlots ?? []).filter(
    (name) => !publishedOf(snapshot, target).failoverSlots?.includes(name),
  );

export const slotLossOf = (
  { from, to }: SwitchoverPlan,
  input: Pick<SwitchoverInput, 'facts' | 'own'>,
): readonly Objection[] => {
  const snapshot = { statuses: statusesOf(input), service: serviceOf(input.own) ?? '' };
  return slotsMissingAt(snapshot, from.instance, to.instance).map((name) => ({
    because: `${to.instance} has no copy of the slot ${name} yet, whose consumer would have to start again`,
    remedy: `let that consumer catch up, or give the slot up: agent switchover --to ${to.instance} --force --yes`,
  }));
};
