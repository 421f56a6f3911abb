/** A kernel in memory: its gate, and the sockets behind it. */
import { KeptGate } from '../../../src/guard/gate/kept-gate.ts';
import type { Gate } from '../../../src/guard/gate/port.ts';
import type { Clock } from '../../../src/host/clock/port.ts';
import type { Sockets } from '../../../src/host/sockets/port.ts';
import { type Connection, connectionKey } from '../../../src/model/connection.ts';
import type { GateRule } from '../../../src/model/lease.ts';

export class FakeKernel {
  /** Thrown by each transaction. */
  trouble: Error | undefined;
  clients: readonly Connection[] = [];
  destroys = true;
  readonly #clock: Clock;
  #rule: GateRule | undefined;
  #made = 0;
  /** When each timer ends. */
  readonly #timers = new Map<number, number>();
  readonly #chains = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether a client gets through to that port. */
  passes(port: number): boolean {
    const runs = (timer: number): boolean => this.#clock.now().mono < (this.#timers.get(timer) ?? 0);
    return this.#rule?.ports.includes(port) !== true || this.#chains.values().some(runs);
  }

  /** As `nft flush ruleset`. */
  flush(): void {
    this.#rule = undefined;
    this.#timers.clear();
    this.#chains.clear();
  }

  gate(writer: string): Gate {
    const put = (rule = this.#rule ?? { ports: [], replicas: [] }): void => {
      if (this.trouble !== undefined) throw this.trouble;
      this.#rule = rule;
    };
    const shut = (rule: GateRule): void => {
      put(rule);
      this.#chains.clear();
    };
    return {
      start: (ms) => {
        put();
        this.#timers.set(++this.#made, this.#clock.now().mono + ms);
        return this.#made;
      },
      write: (rule, timer) => {
        put(rule);
        if (timer !== undefined) this.#chains.set(writer, timer);
      },
      shut,
      lift: () => shut({ ports: [], replicas: [] }),
      read: () => this.#rule && { ...this.#rule, replicas: [] },
    };
  }

  readonly sockets: Sockets = {
    list: async () => this.clients,
    destroy: async (_, clients) => {
      if (!this.destroys) return clients;
      const gone = new Set(clients.map(connectionKey));
      this.clients = this.clients.filter((client) => !gone.has(connectionKey(client)));
      return [];
    },
  };

  /** The gate as that process keeps it. */
  keptBy(writer: string): KeptGate {
    return new KeptGate({ clock: this.#clock, gate: this.gate(writer), sockets: this.sockets });
  }
}
