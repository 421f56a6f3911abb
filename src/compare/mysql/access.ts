/** Makes sure that the replication account may read both servers. Without the privileges, their catalogs would just look empty. */
import { withSession } from '../../host/sql/mysql2.ts';
import type { SqlEndpoint } from '../../host/sql/port.ts';
import { again, poll } from '../../lib/poll.ts';
import { comparisonPrivileges } from '../../model/comparison.ts';
import { column } from '../../services/mysql/dialect/rows.ts';

const question = `SELECT privilege_type AS privilege FROM information_schema.user_privileges
  WHERE REPLACE(grantee, '''', '') = REPLACE(CURRENT_USER(), '''', '')`;

/** A session keeps the privileges of its login, so each look is a new one. */
const mayRead = async (endpoint: SqlEndpoint, signal: AbortSignal): Promise<boolean> => {
  const held = column(await withSession(endpoint, signal, ({ ask }) => ask(question)), 'privilege');
  return comparisonPrivileges.every((privilege) => held.includes(privilege));
};

const grantMs = 60_000;

/** `endpoints` begin with the primary's. `askForGrant` has its agent grant the privileges. */
export const ensureAccess = async (
  endpoints: readonly SqlEndpoint[],
  askForGrant: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> => {
  for (const endpoint of endpoints) {
    if (await mayRead(endpoint, signal)) continue;
    await askForGrant();
    await poll({ everyMs: 250, withinMs: grantMs, signal }, async (isOver) => {
      if (await mayRead(endpoint, signal)) return true;
      if (!isOver()) return again;
      throw new Error(
        `the replication account has not got ${comparisonPrivileges.join(', ')}: the primary's agent is paused, or its grant has not arrived`,
      );
    });
  }
};
