/** Finds the transactions that originated on a given server. Pure. */
import { formatSet, subtractSets } from '../../../lib/gtid-set.ts';
import { showGtid } from '../servers/mariadb/gtid.ts';
import { gtidsIn, hasGtid, isExecuted, type Point } from './point.ts';

/**
 * The server's own transactions that are in `some` and not in `others`, as text for messages; empty if there are none.
 * `server`: its server_uuid, or MariaDB's server_id.
 */
export const ownBeyond = (server: string, some: readonly Point[], others: readonly Point[]): string =>
  some
    .flatMap((point): readonly string[] => {
      if (!isExecuted(point))
        return gtidsIn(point)
          .filter((gtid) => String(gtid.server) === server && !hasGtid(others, gtid))
          .map(showGtid);
      const rest = subtractSets(point.set, others.find(isExecuted)?.set ?? new Map());
      const own = new Map([...rest].filter(([source]) => source.split(':')[0] === server));
      return own.size === 0 ? [] : [formatSet(own)];
    })
    .join();
