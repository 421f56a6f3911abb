/**
 * One look at systemd for all who ask in the same moment. Each look costs a process here and milliseconds of systemd's own time,
 * and the profiles of a host and its plan ask for the same few units in each pass.
 */
import { withDeadline } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import type { UnitState } from '../../model/units.ts';
import type { Clock } from '../clock/port.ts';
import type { Units } from './port.ts';

/** ms for which a look counts as the present, within one pass. What the agent itself does to a unit ends it at once. */
const freshMs = 500;
/** ms for which a unit is looked at along with others after somebody asked for it. */
const alongMs = 10_000;
/** ms that one look may take: whoever has less time leaves, and it goes on for the others. */
const lookMs = 5_000;

interface Look {
  readonly at: number;
  readonly states: Promise<ReadonlyMap<string, UnitState>>;
}

export interface SharedUnits {
  /** For what acts on units: it always sees them as they are. */
  readonly units: Units;
  /** For what only reads. */
  readonly seen: Units;
  /** Whoever reads from now on sees what is: something else may have changed it. */
  readonly forget: () => void;
}

class Looks {
  readonly #units: Pick<Units, 'states'>;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #asked = new Map<string, number>();
  readonly #looks = new Map<string, Look>();

  constructor(units: Pick<Units, 'states'>, clock: Pick<Clock, 'now'>) {
    this.#units = units;
    this.#clock = clock;
  }

  forget(): void {
    this.#looks.clear();
  }

  states(names: readonly string[], ctx: CallContext): Promise<readonly UnitState[]> {
    const now = this.#clock.now().mono;
    for (const name of names) this.#asked.set(name, now);
    const isOld = (name: string): boolean => now - (this.#looks.get(name)?.at ?? -freshMs) >= freshMs;
    if (names.some(isOld)) this.#look(now, isOld);
    const looks = names.map((name) => this.#looks.get(name)?.states);
    return withDeadline(ctx, async () => {
      const found = await Promise.all(looks);
      return names.flatMap((name, index) => found[index]?.get(name) ?? []);
    });
  }

  #look(now: number, isOld: (name: string) => boolean): void {
    for (const [name, at] of this.#asked) if (now - at > alongMs) this.#asked.delete(name);
    const names = [...this.#asked.keys()].filter(isOld);
    const limits = { signal: AbortSignal.timeout(lookMs), deadlineMs: lookMs };
    const states = this.#units
      .states(names, limits)
      .then((found) => new Map(found.map((state) => [state.name, state] as const)));
    const look = { at: now, states };
    for (const name of names) this.#looks.set(name, look);
    // Who asks after a failure has a look of its own.
    states.catch(() => {
      for (const name of names) if (this.#looks.get(name) === look) this.#looks.delete(name);
    });
  }
}

export const shareLooks = (units: Units, clock: Pick<Clock, 'now'>): SharedUnits => {
  const looks = new Looks(units, clock);
  /** Who read in the middle of it has read neither what was nor what is. */
  const around =
    <A extends readonly unknown[], R>(act: (...args: A) => Promise<R>) =>
    async (...args: A): Promise<R> => {
      looks.forget();
      try {
        return await act(...args);
      } finally {
        looks.forget();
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
  };
  return {
    units: acting,
    seen: { ...acting, states: (names, ctx) => looks.states(names, ctx) },
    forget: () => looks.forget(),
  };
};
