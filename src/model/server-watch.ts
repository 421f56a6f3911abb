/** Queries for what a server's clients or its own workers change, and what cannot wait for the next cycle. */
import type { SqlTarget } from './step.ts';

export interface ServerWatch {
  readonly name: string;
  readonly target: SqlTarget;
  /** They run in one session. */
  readonly queries: readonly string[];
}
