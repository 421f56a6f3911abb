/**
 * Keeps the gate in step with the lease of one process. The rule stands before the server is writable, and is lifted only when the
 * server takes no writes and the sockets that it held back are gone (the lease rule in docs/internals/protocol.md). No method throws.
 */
import type { Clock } from '../../host/clock/port.ts';
import type { Sockets } from '../../host/sockets/port.ts';
import { withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import type { GateRule, Guarded, LeaseView } from '../../model/lease.ts';
import { endClients } from './clients.ts';
import { type Gate, portsOf, type Timer } from './port.ts';

export interface KeptGateDeps {
  readonly clock: Clock;
  readonly gate: Gate;
  readonly sockets: Sockets;
}

/** How often a host without a lease looks for a rule that another process has left, ms. */
const lookMs = 10_000;
/** How long a fence waits for the end of the clients' sockets, where no successor waits for that fence; ms. */
const endingMs = 1_000;

export class KeptGate {
  readonly #deps: KeptGateDeps;
  /** `until`: when it may have begun to hold traffic back, ms since boot. */
  #standing: { readonly rule: GateRule; readonly until: number } | undefined;
  #view: Pick<LeaseView, 'hasGate' | 'gateFault'> = {};
  #lookAt = Number.NEGATIVE_INFINITY;
  #isLifting = false;
  #isInUse = false;

  constructor(deps: KeptGateDeps) {
    this.#deps = deps;
  }

  /** What became of the last transaction. */
  get view(): Pick<LeaseView, 'hasGate' | 'gateFault'> {
    return this.#view;
  }

  /**
   * For the units that stand in for the agent, and have rights of their own: the server without its gate, if the agent has written no
   * table. An agent that the kernel refuses could neither renew nor lift their rule, so no client would get through again.
   */
  asAgentKept(guarded: Guarded): Guarded {
    const { gate: _, ...withoutGate } = guarded;
    this.#isInUse ||= guarded.needsGate ?? this.#deps.gate.read() !== undefined;
    return this.#isInUse ? guarded : withoutGate;
  }

  /** Comes before the request for a renewal. Undefined if the server has no gate, or the kernel refuses. */
  start({ gate }: Guarded, ms: number): Timer | undefined {
    return gate && this.#try(() => this.#deps.gate.start(ms));
  }

  /** Writes the rule of a lease with this end, and returns whether the epoch's terms are met. `timer`: that of a new renewal. */
  write({ gate: rule, needsGate }: Guarded, end: number, timer?: Timer): boolean {
    if (rule === undefined) return true;
    this.#standing = { rule, until: end };
    this.#try(() => this.#deps.gate.write(rule, timer));
    return needsGate === undefined || this.#view.hasGate === true;
  }

  /**
   * Comes before the fence of a writable server, and shuts the gate at once. Older kernels send no reset for a socket that has
   * outlived its process, so a fence that has the time waits for the result.
   */
  async shut({ gate: rule, open }: Guarded): Promise<void> {
    const { gate, sockets } = this.#deps;
    if (rule === undefined || !open) return;
    this.#standing = { rule, until: Number.NEGATIVE_INFINITY };
    this.#try(() => gate.shut(rule));
    const limits = { signal: new AbortController().signal, deadlineMs: endingMs };
    await withDeadline(limits, () => endClients(sockets, rule)).catch(() => undefined);
  }

  /** For a server that takes no writes. `isStillFenced` is asked last, where another process may have renewed the lease meanwhile. */
  async lift(isStillFenced = () => true): Promise<void> {
    const { clock, gate, sockets } = this.#deps;
    const standing = this.#standing;
    if (standing === undefined || this.#isLifting) return;
    if (clock.now().mono >= standing.until && this.#view.gateFault === undefined) {
      this.#isLifting = true;
      const isEnded = await endClients(sockets, standing.rule);
      this.#isLifting = false;
      if (!isEnded || this.#standing !== standing) return;
    }
    this.#standing = undefined;
    if (isStillFenced()) this.#try(() => gate.lift());
  }

  /** For such a server too: finds the rule of an earlier agent or a late keeper, and whether the kernel takes rules at all. */
  look(): void {
    const { clock, gate } = this.#deps;
    const now = clock.now().mono;
    if (this.#standing !== undefined || now < this.#lookAt) return;
    this.#lookAt = now + lookMs;
    const rule = gate.read();
    if (rule !== undefined && portsOf(rule).length > 0) {
      this.#standing = { rule, until: Number.NEGATIVE_INFINITY };
      this.#view = {};
    } else if (rule === undefined || this.#view.hasGate === undefined) this.#try(() => gate.lift());
  }

  #try<T>(transaction: () => T): T | undefined {
    try {
      const result = transaction();
      this.#view = { hasGate: true };
      return result;
    } catch (error) {
      this.#view = { gateFault: messageOf(error) };
      return undefined;
    }
  }
}
