/** The URLs that dependent services get, and whether they work yet. Pure. */
import type { Offer } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { databaseFactsOf } from '../../../model/formed.ts';
import { lastKnown } from '../../../model/reading.ts';
import { docPage } from '../../../model/remedies.ts';
import { encodeAll, type SecretBundle, type Text } from '../../../model/secret.ts';
import { originOf } from '../../../protocol/terms/origin.ts';
import { tlsPaths } from '../../../tls/member-paths.ts';
import { dnsNameOf } from '../../common/replication/route53.ts';
import { urlQuery } from '../../common/url-tls.ts';
import { localAddress, routerAddress } from '../../router/address.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { type Catalog, storedName } from './catalog.ts';
import { accountsOf } from './changes.ts';
import { type User, usersOf } from './options.ts';
import { accepts, passwordsOf } from './passwords.ts';

/** An address that follows the primary: the members' router, or else the DNS name. */
const primaryAddress = ({ options: { route53, port }, config }: Input): string | undefined =>
  routerAddress(config) ?? (route53 && `${dnsNameOf(route53).name.replace(/\.$/, '')}:${port}`);

const offered = ({ options }: Input): readonly User[] =>
  usersOf(options).filter(({ url_variable }) => url_variable !== undefined);

export const urlsOf = (input: Input): Offer['environment'] => {
  const users = offered(input);
  const address = primaryAddress(input) ?? localAddress(input.options.bind, input.options.port);
  const escaped = (...text: Text): Text => encodeAll(text, 'url');
  return (secrets, asksForTls = false) => {
    const query = urlQuery(
      input.options.url_tls,
      asksForTls,
      'ssl-mode=VERIFY_CA&ssl-ca=',
      tlsPaths.authority,
    );
    const urls = users.flatMap((user) => {
      const [password] = passwordsOf(user, secrets) ?? [];
      if (password === undefined) return [];
      const login = [...escaped(user.name), ':', ...escaped(password)];
      const url = ['mysql://', ...login, `@${address}/`, ...escaped(user.database ?? ''), ...query];
      return [[user.url_variable, url]];
    });
    return urls.length === users.length ? Object.fromEntries(urls) : undefined;
  };
};

/** Only while the members verify each other, for then every server offers TLS. */
export const urlsAskForTls = ({ options }: Input, { roles }: Facts, { server, tls }: Observed): boolean => {
  const origin = originOf(lastKnown(roles)?.value) ?? lastKnown(server)?.value.origin;
  const isWanted = options.url_tls ?? databaseFactsOf(origin?.defaults).urlsAskForTls;
  return isWanted === true && (tls?.written.verifies ?? 'none') !== 'none';
};

/** The users whose URL this host's server is not known to accept. */
export const pendingLogins = (
  input: Input,
  secrets: SecretBundle | undefined,
  catalog: Catalog | undefined,
): readonly string[] => {
  const works = (user: User): boolean => {
    const [password] = passwordsOf(user, secrets) ?? [];
    if (password === undefined || catalog === undefined) return false;
    if (user.database !== undefined && !catalog.databases.has(storedName(catalog, user.database)))
      return false;
    return accountsOf(catalog, user).some(
      ([, account]) => accepts(account, password) && (user.locked || !account?.locked),
    );
  };
  return offered(input).flatMap((user) => (works(user) ? [] : [user.name]));
};

export const urlAdvice = (input: Input): readonly string[] => {
  const { service, config } = input;
  const isUsed = Object.values(config.services).some(
    ({ profile, dependsOn }) => profile === 'service' && dependsOn.includes(service),
  );
  return isUsed &&
    offered(input).length > 0 &&
    config.cluster.expected !== 1 &&
    primaryAddress(input) === undefined
    ? [
        `users: the URL leads to this host's server, which is read-only on a replica: add a router (${docPage('router')})`,
      ]
    : [];
};
