/** The registry of all service profiles. */

import { valueAt } from '../config/path.ts';
import { type AnyProfile, binder } from '../engine/profile/bind.ts';
import { withMetadataRules } from './common/instance-metadata.ts';
import { withRootDiskGuard } from './common/root-disk.ts';
import { describedProfile } from './described/index.ts';
import * as metadata from './metadata-rules.ts';
import { withMysqlForecasts } from './mysql/forecast/index.ts';
import { mysqlProfile } from './mysql/index.ts';
import { orchestratorProfile } from './orchestrator/index.ts';
import { withPostgresqlForecasts } from './postgresql/forecast/index.ts';
import { postgresqlMemberProfile, postgresqlProfile } from './postgresql/index.ts';
import { bookkeeperProfile } from './pulsar/bookkeeper/index.ts';
import { placesOf as bookiePlaces } from './pulsar/bookkeeper/places.ts';
import { brokerProfile } from './pulsar/broker/index.ts';
import { unloadingOutdated } from './pulsar/broker/outdated.ts';
import { placesOf as brokerPlaces } from './pulsar/broker/places.ts';
import { pulsarClientProfile } from './pulsar/client/index.ts';
import { confOf } from './pulsar/client/observe.ts';
import { versioned } from './pulsar/java/versioned.ts';
import { markingOrigin } from './pulsar/origin/marking.ts';
import { pulsarProxyProfile } from './pulsar/proxy/index.ts';
import { placesOf as proxyPlaces } from './pulsar/proxy/places.ts';
import { secured } from './pulsar/security/secured.ts';
import { withTenants } from './pulsar/tenants/index.ts';
import { zookeeperProfile } from './pulsar/zookeeper/index.ts';
import { placesOf as zookeeperPlaces } from './pulsar/zookeeper/places.ts';
import { routerProfile } from './router/index.ts';

const postgresqlMember = binder(
  withRootDiskGuard(withMetadataRules(withPostgresqlForecasts(postgresqlMemberProfile), metadata.postgresql)),
);

export const profiles: readonly AnyProfile[] = [
  binder(withRootDiskGuard(withMetadataRules(withMysqlForecasts(mysqlProfile), metadata.mysql))),
  binder(withMetadataRules(orchestratorProfile, metadata.orchestrator)),
  binder(withMetadataRules(routerProfile, metadata.router)),
  {
    ...binder(
      withRootDiskGuard(withMetadataRules(withPostgresqlForecasts(postgresqlProfile), metadata.postgresql)),
    ),
    variant: (options) =>
      String(valueAt(options, ['replication'])).toLowerCase() === 'true' ? postgresqlMember : undefined,
  },
  binder(
    versioned(
      secured(withRootDiskGuard(withMetadataRules(zookeeperProfile, metadata.zookeeper)), {
        homeOf: zookeeperPlaces,
      }),
    ),
  ),
  binder(
    versioned(
      secured(withRootDiskGuard(withMetadataRules(markingOrigin(bookkeeperProfile), metadata.bookkeeper)), {
        homeOf: bookiePlaces,
      }),
    ),
  ),
  binder(
    versioned(
      secured(withMetadataRules(withTenants(unloadingOutdated(brokerProfile)), metadata.broker), {
        homeOf: brokerPlaces,
        plainPorts: ({ port, web_port }) => [port, web_port],
      }),
    ),
  ),
  binder(
    versioned(
      secured(withMetadataRules(pulsarProxyProfile, metadata.pulsarProxy), {
        homeOf: proxyPlaces,
        plainPorts: ({ port, web_port }) => [port, web_port],
      }),
    ),
  ),
  binder(secured(pulsarClientProfile, { homeOf: (options) => ({ ...options, config: confOf(options) }) })),
  binder(withMetadataRules(describedProfile, metadata.described)),
];
