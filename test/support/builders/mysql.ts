/** Facts about a cluster of database servers, by hand: three members unless said otherwise, everything well. */

import type { AgentConfig } from '../../../src/model/config.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { longestTerms } from '../../../src/model/lease.ts';
import type { MemberList } from '../../../src/model/membership.ts';
import type { PeerAnswer, PeerStatus } from '../../../src/model/peer.ts';
import { known, type Reading, unknown } from '../../../src/model/reading.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../../src/model/roles.ts';
import { changeOverTask, type OnceEntry } from '../../../src/model/roles.ts';
import { Secret, type SecretBundle } from '../../../src/model/secret.ts';
import { emptyState } from '../../../src/model/state.ts';
import type { UnitState } from '../../../src/model/units.ts';
import { digest } from '../../../src/protocol/record/digest.ts';
import type { Marker } from '../../../src/services/mysql/datadir/marker.ts';
import type { DatadirState, Observed, ServerState } from '../../../src/services/mysql/observed.ts';
import { clusterConfig, defaultConfig } from './config.ts';

export const now = { wall: Date.parse('2026-01-01T00:10:00Z'), mono: 600_000 };
export const ids = ['i-1', 'i-2', 'i-3'] as const;
export const addressOf = (id: string): string => `10.0.0.${id.slice(2)}`;
/** The server identity that a member's data directory has. */
export const serverOf = (id: string): string => `00000000-0000-8000-a000-00000000000${id.slice(2)}`;

export const config = (
  options: JsonObject = {},
  cluster: Partial<AgentConfig['cluster']> = {},
): AgentConfig => ({
  ...defaultConfig,
  cluster: clusterConfig({ provider: 'static', ...cluster }),
  secrets: { provider: 'file', credentials: '/etc/hostkeel/credentials.json' },
  roles: { provider: 'dynamodb', path: '/hostkeel' },
  services: {
    mysql: { profile: 'mysql', dependsOn: [], options, stage: { timeoutMs: 300_000, required: true } },
  },
});

export const members = (
  list: readonly string[] = ids,
  lifecycle: Record<string, 'gone'> = {},
): MemberList => ({
  group: 'orders',
  incarnation: 'inc-1',
  desired: 3,
  members: list.map((id) => ({
    id,
    address: addressOf(id),
    lifecycle: lifecycle[id] ?? 'active',
    because: 'InService',
    tags: {},
    ...(lifecycle[id] === 'gone' ? { machine: 'terminated' as const } : {}),
  })),
});

export const bundle = (replication = 'r-pass'): SecretBundle => {
  const login = (purpose: string, value: string) => ({
    username: purpose,
    password: new Secret(`orders/${purpose}`, '1', value),
  });
  return {
    name: 'orders',
    version: '1',
    credentials: {
      orchestrator: login('orchestrator', "o'pass\\"),
      replication: login('replication', replication),
      monitor: login('monitor', 'm-pass'),
      peer: login('peer', 'p-key'),
    },
  };
};

export const votersEntry = (list: readonly string[] = ids): VotersEntry => ({
  v: 1,
  number: 1,
  members: list.map((instance) => ({ instance, address: addressOf(instance) })),
  at: '2026-01-01T00:09:00.000Z',
});

export const writerEntry = (epoch: number, instance: string, more: Partial<ClaimEntry> = {}): ClaimEntry => ({
  v: 1,
  epoch,
  holder: { instance, server: serverOf(instance) },
  recoveryUid: null,
  recoveries: [],
  reason: 'first epoch',
  terms: longestTerms,
  baseGtid: '',
  voters: 1,
  at: '2026-01-01T00:09:30.000Z',
  ...more,
});

export const openedEntry = (epoch: number) =>
  ({ v: 1, epoch, previousClosed: 'none', at: '2026-01-01T00:09:40.000Z' }) as const;

export const record = (more: Partial<RoleRecord> = {}): RoleRecord => ({
  writers: [],
  opened: [],
  voters: [votersEntry()],
  serverIds: ids.map((instance, i) => ({
    serverId: i + 1,
    holder: { instance, server: serverOf(instance) },
  })),
  foreign: [],
  ...more,
});

export const peerStatus = (
  id: string,
  more: Partial<PeerStatus> = {},
  published: JsonObject = {},
): PeerStatus => ({
  v: 1,
  instance: id,
  address: addressOf(id),
  cluster: 'orders',
  incarnation: 'inc-1',
  digest: digest(members()),
  safeDefaults: true,
  stableForMs: 60_000,
  record: 'read',
  acknowledged: 0,
  voters: 0,
  closedEpochs: [],
  services: { mysql: { server: serverOf(id), blank: true, adopted: false, executed: '', ...published } },
  ...more,
});

export const peer = (id: string, more: Partial<PeerStatus> = {}, published: JsonObject = {}): PeerAnswer => ({
  instance: id,
  address: addressOf(id),
  status: peerStatus(id, more, published),
});

/** The same answer from an agent that has to be upgraded. */
export const outdated = (answer: PeerAnswer): PeerAnswer => {
  const { safeDefaults: _, ...status } = answer.status as PeerStatus;
  return { ...answer, status };
};

export const changeOver: OnceEntry = {
  v: 1,
  service: changeOverTask,
  epoch: 1,
  instance: 'i-1',
  at: '2026-01-01T00:09:50.000Z',
};

export const silent = (id: string): PeerAnswer => ({
  instance: id,
  address: addressOf(id),
  because: 'connection refused',
});

export const facts = (self: string = 'i-1', more: Partial<Facts> = {}): Facts => ({
  at: now,
  host: {
    machineId: 'm'.repeat(32),
    bootId: 'b',
    hostname: self,
    memoryBytes: 4 * 1024 ** 3,
    cpus: 2,
    distribution: { id: 'debian', version: '12' },
  },
  identity: known({ instance: self, address: addressOf(self), hostname: self, tags: {} }, now),
  members: known(members(), now),
  stability: { digest: digest(members()), stableForMs: 60_000 },
  peers: ids.filter((id) => id !== self).map((id) => peer(id)),
  secrets: known(bundle(), now),
  roles: known(record(), now),
  observed: {},
  state: { ...emptyState, recordRead: { incarnation: 'inc-1' } },
  ...more,
});

export const marker = (id: string = 'i-1', more: Partial<Marker> = {}): Marker => ({
  v: 1,
  cluster: 'orders',
  incarnation: 'inc-1',
  dialect: 'mariadb',
  server: serverOf(id),
  adopted: false,
  serverId: Number(id.slice(2)),
  decided: true,
  ...more,
});

export const datadir = (more: Partial<DatadirState> = {}): DatadirState => ({
  exists: true,
  entries: ['.hostkeel.json', 'ibdata1', 'mysql'],
  marker: { kind: 'ok', value: marker() },
  init: { kind: 'absent' },
  freeBytes: 50 * 2 ** 30,
  totalBytes: 100 * 2 ** 30,
  ...more,
});

export const marked = (id: string, more: Partial<Marker> = {}): DatadirState =>
  datadir({ marker: { kind: 'ok', value: marker(id, more) } });

export const emptyDatadir = (more: Partial<DatadirState> = {}): DatadirState =>
  datadir({ entries: [], marker: { kind: 'absent' }, ...more });

export const unit = (more: Partial<UnitState> = {}): UnitState => ({
  name: 'mariadb.service',
  load: 'loaded',
  active: 'active',
  sub: 'running',
  enabled: 'disabled',
  needsDaemonReload: false,
  invocation: 'start-1',
  result: 'success',
  restarts: 0,
  ...more,
});

export const server = (id: string = 'i-1', more: Partial<ServerState> = {}): ServerState => ({
  version: '10.11.19-MariaDB',
  serverId: Number(id.slice(2)),
  readOnly: true,
  networking: true,
  executed: '',
  blank: true,
  semiSyncSource: false,
  persisted: [],
  bypass: [],
  uptimeSeconds: 60,
  accounts: [],
  ...more,
});

export interface Seen {
  readonly dialect?: Observed['dialect'];
  readonly installed?: boolean;
  readonly unit?: UnitState;
  readonly datadir?: DatadirState;
  readonly server?: ServerState | string;
}

const readingOf = <T>(value: T | string): Reading<T> =>
  typeof value === 'string' ? unknown(value) : known(value, now);

export const observed = (self: string = 'i-1', seen: Seen = {}): Observed => ({
  dialect: seen.dialect ?? 'mariadb',
  installed: seen.installed ?? true,
  unit: known(seen.unit ?? unit(), now),
  datadir: known(seen.datadir ?? datadir({ marker: { kind: 'ok', value: marker(self) } }), now),
  server: readingOf(seen.server ?? server(self)),
});
