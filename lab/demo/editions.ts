/** What the demo sets up and says for each server. */

import { pulsarHome } from '../../test/support/pulsar/distribution.ts';
import { pulsarImage } from '../../test/support/pulsar/hosts.ts';
import type { Image } from '../bed/index.ts';
import { postgresqlSecretName, secretName } from '../cluster/cluster.ts';
import { clusterImage, type Installation, installingImage } from '../cluster/images.ts';
import { pulsarSecretName } from '../pulsar/bed.ts';

export interface Edition {
  readonly server: Installation | 'pulsar';
  readonly image: () => Promise<Image>;
  readonly installed: string;
  readonly secret: string;
  /** A command to try on a host. */
  readonly example: string;
  /** What is real, and what is not. */
  readonly limits: string;
}

const orchestrator = process.env['ORCHESTRATOR_BIN'];
const real =
  'Real here: Debian hosts with systemd, MariaDB 10.11, replication, raft, the agent as it is installed';

export const mariadb: Edition = {
  server: 'mariadb',
  image: () => installingImage(undefined, ['nftables']),
  installed: 'MariaDB, Orchestrator stand-in',
  secret: secretName,
  example: "mariadb -e 'SHOW SLAVE STATUS\\G'",
  limits: orchestrator
    ? `${real}, and ${orchestrator}.\nNot real: AWS is emulated.`
    : `${real}.
Not real: AWS is emulated, and Orchestrator is a stand-in written for this project, which answers as recordings of
Orchestrator 3.2.6 do (test/conformance).`,
};

export const postgresql: Edition = {
  server: 'postgresql',
  image: () => clusterImage(undefined, 'postgresql'),
  installed: 'PostgreSQL',
  secret: postgresqlSecretName,
  example: "agent sql -e 'SELECT status, sender_host FROM pg_stat_wal_receiver'",
  limits: `Real here: Debian hosts with systemd, PostgreSQL 17, replication, the agent as it is installed.
Not real: AWS is emulated.`,
};

export const pulsar: Edition = {
  server: 'pulsar',
  image: async () => {
    await pulsarHome();
    return pulsarImage();
  },
  installed: 'Java, Pulsar',
  secret: pulsarSecretName,
  example: 'agent check --cluster',
  limits: `Real here: Debian hosts with systemd, ZooKeeper, BookKeeper, Pulsar and its client, the agent as it is installed.
Not real: AWS is emulated. The servers are small, and the agents' timers short.`,
};
