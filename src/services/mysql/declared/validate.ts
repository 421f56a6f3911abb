/** Finds the mistakes in `databases` and `users` that the schema cannot. Pure. */
import { didYouMean } from '../../../lib/suggest.ts';
import { type Database, type DeclaredOptions, databasesOf, type User, usersOf } from './options.ts';
import { privilegesIn, privilegesOn, scopeOf } from './privileges.ts';

/** Of databases, and of users. */
const most = 200;

const isName = (name: string): boolean => /^[^\p{C}\u{10000}-\u{10ffff}.*%`\\]{1,64}(?<! )$/u.test(name);
const nameRule = 'a name has 1 to 64 characters, no space at its end, and none of . * % ` \\';

const systemDatabase = /^(mysql|sys|information_schema|performance_schema|hostkeel)$/i;
const systemUser =
  /^(root|mysql|mysql\..*|mariadb\.sys|percona\.telemetry|debian-sys-maint|hostkeel_.*|public)$/i;
const agentKey =
  /^(peer|replication|monitor|orchestrator(-api)?|tls(-.*)?|backup-encryption.*|pulsar-.*|.*-(other|rotation))$/;

/** The server reports these under another name, so they would be corrected forever. */
const alias = /^(utf8|uca1400|default)(_|$)/;

type Problems = readonly (string | false)[];

const databaseProblems = ({ name, character_set: set, collation }: Database): Problems => [
  !isName(name) && `databases: ${JSON.stringify(name)} cannot be used: ${nameRule}`,
  systemDatabase.test(name) && `databases: ${name} belongs to the server or the agent: choose another name`,
  alias.test(set ?? '') && `databases.${name}.character_set: ${set} is ambiguous: write utf8mb4 or utf8mb3`,
  alias.test(collation ?? '') &&
    `databases.${name}.collation: ${collation} is ambiguous: begin it with utf8mb4_ or utf8mb3_`,
  set !== undefined &&
    collation !== undefined &&
    collation.split('_')[0] !== set &&
    `databases.${name}.collation: ${collation} is no collation of ${set}: change or remove character_set`,
];

const grantProblems = (on: string, given: string | readonly string[]): readonly string[] => {
  const scope = scopeOf(on);
  if (!Object.values(scope).every(isName))
    return [`${JSON.stringify(on)} is not like shop.*, shop.orders or "*.*": ${nameRule}`];
  const known = [...(scope.database === undefined ? [] : ['ALL']), ...privilegesOn(scope)];
  return privilegesIn(given)
    .filter((name) => !known.includes(name))
    .map((name) =>
      name === 'ALL'
        ? 'ALL on *.* would let the user write on a replica: name its databases, or single privileges'
        : `${JSON.stringify(name)} cannot be declared on ${on}${didYouMean(name, known) || `: choose from ${known.join(', ')}`}`,
    );
};

const userProblems = (user: User, all: readonly User[], databases: readonly string[]): Problems => {
  const { name, secret_key: key, database, url_variable: variable } = user;
  const first = all.find((one) => one.url_variable === variable);
  return [
    !/^\w[\w.@$-]{0,31}$/.test(name) &&
      `users: ${JSON.stringify(name)} cannot be used: a user name has 1 to 32 letters, digits and _ . @ $ -; its networks go into allow`,
    systemUser.test(name) && `users.${name}: belongs to the server or the agent: choose another name`,
    agentKey.test(key) &&
      `users.${name}: the agent reserves the secret's key "${key}": set another secret_key`,
    database !== undefined &&
      !databases.includes(database) &&
      `users.${name}.database: ${JSON.stringify(database)} is not in databases${didYouMean(database, databases) || ': add it there'}`,
    variable !== undefined &&
      first !== user &&
      `users.${name}.url_variable: ${first?.name} has ${variable} already: choose another name`,
  ];
};

export const declaredProblems = (options: DeclaredOptions): readonly string[] => {
  const [databases, users] = [databasesOf(options), usersOf(options)];
  const [long] = Object.entries({ databases, users }).find(([, all]) => all.length > most) ?? [];
  if (long !== undefined) return [`${long}: at most ${most}: create the others with SQL`];
  const names = databases.map(({ name }) => name);
  return [
    ...databases.flatMap(databaseProblems),
    ...users.flatMap((user) => userProblems(user, users, names)),
    ...Object.entries(options.users ?? {}).flatMap(([name, { grants = {} }]) =>
      Object.entries(grants)
        .flatMap(([on, given]) => grantProblems(on, given))
        .map((problem) => `users.${name}.grants: ${problem}`),
    ),
  ].filter((problem) => problem !== false);
};
