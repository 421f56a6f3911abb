/**
 * Takes turns to restart through tickets in the role store: this process's memory of them, and the stage that writes them.
 */
import {
  decideTicket,
  type OwnRestarts,
  type TicketEntry,
  type TicketMemory,
} from '../../cluster/restarts/tickets.ts';
import type { Facts } from '../../model/facts.ts';
import type { Outcome, Plan } from '../../model/plan.ts';
import type { DesiredStage } from '../../model/want.ts';

/** The units that a host may restart in a pass, and the extra stages that its turn needs. */
export interface RestartGrants {
  readonly grants: ReadonlySet<string>;
  readonly stages: readonly DesiredStage[];
}

/** No service has a name with a slash. */
const stageName = 'agent/turns';
const timeoutMs = 60_000;

/** The stage is not required: a host is complete without a turn. */
const stageFor = ({ key, value, because }: TicketEntry): DesiredStage => ({
  name: stageName,
  service: 'agent',
  dependsOn: [],
  required: false,
  timeoutMs,
  shouldRun: { run: true, because: 'restarts go one host at a time' },
  prerequisites: [],
  wants: [
    {
      kind: 'do',
      step: {
        id: `${stageName}/store.create/${key}`,
        kind: 'store.create',
        key,
        value,
        contested: true,
        because,
      },
    },
  ],
});

export class Tickets {
  #memory: TicketMemory | undefined;
  /** Keys that are known to exist, whether this host or another created them. */
  readonly #written = new Set<string>();
  readonly #intervalMs: number;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  read(facts: Facts, self: string, own: OwnRestarts | undefined): RestartGrants {
    const { roles, members, peers, at } = facts;
    const turn = decideTicket(
      {
        now: at.mono,
        self,
        own,
        roles,
        members,
        peers,
        written: this.#written,
        intervalMs: this.#intervalMs,
      },
      this.#memory,
    );
    this.#memory = turn.memory;
    return { grants: turn.grants, stages: turn.entry === undefined ? [] : [stageFor(turn.entry)] };
  }

  ended(plan: Plan, outcome: Outcome): void {
    const done = new Set(outcome.stages.flatMap((s) => (s.name === stageName ? s.done : [])));
    for (const step of plan.stages.flatMap((s) => s.steps)) {
      if (step.kind === 'store.create' && done.has(step.id)) this.#written.add(step.key);
    }
  }
}
