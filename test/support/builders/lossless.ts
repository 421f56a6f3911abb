/** A lossless cluster by hand: i-1 activated epoch 1, and is unreachable unless a test lets it answer. Sets are lists of words. */

import type { JsonObject } from '../../../src/model/json.ts';
import type { PeerAnswer, PeerStatus } from '../../../src/model/peer.ts';
import type { RoleRecord } from '../../../src/model/roles.ts';
import type { DurabilityReport } from '../../../src/protocol/terms/durability-report.ts';
import type { DurabilityOption } from '../../../src/protocol/terms/origin.ts';
import type { LocalServer, RoleInput } from '../../../src/protocol/terms/types.ts';
import * as by from './mysql.ts';
import { arbiter, roleInput } from './role.ts';

export const lossless = { lossless: { acks: 1 } } as const;
export const firstEpoch = by.writerEntry(1, 'i-1', lossless);

export const report = (more: Partial<DurabilityReport> = {}): DurabilityReport => ({
  wanted: 'lossless',
  capable: true,
  commits: 'async',
  acknowledges: false,
  stalled: false,
  ...more,
});

/** It has stopped receiving, and does not vouch for what it acknowledged. */
export const drained = (gtids: string): DurabilityReport =>
  report({ received: { epoch: 1, gtids, final: true } });

export const witness = (gtids: string): DurabilityReport => ({
  ...drained(gtids),
  witness: { epoch: 1, voters: 1 },
});

/** A witness whose receiver still runs. */
export const receiving = (gtids: string): DurabilityReport => ({
  ...witness(gtids),
  acknowledges: true,
  received: { epoch: 1, gtids, final: false },
});

/** The agent of a read-only server. */
export const told = (
  id: string,
  executed: string,
  durability: DurabilityReport | undefined,
  published: JsonObject = {},
  status: Partial<PeerStatus> = {},
): PeerAnswer =>
  by.peer(
    id,
    { acknowledged: 1, voters: 1, ...status },
    { blank: false, readOnly: true, executed, ...(durability && { durability }), ...published },
  );

export interface LosslessCase {
  /** Default: i-2. */
  readonly self?: string;
  readonly local?: Partial<LocalServer>;
  /** What this agent publishes. */
  readonly own?: DurabilityReport;
  readonly option?: DurabilityOption;
  readonly released?: readonly number[];
  readonly peers?: readonly PeerAnswer[];
  readonly record?: Partial<RoleRecord>;
  readonly input?: Partial<RoleInput>;
}

export const losslessCase = (given: LosslessCase): readonly [RoleInput, RoleRecord] => {
  const { self = 'i-2', own = witness('a'), option = 'lossless', released = [], peers = [] } = given;
  const record = by.record({ writers: [firstEpoch], opened: [by.openedEntry(1)], ...given.record });
  const input = {
    peers,
    acknowledged: { epoch: record.writers.length, voters: record.voters.length },
    arbiter: arbiter(),
    durability: { option, report: own, released },
    ...given.input,
  };
  const local = { blank: false, executed: 'a', source: by.addressOf('i-1'), ...given.local };
  return [roleInput({ self, local, record, input }), record];
};
