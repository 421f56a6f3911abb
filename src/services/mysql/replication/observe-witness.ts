/** Asks the primary what a replica must have received to become a witness (the successor rule in docs/internals/protocol.md). */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import { isCurrent } from '../../../protocol/durability/testimony.ts';
import { lastRemoval } from '../../../protocol/durability/witnesses.ts';
import { activationOf, highestClaim } from '../../../protocol/record/epochs.ts';
import { attempt } from '../../common/observe.ts';
import { otherPrimary } from '../datadir/copies.ts';
import { text } from '../dialect/rows.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { notesOf, ofOthers, type Seen } from './durability.ts';

/** MariaDB's last GTID of each domain stands for all before it. A copy's state may lack the entries of earlier primaries. */
const position = { mariadb: 'gtid_binlog_pos', mysql: 'gtid_executed' } as const;

/**
 * Asks the primary's server itself: its agent's report may be a cycle old, and miss commits that this replica acknowledged and
 * then dropped. Never throws.
 */
export const observeWitness = async (
  { service, options }: Input,
  base: BaseFacts,
  { sql }: Pick<ServicePorts, 'sql'>,
  { dialect, marker, server }: Seen,
  ctx: CallContext,
): Promise<Pick<Observed, 'primaryHas'>> => {
  const record = lastKnown(base.roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top?.lossless === undefined || !activationOf(record, top.epoch)) return {};
  const { witness } = notesOf(base, service);
  const isNoted = isCurrent(witness, top.epoch, server.semiSync?.relayMarks ?? []);
  if (server.replication?.io !== 'running' || (isNoted && witness.voters >= lastRemoval(record, top)))
    return {};
  const primaryHas = await attempt(base.at, async () => {
    const primary = otherPrimary(base, options.port);
    if (primary === undefined) throw new Error('the record names no other primary');
    const [[row] = []] = await sql.query(
      primary.endpoint,
      [[`SELECT @@global.${position[dialect.name]} AS executed`]],
      ctx,
    );
    return ofOthers(dialect, record, marker, text(row, 'executed'));
  });
  return { primaryHas };
};
