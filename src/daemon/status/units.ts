/** Reads the units of this host's services for the overview. A unit can fail between two cycles. */

import type { Units } from '../../host/units/port.ts';
import type { CallContext } from '../../model/call.ts';
import { givenSecrets, journalExcerpt, journalLines } from '../../model/journal-excerpt.ts';
import type { UnitState } from '../../model/units.ts';
import type { SeenService } from '../../status/overview/services.ts';
import type { RunningAgent } from '../agent.ts';

const readTimeoutMs = 3_000;

type Agent = Pick<RunningAgent, 'config' | 'assembled' | 'facts'>;

/** The end of a unit's journal, as it was in this state of this start. */
interface Excerpt {
  readonly of: string;
  readonly text: string;
}

const phaseOf = ({ invocation, sub, restarts }: UnitState): string => `${invocation} ${sub} ${restarts}`;

export class UnitStatusReader {
  readonly #agent: Agent;
  readonly #units: Pick<Units, 'states' | 'journal'> | undefined;
  readonly #excerpts = new Map<string, Excerpt>();
  #states: readonly UnitState[] = [];
  #reading: Promise<void> | undefined;

  constructor(agent: Agent, units: Pick<Units, 'states' | 'journal'> | undefined) {
    this.#agent = agent;
    this.#units = units;
  }

  /** The services that have a footprint, with their units as of the last `read`. */
  get services(): readonly SeenService[] {
    const { assembled, config } = this.#agent;
    return (assembled?.services ?? []).flatMap(({ name, profile, footprint }) => {
      if (footprint === undefined) return [];
      const [unit] = footprint.units;
      const state = this.#states.find((one) => one.name === unit);
      const dependsOn = config.services[name]?.dependsOn ?? [];
      const excerpt = state && this.#excerpts.get(state.name)?.text;
      const seen = { ...(unit && { unit }), ...(state && { state }), ...(excerpt && { excerpt }) };
      return [{ name, profile, dependsOn, ...seen }];
    });
  }

  /** Reads the units; concurrent callers share one query. Never rejects: a unit that could not be read is unknown. */
  read(): Promise<void> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #read(): Promise<void> {
    const names = this.services.flatMap(({ unit }) => unit ?? []);
    if (names.length === 0 || this.#units === undefined) return;
    const limits = { signal: AbortSignal.timeout(readTimeoutMs), deadlineMs: readTimeoutMs };
    const states = await this.#units.states(names, limits).catch(() => []);
    await Promise.all(states.map((state) => this.#readJournal(state, limits)));
    this.#states = states;
  }

  /** Only for a unit that has ended by itself, and once for each change of its state. */
  async #readJournal(state: UnitState, limits: CallContext): Promise<void> {
    const { name, active, sub, restarts } = state;
    const hasEnded = active === 'failed' || sub.startsWith('auto-restart') || restarts > 0;
    if (!hasEnded) this.#excerpts.delete(name);
    if (!hasEnded || this.#excerpts.get(name)?.of === phaseOf(state)) return;
    const journal = await this.#units?.journal(name, journalLines, limits).catch(() => undefined);
    if (journal === undefined) return;
    const text = journalExcerpt(name, journal, givenSecrets(this.#agent.config, this.#agent.facts));
    this.#excerpts.set(name, { of: phaseOf(state), text });
  }
}
