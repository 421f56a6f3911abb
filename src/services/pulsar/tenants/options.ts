/** The broker's option `tenants`. Its quantities are parsed into Pulsar's units. Pure. */
import * as z from 'zod';
import { parsed } from '../../../config/values.ts';
import { parseDuration, parseSize } from '../../../lib/quantity.ts';
import { mib } from '../../common/options.ts';
import { role } from '../security/options.ts';

export const unlimited = -1;

/** Pulsar counts seconds in 32 bits. */
const times = {
  parse: parseDuration,
  most: 24_000 * 86_400_000,
  example: '7d',
  range: 's, m, h or d, up to 24000d',
};
const sizes = { parse: parseSize, most: Number.MAX_SAFE_INTEGER, example: '10GiB', range: 'KiB, MiB or GiB' };

const limit = ({ parse, most, example, range }: typeof times, unit: number, units: string) =>
  parsed(
    'text',
    {
      wanted: `a number with a unit (${range}) that makes whole ${units}, such as ${example}, or unlimited`,
      example,
    },
    (text) => {
      if (text === 'unlimited') return unlimited;
      const value = parse(String(text)) ?? 0;
      return value > 0 && value <= most && value % unit === 0 ? value / unit : undefined;
    },
  ).optional();

const seconds = limit(times, 1_000, 'seconds');

const name = z
  .string()
  .regex(/^\w[\w=:.-]{0,99}$/, 'a name of up to 100 letters, digits and _ - . = :, a letter or digit first');

const retention = z.strictObject({
  time: limit(times, 60_000, 'minutes').describe('how long, such as 7d; absent: unlimited'),
  size: limit(sizes, mib, 'MiB').describe('how much of each topic, such as 50GiB; absent: unlimited'),
});

const backlogQuota = z.strictObject({
  size: limit(sizes, 1, 'bytes').describe('such as 10GiB, or unlimited; absent: left as it is'),
  time: seconds.describe('the age of the oldest, such as 1d, or unlimited; absent: left as it is'),
  when_full: z
    .enum(['hold', 'refuse', 'evict'])
    .default('hold')
    .describe('hold makes producers wait, refuse gives them an error, evict drops the oldest messages'),
});

const namespace = z.strictObject({
  retention: z
    .union([z.literal('none'), retention])
    .optional()
    .describe('keeps messages that are acknowledged or have no subscription; absent: left as it is'),
  backlog_quota: backlogQuota.optional().describe("limits each topic's unacknowledged messages"),
  ttl: seconds.describe(
    'the age at which unacknowledged messages expire, such as 3d, or unlimited; absent: left as it is',
  ),
  grants: z
    .record(role, z.array(z.enum(['produce', 'consume', 'functions', 'sources', 'sinks', 'packages'])))
    .optional()
    .describe("actions by role; a role's other actions are revoked, and other roles are left as they are"),
});

const tenant = z.strictObject({
  admins: z
    .array(role)
    .optional()
    .describe('the roles with full access to the tenant; others are removed; absent: left as it is'),
  namespaces: z.record(name, namespace.nullable()).optional().describe('its namespaces, by name'),
});

export const tenantsOption = z
  .record(name, tenant.nullable())
  .optional()
  .describe("tenants by name; the brokers' agents create and correct them, and delete nothing");

export type Namespace = z.output<typeof namespace>;
export type Tenants = z.output<typeof tenantsOption>;

/** `name`: `TENANT/NAMESPACE`. */
export const namespacesOf = (tenants: Tenants = {}) =>
  Object.entries(tenants).flatMap(([tenant, given]) =>
    Object.entries(given?.namespaces ?? {}).map(([own, declared]) => ({
      tenant,
      name: `${tenant}/${own}`,
      place: `tenants.${tenant}.namespaces.${own}`,
      declared: declared ?? {},
    })),
  );

/** Their namespaces belong to brokers and agents. */
export const systemTenants: readonly string[] = ['pulsar', 'sla-monitor'];
