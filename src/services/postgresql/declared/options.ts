/** The options `databases` and `users`, with their defaults. Pure. */
import * as z from 'zod';
import { declarations, privilegesIn, userSchema } from '../../common/declared/options.ts';

const database = z.strictObject({
  character_set: z
    .string()
    .regex(/^\w{1,32}$/, 'an encoding, such as UTF8')
    .optional()
    .describe("the encoding of a new database; absent: the server's"),
  collation: z
    .string()
    .regex(/^[\w.@-]{1,63}$/, 'a locale, such as en_US.UTF-8')
    .optional()
    .describe("the locale of a new database; absent: the server's"),
});

const user = userSchema.extend({
  url_variable: userSchema.shape.url_variable.describe(
    'the variable in which dependents get the URL; absent: none',
  ),
  allow: userSchema.shape.allow.describe("the networks whose clients may log in; absent: the service's"),
  require_tls: userSchema.shape.require_tls.describe(
    'whether a login needs TLS; absent: as the option tls says',
  ),
});

export const declaredOptions = declarations(database, user);

export type DeclaredOptions = z.output<z.ZodObject<typeof declaredOptions>>;

/** An absent part stands for all. */
export interface Scope {
  readonly database?: string;
  readonly schema?: string;
  readonly table?: string;
}

/** Reads `*.*`, `shop`, `shop.*`, `shop.orders` (in the schema public), `shop.sales.*` or `shop.sales.orders`. */
export const scopeOf = (text: string): Scope => {
  if (text === '*.*') return {};
  const [database = '', ...rest] = text.split('.');
  const table = rest.pop() ?? '*';
  if (rest.length === 0) return table === '*' ? { database } : { database, schema: 'public', table };
  return { database, schema: rest.join('.'), ...(table !== '*' && { table }) };
};

export const tablePrivileges = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'REFERENCES', 'TRIGGER'];

/** PostgreSQL grants on all databases through predefined roles. */
export const serverRoles = new Map([
  ['SELECT', 'pg_read_all_data'],
  ['PROCESS', 'pg_monitor'],
]);

export interface Grant extends Scope {
  readonly privileges: readonly string[];
}

/** Only an owner may alter or drop a table. So ALL on a database means acting as its owner. */
export const isOwning = ({ schema, privileges }: Grant): boolean =>
  schema === undefined && privileges.includes('ALL');

export interface User extends Omit<z.output<typeof user>, 'grants'> {
  readonly name: string;
  readonly secret_key: string;
  /** Undefined: the operator grants by hand. */
  readonly grants: readonly Grant[] | undefined;
}

const grantsOf = ({ grants, database }: z.output<typeof user>): User['grants'] => {
  if (grants === undefined) return database === undefined ? undefined : [{ database, privileges: ['ALL'] }];
  return Object.entries(grants).map(([on, given]) => ({ ...scopeOf(on), privileges: privilegesIn(given) }));
};

export const usersOf = ({ users = {} }: DeclaredOptions): readonly User[] =>
  Object.entries(users).map(([name, given]) => ({
    ...given,
    name,
    secret_key: given.secret_key ?? name,
    grants: grantsOf(given),
  }));

export const declares = ({ databases, users }: DeclaredOptions): boolean =>
  (databases ?? users) !== undefined;
