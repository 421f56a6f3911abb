/** What the options `databases` and `users` are for every database. Pure. */
import * as z from 'zod';

export const userSchema = z.strictObject({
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

export const declarations = <D extends z.ZodType, U extends z.ZodType>(database: D, user: U) => ({
  databases: z
    .union([z.array(z.string()), z.record(z.string(), database.nullable())])
    .optional()
    .describe('databases that the primary creates once: a list of names, or options by name'),
  users: z
    .record(z.string(), user)
    .optional()
    .describe('accounts for applications, by user name; the primary creates and corrects them'),
});

export interface NamedUser extends Pick<z.output<typeof userSchema>, 'database' | 'url_variable'> {
  readonly name: string;
  readonly secret_key: string;
}

export interface Database {
  readonly name: string;
  readonly character_set?: string | undefined;
  readonly collation?: string | undefined;
}

type Databases = string[] | { readonly [name: string]: Omit<Database, 'name'> | null };

export const databasesOf = ({
  databases = [],
}: {
  readonly databases?: Databases | undefined;
}): readonly Database[] =>
  Array.isArray(databases)
    ? [...new Set(databases)].map((name) => ({ name }))
    : Object.entries(databases).map(([name, given]) => ({ name, ...given }));

/** Reads a list, or a text with commas, in any case. */
export const privilegesIn = (given: string | readonly string[]): readonly string[] => {
  const names = [given]
    .flat()
    .flatMap((text) => text.split(','))
    .map((name) => name.trim().toUpperCase().replaceAll(/\s+/g, ' '));
  return [...new Set(names.map((name) => (name === 'ALL PRIVILEGES' ? 'ALL' : name)))].sort();
};
