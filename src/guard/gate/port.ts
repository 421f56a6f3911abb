/**
 * The port for the gate: the kernel's rule that passes a server's traffic only while a timer runs (the lease rule in
 * docs/internals/protocol.md). Each call is one synchronous transaction, and throws if the kernel refuses it.
 */
import type { GateRule } from '../../model/lease.ts';

/** Names a timer in the kernel. */
export type Timer = number;

export interface Gate {
  /**
   * Starts a timer, which passes nothing yet. That is done before a renewal is requested, so a process that stalls afterwards
   * cannot move the lease's end.
   */
  start(ms: number): Timer;
  /** Writes the whole rule. `timer` replaces the one that this process gave before; those of other processes go on. */
  write(rule: GateRule, timer?: Timer): void;
  /** Writes the rule, and ends all timers. */
  shut(rule: GateRule): void;
  /** Passes everything from now on. */
  lift(): void;
  /** The rule that stands, whoever wrote it, without its replicas. It has no ports if the gate is lifted. Undefined if it is gone. */
  read(): GateRule | undefined;
}

export const portsOf = ({ ports, adminPort }: GateRule): readonly number[] =>
  adminPort === undefined ? ports : [...ports, adminPort];
