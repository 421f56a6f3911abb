/** Says where a user's declared limits end, because the server sees only the connection of a router or a pooler. Pure. */
import { literal } from '../../../lib/postgresql-quote.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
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

/** A router of this file that leads to its own cluster, and listens for other hosts. */
const hasOpenRouter = ({ config }: Input): boolean =>
  Object.values(config.services).some(
    ({ profile, options }) =>
      profile === 'router' &&
      (options['group'] ?? options['members']) === undefined &&
      !String(options['bind']).startsWith('127.'),
  );

const numberOf = (address: string): number =>
  address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

/** For IPv4. */
const covers = (network: string, address: string): boolean => {
  const [first = '', bits] = network.split('/');
  const size = 2 ** (32 - Number(bits));
  return Math.floor(numberOf(first) / size) === Math.floor(numberOf(address) / size);
};

const allowedInVain = (input: Input, members: readonly string[]): Warning => {
  const user = usersOf(input.options).find(({ allow = [] }) =>
    allow.some((network) => members.some((one) => covers(network, one))),
  );
  return user && hasOpenRouter(input)
    ? {
        kind: 'security',
        because: `the option allow of ${user.name} ends at the members' routers: it covers their addresses, so it admits any client that reaches their ports`,
        remedy:
          "limit the routers' ports in the security group; or leave the members' addresses out of allow, and give those clients routers of their own",
      }
    : undefined;
};

/** `members`: their addresses. */
export const limitEnds = (
  input: Input,
  catalog: Pick<Catalog, 'roles'>,
  members: readonly string[],
): Warning => lockedInVain(input, catalog) ?? allowedInVain(input, members);
