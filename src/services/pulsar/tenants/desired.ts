/** The stages that change the declared tenants and namespaces, through this host's broker. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { differenceStages } from '../../common/declared/stages.ts';
import { some } from '../../common/declared/verdict.ts';
import { sideStage } from '../../common/desired-stage.ts';
import type { AdminAccess } from '../broker/desired-call.ts';
import { adminCall } from '../broker/desired-call.ts';
import { metadataOf, type Observed } from '../broker/observed.ts';
import { type BrokerOptions, clusterOf } from '../broker/options.ts';
import { changesWithObjections } from './agreement.ts';
import type { Change } from './changes.ts';
import type { Stored } from './policies.ts';

const timeoutMs = 15_000;

const wantsOf = (service: string, admin: AdminAccess, { subject, calls }: Change) =>
  calls.map(({ method, path, ...call }) =>
    adminCall(admin, {
      ...call,
      id: `${service}/${subject}/api.call/${path}`,
      method,
      path,
      timeoutMs,
      // Another host was first.
      accept: method === 'PUT' ? [409] : [],
      logged: true,
      ...(method !== 'PUT' && {
        event: `${path} differed from the configuration, and was ${method === 'DELETE' ? 'revoked' : 'set'}`,
      }),
    }),
  );

/** Lets a plan show the changes that this pass leaves out. It is no wait, which would hold up the rollout that ends it. */
const laterStages = (service: string, later: readonly Change[]): readonly DesiredStage[] => {
  if (later.length === 0) return [];
  const because = some(later.map((one) => `${one.because} (waits: ${one.objection ?? 'others come first'})`));
  const stage = sideStage({ service, name: `${service}/tenants`, timeoutMs }, []);
  return [{ ...stage, shouldRun: { run: false, because, deferred: true } }];
};

export const tenantStages = (
  input: ProfileInput<BrokerOptions>,
  facts: Facts,
  { admin, version, zookeeper }: Observed,
  stored: Stored,
): readonly DesiredStage[] => {
  const { service } = input;
  const metadata = metadataOf(zookeeper, clusterOf(input));
  if (admin === undefined || version.kind === 'unknown' || !metadata?.initialised) return [];
  const changes = changesWithObjections(input, facts, metadata.brokers, stored);
  // Stages that have failed go last. A tenant's namespaces would then overtake it, and fail too.
  const isBehind = ({ needs }: Change): boolean =>
    needs !== undefined && (facts.state.stages[`${service}/${needs}`]?.failures ?? 0) > 0;
  const ready = changes.filter((one) => !isBehind(one));
  const stages = differenceStages(service, facts, ready, (one) => wantsOf(service, admin, one));
  const later = changes.filter(({ subject }) => !stages.some(({ name }) => name === `${service}/${subject}`));
  return [...stages, ...laterStages(service, later)];
};
