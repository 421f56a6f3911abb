/** What a server wrote itself. Pure. */
import { formatSet, subtractSets } from '../../../lib/gtid-set.ts';
import { showGtid } from '../../mariadb/gtid.ts';
import { isExecuted, type Point } from './point.ts';

/**
 * Of what the server wrote itself, what is in `some` and not in `others`, for people; empty when there is nothing. `server`: its
 * server_uuid, of MariaDB its server_id.
 */
export const ownBeyond = (server: string, some: readonly Point[], others: readonly Point[]): string =>
  some
    .flatMap((point): readonly string[] => {
      if (!isExecuted(point)) {
        const isThere = others.some(
          (other) =>
            !isExecuted(other) &&
            other.domain === point.domain &&
            other.server === point.server &&
            other.number >= point.number,
        );
        return String(point.server) === server && !isThere ? [showGtid(point)] : [];
      }
      const rest = subtractSets(point.set, others.find(isExecuted)?.set ?? new Map());
      const own = new Map([...rest].filter(([source]) => source.split(':')[0] === server));
      return own.size === 0 ? [] : [formatSet(own)];
    })
    .join();
