/** A replica's backlog in transactions, and the wait for a group commit by which a primary slows its writers. Pure. */

import type { Facts } from '../../../model/facts.ts';
import type { CommitDelay, FlowControl } from '../../../model/flow-control.ts';
import { limitSecondsOf } from '../../common/replication/backlog-option.ts';
import { dialects } from '../dialect/index.ts';
import { number, text } from '../dialect/rows.ts';
import type { DialectName, Observed } from '../observed.ts';
import type { Input } from '../options.ts';

const defaultSeconds = 10;
/** A fence waits for the commits under way, which may be two groups, and gives up on that after 0.9 s. */
const mostMs = 250;
/** The size of a group that would end the wait early. None gets that large, and the value marks the delay as an agent's. */
const ownCount = 99_991;

/** gtid_slave_pos lacks a former primary's own transactions, which its receiver shows as received. */
const words = {
  mariadb: {
    applied: 'gtid_current_pos',
    wait: 'binlog_commit_wait_usec',
    count: 'binlog_commit_wait_count',
  },
  mysql: {
    applied: 'gtid_executed',
    wait: 'binlog_group_commit_sync_delay',
    count: 'binlog_group_commit_sync_no_delay_count',
  },
};

const delayOf = (dialect: DialectName): CommitDelay => {
  const { wait, count } = words[dialect];
  return {
    mostMs,
    query: `SELECT @@global.${wait} AS wait, @@global.${count} AS count`,
    read: (row) => {
      if (number(row, 'count') === ownCount) return number(row, 'wait') / 1_000;
      // MariaDB's default is a wait of 0.1 s, which only a count switches on.
      return number(row, dialect === 'mariadb' ? 'count' : 'wait') === 0 ? 0 : 'foreign';
    },
    statement: (ms) =>
      ms === 0
        ? `SET GLOBAL ${count} = DEFAULT, GLOBAL ${wait} = DEFAULT`
        : `SET GLOBAL ${wait} = ${ms * 1_000}, GLOBAL ${count} = ${ownCount}`,
  };
};

export const flowControl = ({ options }: Input, _facts: Facts, { dialect }: Observed): FlowControl => {
  const { replicationQuery, readReplication, behind } = dialects[dialect];
  const isDefault = options.max_backlog === undefined;
  return {
    limitSeconds: isDefault ? defaultSeconds : limitSecondsOf(options),
    isDefault,
    target: { socket: options.socket },
    progress: {
      queries: [replicationQuery.join(''), `SELECT @@global.${words[dialect].applied} AS applied`],
      read: (row) => {
        const { io, sql, retrieved = '' } = readReplication([row], []) ?? {};
        if (io !== 'running' || sql !== 'running') return undefined;
        const position = text(row, 'applied').replaceAll(/\s/g, '');
        const applied = behind('', position);
        const left = behind(position, retrieved);
        return applied === undefined || left === undefined ? undefined : { applied, left };
      },
    },
    delay: delayOf(dialect),
  };
};
