/** The broker's checks `declared` and `retention`. Pure. */

import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { docPage } from '../../../model/remedies.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { notSeen, some, verdictOn } from '../../common/declared/verdict.ts';
import type { Settings } from '../../common/options.ts';
import type { BrokerOptions } from '../broker/options.ts';
import { definePulsarCheck } from '../define-check.ts';
import { factsIn } from '../origin/given.ts';
import { changesWithObjections } from './agreement.ts';
import { namespacesOf, systemTenants } from './options.ts';
import { keepsNothing, policiesOf, policiesSchema, type Stored } from './policies.ts';
import { describeGrant, excessGrants } from './topic-grants.ts';

export interface Found {
  /** All namespaces, and the declared tenants. Undefined if ZooKeeper does not answer. */
  readonly stored: Stored | undefined;
  /** The namespaces that have had a topic. */
  readonly used: readonly string[];
  readonly brokers: readonly string[];
  /** The brokers' settings. */
  readonly settings: Settings;
}

/** In a cluster that has always kept such grants, applications may rely on them. */
const keptGrants = (
  { options }: ProfileInput<BrokerOptions>,
  stored: Stored | undefined,
): CheckVerdict['warning'] => {
  const kept = namespacesOf(options.tenants)
    .flatMap(({ name, declared }) =>
      excessGrants(policiesOf(declared), policiesSchema.safeParse(stored?.get(name)).data ?? {}),
    )
    .filter(({ isBarred }) => !isBarred);
  if (kept.length === 0 || factsIn(options).boundsGrants) return undefined;
  return {
    kind: 'security',
    because: `roles may do more than is declared: ${some(kept.map(describeGrant))}`,
    remedy: 'pulsar-admin topics revoke-permission --role ROLE TOPIC # or declare the action',
  };
};

const declaredVerdict = (
  input: ProfileInput<BrokerOptions>,
  base: BaseFacts,
  { stored, brokers }: Found,
): CheckVerdict => {
  const changes = stored && changesWithObjections(input, base, brokers, stored);
  return {
    ...(changes === undefined
      ? notSeen('ZooKeeper does not answer')
      : verdictOn({
          isWritable: true,
          changes,
          keyless: [],
          waiting: [],
          warning: keptGrants(input, stored),
        })),
    expected: 'tenants and namespaces as declared',
    doesNotProve:
      'that no topic has policies of its own, or that a role has no rights as an admin or by a wildcard',
  };
};

const say = definePulsarCheck(
  'retention',
  'self',
  'namespaces keep messages that have no subscription',
  'that no topic has a retention of its own',
);

const retentionOnly = policiesSchema.pick({ retention_policies: true });

/** It always passes, because keeping nothing is Pulsar's default. It warns where that matters, and nobody has chosen it. */
const retentionVerdict = (
  { options }: ProfileInput<BrokerOptions>,
  stored: Stored,
  { used, settings }: Found,
): CheckVerdict => {
  const preset = {
    retentionTimeInMinutes: Number(settings['defaultRetentionTimeInMinutes'] ?? 0),
    retentionSizeInMB: Number(settings['defaultRetentionSizeInMB'] ?? 0),
  };
  const without = [...stored].flatMap(([name, json]) => {
    const [tenant = '', namespace] = name.split('/');
    if (namespace === undefined || systemTenants.includes(tenant)) return [];
    const own = retentionOnly.safeParse(json).data?.retention_policies;
    return keepsNothing(own ?? preset) ? [{ name, isChosen: Boolean(own) }] : [];
  });
  if (without.length === 0) return say('pass', 'each namespace has a retention', 'ZooKeeper was asked');
  const sentence = (all: typeof without): string =>
    `no message is kept without a subscription in ${some(all.map(({ name }) => name))}`;
  const inUse = new Set([...used, ...namespacesOf(options.tenants).map(({ name }) => name)]);
  const exposed = without.filter(({ name, isChosen }) => !isChosen && inUse.has(name));
  const remedy = `declare a retention in the broker's option tenants, or retention: none (${docPage('pulsar/tenants')})`;
  return {
    ...say('pass', sentence(without), 'without a retention, Pulsar keeps only what a subscription awaits'),
    ...(exposed.length > 0 && { warning: { kind: 'limits', because: sentence(exposed), remedy } }),
  };
};

export const evaluateTenants = (
  input: ProfileInput<BrokerOptions>,
  base: BaseFacts,
  found: Found,
): readonly CheckVerdict[] => [
  ...(input.options.tenants === undefined ? [] : [declaredVerdict(input, base, found)]),
  ...(found.stored === undefined ? [] : [retentionVerdict(input, found.stored, found)]),
];
