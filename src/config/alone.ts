/** The sections that a configuration may leave out when none of its services needs a cluster. */

import * as z from 'zod';
import { type ClusterConfig, unnamedCluster } from '../model/config.ts';
import type { Json } from '../model/json.ts';
import { isObject } from './merge.ts';
import { valueAt } from './path.ts';
import type { ProfileSchema } from './profiles.ts';
import { profileOf } from './profiles.ts';
import type { Finding, Sections } from './rules.ts';
import { name } from './values.ts';

/** The section `cluster` of a host without one. The name distinguishes its backups from those of other hosts. */
export const aloneCluster = z
  .strictObject({ name: name('the name of the cluster').prefault(unnamedCluster) })
  .prefault({})
  .transform(
    (named): ClusterConfig => ({
      ...named,
      provider: 'alone',
      expected: 1,
      members: [],
      settleMs: 5_000,
      bootstrapTimeoutMs: 900_000,
    }),
  );

const absent = {
  secrets: { provider: 'none', credentials: '' },
  roles: { provider: 'none', path: '' },
} as const satisfies Sections;

/**
 * A file without services passes only if it says so and has no trace of a cluster. It remains when the last service is taken
 * out. An empty file does not pass: the agent would fence a database server because of it.
 */
const needsNoCluster = (value: Json, profiles: readonly ProfileSchema[]): boolean => {
  const services = valueAt(value, ['services']);
  const named = isObject(services) ? Object.values(services).map((one) => profileOf(profiles, one)) : [];
  if (named.length === 0) return services !== undefined && valueAt(value, ['roles']) === undefined;
  return named.every((profile) => profile === undefined || profile.alone === true);
};

/** Whether the host has no cluster. A `cluster` with more than a name, or a role store, is meant for one. */
export const isAlone = (value: Json, profiles: readonly ProfileSchema[]): boolean => {
  const cluster = valueAt(value, ['cluster']) ?? {};
  const isNameOnly = isObject(cluster) && Object.keys(cluster).every((key) => key === 'name');
  return isNameOnly && valueAt(value, ['roles']) === undefined && needsNoCluster(value, profiles);
};

/** The values of `secrets` and `roles` where they are left out, and may be. */
export const absentSections = (value: Json, profiles: readonly ProfileSchema[]): Sections =>
  needsNoCluster(value, profiles)
    ? Object.fromEntries(Object.entries(absent).filter(([key]) => valueAt(value, [key]) === undefined))
    : {};

/** For a service that reads `keys` in a configuration without `secrets`. */
export const withoutSecrets = (service: string, keys: readonly string[]): readonly Finding[] => {
  if (keys.length === 0) return [];
  const read = `${keys.length === 1 ? 'key' : 'keys'} ${keys.map((key) => `"${key}"`).join(', ')}`;
  const remedy = 'add secrets: { provider: file, credentials: /etc/hostkeel/secrets.json }';
  const message = `it reads the ${read} of the secret, and no secret is configured: ${remedy}`;
  return [{ path: ['services', service], part: 'key', message }];
};
