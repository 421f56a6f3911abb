/** Finds the starts of the agent and of its services that are new to the log, each with the end of the process before it. */
import { randomUUID } from 'node:crypto';
import type { Clock } from '../../host/clock/port.ts';
import { readFenceMark } from '../../host/events/fence-marks.ts';
import type { Units } from '../../host/units/port.ts';
import type { CallContext } from '../../model/call.ts';
import type { Paths } from '../../model/config.ts';
import type { ClusterEvent } from '../../model/event.ts';
import type { AgentState, LoadedRecord } from '../../model/state.ts';
import type { UnitEnd, UnitState } from '../../model/units.ts';
import { agentStart, agentStartPrefix, serviceStart } from '../../status/events/restarts.ts';

export interface StartsDeps {
  readonly clock: Clock;
  readonly paths: Pick<Paths, 'runtime'>;
  readonly version: string;
  readonly service: { readonly units: Pick<Units, 'states' | 'endBefore'> };
}

const agentUnit = 'hostkeel.service';
/** The cause matters most on a host that is overloaded, ms. */
const readMs = 10_000;

export class Starts {
  readonly #deps: StartsDeps;
  readonly #limits: CallContext;
  readonly #loaded = new Map<string, LoadedRecord>();
  /** When this agent started, until that is recorded. */
  #startedAt: number | undefined;

  constructor(deps: StartsDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#limits = { signal, deadlineMs: readMs };
    this.#startedAt = deps.clock.now().wall;
  }

  async take(
    state: AgentState,
    instance: string,
    isListed: (id: string) => boolean,
  ): Promise<readonly ClusterEvent[]> {
    return [...(await this.#ofAgent(instance)), ...(await this.#ofServices(state, instance, isListed))];
  }

  #states(names: readonly string[]): Promise<readonly UnitState[]> {
    return this.#deps.service.units.states(names, this.#limits).catch(() => []);
  }

  async #endBefore(unit: string, invocation: string): Promise<UnitEnd | undefined> {
    return this.#deps.service.units.endBefore?.(unit, invocation, this.#limits).catch(() => undefined);
  }

  async #ofAgent(instance: string): Promise<readonly ClusterEvent[]> {
    const at = this.#startedAt;
    if (at === undefined) return [];
    this.#startedAt = undefined;
    const [unit] = await this.#states([agentUnit]);
    // The unit says nothing about an agent that somebody runs by hand.
    const end = unit?.mainPid === process.pid ? await this.#endBefore(agentUnit, unit.invocation) : undefined;
    const id = `${agentStartPrefix}${randomUUID()}`;
    return [{ id, at, kind: 'restart', instance, ...agentStart(this.#deps.version, end) }];
  }

  /** The state names each process of a service that the agent has started or found. systemd knows since when it runs. */
  async #ofServices(
    { loaded }: AgentState,
    instance: string,
    isListed: (id: string) => boolean,
  ): Promise<readonly ClusterEvent[]> {
    const { clock, paths } = this.#deps;
    const names = Object.keys(loaded).filter(
      (name) => name.endsWith('.service') && loaded[name]?.invocation !== this.#loaded.get(name)?.invocation,
    );
    if (names.length === 0) return [];
    const events: ClusterEvent[] = [];
    for (const unit of await this.#states(names)) {
      const record = loaded[unit.name];
      const before = this.#loaded.get(unit.name);
      if (record === undefined || record.invocation === before?.invocation) continue;
      this.#loaded.set(unit.name, record);
      const id = `start/${instance}/${record.invocation}`;
      const isCurrent = unit.invocation === record.invocation && unit.startedAt !== undefined;
      if ((!isCurrent && before === undefined) || isListed(id)) continue;
      // Until the main process runs, systemd still gives the time of the previous start.
      const at = isCurrent && unit.sub !== 'start-pre' ? unit.startedAt : clock.now().wall;
      const end = await this.#endBefore(unit.name, record.invocation);
      const fence = readFenceMark(paths.runtime, unit.name);
      events.push({
        id,
        at,
        kind: 'restart',
        instance,
        ...serviceStart({ unit, loaded: record, before, end, fence }),
      });
    }
    return events;
  }
}
