/** The provider for a host without a cluster: it is its own only member. */
import type { ClusterConfig } from '../../model/config.ts';
import type { Cloud } from './port.ts';
import { createStatic, type Local } from './static.ts';

const address = '127.0.0.1';

export const createAlone = (cluster: ClusterConfig, local: () => Local): Cloud =>
  createStatic({ ...cluster, incarnation: 'alone', members: [{ id: 'local', address }] }, () => ({
    hostname: local().hostname,
    addresses: [address],
  }));
