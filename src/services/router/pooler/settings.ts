/** A pooler's users and TLS. On a member, what the option leaves out is as the database has it. Pure. */
import { isLoopback } from '../../../config/values.ts';
import { replicatedIn } from '../../../model/replicated.ts';
import { type Credential, type SecretBundle, secretMatches } from '../../../model/secret.ts';
import { tlsSecretKeys, tlsSettingsOf } from '../../common/tls-option.ts';
import { usersOf } from '../../postgresql/declared/options.ts';
import { memberTlsMode } from '../../postgresql/desired-tls.ts';
import { loginOf } from '../../postgresql/login.ts';
import { databaseOf, optionsSchema, secretKeyOf, userProblem } from '../../postgresql/options.ts';
import { bindOf, type Input, isOutside, upstreamOf } from '../options.ts';
import type { PoolerOptions } from './options.ts';

export type Pooled = Input & { readonly pooler: PoolerOptions };

export const pooledOf = (input: Input): Pooled | undefined =>
  input.options.pooler && { ...input, pooler: input.options.pooler };

const ownDatabase = ({ options: router, config }: Input) => {
  const own = isOutside(router) ? undefined : replicatedIn(config.services);
  const options = own && optionsSchema.safeParse(config.services[own.service]?.options).data;
  return own && options && { service: own.service, options, config };
};

export const tlsOf = (input: Pooled) => {
  const { tls } = input.pooler;
  const database = ownDatabase(input)?.options;
  // The server sees only the pooler's connection, so its own rules cannot demand TLS of a client.
  const offered = isLoopback(bindOf(input.options)) ? 'on' : 'require';
  const preset = database && memberTlsMode(database) === 'off' ? 'off' : offered;
  return typeof tls === 'object'
    ? ({ ...tls, mode: tls.mode ?? preset } as const)
    : ({ ...tlsSettingsOf(database?.tls), mode: tls ?? preset } as const);
};

interface User {
  readonly name: string;
  readonly key: string;
}

const listedUsers = ({ users = [] }: PoolerOptions): readonly User[] =>
  Array.isArray(users)
    ? [...new Set(users)].map((name) => ({ name, key: name }))
    : Object.entries(users).map(([name, given]) => ({ name, key: given?.secret_key ?? name }));

const poolerUsers = (input: Pooled, secrets?: SecretBundle): readonly User[] => {
  const listed = listedUsers(input.pooler);
  const database = ownDatabase(input);
  if (database === undefined) return listed;
  const main = loginOf(database, secrets)?.user ?? database.options.user ?? databaseOf(database);
  const declared = usersOf(database.options);
  const all = [
    { name: main, key: secretKeyOf(database) },
    ...declared.map(({ name, secret_key }) => ({ name, key: secret_key })),
  ];
  const chosen = listed.map((user) => all.find(({ name }) => name === user.name) ?? user);
  // A locked user could still borrow the connections that are open.
  return (listed.length === 0 ? all : chosen).filter(
    (user) => !declared.some(({ name, locked }) => locked && name === user.name),
  );
};

export const secretKeysOf = (input: Pooled): readonly string[] => [
  ...poolerUsers(input).map(({ key }) => key),
  ...tlsSecretKeys(tlsOf(input)),
];

/** Of that name, PgBouncer's console has its administrator. */
const nameProblem = (name: string): string | undefined =>
  name === 'pgbouncer' || /[\n\r]/.test(name)
    ? 'PgBouncer cannot have a user of that name'
    : userProblem(name);

/** PgBouncer's file has a line for each user, and it takes these forms for hashes. */
const unfitPassword = /^$|[\0\n\r]|^md5[\da-f]{32}$|^SCRAM-SHA-256\$|^.{160}/s;

/** The users who can log in, and why each other one cannot. */
export const loginsOf = (input: Pooled, secrets: SecretBundle) => {
  const found = poolerUsers(input, secrets).map(({ name, key }): Credential | string => {
    const password = secrets.credentials[key]?.password;
    const problem = nameProblem(name);
    if (problem !== undefined) return `${name}: ${problem}`;
    if (password === undefined) return `${name}: the secret ${secrets.name} has no key "${key}"`;
    return secretMatches(password, unfitPassword)
      ? `${name}: the key "${key}" must be one line of 1 to 159 characters, and no hash`
      : { username: name, password };
  });
  return {
    logins: found.filter((one) => typeof one !== 'string'),
    problems: found.filter((one) => typeof one === 'string'),
  };
};

export interface Limits {
  readonly name: string;
  readonly allow?: readonly string[] | undefined;
  readonly require_tls?: boolean | undefined;
}

/** Those of its users that the database's options limit. Only a member's pooler knows these options. */
export const limitsOf = (input: Pooled, secrets: SecretBundle): readonly Limits[] => {
  const options = ownDatabase(input)?.options;
  if (options === undefined) return [];
  // It listens on IPv4 only.
  const ofService = options.allow?.filter((network) => !network.includes(':'));
  return loginsOf(input, secrets).logins.flatMap(({ username: name }) => {
    const { allow = ofService, require_tls } = usersOf(options).find((one) => one.name === name) ?? {};
    return allow !== undefined || require_tls ? [{ name, allow, require_tls }] : [];
  });
};

export const poolerProblems = (input: Pooled): readonly string[] => {
  const { options, pooler } = input;
  const listed = listedUsers(input.pooler);
  const { mode, certificates, names, lifetime } = tlsOf(input);
  if (upstreamOf(input).protocol !== 'postgresql')
    return ['pooler: PgBouncer is only for PostgreSQL: set protocol: postgresql, or leave it out'];
  return [
    listed.length === 0 &&
      (isOutside(options) || pooler.users !== undefined) &&
      "pooler: name who may log in, as in users: [app]; their passwords are in this host's secret",
    ...listed.map(
      ({ name }) => nameProblem(name) !== undefined && `pooler.users: "${name}": ${nameProblem(name)}`,
    ),
    ...(pooler.session_users ?? []).map(
      (name) =>
        listed.length > 0 &&
        !listed.some((user) => user.name === name) &&
        `pooler.session_users: ${name} is not among pooler.users`,
    ),
    mode === 'off' && pooler.authority !== undefined && 'pooler.authority: has no effect without TLS',
    certificates !== 'own' &&
      (names.length > 0 || lifetime !== undefined) &&
      'pooler.tls: names and lifetime are for certificates: own',
  ].filter((problem) => problem !== false);
};
