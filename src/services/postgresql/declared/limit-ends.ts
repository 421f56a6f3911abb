/** Says where a user's declared limits end, because the server sees only the connection of a router or a pooler. Pure. */
import { literal } from '../../../lib/postgresql-quote.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { allowedInVain } from '../../common/declared/allow-ends.ts';
import { sqlCommand } from '../../common/forecast/text.ts';
import type { Input } from '../options.ts';
import type { Catalog } from './catalog.ts';
import { usersOf } from './options.ts';

type Warning = CheckVerdict['warning'];

const lockedInVain = ({ service, options }: Input, { roles }: Pick<Catalog, 'roles'>): Warning => {
  const user = usersOf(options).find(
    ({ name, locked }) => locked && roles.some((role) => role.name === name && role.lingers),
  );
  return (
    user && {
      kind: 'security',
      because: `${user.name} is locked, but still has sessions, which a pooler on an application's host lends to new logins`,
      remedy: sqlCommand(service, [
        `SELECT pg_catalog.pg_terminate_backend(pid) FROM pg_catalog.pg_stat_activity WHERE usename = ${literal(user.name)}`,
      ]),
    }
  );
};

/** `members`: their addresses. */
export const limitEnds = (
  input: Input,
  catalog: Pick<Catalog, 'roles'>,
  members: readonly string[],
): Warning => lockedInVain(input, catalog) ?? allowedInVain(input, members);
