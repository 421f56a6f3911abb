/** The sections that a configuration may leave out when none of its services needs a cluster. */
import type { Json } from '../model/json.ts';
import { isObject } from './merge.ts';
import { valueAt } from './path.ts';
import type { ProfileSchema } from './profiles.ts';
import type { Sections } from './rules.ts';

const alone = {
  cluster: {
    name: 'local',
    provider: 'alone',
    expected: 1,
    members: [],
    settleMs: 5_000,
    bootstrapTimeoutMs: 900_000,
  },
  secrets: { provider: 'none', credentials: '' },
  roles: { provider: 'none', path: '' },
} as const satisfies Sections;

/** The values of the sections that are left out, and may be. */
export const aloneSections = (value: Json, profiles: readonly ProfileSchema[]): Sections => {
  const services = valueAt(value, ['services']);
  const named = isObject(services) ? Object.values(services).map((one) => valueAt(one, ['profile'])) : [];
  const isAlone = (name: unknown): boolean => profiles.some((p) => p.name === name && p.alone === true);
  if (named.length === 0 || !named.every(isAlone)) return {};
  return Object.fromEntries(Object.entries(alone).filter(([key]) => valueAt(value, [key]) === undefined));
};
