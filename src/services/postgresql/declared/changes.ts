/** Compares the declared databases and users with a server's. Nothing is ever dropped. Pure. */
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { identifier, literal } from '../../../lib/postgresql-quote.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Secret, SecretBundle } from '../../../model/secret.ts';
import { passwordTag } from '../../../tls/keys.ts';
import { type Versions, versionsBy, withObjections } from '../../common/declared/agreement.ts';
import { type Difference, refused } from '../../common/declared/difference.ts';
import { type Database, databasesOf } from '../../common/declared/options.ts';
import { loginOf } from '../login.ts';
import type { Input } from '../options.ts';
import { accepts, type Catalog, createdMark, named, ownerRoleOf } from './catalog.ts';
import { loginObjection } from './limits.ts';
import { type User, usersOf } from './options.ts';
import { passwordOf, passwordProblem } from './passwords.ts';
import { limitStatements, membershipStatements, ownedThrough } from './roles.ts';

/** Its parts, in the order in which they run. So a new user can log in only once it has its grants. */
export interface Change extends Difference {
  readonly statements: readonly string[];
  readonly login?: { readonly name: string; readonly password: Secret };
  readonly grants?: Catalog['dueGrants'];
  readonly limits?: readonly string[];
}

const databaseChange = (
  catalog: Catalog,
  { name, character_set: set, collation }: Database,
): readonly Change[] => {
  const subject = `database/${name}`;
  const found = named(catalog.databases, name);
  const owner = identifier(ownerRoleOf(name));
  const role = named(catalog.owners, ownerRoleOf(name));
  const create = `CREATE DATABASE ${identifier(name)} OWNER ${owner} TEMPLATE template0${set ? ` ENCODING ${literal(set)}` : ''}${collation ? ` LOCALE ${literal(collation)}` : ''}`;
  if (role?.isMarked)
    return found
      ? []
      : refused(
          subject,
          `the database ${name} no longer exists`,
          `restore a backup, or remove it from databases; for an empty one, run in agent sql on the primary: ${create}`,
        );
  const statements = [
    ...(role ? [] : [`CREATE ROLE ${owner}`]),
    ...(found ? [] : [create]),
    `COMMENT ON ROLE ${owner} IS '${createdMark}'`,
  ];
  return [{ subject, statements, because: `the database ${name} is newly declared`, alters: false }];
};

const refusalOf = (
  catalog: Catalog,
  user: User,
  password: Secret,
): readonly [because: string, remedy: string] | undefined => {
  const problem = passwordProblem(password);
  if (problem !== undefined)
    return [`the password of key "${user.secret_key}" ${problem}`, 'correct the secret'];
  const { name, owner } = ownedThrough(catalog, user).find(({ isPrivileged }) => isPrivileged) ?? {};
  if (name === undefined) return undefined;
  return [
    `ALL on ${name} would let ${user.name} act as its owner ${owner}, who has rights over the whole server`,
    `declare single privileges, or give the database and its tables to a plain role: ALTER DATABASE ${identifier(name)} OWNER TO ROLE_NAME`,
  ];
};

const endSessions = (name: string): string =>
  `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = ${literal(name)} AND backend_type IN ('client backend', 'walsender')`;

const userChange = (
  input: Input,
  catalog: Catalog,
  bundle: SecretBundle,
  user: User,
  peers: BaseFacts['peers'],
): readonly Change[] => {
  const { name } = user;
  const subject = `user/${name}`;
  const password = passwordOf(user, bundle);
  const role = named(catalog.roles, name);
  if (password === undefined) return [];
  if (name === loginOf(input, bundle)?.user)
    return refused(subject, `${name} is the service's own user`, 'choose another name in users');
  const refusal = refusalOf(catalog, user, password);
  if (refusal !== undefined) return refused(subject, ...refusal);
  const isComing = (database: string): boolean =>
    (!named(catalog.databases, database) && !named(catalog.owners, ownerRoleOf(database))?.isMarked) ||
    catalog.unread.some((one) => one.database === database && !one.isRefused);
  if (role === undefined && user.grants?.some(({ database }) => database !== undefined && isComing(database)))
    return [];
  const memberships = membershipStatements(catalog, user, role);
  const limits = limitStatements(user, role);
  const grants = catalog.dueGrants.filter((grant) => grant.user === name);
  const hasPassword = accepts(role, password);
  // A pooler on an application's host would lend them to new logins.
  const ending = user.locked && role?.lingers ? [endSessions(name)] : [];
  const reasons = [
    ...ending.map(() => `${name} is locked, and still has sessions`),
    ...(hasPassword ? [] : [`${name} needs the secret's password`]),
    ...memberships,
    ...grants.slice(0, 3).map(({ database, statement }) => `in ${database}: ${statement}`),
    ...limits,
  ];
  if (reasons.length === 0) return [];
  return [
    {
      subject,
      // A lock does not wait for grants, which may fail.
      statements: [
        ...(role ? [] : [`CREATE ROLE ${identifier(name)}`]),
        ...(role?.canLogin ? limits : []),
        ...ending,
        ...memberships,
      ],
      ...(!hasPassword && { login: { name, password } }),
      grants,
      limits: role?.canLogin ? [] : limits,
      because: role ? reasons.join('; ') : `${name} does not exist`,
      alters: role !== undefined,
      objection:
        role?.canLogin || user.locked ? undefined : loginObjection(user, catalog, input.service, peers),
    },
  ];
};

export const versionsOf = ({ options }: Input, facts: Pick<BaseFacts, 'secrets'>): Versions =>
  versionsBy(facts, (bundle) =>
    usersOf(options).map((user) => {
      const password = passwordOf(user, bundle);
      const grants = user.grants?.map((grant) => JSON.stringify(grant)).sort();
      return [
        `user/${user.name}`,
        user.name,
        user.max_connections,
        user.locked,
        grants,
        password && passwordTag(password),
      ];
    }),
  );

/** Databases come first. A user whose password is unknown is left out, and so is a new one whose database has yet to be made or read. */
export const changesOf = (
  input: Input,
  facts: Pick<BaseFacts, 'secrets' | 'peers' | 'roles'>,
  catalog: Catalog,
): readonly Change[] => {
  const bundle = lastKnown(facts.secrets)?.value;
  const changes = [
    ...databasesOf(input.options).flatMap((database) => databaseChange(catalog, database)),
    ...(bundle
      ? usersOf(input.options).flatMap((user) => userChange(input, catalog, bundle, user, facts.peers))
      : []),
  ];
  return changes.length === 0 ? [] : withObjections(changes, versionsOf(input, facts), input.service, facts);
};
