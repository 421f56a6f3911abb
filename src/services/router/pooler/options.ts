/** The router's option `pooler`. */
import * as z from 'zod';
import { userSchema } from '../../common/declared/options.ts';
import { absolute } from '../../common/options.ts';
import { certificateFields } from '../../common/tls-option.ts';

const mode = z.enum(['off', 'on', 'require']);

export const poolerSchema = z.strictObject({
  port: z
    .int()
    .min(1_024, 'PgBouncer runs without privileges: take a port from 1024 on')
    .max(65_535)
    .default(6449)
    .describe('the port that leads to the primary through the pooler'),
  users: z
    .union([z.array(z.string()), z.record(z.string(), userSchema.pick({ secret_key: true }).nullable())])
    .optional()
    .describe(
      "who may log in: a list of names, or options by name; absent: the users of this file's database",
    ),
  reset: z
    .boolean()
    .default(true)
    .describe(
      "a server connection is cleared after each transaction, so that no client meets another's statements, settings, tables or locks",
    ),
  session_users: z
    .array(z.string().regex(/^[\w.-]+$/, 'a name of letters, digits, "_", "." and "-"'))
    .optional()
    .describe('the users whose clients keep one server connection for their whole session'),
  pool_size: z
    .int()
    .min(1)
    .max(5_000)
    .default(20)
    .describe('the most connections to the primary for each user and database'),
  tls: z
    .union([
      mode,
      z.strictObject({ mode: mode.optional().describe('as in the short form'), ...certificateFields }),
    ])
    .optional()
    .describe(
      'on: clients may use TLS, and servers are verified; require: clients must; absent: on at a loopback address, else require',
    ),
  authority: absolute
    .optional()
    .describe(
      "the path of the servers' CA certificates, in PEM; absent: those of the pooler's own certificate",
    ),
});

export type PoolerOptions = z.output<typeof poolerSchema>;
