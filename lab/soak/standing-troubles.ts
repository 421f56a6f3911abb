/** The troubles that last while `npm run soak -- faults` throws a fault. Each begins on a replica, and returns what ends it. */
import type { Host } from '../bed/index.ts';
import { dataPathOf } from '../cluster/data-disks.ts';
import { unitOf } from '../cluster/server.ts';
import { sql } from '../cluster/sql.ts';
import { driverOf } from '../database/index.ts';
import { type Fault, signal } from './fault-kinds.ts';

const ofDisk =
  (how: 'fill' | 'stall'): Fault['begin'] =>
  async (_, host) => {
    await host.disk(dataPathOf(host))[how]();
    return () => host.disk(dataPathOf(host)).mend();
  };

const applier = {
  mysql: ['STOP REPLICA SQL_THREAD', 'START REPLICA SQL_THREAD'],
  postgresql: ['SELECT pg_wal_replay_pause()', 'SELECT pg_wal_replay_resume()'],
} as const;

/** The statements that stop and start it. */
export const applierOf = (host: Host) => applier[driverOf(host).name];

const signalOrchestrators = (hosts: readonly Host[], name: string) =>
  Promise.all(hosts.map((host) => signal(host, name, 'orchestrator')));

export const standingTroubles: readonly Fault[] = [
  {
    name: 'a replica in maintenance',
    async begin(_, host) {
      await host.run(['agent', 'pause', '--reason', 'maintenance']);
      await host.run(['systemctl', 'stop', unitOf(host)]);
      return () => host.run(['agent', 'resume']);
    },
  },
  {
    name: 'a paused agent',
    async begin(_, host) {
      await host.run(['agent', 'pause', '--reason', 'not to be promoted']);
      return () => host.run(['agent', 'resume']);
    },
  },
  { name: 'a full replica', begin: ofDisk('fill'), needsDisk: true },
  { name: 'a stalled replica', begin: ofDisk('stall'), needsDisk: true },
  {
    name: 'a lagging replica',
    async begin(_, host) {
      const [stop, start] = applierOf(host);
      await sql(host, stop);
      // A failover may have made it the primary.
      return () => sql(host, start).catch(() => undefined);
    },
  },
  {
    name: 'no role store',
    sparesServers: true,
    async begin({ aws }) {
      await aws.faults.add({ service: 'ssm', kind: 'error', status: 503, count: 'always' });
      return () => aws.faults.clear();
    },
  },
  {
    name: 'no Orchestrator',
    needsOrchestrator: true,
    sparesServers: true,
    async begin({ hosts }) {
      await signalOrchestrators(hosts, 'STOP');
      return () => signalOrchestrators(hosts, 'CONT');
    },
  },
];
