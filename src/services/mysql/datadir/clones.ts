/** Checks whether CLONE can copy a MySQL server's data. CLONE silently leaves out tables that are not InnoDB. */

import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { leftOutByClone } from '../../../model/copy.ts';
import type { Instant } from '../../../model/time.ts';
import { perServer } from '../../common/per-server.ts';
import { mysql } from '../dialect/mysql.ts';
import { text } from '../dialect/rows.ts';
import type { Observed } from '../observed.ts';
import { hasGrants } from '../replication/desired/accounts.ts';

/** Time between two checks, in ms. The query reads through all of the server's tables. */
const restMs = 300_000;

const cacheOf = perServer<{ last?: { readonly at: number; readonly found: string } }>(() => ({}));

/** The first table that a copy would lack, empty when there is none; undefined while that is not known. */
export const observeLeftOut = async (
  sql: Sql,
  socket: string,
  { mono }: Instant,
  ctx: CallContext,
): Promise<string | undefined> => {
  const cache = cacheOf(sql, socket);
  const { last } = cache;
  if (last !== undefined && mono - last.at < restMs) return last.found;
  const answer = await sql.query({ socket }, [[leftOutByClone]], ctx).catch(() => undefined);
  if (answer === undefined) return last?.found;
  const found = text(answer[0]?.[0], 'name');
  cache.last = { at: mono, found };
  return found;
};

/** Why this server cannot be cloned, for messages; undefined when it can. */
export const noCloneBecause = ({ server, leftOut }: Observed): string | undefined => {
  if (server.kind === 'unknown') return 'its server does not answer';
  const { blank, networking, clones } = server.value;
  if (blank || !networking) return 'its server has no data yet';
  if (clones !== true) return 'its server runs without the plugin clone, which it loads at its start';
  if (!hasGrants(mysql, server.value, 'replication'))
    return 'the replication account has no privilege to clone yet';
  if (leftOut === undefined) return 'its tables have not been checked yet';
  return leftOut === '' ? undefined : `a copy would lack ${leftOut}: MySQL copies only InnoDB's tables`;
};
