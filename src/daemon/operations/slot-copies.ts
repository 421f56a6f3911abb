/** Gives the target of a switchover a few seconds to bring its copies of the logical slots up to date. */

import type { Clock } from '../../host/clock/port.ts';
import { again, poll } from '../../lib/poll.ts';
import type { Objection, SwitchoverPlan } from '../../model/switchover.ts';
import { slotLoss, slotsBehindAt, slotsMissingAt, slotsOf } from '../../operations/switchover/slots.ts';
import { statusesOf } from '../../operations/switchover/snapshot.ts';
import { serviceOf } from '../../protocol/terms/server-report.ts';
import type { RunningAgent } from '../agent.ts';
import type { Inquirer } from './inquiry.ts';

interface Deps {
  readonly clock: Clock;
  readonly agent: Pick<RunningAgent, 'facts' | 'status'>;
  readonly inquirer?: Pick<Inquirer, 'ask'> | undefined;
}

const patienceMs = 5_000;
const pollMs = 250;

/** The slots that the switchover would lose. `isHurried`: it goes on anyway, so it takes the reports as they are. */
export const slotLossOf = async (
  { clock, agent, inquirer }: Deps,
  plan: SwitchoverPlan,
  isHurried: boolean,
): Promise<readonly Objection[]> => {
  const from = plan.from.instance;
  const to = plan.to.instance;
  const snapshot = () => {
    const { facts, status: own } = agent;
    return {
      statuses: facts && own ? statusesOf({ facts, own }) : new Map(),
      service: (own && serviceOf(own)) ?? '',
    };
  };
  if (isHurried || slotsOf(snapshot(), from).length === 0)
    return slotLoss(to, slotsMissingAt(snapshot(), from, to));
  // Both hosts read their slots again for an inquiry, and the target wakes the worker that copies them.
  await inquirer?.ask(plan, false);
  // A copy always trails a consumer that reads, so it is held against the slot as that is now.
  const wanted = slotsOf(snapshot(), from);
  return poll({ everyMs: pollMs, withinMs: patienceMs, clock }, async (isOver) => {
    const lost = new Set([...slotsMissingAt(snapshot(), from, to), ...slotsBehindAt(snapshot(), wanted, to)]);
    if (lost.size === 0 || isOver()) return slotLoss(to, [...lost]);
    await inquirer?.ask(plan, false);
    return again;
  });
};
