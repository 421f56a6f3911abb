/** The options `databases` and `users`, with their defaults. Pure. */
import * as z from 'zod';
import { declarations, privilegesIn, userSchema } from '../../common/declared/options.ts';
import { urlTlsOption } from '../../common/url-tls.ts';
import { type Scope, scopeOf } from './privileges.ts';

const word = (example: string) =>
  z.string().regex(/^[a-z0-9_]{1,64}$/, `a name in lower case, such as ${example}`);

const database = z.strictObject({
  character_set: word('utf8mb4').optional().describe("the default of new tables; absent: the server's"),
  collation: word('utf8mb4_bin')
    .optional()
    .describe("the default of new tables; absent: the character set's"),
});

export const declaredOptions = { ...declarations(database, userSchema), url_tls: urlTlsOption };

export type DeclaredOptions = z.output<z.ZodObject<typeof declaredOptions>>;

export interface Grant extends Scope {
  readonly privileges: readonly string[];
}

export interface User extends Omit<z.output<typeof userSchema>, 'grants' | 'allow'> {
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

const grantsOf = ({ grants, database }: z.output<typeof userSchema>): User['grants'] => {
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
