/** Loads what the agent before this one had read from AWS (the store-outage rule in docs/internals/protocol.md). */

import type { Kept } from '../../engine/facts/memory.ts';
import type { CallContext } from '../../model/call.ts';
import type { AgentConfig } from '../../model/config.ts';
import { known } from '../../model/reading.ts';
import type { AgentState } from '../../model/state.ts';
import { decodeRecord } from '../../protocol/record/entries.ts';
import { doubtOf } from '../../protocol/succession/acknowledge.ts';
import type { CopyPlace } from '../../providers/copy-file.ts';
import type { RecordCopy } from '../../providers/role-store/copy.ts';
import { copiedSecret } from '../../providers/secrets/copy.ts';

export interface Copies {
  readonly record: (incarnation: string) => RecordCopy | undefined;
  /** Absent unless the secret is in AWS. */
  readonly secret: CopyPlace | undefined;
  /** The keys that the configured services read. */
  readonly keys: readonly string[];
}

/** The record counts only with the state that belongs to it, and only if it has all that the agent has acknowledged. */
export const keptReadings = async (
  { cluster, secrets }: AgentConfig,
  { members, acknowledged }: AgentState,
  { record, secret, keys }: Copies,
  ctx: CallContext,
): Promise<Omit<Kept, 'identity'>> => {
  if (members === undefined || acknowledged?.incarnation !== members.value.incarnation) return {};
  const { incarnation } = acknowledged;
  const [copy, bundle] = await Promise.all([
    record(incarnation)?.load(ctx),
    secret && copiedSecret(secret, { name: secrets.credentials, keys }, ctx),
  ]);
  const roles = decodeRecord(copy?.entries ?? []);
  const doubt = doubtOf({ cluster: cluster.name, incarnation, peers: [], acknowledged }, roles);
  // About when the sources last answered.
  const at = { wall: members.at.wall, mono: 0 };
  return {
    ...(bundle && { secrets: known(bundle, at) }),
    ...(doubt === undefined && { roles: known(roles, at), isOfThisBoot: copy?.isOfThisBoot === true }),
  };
};
