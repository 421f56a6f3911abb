/** Where this host's server writes, and which rows of its process list are commits that wait. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ServerDisk, WaitingCommit } from '../../../model/server-disk.ts';
import { dialects } from '../dialect/index.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { isBeforeLossless } from './failover-option.ts';

const inCommit = /^(commit|query end|writing to binlog|waiting for handler commit)/i;
const noSpace = /^waiting for (disk space|someone to free space)/i;
const globalLock = /^waiting for (commit|global read|backup) lock/i;

const waitOf = (state: string, statement: string): WaitingCommit['waitsFor'] | undefined => {
  if (/^waiting for semi-sync ack/i.test(state)) return 'replicas';
  // A query waits for room for its temporary files.
  if (noSpace.test(state)) return /^\W*(select|with|show)\b/i.test(statement) ? undefined : 'space';
  // A backup holds up changes of the schema in the same state, while commits go on.
  if (globalLock.test(state))
    return /^\s*(insert|update|delete|replace|commit)\b/i.test(statement) ? 'lock' : undefined;
  // MariaDB gives an explicit COMMIT no state of its own.
  return inCommit.test(state) || /^\s*commit\b/i.test(statement) ? 'log' : undefined;
};

export const serverDisk = (
  { options, config }: Input,
  { roles }: Facts,
  { dialect }: Observed,
): ServerDisk => ({
  unit: dialects[dialect].unit,
  user: 'mysql',
  paths: [options.datadir],
  failover: options.disk_failover ?? !isBeforeLossless({ options, config }, lastKnown(roles)?.value),
  waiting: {
    target: { socket: options.socket },
    // MariaDB's information_schema.processlist needs a temporary table on disk.
    query: 'SHOW PROCESSLIST',
    read: ({ User, Time, State, Info }) => {
      const waitsFor = User === 'system user' ? undefined : waitOf(String(State), String(Info));
      return waitsFor && { waitsFor, seconds: Number(Time) };
    },
  },
});
