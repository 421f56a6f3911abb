/** What `agent cutover` asks of its agent, and where it leaves that (the standby rule in docs/internals/protocol.md). */

import { runtimeDirectory } from './places.ts';

export interface CutoverOrder {
  readonly v: 1;
  readonly epoch: number;
  /** True for a demotion. */
  readonly standby: boolean;
  /** Unix ms. A command that was killed leaves no order for later. */
  readonly until: number;
  /** For MySQL's cutover: it happens only while the server has exactly these transactions. */
  readonly executed?: string;
  /** For MySQL's cutover: what the applier has failed on is given up. */
  readonly isGone?: boolean;
  /** For MySQL's cutover: whether each scheduled event is enabled on the source, which replication does not carry. */
  readonly events?: readonly { readonly id: string; readonly enabled: boolean }[];
}

/** How long an order holds, ms. */
export const orderMs = 30_000;

/** Only root can write there. */
export const orderPath = (service: string): string => `${runtimeDirectory}/${service}.cutover.json`;
