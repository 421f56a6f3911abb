/** Tenants and namespaces in Pulsar's own form, which ZooKeeper and the admin API share. Pure. */
import * as z from 'zod';
import { mib } from '../../common/options.ts';
import { type Namespace, unlimited } from './options.ts';

/** The JSON in ZooKeeper, by `TENANT` or `TENANT/NAMESPACE`. One that does not exist has no entry. */
export type Stored = ReadonlyMap<string, unknown>;

const names = z.array(z.string()).nullish();

const grantsByRole = z.record(z.string(), names);

export const tenantInfo = z.object({ adminRoles: names, allowedClusters: names });

const retention = z.object({ retentionTimeInMinutes: z.number(), retentionSizeInMB: z.number() });

const quota = z.object({
  limitSize: z.number().default(unlimited),
  limitTime: z.number().default(unlimited),
  policy: z.string().nullish(),
});

export const policiesSchema = z.object({
  deleted: z.boolean().optional(),
  retention_policies: retention.nullish(),
  backlog_quota_map: z
    .object({ destination_storage: quota.optional(), message_age: quota.optional() })
    .nullish(),
  message_ttl_in_seconds: z.number().nullish(),
  auth_policies: z
    .object({
      namespace_auth: grantsByRole.nullish(),
      destination_auth: z.record(z.string(), grantsByRole).nullish(),
    })
    .nullish(),
});

export type Policies = z.output<typeof policiesSchema>;
export type Retention = z.output<typeof retention>;
export type Quota = z.output<typeof quota>;

export const whenFull = {
  hold: 'producer_request_hold',
  refuse: 'producer_exception',
  evict: 'consumer_backlog_eviction',
} as const;

export const sorted = (some: readonly string[] | null | undefined): string[] => [...new Set(some)].sort();

/** Only what is declared. Declarations that mean the same give the same JSON. */
export const policiesOf = ({ retention, backlog_quota, ttl, grants = {} }: Namespace): Policies => {
  const kept = retention === 'none' ? { time: 0, size: 0 } : retention;
  const { size, time, when_full = 'hold' } = backlog_quota ?? {};
  const open = { limitSize: unlimited, limitTime: unlimited, policy: whenFull[when_full] };
  const roles = sorted(Object.keys(grants));
  return {
    retention_policies: kept && {
      retentionTimeInMinutes: kept.time ?? unlimited,
      retentionSizeInMB: kept.size ?? unlimited,
    },
    backlog_quota_map: {
      ...(size !== undefined && { destination_storage: { ...open, limitSize: size } }),
      ...(time !== undefined && { message_age: { ...open, limitTime: time } }),
    },
    message_ttl_in_seconds: ttl === unlimited ? 0 : ttl,
    auth_policies: { namespace_auth: Object.fromEntries(roles.map((role) => [role, sorted(grants[role])])) },
  };
};

/** Pulsar rejects a quota that reaches a limit of the retention, whichever of the two is set last. */
export const fits = (quota: Quota | undefined, retention: Retention | null | undefined): boolean => {
  if (!quota || !retention) return true;
  const isBelow = (value: number, limit: number): boolean => limit <= 0 || value < limit;
  return (
    isBelow(quota.limitSize, retention.retentionSizeInMB * mib) &&
    isBelow(quota.limitTime, retention.retentionTimeInMinutes * 60)
  );
};

export const keepsNothing = ({ retentionTimeInMinutes, retentionSizeInMB }: Retention): boolean =>
  retentionTimeInMinutes === 0 || retentionSizeInMB === 0;
