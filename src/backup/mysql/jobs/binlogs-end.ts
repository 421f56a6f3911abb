/** Finds how far the stored binary logs reach in the history of this host's server. */

import { OperatorError } from '../../../model/errors.ts';
import { binlogCatalog, endOfBackup, type LogsEnd, listLogs, readEnd, writeEnd } from '../binlogs/catalog.ts';
import type { Binlogs } from '../binlogs/kind.ts';
import { ownBeyond } from '../binlogs/own.ts';
import { parsePoint } from '../binlogs/point.ts';
import { newestCompleteBackup } from '../full/catalog.ts';
import { begunAt } from '../full/election.ts';
import type { IncarnationId } from '../full/manifest.ts';
import { logKindOf, type Target } from './target.ts';

/**
 * Where the stored logs end; undefined if none are stored. A writable server that lacks some of its own stored transactions
 * reuses their GTIDs. That starts a new history, which needs a backup of that server.
 */
export const endHere = async (
  target: Target,
  incarnationId: IncarnationId,
  seen: Binlogs,
  signal: AbortSignal,
): Promise<LogsEnd | undefined> => {
  const { catalog, sql, settings, ctx } = target;
  const logs = binlogCatalog(catalog.store, incarnationId);
  const end = await readEnd(logs, signal);
  const lostBy = ({ isOpen, server, state }: Binlogs): string =>
    isOpen && end !== undefined ? ownBeyond(server, [end.position], state) : '';
  if (end === undefined || lostBy(seen) === '') return end;
  // Read the server again: a replica may have stored transactions that were written since `seen`.
  const now = await (await logKindOf(target)).read(sql, settings.server.socket, ctx);
  const lost = lostBy(now);
  if (lost === '') return end;
  const newest = await newestCompleteBackup(catalog, incarnationId, signal);
  const last = (await listLogs(logs, signal)).at(-1);
  const position = parsePoint(newest?.manifest.position ?? '');
  // A backup from before the RESET still has the lost transactions.
  const isOfThis = position !== undefined && ownBeyond(now.server, [position], now.state) === '';
  if (newest?.manifest.fromWriter && isOfThis && begunAt(newest) > (last?.at ?? 0)) {
    const restarted = { ...endOfBackup(newest.manifest), isEncrypted: end.isEncrypted, since: newest.at };
    await writeEnd(logs, restarted, signal);
    return restarted;
  }
  throw new OperatorError(
    'refused',
    `this server lacks archived transactions that it wrote itself, ${lost}: after a RESET of its binary logs, or on older data, it reuses their GTIDs`,
    'back up this server as a new base for its binary logs: agent backup now --here',
  );
};
