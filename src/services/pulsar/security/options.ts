/** The options `tls` and `tokens` of Pulsar's services. */
import * as z from 'zod';
import { absolute } from '../../common/options.ts';
import { certificateFields, source, sourceDescription } from '../../common/tls-option.ts';

const tlsFields = z.strictObject({
  plain: z
    .enum(['open', 'closed'])
    .default('closed')
    .describe(
      'whether connections without TLS are accepted: open accepts them; closed refuses them once all members use TLS',
    ),
  ...certificateFields,
  to: z
    .array(z.enum(['zookeeper', 'bookkeeper']))
    .default(['zookeeper', 'bookkeeper'])
    .describe('the services of other clusters to which this service connects with TLS'),
});

/** `off` reads as absent. The defaults go by the configuration's text, where the two differ. */
export const orOff = <Fields extends z.ZodObject>(fields: Fields) =>
  z
    .union([z.literal('off'), fields])
    .transform((option) => (option === 'off' ? undefined : option))
    .optional();

export const tls = orOff(tlsFields).describe(
  'encrypts connections; absent: { plain: closed }, unless one of the servers has off, or the cluster formed with open ports',
);

export const clientTls = z
  .strictObject({
    certificates: z
      .union([
        source,
        z.strictObject({ authority: absolute.describe('the path of the CA certificates to trust, in PEM') }),
      ])
      .default('own')
      .describe(sourceDescription),
  })
  .optional()
  .describe(
    "connects with TLS to the hosts in the option brokers; clients of this cluster's brokers get TLS automatically",
  );

export const role = z.string().regex(/^\w[\w.@-]*$/, 'the name of a role');

export const tokenFields = z.strictObject({
  anonymous: z
    .enum(['allowed', 'refused'])
    .default('refused')
    .describe('whether clients without a token are accepted; if allowed, they have full access'),
  authorization: z
    .boolean()
    .default(true)
    .describe('enforces the permissions of each role; if false, every valid token has full access'),
  super_users: z.array(role).default([]).describe('roles with full access'),
});

export const tokens = orOff(tokenFields).describe(
  "makes clients log in with tokens, which are signed with the secret's key pulsar-tokens; absent: { super_users: [admin] }, unless tls is off, settings has authenticationEnabled, or the cluster formed without tokens",
);

export type Tls = NonNullable<z.output<typeof tls>>;
export type Tokens = NonNullable<z.output<typeof tokens>>;
export type Certificates = Tls['certificates'] | { readonly authority: string };

/** The keys of the secret. Those that end in `-other` are accepted too, while one is being replaced. */
export const secretKeys = {
  own: ['pulsar-tls', 'pulsar-tls-other'],
  secret: ['pulsar-tls-authority', 'pulsar-tls-certificate', 'pulsar-tls-key'],
  tokens: ['pulsar-tokens', 'pulsar-tokens-other'],
} as const;

/** The role of agents and brokers. */
export const ownRole = 'hostkeel';
/** Brokers take this role only together with that of a client, and then allow what both may do. */
export const proxyRole = 'hostkeel-proxy';
