/** The registry of all service profiles. */
import { type AnyProfile, binder } from './bind.ts';
import { bookkeeperProfile } from './bookkeeper/index.ts';
import { brokerProfile } from './broker/index.ts';
import { describedProfile } from './described/index.ts';
import { versioned } from './java/versioned.ts';
import { mysqlProfile } from './mysql/index.ts';
import { orchestratorProfile } from './orchestrator/index.ts';
import { postgresqlProfile } from './postgresql/index.ts';
import { pulsarClientProfile } from './pulsar-client/index.ts';
import { zookeeperProfile } from './zookeeper/index.ts';

export const profiles: readonly AnyProfile[] = [
  binder(mysqlProfile),
  binder(orchestratorProfile),
  binder(postgresqlProfile),
  binder(versioned(zookeeperProfile)),
  binder(versioned(bookkeeperProfile)),
  binder(versioned(brokerProfile)),
  binder(pulsarClientProfile),
  binder(describedProfile),
];
