/** The mistakes in `tenants` that its schema cannot express. Pure. */
import type { Settings } from '../../common/options.ts';
import type { BrokerOptions } from '../broker/options.ts';
import { type Namespace, namespacesOf, systemTenants, unlimited } from './options.ts';
import { fits, policiesOf, type Quota } from './policies.ts';

/** Of tenants, and of namespaces. An id of each is in the status that agents send each other. */
const most = 1_000;

const defaultQuota = (settings: Settings): Quota => {
  const limit = (unit: string): number => Number(settings[`backlogQuotaDefaultLimit${unit}`] ?? unlimited);
  return {
    limitSize: limit('GB') > 0 ? limit('GB') * 1024 ** 3 : limit('Bytes'),
    limitTime: limit('Second'),
  };
};

const hasNoLimit = (given: Namespace['retention']): boolean =>
  typeof given === 'object' && given.size === undefined && given.time === undefined;

const namespaceProblems = (declared: Namespace, settings: Settings): readonly (string | false)[] => {
  const { retention_policies: retention, backlog_quota_map: quotas } = policiesOf(declared);
  return [
    hasNoLimit(declared.retention) && 'retention: is empty: give it time or size, or write none',
    hasNoLimit(declared.backlog_quota) && 'backlog_quota: has no limit: give it size or time',
    !fits(quotas?.destination_storage, retention) &&
      'backlog_quota.size: Pulsar needs it to be less than retention.size: lower it, or raise that',
    quotas?.message_age !== undefined &&
      !fits(defaultQuota(settings), retention) &&
      'backlog_quota.time: Pulsar rejects it unless the retention exceeds the default quota: raise the retention, or lower backlogQuotaDefaultLimit… in settings',
  ];
};

export const tenantProblems = ({ tenants = {}, settings }: BrokerOptions): readonly string[] => {
  const all = { tenants: Object.keys(tenants), namespaces: namespacesOf(tenants) };
  return [
    ...Object.entries(all).map(
      ([kind, { length }]) =>
        length > most &&
        `tenants: ${length} ${kind} are more than ${most}: create the others with pulsar-admin`,
    ),
    ...all.tenants.map(
      (name) =>
        systemTenants.includes(name) && `tenants.${name}: belongs to the brokers: choose another name`,
    ),
    ...all.namespaces.flatMap(({ place, declared }) =>
      namespaceProblems(declared, settings).map((problem) => problem && `${place}.${problem}`),
    ),
  ].filter((problem) => problem !== false);
};
