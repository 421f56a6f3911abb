/** This process's part in coordinating restarts: its memory as the coordinator, and the status that it publishes. */
import {
  type Coordination,
  type GovernorMemory,
  type GovernorView,
  govern,
  grantsFor,
} from '../../cluster/restarts/governor.ts';
import type { OwnRestarts } from '../../cluster/restarts/tickets.ts';
import type { Facts } from '../../model/facts.ts';
import type { GovernorStatus } from '../../model/peer.ts';
import {
  type Outcome,
  type Plan,
  type StageResult,
  scheduledRestarts,
  urgentRestarts,
} from '../../model/plan.ts';
import { unitNameOf } from '../../model/program.ts';
import { lastKnown } from '../../model/reading.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import type { BoundService } from '../profile/bind.ts';
import { type RestartGrants, Tickets } from './tickets.ts';

const noCoordinator: Coordination = { kind: 'unknown', because: 'no service here elects a leader' };

export interface GovernorOptions {
  /** Minimum time between two restarts, ms. */
  readonly intervalMs: number;
  /** No service of the cluster elects a leader: turns are taken in the role store. */
  readonly tickets: boolean;
}

/** Stages of services that are not needed here yet, and those that wait for them. */
const idleIn = ({ stages }: Plan): ReadonlySet<string> => {
  const idle = new Set<string>();
  for (const { name, stop, dependsOn } of stages)
    if ((stop?.kind === 'wait' && stop.idle === true) || dependsOn.some((d) => idle.has(d))) idle.add(name);
  return idle;
};

export class Governor {
  #memory: GovernorMemory | undefined;
  #own: Omit<GovernorStatus, 'ticket'> | undefined;
  #units: Pick<OwnRestarts, 'urgentUnits' | 'wellUnits'> = {};
  readonly #services: readonly BoundService[];
  readonly #intervalMs: number;
  readonly #tickets: Tickets | undefined;

  constructor(services: readonly BoundService[], { intervalMs, tickets }: GovernorOptions) {
    this.#services = services;
    this.#intervalMs = intervalMs;
    this.#tickets = tickets ? new Tickets(intervalMs) : undefined;
  }

  /** The status for peers. Undefined in the first cycle: an agent that has not checked its host yet is not known to be healthy. */
  get status(): GovernorStatus | undefined {
    if (this.#own === undefined) return undefined;
    const ticket = this.#memory?.ticket;
    return ticket === undefined
      ? this.#own
      : { ...this.#own, ticket: { instance: ticket.instance, unit: ticket.unit } };
  }

  /** Call after each reading. Returns the units that may restart in this pass, and any extra stages that the turn needs. */
  read(facts: Facts): RestartGrants {
    const self = lastKnown(facts.identity)?.value.instance;
    if (self === undefined) return { grants: new Set(), stages: [] };
    if (this.#tickets !== undefined)
      return this.#tickets.read(facts, self, this.#own && { ...this.#own, ...this.#units });
    const view = this.#view(facts, self);
    this.#memory = govern(view, this.#memory);
    return { grants: grantsFor(view, this.#memory), stages: [] };
  }

  /**
   * Call after each pass. Records which restarts this host wants, and whether it is healthy. Optional stages do not count. A
   * host that has just changed something is not yet known to be healthy.
   */
  ended(plan: Plan, outcome: Outcome): void {
    this.#tickets?.ended(plan, outcome);
    const idle = idleIn(plan);
    const isWell = ({ name, required, result }: StageResult): boolean =>
      !required || result === 'completed' || result === 'skipped' || (result === 'waiting' && idle.has(name));
    const urgentUnits = urgentRestarts(plan.stages);
    const isServiceWell = ({ name }: BoundService): boolean =>
      outcome.stages.every((stage) => stage.service !== name || (isWell(stage) && stage.done.length === 0));
    const wellUnits = this.#services.filter(isServiceWell).map(({ profile }) => unitNameOf(profile));
    this.#units = { urgentUnits, wellUnits };
    this.#own = {
      well: !outcome.changed && outcome.stages.every(isWell),
      wants: [...new Set(plan.stages.flatMap((s) => s.awaitsTurn ?? []))],
      ...(urgentUnits.length > 0 && { urgent: true }),
      ...(scheduledRestarts(plan.stages).length > 0 && { scheduled: true }),
    };
  }

  #view(facts: Facts, self: string): GovernorView {
    const record = lastKnown(facts.roles)?.value;
    const voters = record === undefined ? undefined : newestVoters(record);
    const coordination = this.#services.map((s) => s.findCoordinator(facts)).find((c) => c !== undefined);
    return {
      now: facts.at.mono,
      self,
      own: this.#own ?? { well: false, wants: [] },
      coordination: coordination ?? noCoordinator,
      peers: facts.peers,
      voters: voters?.members.map((v) => v.instance) ?? [],
      intervalMs: this.#intervalMs,
    };
  }
}
