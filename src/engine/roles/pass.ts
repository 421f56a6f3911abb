/** One pass of the roles, for one configuration: it publishes the facts, and plans and runs the stages that are marked `movesRoles`. */
import type { Facts } from '../../model/facts.ts';
import type { Outcome, Plan } from '../../model/plan.ts';
import { type PassDeps, planStages, unbounded } from '../pass-deps.ts';
import { heldBy, onlyUrgent } from '../plan/pause.ts';
import { leftOutBut } from '../plan/select.ts';
import { emptyStage } from '../plan/want-plan.ts';
import type { Pace } from './pace.ts';
import type { Publisher } from './publisher.ts';
import { isRoleStage, lastEnding, neededBy } from './stages.ts';

export interface PassOrder {
  /** The observations, without what follows from them. */
  readonly seen: Facts;
  /** The services whose stages must wait for a new observation. */
  readonly kept: readonly string[];
  /** The cycle is stopping the server, so only the steps run that no pause holds. */
  readonly isHeld: boolean;
  /** For `agent once --only`: the names of the chosen stages. */
  readonly chosen?: ((facts: Facts) => ReadonlySet<string>) | undefined;
}

export interface RolePass {
  readonly facts: Facts;
  /** The role stages only. */
  readonly plan: Plan;
  /** Rejects if the readings could not be saved. Only the steps that may not wait have run then. */
  readonly outcome: Promise<Outcome>;
  readonly isSaved: boolean;
}

const creates = ({ stages }: Plan): boolean =>
  stages.some(({ steps }) => steps.some(({ kind }) => kind === 'store.create'));

/** Resolves once the facts are published and the steps have begun. */
export const beginPass = async (
  deps: PassDeps,
  { pace, publisher }: { readonly pace: Pace; readonly publisher: Publisher },
  { seen, kept, isHeld, chosen }: PassOrder,
  signal: AbortSignal,
): Promise<RolePass> => {
  const { collector, engine, services, governor } = deps;
  const ticket = governor.status?.ticket;
  const facts = { ...collector.conclude(seen, services), ...(ticket && { ticket }) };
  const hasNewCause = pace.see(facts);
  const isAwaited = pace.isAwaited(facts.at.mono);
  // While clients wait, the readings reach the disk with the next note. A full disk must neither keep a server writable nor hide the facts.
  const failure =
    isAwaited && !engine.isUnsaved()
      ? undefined
      : await engine.remember(facts).then(
          () => undefined,
          (error: unknown) => ({ error }),
        );
  publisher.publish(facts, signal, hasNewCause);

  const all = services.filter((one) => one.guards || one.arbiter(facts)).flatMap((one) => one.desired(facts));
  const planned = await planStages(deps, all.filter(isRoleStage), facts, new Set(), signal);
  const stages = planned.stages.map((stage) => {
    if (isHeld) return heldBy(stage, 'the agent is stopping the server', 'the server has stopped');
    return kept.includes(stage.service)
      ? heldBy(stage, 'the agents are moving the primary', 'it is asked again')
      : stage;
  });
  const plan = chosen ? leftOutBut({ stages }, chosen(facts), facts.state) : { stages };
  const needed = neededBy(all);
  const apply = async (): Promise<Outcome> => {
    if (failure !== undefined) {
      await engine.apply(onlyUrgent(plan), unbounded(signal));
      throw failure.error;
    }
    const elsewhere = new Map(
      needed.map((stage) => [stage.name, Promise.resolve(lastEnding(stage, facts.state))]),
    );
    const whole: Plan = {
      stages: [...needed.map(emptyStage), ...plan.stages],
      partial: true,
      ...(isAwaited && { savesLater: true }),
    };
    const outcome = await engine.apply(whole, unbounded(signal), { elsewhere });
    // The release of an epoch rests on this pass's own reading, so it is published at once.
    if (engine.state().closed !== facts.state.closed) publisher.publishAgain(signal);
    if (outcome.changed && creates(plan)) publisher.announce(signal);
    return outcome;
  };
  return { facts, plan, outcome: apply(), isSaved: failure === undefined };
};
