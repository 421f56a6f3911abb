/**
 * A service's *posture*: on which links it accepts or makes secure connections, and with which keys. It is stored in the
 * service's settings file, so it changes and rolls back together with the settings that it describes. Pure.
 */
import * as z from 'zod';
import { parseJson } from '../../../lib/json.ts';

/** TLS to the servers of a profile, or tokens at brokers. */
export const links = ['zookeeper', 'bookkeeper', 'broker', 'pulsar-proxy', 'tokens'] as const;
export type Link = (typeof links)[number];
export type Accepts = 'plain' | 'both' | 'secure';

/** Keys by their public names. */
const ring = z.object({ accepts: z.array(z.string()).optional(), uses: z.string().optional() });
export type Ring = z.output<typeof ring>;

export const postureSchema = z.object({
  /** As a server. A link that is absent is plain. */
  accepts: z.partialRecord(z.enum(links), z.enum(['both', 'secure'])),
  /** As a client: the links on which it connects securely. */
  speaks: z.array(z.enum(links)),
  /** The authorities that it trusts, and the one behind its own certificate. */
  authorities: ring.optional(),
  /** The keys whose tokens it takes, and the one behind its own token. */
  keys: ring.optional(),
  /** All of these authorities are the agents' own, so a client can verify a server's name. */
  named: z.literal(true).optional(),
  /** The role in the service's certificate, and the roles that it accepts as a TLS-only bookie. */
  role: z.string().optional(),
  roles: z.array(z.string()).optional(),
  /** When its certificate is valid, ms since the Unix epoch. */
  valid: z.tuple([z.number(), z.number()]).optional(),
  /** Those of `keys` that are public. The others are in files. */
  publicKeys: z
    .array(z.object({ id: z.string(), algorithm: z.enum(['ES256', 'RS256']), spki: z.string() }))
    .optional(),
  /** A proxy with its own user, and a certificate that opens no more than it needs. */
  confined: z.literal(true).optional(),
});
export type Posture = z.output<typeof postureSchema>;

export const plain: Posture = { accepts: {}, speaks: [] };

export const acceptsOn = (posture: Posture | undefined, link: Link): Accepts =>
  posture?.accepts[link] ?? 'plain';

export const hasTls = ({ accepts, speaks }: Posture): boolean =>
  [...Object.keys(accepts), ...speaks].some((link) => link !== 'tokens');

export const isPlain = (posture: Posture): boolean =>
  !hasTls(posture) && posture.accepts.tokens === undefined && posture.keys === undefined;

/** The ids of its token keys that can sign too, in the order of their files. */
export const signingKeysOf = (posture: Posture | undefined): readonly string[] =>
  posture?.keys?.accepts?.filter((id) => !posture.publicKeys?.some((one) => one.id === id)) ?? [];

/** Servers ignore a key that they do not know. */
export const postureKey = 'hostkeelSecurity';

/** Reads the posture from a settings file that the agent wrote. */
export const postureIn = (settings: string): Posture =>
  postureSchema.safeParse(parseJson(new RegExp(`^${postureKey}=(.*)$`, 'm').exec(settings)?.[1] ?? ''))
    .data ?? plain;

/** With its fields in one order, because the text is part of a fingerprint. */
export const postureText = (posture: Posture): string => JSON.stringify(postureSchema.parse(posture));
