/** Whether a replica has what the writer has, and whether it can ever have that by itself. Pure. */
import { maxLagSeconds } from '../../../model/verdict.ts';
import type { ReplicationState } from '../observed.ts';
import { maxBehind } from '../verdicts.ts';
import type { FollowInput } from './turn.ts';

/** Its threads run as soon as they are started, however much there is to fetch. */
export const isCaughtUp = ({ dialect, decision, present }: FollowInput): boolean => {
  const { replication, executed } = present.server;
  const lag = replication?.lagSeconds ?? Number.POSITIVE_INFINITY;
  if (lag > maxLagSeconds || decision.executed === undefined) return false;
  return (dialect.behind(executed, decision.executed) ?? maxBehind + 1) <= maxBehind;
};

/** Error 1236 stands for much that a person can mend, too: a packet that is too large, a server_id that two have. */
const isFatal = (error: string, why: RegExp): boolean => /\berror 1236\b/i.test(error) && why.test(error);

/** The source's binary logs no longer reach back to where this server stands. */
export const isPurged = (error: string): boolean => isFatal(error, /\bpurged\b/i);

/** The source lacks what this server has, or where it stands. */
const isMissing = (error: string): boolean =>
  isFatal(error, /not in the \w+'s binlog|missing the GTID|has more GTIDs than|could not find first log/i);

/** What to do where only other data helps; undefined while replication may go on by itself. */
export const needsData = (
  { io, sql, error, applierError }: ReplicationState,
  isAutomatic = false,
): string | undefined => {
  if (isAutomatic && io === 'stopped' && isPurged(error))
    return 'it begins anew by itself in some minutes, unless agent rebuild names an obstacle, a loss or kept data; at once with --yes';
  if (io === 'stopped' && (isPurged(error) || isMissing(error)))
    return 'it cannot go on from there: agent rebuild gives it the data of the others';
  if (sql === 'stopped' && applierError !== '')
    return 'where the cause cannot be mended, agent rebuild gives it the data of the others';
  return undefined;
};
