/** The options `databases` and `users`, with their defaults. Pure. */
import * as z from 'zod';
import { privilegesIn, type Scope, scopeOf } from './privileges.ts';

const word = (example: string) =>
  z.string().regex(/^[a-z0-9_]{1,64}$/, `a name in lower case, such as ${example}`);

const database = z.strictObject({
  character_set: word('utf8mb4').optional().describe("the default of new tables; absent: the server's"),
  collation: word('utf8mb4_bin')
    .optional()
    .describe("the default of new tables; absent: the character set's"),
});

const user = z.strictObject({
  database: z.string().optional().describe('the database in its URL; without grants, the user has ALL on it'),
  grants: z
    .record(z.string(), z.union([z.string(), z.array(z.string()).min(1)]))
    .optional()
    .describe('privileges by shop.*, shop.orders or "*.*"; others are revoked'),
  secret_key: z
    .string()
    .min(1)
    .optional()
    .describe("the key of the secret that has the user's password; absent: the user's name"),
  url_variable: z
    .string()
    .regex(/^[A-Za-z_]\w*$/, 'the name of an environment variable')
    .optional()
    .describe(
      'the variable in which dependents get the URL; absent: DATABASE_URL for the first user with a database',
    ),
  allow: z
    .array(z.cidrv4('a network, such as 10.0.0.0/16'))
    .min(1)
    .max(8)
    .optional()
    .describe('the networks whose clients may log in; absent: all'),
  require_tls: z.boolean().optional().describe('whether a login needs TLS; absent: left as it is'),
  max_connections: z
    .int()
    .min(0)
    .max(100_000)
    .optional()
    .describe("its limit on each server, 0 for the server's own; absent: left as it is"),
  locked: z.boolean().default(false).describe('refuse its logins'),
});

export const declaredOptions = {
  databases: z
    .union([z.array(z.string()), z.record(z.string(), database.nullable())])
    .optional()
    .describe('databases that the primary creates once: a list of names, or options by name'),
  users: z
    .record(z.string(), user)
    .optional()
    .describe('accounts for applications, by user name; the primary creates and corrects them'),
};

export type DeclaredOptions = z.output<z.ZodObject<typeof declaredOptions>>;

export interface Database extends z.output<typeof database> {
  readonly name: string;
}

export const databasesOf = ({ databases = [] }: DeclaredOptions): readonly Database[] =>
  Array.isArray(databases)
    ? [...new Set(databases)].map((name) => ({ name }))
    : Object.entries(databases).map(([name, given]) => ({ name, ...given }));

export interface Grant extends Scope {
  readonly privileges: readonly string[];
}

export interface User extends Omit<z.output<typeof user>, 'grants' | 'allow'> {
  readonly name: string;
  readonly secret_key: string;
  /** It has one account for each. */
  readonly hosts: readonly string[];
  /** Undefined: the operator grants by hand. */
  readonly grants: readonly Grant[] | undefined;
}

/** MariaDB knows no prefix lengths, and neither server matches an address with bits outside its mask. */
const hostOf = (network: string): string => {
  const [address = '', bits] = network.split('/');
  if (bits === '0') return '%';
  if (bits === '32') return address;
  const mask = [0, 8, 16, 24].map(
    (before) => (0xff00 >> Math.min(8, Math.max(0, Number(bits) - before))) & 0xff,
  );
  const start = address.split('.').map((part, at) => Number(part) & (mask[at] ?? 0));
  return `${start.join('.')}/${mask.join('.')}`;
};

const grantsOf = ({ grants, database }: z.output<typeof user>): User['grants'] => {
  if (grants === undefined) return database === undefined ? undefined : [{ database, privileges: ['ALL'] }];
  return Object.entries(grants).map(([on, given]) => ({ ...scopeOf(on), privileges: privilegesIn(given) }));
};

const defaultVariable = 'DATABASE_URL';

export const usersOf = ({ users = {} }: DeclaredOptions): readonly User[] => {
  const all = Object.entries(users);
  const [main] =
    all.find(([, one]) => one.url_variable === defaultVariable) ??
    all.find(([, one]) => one.database !== undefined) ??
    [];
  return all.map(([name, { allow, ...given }]) => ({
    ...given,
    name,
    secret_key: given.secret_key ?? name,
    url_variable: given.url_variable ?? (name === main ? defaultVariable : undefined),
    hosts: [...new Set(allow?.map(hostOf) ?? ['%'])].sort(),
    grants: grantsOf(given),
  }));
};
