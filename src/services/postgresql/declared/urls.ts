/** The URLs that dependent services get from a cluster, and whether they work yet. Pure. */
import type { Offer } from '../../../engine/profile/profile.ts';
import type { SecretBundle } from '../../../model/secret.ts';
import { routerAddress } from '../../router/address.ts';
import { type Login, urlOf, urlQueryOf, usableLogin } from '../login.ts';
import type { Input } from '../options.ts';
import { accepts, type Catalog, named } from './catalog.ts';
import { type User, usersOf } from './options.ts';
import { passwordOf } from './passwords.ts';

const offered = ({ options }: Input): readonly User[] =>
  usersOf(options).filter(({ url_variable }) => url_variable !== undefined);

const loginOf = (user: User, secrets: SecretBundle | undefined): Login | undefined => {
  const password = passwordOf(user, secrets);
  return password && { user: user.name, database: user.database ?? '', password };
};

export const urlsOf = (input: Input): Offer['environment'] => {
  const address = routerAddress(input.config);
  return (secrets, asksForTls) => {
    const query = urlQueryOf(input, asksForTls);
    const logins = [
      [input.options.url_variable, usableLogin(input, secrets)] as const,
      ...offered(input).map((user) => [user.url_variable, loginOf(user, secrets)] as const),
    ];
    const urls = logins.flatMap(([variable, login]) =>
      login ? [[variable, [...urlOf(login, input.options.port, address), ...query]]] : [],
    );
    return urls.length === logins.length ? Object.fromEntries(urls) : undefined;
  };
};

/** The declared users whose URL this host's server is not known to accept. */
export const pendingLogins = (
  input: Input,
  secrets: SecretBundle | undefined,
  catalog: Catalog | undefined,
): readonly string[] => {
  const works = (user: User): boolean => {
    const password = passwordOf(user, secrets);
    const role = catalog && named(catalog.roles, user.name);
    if (!password || !role || !catalog || !named(catalog.databases, user.database)) return false;
    return accepts(role, password) && (role.canLogin || user.locked);
  };
  return offered(input).flatMap((user) => (works(user) ? [] : [user.name]));
};
