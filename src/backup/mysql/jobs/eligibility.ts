/** Decides whether backups and logs may be taken from this host's server. The other hosts' logs must continue from them. */

import { OperatorError } from '../../../model/errors.ts';
import { binlogCatalog, readEnd } from '../binlogs/catalog.ts';
import { ownBeyond } from '../binlogs/own.ts';
import type { SourceEligibility } from '../servers/source.ts';
import { currentEligibility, logKindOf, type Target } from './target.ts';

/**
 * GTIDs that a replica wrote itself and that no host has archived; empty if there are none. Either they were written by
 * hand and no other server has them, or they date from its time as the primary and another host will store them.
 */
const writtenHere = async (target: Target): Promise<string> => {
  const { settings, sql, catalog, ctx } = target;
  const { position, server } = await (await logKindOf(target)).read(sql, settings.server.socket, ctx);
  // In MariaDB's only domain, such a transaction stops replication.
  if (position === undefined || 'domain' in position) return '';
  const end = await readEnd(binlogCatalog(catalog.store, await target.incarnationId()), ctx.signal);
  return end === undefined ? '' : ownBeyond(server, [position], [end.position, ...end.state]);
};

const because = (own: string): string =>
  `this replica has transactions of its own that no host has archived: ${own}`;

export const archiveEligibility = async (
  target: Target,
  limits: Parameters<typeof currentEligibility>[1] = {},
): Promise<SourceEligibility> => {
  const part = await currentEligibility(target, limits);
  const own = part.is === 'replica' ? await writtenHere(target) : '';
  return own === '' ? part : { is: 'idle', because: because(own) };
};

/** An error with the binary logs is no reason to go without backups. */
export const backupEligibility = (target: Target): Promise<SourceEligibility> =>
  target.settings.logs === undefined
    ? currentEligibility(target)
    : archiveEligibility(target).catch(() => currentEligibility(target));

/** The check for a manual run. An operator may store a replica's logs however far it lags. */
export const refuseErrantReplica = async (target: Target): Promise<void> => {
  if (target.isReader)
    throw new OperatorError(
      'refused',
      'this server is a read replica, and may have transactions that the next primary lacks',
      'run it on a host that agent status calls a replica',
    );
  const { is } = await currentEligibility(target, { maxLagMs: Number.POSITIVE_INFINITY });
  const own = is === 'replica' ? await writtenHere(target) : '';
  if (own === '') return;
  throw new OperatorError(
    'refused',
    because(own),
    'run it on another host; agent check mysql reports whether the primary lacks them, and what to do then',
  );
};
