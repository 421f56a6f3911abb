/** Compares the declared databases and users with a server's. Nothing is ever dropped. Pure. */
import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { type SecretBundle, secretMatches, type Text } from '../../../model/secret.ts';
import { withObjections } from '../../common/declared/agreement.ts';
import { type Difference, refused } from '../../common/declared/difference.ts';
import { type Database, databasesOf } from '../../common/declared/options.ts';
import { accountsIn, ownUsers } from '../accounts/wanted.ts';
import { quoteGrantee, quoteName } from '../contents/names.ts';
import type { ServerState } from '../observed.ts';
import { type Account, type Catalog, storedName } from './catalog.ts';
import { isShutOut } from './former-networks.ts';
import { grantStatements } from './grants.ts';
import { type DeclaredOptions, type User, usersOf } from './options.ts';
import { hasPasswords, type Passwords, passwordStatements, passwordsOf } from './passwords.ts';
import { databaseRecord } from './records.ts';
import { versionsOf } from './versions.ts';

export interface Change extends Difference {
  readonly statements: readonly (string | Text)[];
}

type Server = Pick<ServerState, 'accounts' | 'logins' | 'refusesHashes'>;

const databaseChange = (
  catalog: Catalog,
  { name, character_set: set, collation }: Database,
): readonly Change[] => {
  const subject = `database/${name}`;
  const found = catalog.databases.get(storedName(catalog, name));
  const definition = `${quoteName(name)}${set ? ` CHARACTER SET '${set}'` : ''}${collation ? ` COLLATE '${collation}'` : ''}`;
  if (!catalog.created.includes(name)) {
    const create = found ? [] : [`CREATE DATABASE IF NOT EXISTS ${definition}`];
    const statements = [...create, ...databaseRecord.write(name)];
    return [{ subject, statements, because: `the database ${name} is newly declared`, alters: false }];
  }
  if (found === undefined)
    return refused(
      subject,
      `the database ${name} no longer exists`,
      `restore a backup, or remove it from databases; for an empty one, run in agent sql on the primary: CREATE DATABASE ${definition}`,
    );
  if (
    (set ?? found.characterSet) === found.characterSet &&
    (collation ?? found.collation) === found.collation
  )
    return [];
  const because = `the database ${name} has ${found.collation}, not ${collation ?? set}`;
  return [{ subject, statements: [`ALTER DATABASE ${definition}`], because, alters: true }];
};

/** A user's accounts by host. One of a network that has left `allow` comes last, and is kept up to date too. */
export const accountsOf = (
  { accounts }: Catalog,
  { name, hosts }: User,
): readonly (readonly [string, Account | undefined])[] => {
  const found = accounts.get(name) ?? [];
  const former = found.filter(({ isManaged }) => isManaged).map(({ host }) => host);
  return [...new Set([...hosts, ...former])].map((host) => [host, found.find((one) => one.host === host)]);
};

/** An account as `passwordStatements` creates it. */
const blank = { privileges: [], roles: [], locked: true, requiresTls: false, maxConnections: 0 };

const limitStatements = (
  who: string,
  found: Pick<Account, 'locked' | 'requiresTls' | 'maxConnections'>,
  { locked, require_tls: tls = found.requiresTls, max_connections: most = found.maxConnections }: User,
): readonly string[] => {
  const clauses = [
    tls !== found.requiresTls && `REQUIRE ${tls ? 'SSL' : 'NONE'}`,
    most !== found.maxConnections && `WITH MAX_USER_CONNECTIONS ${most}`,
    locked !== found.locked && `ACCOUNT ${locked ? 'LOCK' : 'UNLOCK'}`,
  ].filter(Boolean);
  return clauses.length === 0 ? [] : [`ALTER USER ${who} ${clauses.join(' ')}`];
};

const accountChanges = (catalog: Catalog, user: User, passwords: Passwords) =>
  accountsOf(catalog, user).map(([host, account]) => {
    const name = { user: user.name, host };
    const who = quoteGrantee(name);
    const login = hasPasswords(account, passwords)
      ? []
      : passwordStatements(catalog, name, account, passwords);
    const rest = [
      ...(user.grants ? grantStatements(catalog, who, account ?? blank, user.grants) : []),
      ...limitStatements(who, account ?? blank, {
        ...user,
        locked: user.locked || isShutOut(catalog, user, host),
      }),
    ];
    const reasons = [...(login.length > 0 ? [`${who} needs the secret's passwords`] : []), ...rest];
    return { login, rest, reasons: account ? reasons : [`${who} does not exist`] };
  });

const userChange = (
  catalog: Catalog,
  server: Server,
  bundle: SecretBundle,
  user: User,
): readonly Change[] => {
  const { name, secret_key: key } = user;
  const subject = `user/${name}`;
  const passwords = passwordsOf(user, bundle);
  if (passwords === undefined) return [];
  if ([...ownUsers(server), ...accountsIn(bundle).map(({ username }) => username)].includes(name))
    return refused(subject, `${name} is one of the agent's own accounts`, 'choose another name in users');
  if (passwords.some((password) => secretMatches(password, /\0/)))
    return refused(subject, `a password of key "${key}" has a NUL character`, 'correct the secret');
  const changes = accountChanges(catalog, user, passwords);
  if (server.refusesHashes && changes.some(({ login }) => login.length > 0))
    return refused(
      subject,
      `the server refuses hashes, and would write the password of ${name} to its binary log`,
      'put strict_password_validation: false into settings; until the next restart, also run on the primary: SET GLOBAL strict_password_validation = OFF',
    );
  const statements = changes.flatMap(({ login, rest }) => [...login, ...rest]);
  const because = changes.flatMap(({ reasons }) => reasons).join('; ');
  return statements.length === 0
    ? []
    : [{ subject, statements, because, alters: catalog.accounts.has(name) }];
};

/** Databases come first. A user whose password is unknown is left out. */
export const changesOf = (
  { service, options }: Pick<ProfileInput<DeclaredOptions>, 'service' | 'options'>,
  facts: Pick<BaseFacts, 'secrets' | 'peers' | 'roles'>,
  server: Server,
  catalog: Catalog,
): readonly Change[] => {
  const bundle = lastKnown(facts.secrets)?.value;
  const changes = [
    ...databasesOf(options).flatMap((database) => databaseChange(catalog, database)),
    ...(bundle ? usersOf(options).flatMap((user) => userChange(catalog, server, bundle, user)) : []),
  ];
  if (changes.length === 0) return [];
  return withObjections(changes, versionsOf(options, facts), service, facts);
};
