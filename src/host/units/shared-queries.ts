/**
 * Shares one query of systemd among callers that ask at about the same time. Each query costs milliseconds, and the
 * profiles and the plan ask for the same few units in every pass.
 */
import { withDeadline } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import type { UnitState } from '../../model/units.ts';
import type { Clock } from '../clock/port.ts';
import type { Units } from './port.ts';

/** How long a result is reused within a pass, in ms. Any action of the agent on a unit invalidates it at once. */
const freshMs = 500;
/** After somebody asks for a unit, it is included in other queries for this many ms. */
const alongMs = 10_000;
/** The timeout of one query, in ms. A caller with a shorter deadline gives up, and the query continues for the others. */
const queryMs = 5_000;

interface UnitQuery {
  readonly at: number;
  readonly states: Promise<ReadonlyMap<string, UnitState>>;
}

export interface SharedUnits {
  /** For callers that act on units: never cached. */
  readonly units: Units;
  /** For callers that only read: shares recent results. */
  readonly seen: Units;
  /** Drops the shared results, because something else may have changed the units. */
  readonly forget: () => void;
}

class SharedQueries {
  readonly #units: Pick<Units, 'states'>;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #asked = new Map<string, number>();
  readonly #queries = new Map<string, UnitQuery>();

  constructor(units: Pick<Units, 'states'>, clock: Pick<Clock, 'now'>) {
    this.#units = units;
    this.#clock = clock;
  }

  forget(): void {
    this.#queries.clear();
  }

  states(names: readonly string[], ctx: CallContext): Promise<readonly UnitState[]> {
    const now = this.#clock.now().mono;
    for (const name of names) this.#asked.set(name, now);
    const isOld = (name: string): boolean => now - (this.#queries.get(name)?.at ?? -freshMs) >= freshMs;
    if (names.some(isOld)) this.#query(now, isOld);
    const queries = names.map((name) => this.#queries.get(name)?.states);
    return withDeadline(ctx, async () => {
      const found = await Promise.all(queries);
      return names.flatMap((name, index) => found[index]?.get(name) ?? []);
    });
  }

  #query(now: number, isOld: (name: string) => boolean): void {
    for (const [name, at] of this.#asked) if (now - at > alongMs) this.#asked.delete(name);
    const names = [...this.#asked.keys()].filter(isOld);
    const limits = { signal: AbortSignal.timeout(queryMs), deadlineMs: queryMs };
    const states = this.#units
      .states(names, limits)
      .then((found) => new Map(found.map((state) => [state.name, state] as const)));
    const query = { at: now, states };
    for (const name of names) this.#queries.set(name, query);
    // A failed query is not reused.
    states.catch(() => {
      for (const name of names) if (this.#queries.get(name) === query) this.#queries.delete(name);
    });
  }
}

export const shareQueries = (units: Units, clock: Pick<Clock, 'now'>): SharedUnits => {
  const queries = new SharedQueries(units, clock);
  /**
   * Drops the shared results before and after an action. A result read during the action is neither the old nor the new
   * state.
   */
  const around =
    <A extends readonly unknown[], R>(act: (...args: A) => Promise<R>) =>
    async (...args: A): Promise<R> => {
      queries.forget();
      try {
        return await act(...args);
      } finally {
        queries.forget();
      }
    };
  const acting: Units = {
    states: units.states.bind(units),
    commands: units.commands.bind(units),
    start: around(units.start.bind(units)),
    stop: around(units.stop.bind(units)),
    restart: around(units.restart.bind(units)),
    reload: around(units.reload.bind(units)),
    enable: around(units.enable.bind(units)),
    disable: around(units.disable.bind(units)),
    daemonReload: around(units.daemonReload.bind(units)),
    journal: units.journal.bind(units),
    ...(units.isActiveAs && { isActiveAs: units.isActiveAs.bind(units) }),
    ...(units.lastLogged && { lastLogged: units.lastLogged.bind(units) }),
    ...(units.endBefore && { endBefore: units.endBefore.bind(units) }),
  };
  return {
    units: acting,
    seen: { ...acting, states: (names, ctx) => queries.states(names, ctx) },
    forget: () => queries.forget(),
  };
};
