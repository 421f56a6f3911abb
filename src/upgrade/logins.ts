/** Finds the accounts that MySQL 8.4 locks out, because it does not load mysql_native_password by default. */
import type { Row } from '../host/sql/port.ts';
import { OperatorError } from '../model/errors.ts';
import { reloadAgent } from '../model/remedies.ts';

export const nativePasswordRemedy = `ALTER USER … IDENTIFIED WITH caching_sha2_password BY …; or for 8.4, add loose_mysql_native_password: "ON" to the settings on every host (then ${reloadAgent})`;

const lockedOut = `SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) AS account FROM mysql.user
  WHERE plugin = 'mysql_native_password' AND account_locked = 'N' AND NOT EXISTS (
    SELECT 1 FROM information_schema.plugins WHERE plugin_name = 'mysql_native_password' AND plugin_status = 'ACTIVE')
  ORDER BY user, host`;

/** Throws if the upgraded server would refuse such an account, so that the writes never move to it. */
export const checkLogins = async (query: (statement: string) => Promise<readonly Row[]>): Promise<void> => {
  const accounts = (await query(lockedOut)).map(({ account }) => account);
  if (accounts.length > 0)
    throw new OperatorError(
      'refused',
      `the new server does not load mysql_native_password, so these accounts cannot log in: ${accounts.join(', ')}`,
      nativePasswordRemedy,
    );
};
