/** Facts about an ensemble of three, by hand: everything well unless said otherwise. */

import type { zookeeperReport } from '../../../src/cluster/reports/zookeeper.ts';
import type { ProfileInput } from '../../../src/engine/profile/profile.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { known } from '../../../src/model/reading.ts';
import type { ReportPatch } from '../../../src/model/report.ts';
import type { OnceEntry, RoleRecord, SlotEntry } from '../../../src/model/roles.ts';
import { Secret } from '../../../src/model/secret.ts';
import { emptyState } from '../../../src/model/state.ts';
import type { UnitState } from '../../../src/model/units.ts';
import type { Marker } from '../../../src/services/common/marker.ts';
import type { DataState, Observed } from '../../../src/services/pulsar/zookeeper/observed.ts';
import { optionsSchema, type ZookeeperOptions } from '../../../src/services/pulsar/zookeeper/options.ts';
import { unitName } from '../../../src/services/pulsar/zookeeper/places.ts';
import {
  facts as barrierFacts,
  identity,
  instant,
  list,
  members,
  record,
  status,
  voters,
} from '../membership/build.ts';
import { clusterConfig, defaultConfig } from './config.ts';

export const input = (
  options: JsonObject = {},
  more: Partial<AgentConfig> = {},
): ProfileInput<ZookeeperOptions> => {
  const stage = { timeoutMs: 300_000, required: true };
  const config: AgentConfig = {
    ...defaultConfig,
    cluster: clusterConfig({ provider: 'static' }),
    services: { zookeeper: { profile: 'zookeeper', dependsOn: [], options, stage } },
    ...more,
  };
  return { service: 'zookeeper', options: optionsSchema.parse(options), config };
};

export const slot = (number: number, instance = number, more: Partial<SlotEntry> = {}): SlotEntry => ({
  v: 1,
  service: 'zookeeper',
  slot: number,
  epoch: 1,
  instance: `i-${instance}`,
  address: `10.0.0.${instance}`,
  volume: `vol-${instance}`,
  founding: true,
  at: '2026-11-21T00:00:00.000Z',
  ...more,
});

/** The record's word that an instance has the data of bookie `number`. */
export const keeps = (number: number, instance = number, epoch = 1): OnceEntry => ({
  v: 1,
  service: `bookkeeper/bookie-${`${number}`.repeat(12)}`,
  epoch,
  instance: `i-${instance}`,
  at: '2026-11-21T00:00:00.000Z',
});

export const formed = (more: Partial<RoleRecord> = {}): RoleRecord => ({
  ...record(voters([1, 2, 3])),
  slots: [slot(1), slot(2), slot(3)],
  once: [keeps(1), keeps(2), keeps(3)],
  ...more,
});

/** As they are sent. */
export type ZookeeperFields = ReportPatch<typeof zookeeperReport>;

export const told = (number: number, more: ZookeeperFields = {}): ZookeeperFields => ({
  slot: number,
  mode: number === 3 ? 'leader' : 'follower',
  serving: true,
  epoch: 4,
  synced: number === 3 ? 2 : null,
  version: '3.9.4',
  port: 2181,
  follower_port: 2888,
  election_port: 3888,
  ensemble: '1=10.0.0.1 2=10.0.0.2 3=10.0.0.3',
  written: '1 2 3',
  ...more,
});

/** As host `self` sees it; `peers` are what the others tell, undefined for one that is silent. */
export const facts = (
  self = 1,
  more: Partial<Facts> = {},
  peers: { readonly [number: number]: ZookeeperFields | undefined } = {},
): Facts => {
  const all = list(members(1, 2, 3));
  const others = [1, 2, 3].filter((n) => n !== self);
  const password = new Secret('orders/peer', '1', 'p-key');
  return {
    ...barrierFacts(self, all),
    host: {
      machineId: 'm',
      bootId: 'b',
      hostname: `host-${self}`,
      memoryBytes: 4 * 1024 ** 3,
      cpus: 2,
      distribution: { id: 'debian', version: '12' },
    },
    identity: known(identity(self), instant(0)),
    peers: others.map((n) => {
      const place = { instance: `i-${n}`, address: `10.0.0.${n}` };
      if (n in peers && peers[n] === undefined) return { ...place, because: 'connection refused' };
      const services = { zookeeper: { ...told(n, peers[n]) } };
      return { ...place, status: status(n, all, { services }) };
    }),
    secrets: known(
      { name: 'orders', version: '1', credentials: { peer: { username: 'peer', password } } },
      instant(0),
    ),
    roles: known(formed(), instant(60_000)),
    state: emptyState,
    observed: {},
    ...more,
  };
};

export const marker = (number: number, more: Partial<Marker> = {}): Marker => ({
  v: 1,
  cluster: 'orders',
  incarnation: 'inc-1',
  service: 'zookeeper',
  volume: `vol-${number}`,
  instance: `i-${number}`,
  claimed: { slot: number, epoch: 1 },
  ...more,
});

export const ports = { client_port: 2181, follower_port: 2888, election_port: 3888 };

/** A volume in use. */
export const data = (number: number, more: Partial<DataState> = {}): DataState => ({
  marker: { kind: 'ok', value: marker(number) },
  logMarker: { kind: 'absent' },
  entries: ['.hostkeel.json', 'myid', 'version-2'],
  logEntries: [],
  myid: String(number),
  ports,
  servers: [1, 2, 3],
  currentEpoch: 4,
  freeBytes: 50,
  totalBytes: 100,
  ...more,
});

/** Nothing of ours, nothing of others. */
export const blank: DataState = {
  marker: { kind: 'absent' },
  logMarker: { kind: 'absent' },
  entries: ['lost+found'],
  logEntries: [],
  freeBytes: 50,
  totalBytes: 100,
};

export const unit = (more: Partial<UnitState> = {}): UnitState => ({
  name: unitName,
  load: 'loaded',
  active: 'active',
  sub: 'running',
  enabled: 'disabled',
  needsDaemonReload: false,
  invocation: 'one',
  result: 'success',
  restarts: 0,
  ...more,
});

export const observed = (number: number, more: Partial<Observed> = {}): Observed => {
  const { mode, synced } = told(number);
  const peers = { '1': '10.0.0.1', '2': '10.0.0.2', '3': '10.0.0.3' };
  const isLeader = mode === 'leader';
  return {
    missing: [],
    unit: known(unit(), instant(0)),
    data: known(data(number), instant(0)),
    ports,
    srvr: {
      kind: 'said',
      value: { version: '3.9.4', zxid: '0x400000000', mode: isLeader ? 'leader' : 'follower' },
    },
    mntr: {
      kind: 'said',
      value: { state: mode ?? '', ...(typeof synced === 'number' ? { syncedFollowers: synced } : {}) },
    },
    conf: { kind: 'said', value: { slot: number, data: '/var/lib/zookeeper', peers } },
    others: {},
    ...more,
  };
};
