/**
 * The commits of MariaDB that wait for replicas (the answer rule in docs/internals/protocol.md). MySQL's wait does not end at a kill,
 * so nothing is held there. Pure.
 */

import type { CommitWaits } from '../../../model/commit-waits.ts';
import type { Facts } from '../../../model/facts.ts';
import type { ClaimEntry } from '../../../model/roles.ts';
import { unionOf } from '../../../protocol/durability/testimony.ts';
import { voterIds } from '../../../protocol/record/voters/listed.ts';
import { freshServer } from '../../../protocol/terms/server-report.ts';
import { mutedVoters } from '../../common/replication/in-sync.ts';
import { dialects } from '../dialect/index.ts';
import { number, text } from '../dialect/rows.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { gtidsOf } from './durability.ts';

const sumOf = (...names: readonly string[]): string =>
  `SUM(IF(variable_name IN ('${names.join("', '")}'), variable_value, 0))`;

/**
 * SHOW MASTER STATUS would hang behind the commits that wait. `finished` moves when a group of commits has left its wait. Older
 * releases count a killed commit as acknowledged, so `interrupted` counts the kills too.
 */
const reading = `SELECT CAST(@@global.read_only AS CHAR) IN ('0', 'OFF') AS writable,
  @@global.gtid_binlog_pos AS written,
  ${sumOf('Rpl_semi_sync_master_wait_sessions')} AS waits,
  ${sumOf('Rpl_semi_sync_master_clients')} AS replicas,
  ${sumOf('Binlog_snapshot_position')} AS finished,
  ${sumOf('Rpl_semi_sync_master_no_tx')} AS unacknowledged,
  ${sumOf('Rpl_semi_sync_master_no_tx', 'Com_kill', 'Max_statement_time_exceeded')} AS interrupted
  FROM information_schema.global_status`;

/** After any comments and parentheses. */
const reads = String.raw`(?si)^(?:[\s(]|/\*(?![!M]).*?\*/)*+(?:select|with|show|set\s+@)`;

/**
 * One connection waits on behalf of its whole group, and two more groups queue behind it. Their states do not all tell a commit, so
 * every statement counts that is not known to read. The pattern is in hex, because sql_mode may switch escapes off.
 */
const waiting = `SELECT LEFT(host, LENGTH(host) - LENGTH(SUBSTRING_INDEX(host, ':', -1)) - 1) AS address,
  SUBSTRING_INDEX(host, ':', -1) AS port FROM information_schema.processlist
  WHERE command IN ('Query', 'Execute', 'Bulk_execute', 'Killed', 'Busy')
    AND (state LIKE 'Commit%' OR state LIKE 'Waiting for semi-sync%'
      OR NOT IFNULL(LEFT(info_binary, 1000), '') RLIKE x'${Buffer.from(reads).toString('hex')}')`;

/** `received`: what each in-sync voter has. */
export const mariadbCommitWaits = (
  server: Pick<CommitWaits, 'socket' | 'port' | 'acks'>,
  received: readonly string[],
): CommitWaits => ({
  ...server,
  reading,
  waiting,
  isQuiet: (now) => number(now, 'waits') === 0,
  isStalled: (earlier, now) =>
    number(now, 'waits') > 0 &&
    (earlier['unacknowledged'] !== now['unacknowledged'] ||
      (number(earlier, 'waits') > 0 && earlier['finished'] === now['finished'])),
  isReplicated: ({ before, after }, now) =>
    before?.['interrupted'] === now['interrupted'] ||
    received.filter((has) => gtidsOf(dialects.mariadb).contains(has, text(after, 'written'))).length >=
      server.acks,
  needsReports: (now) => number(now, 'replicas') > 0,
});

export const commitWaits = (
  input: Input,
  facts: Facts,
  { dialect }: Observed,
  { epoch, holder, lossless }: ClaimEntry,
): CommitWaits | undefined => {
  if (dialect !== 'mariadb') return undefined;
  const excluded = [holder.instance, ...mutedVoters(input, facts)];
  const received = voterIds(facts)
    .filter((instance) => !excluded.includes(instance))
    .map((instance) => freshServer({ peers: facts.peers, service: input.service }, instance))
    .filter(({ durability }) => durability?.witness?.epoch === epoch && durability.received?.epoch === epoch)
    .map(({ executed, durability }) => unionOf(executed, durability?.received?.gtids));
  const { socket, port } = input.options;
  return mariadbCommitWaits({ socket, port, acks: lossless?.acks ?? 0 }, received);
};
