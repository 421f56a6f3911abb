/** A cluster of three, well and in forced states, as the agent of one host sees it: orders-1 is the primary. */

import type { DrillSettings } from '../../../src/model/drill.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { Member } from '../../../src/model/membership.ts';
import type { Overview } from '../../../src/model/overview.ts';
import type { FailingCheck, HealthSummary, PeerStatus } from '../../../src/model/peer.ts';
import type { StageResult } from '../../../src/model/plan.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { replicatedIn } from '../../../src/model/replicated.ts';
import type { DurabilityReport } from '../../../src/protocol/terms/durability-report.ts';
import type { Durability } from '../../../src/protocol/terms/origin.ts';
import { overviewOf } from '../../../src/status/overview/index.ts';
import type { OverviewInput, OwnDetails } from '../../../src/status/overview/input.ts';
import * as by from '../builders/mysql.ts';
import { arbiter, seen, words } from '../builders/role.ts';
import { following, writing } from '../builders/switchover.ts';

/** What differs on one host. */
export interface Forced {
  readonly status?: Partial<PeerStatus>;
  readonly about?: Partial<HealthSummary>;
  readonly server?: JsonObject;
  readonly raft?: JsonObject;
  /** `none`: its agent reports none. */
  readonly durability?: { readonly [K in keyof DurabilityReport]?: DurabilityReport[K] | undefined } | 'none';
}

export interface State {
  /** Who looks; default: the primary. */
  readonly self?: string;
  readonly hosts?: { readonly [instance: string]: Forced | 'silent' };
  /** What is in force; default: lossless. */
  readonly durability?: Durability;
  /** The cluster has no origin. */
  readonly earlier?: true;
  readonly settings?: DrillSettings;
  readonly facts?: Partial<Facts>;
  readonly details?: Partial<OwnDetails>;
  readonly profiles?: OverviewInput['profiles'];
  readonly sinceRenewalMs?: number;
}

const reportIn = (isPrimary: boolean, inForce: Durability, forced: Forced['durability']): JsonObject => {
  if (forced === 'none') return {};
  const durability = {
    wanted: inForce,
    capable: true,
    commits: isPrimary ? inForce : 'async',
    acknowledges: !isPrimary && inForce !== 'async',
    stalled: false,
    ...(!isPrimary && inForce === 'lossless' ? { witness: { epoch: 1, voters: 1 } } : {}),
    ...(isPrimary ? {} : { received: { epoch: 1, gtids: 'a', final: false } }),
    ...forced,
  };
  return JSON.parse(JSON.stringify({ durability }));
};

export const statusIn = (id: string, forced: Forced = {}, inForce: Durability = 'lossless'): PeerStatus => {
  const isPrimary = id === 'i-1';
  const raft = { known: true, state: id === 'i-3' ? 'Leader' : 'Follower', quorum: true };
  const server = {
    ...(isPrimary ? writing : following),
    executed: 'a',
    received: 'applied',
    elects: 'backstop',
    ...reportIn(isPrimary, inForce, forced.durability),
    ...forced.server,
  };
  const told = by.peerStatus(id, {}, server);
  return {
    ...told,
    acknowledged: 1,
    voters: 1,
    holder: { instance: id, server: by.serverOf(id) },
    governor: { well: true, wants: [] },
    about: {
      hostname: `orders-${id.slice(2)}`,
      checkedMs: 4_000,
      checks: [],
      stages: [],
      ...(isPrimary ? { lease: 'held' } : {}),
      ...forced.about,
    },
    serving: isPrimary ? { primary: true, replica: false } : { primary: false, replica: true, lagSeconds: 0 },
    services: { ...told.services, orchestrator: { version: '3.2.6', raft: forced.raft ?? raft } },
    ...forced.status,
  };
};

export const recordIn = ({ durability = 'lossless', earlier }: State = {}) => {
  const first = by.writerEntry(1, 'i-1', {
    ...(earlier ? {} : { origin: { defaults: 1, adopted: false } }),
    ...(durability === 'lossless' ? { lossless: { acks: 1 } } : {}),
  });
  return by.record({ writers: [first], opened: [by.openedEntry(1)] });
};

const group = {
  ...by.members(),
  members: by
    .members()
    .members.map((m, i) => ({ ...m, zone: `eu-west-1${'abc'[i]}`, tags: { Name: 'orders' } })),
};

/** `zones`: a letter for each host. `third`: what else differs of orders-3. */
export const placedIn = (zones: string, third: Partial<Member> = {}): State => {
  const members = group.members.map(({ zone: _, ...member }, i) => ({
    ...member,
    ...(i < zones.length && { zone: `eu-west-1${zones[i]}` }),
    ...(i === 2 && third),
  }));
  return { facts: { members: known({ ...group, members }, by.now) } };
};

export const inputIn = (state: State = {}): OverviewInput => {
  const { self = 'i-1', hosts = {}, profiles = { mysql: 'mysql', orchestrator: 'orchestrator' } } = state;
  const misses = by.ids.filter((id) => hosts[id] === 'silent');
  const told = (id: string): PeerStatus | undefined => {
    const forced = hosts[id];
    if (forced === 'silent') return undefined;
    const about = { ...(misses.length > 0 && { misses }), ...forced?.about };
    return statusIn(id, { ...forced, about }, state.durability);
  };
  const others = by.ids.filter((id) => id !== self);
  const own = told(self) ?? statusIn(self);
  const servers = by.ids.map((id) => seen(id, id === 'i-1' ? undefined : 'i-1', { readOnly: id !== 'i-1' }));
  const lacks = (a: string, b: string) => words.lacks(a, b);
  return {
    facts: by.facts(self, {
      members: known(group, by.now),
      roles: known(recordIn(state), by.now),
      peers: others.map((id) => {
        const status = told(id);
        return status === undefined ? by.silent(id) : { instance: id, address: by.addressOf(id), status };
      }),
      peersAsked: by.now.mono,
      arbiter: arbiter([], servers),
      ...state.facts,
    }),
    own,
    details: { stages: [], verdicts: [], ...state.details },
    sinceRenewalMs: state.sinceRenewalMs,
    profiles,
    database: replicatedIn(
      Object.fromEntries(Object.entries(profiles).map(([name, profile]) => [name, { profile, options: {} }])),
    ),
    remembered: new Map(others.map((id) => [id, told(id) ?? statusIn(id)])),
    failover: {
      errant: (_, has, writers) => lacks(writers, has),
      settings: { lacks, client: 'mariadb -S /run/mysqld/mysqld.sock -e', ...state.settings },
    },
  };
};

export const overviewIn = (state: State = {}): Overview => overviewOf(inputIn(state));

export const ailing = (
  check: string,
  outcome = 'fail',
  level = 'member',
  service = 'mysql',
): FailingCheck => ({ service, check, level, outcome });

const idle = { primary: false, replica: false };

export const stopped: Forced = {
  status: { serving: idle },
  server: { lagSeconds: null, halted: 'stopped' },
  durability: { acknowledges: false },
  about: {
    checks: [ailing('replication')],
    stages: [{ name: 'mysql/role', result: 'waiting', waitsFor: 'i-1 (10.0.0.1)' }],
  },
};
export const paused: Forced = { status: { paused: true } };
export const errant: Forced = {
  server: { executed: 'a,x' },
  about: { checks: [ailing('errant')], stages: [{ name: 'mysql/errant', result: 'failed' }] },
};
/** It came back with transactions that its successor lacks. */
export const oldPrimary: Forced = {
  status: { serving: idle },
  server: { executed: 'a,x', replicatesFrom: null, lagSeconds: null },
  durability: { acknowledges: false, witness: undefined },
  about: {
    checks: [ailing('replication'), ailing('errant')],
    stages: [{ name: 'mysql/role', result: 'failed' }],
  },
};
export const rejoining: Forced = {
  ...oldPrimary,
  server: { ...oldPrimary.server, rejoins: true },
  about: { ...oldPrimary.about, stages: [{ name: 'mysql/role', result: 'waiting', waitsFor: 'the server' }] },
};
export const restarted: Forced = {
  durability: { witness: undefined },
  about: { stages: [{ name: 'mysql/role', result: 'waiting', waitsFor: 'i-1' }] },
};
export const behind: Forced = { status: { serving: { ...idle, replica: true, lagSeconds: 95 } } };
export const empty: Forced = {
  status: { serving: { ...idle, silent: 'down' } },
  server: { awaitsData: true },
  durability: 'none',
  about: { stages: [{ name: 'mysql', result: 'waiting', waitsFor: 'i-2 (10.0.0.2)' }] },
};
export const full: Forced = { about: { failing: true, checks: [ailing('disk', 'fail', 'self')] } };
export const withoutRaft: Forced = {
  raft: { known: false, because: 'connection refused' },
  about: { checks: [ailing('process', 'fail', 'process', 'orchestrator')] },
};
export const serverDown: Forced = {
  status: { serving: { ...idle, silent: 'down' } },
  about: {
    checks: [ailing('process', 'fail', 'process'), ailing('listen', 'fail', 'listen')],
    stages: [{ name: 'mysql', result: 'waiting', waitsFor: 'mariadb.service' }],
  },
};
const missesOne: Forced = { about: { checks: [ailing('topology', 'degraded', 'member', 'orchestrator')] } };
const wants = { durability: { wanted: 'lossless', acknowledges: true } } as const;

const refusing: StageResult = {
  name: 'mysql/role',
  service: 'mysql',
  required: true,
  result: 'failed',
  reason: 'this server has transactions that the writer i-1 lacks: 0-2-4745 to 0-2-5751',
  remedy:
    'agent rebuild --yes; before that, look at them (mariadb-binlog …) and apply what matters on the primary',
  exit: 'refused',
  durationMs: 1,
  done: [],
  waitingFor: [],
  pending: [],
};

const copying: StageResult = {
  name: 'mysql',
  service: 'mysql',
  required: true,
  result: 'waiting',
  reason: 'waits until its data is copied from i-2 (10.0.0.2): 12 GiB of 40 GiB, 4m left',
  exit: 'tempfail',
  durationMs: 1,
  done: [],
  waitingFor: ['i-2 (10.0.0.2)'],
  pending: [],
};

const applying = (pace: JsonObject): Forced => ({
  ...stopped,
  server: {
    ...stopped.server,
    backlog: { gtids: '0-1-4746 to 0-1-5945 (1200 transactions)', transactionsLeft: 1_200, ...pace },
  },
});
const readOnly: Forced = { status: { serving: idle }, server: { readOnly: true } };

const noPackage: StageResult = {
  ...refusing,
  name: 'mysql/copies',
  required: false,
  reason: 'no repository of this host has the package mariadb-backup',
  remedy: 'add the repository that has it, or bake the package into the image',
  exit: 'unavailable',
};
const withoutTool: Forced = {
  server: { dialect: 'mariadb' },
  about: { stages: [{ name: 'mysql/copies', result: 'failed' }] },
};

export const states = {
  healthy: {},
  'two-in-one-zone': placedIn('abb'),
  'scheduled-event': {
    hosts: {
      'i-1': {
        status: { notice: { kind: 'event', action: 'system-reboot', time: Date.UTC(2027, 0, 5, 9) } },
      },
    },
  },
  'stopped-instance': {
    ...placedIn('abc', { machine: 'stopped', because: 'InService, stopped' }),
    hosts: { 'i-3': 'silent' },
  },
  retained: placedIn('abc', {
    lifecycle: 'leaving',
    because: 'Terminating:Retained, running',
    retained: true,
  }),
  'replication-stopped-on-one': { hosts: { 'i-2': stopped } },
  'replication-stopped-on-all': { hosts: { 'i-2': stopped, 'i-3': stopped } },
  lagging: { hosts: { 'i-3': behind } },
  'no-quorum': {
    hosts: { 'i-2': 'silent', 'i-3': 'silent' },
    facts: { arbiter: unknown('raft has no leader') },
  },
  'cut-off': {
    self: 'i-2',
    hosts: { 'i-1': 'silent', 'i-3': 'silent' },
    facts: { arbiter: unknown('raft has no leader') },
  },
  'orchestrator-down-on-one': { hosts: { 'i-2': withoutRaft } },
  'orchestrator-down-on-two': {
    hosts: { 'i-2': withoutRaft, 'i-3': withoutRaft },
    facts: { arbiter: unknown('raft has no leader') },
  },
  'orchestrator-electing': { facts: { arbiter: unknown('raft has no leader') } },
  'paused-host': { hosts: { 'i-2': paused } },
  'paused-replicas': { hosts: { 'i-2': paused, 'i-3': paused } },
  'errant-replica': { hosts: { 'i-2': errant } },
  'full-disk': {
    self: 'i-3',
    hosts: { 'i-3': full },
    details: { failure: 'cannot write /var/lib/hostkeel/state.json: no space left on device' },
  },
  'dead-agent': { hosts: { 'i-3': 'silent' } },
  'dead-agent-of-primary': { self: 'i-2', hosts: { 'i-1': 'silent' }, sinceRenewalMs: 2_000 },
  'stalled-agent-of-primary': { self: 'i-2', hosts: { 'i-1': 'silent' }, sinceRenewalMs: 800 },
  'primary-down': { self: 'i-2', hosts: { 'i-1': serverDown, 'i-2': stopped, 'i-3': stopped } },
  'role-store-silent': {
    facts: { roles: unknown('SSM did not answer within 5 s', known(recordIn(), by.now)) },
  },
  joining: { self: 'i-3', hosts: { 'i-3': empty }, details: { stages: [copying] } },
  'dead-server': { hosts: { 'i-1': missesOne, 'i-3': serverDown } },
  'broken-replica': {
    hosts: { 'i-2': { ...stopped, server: { lagSeconds: null, halted: 'broken' }, durability: {} } },
  },
  'errant-old-primary': { hosts: { 'i-2': oldPrimary } },
  'errant-old-primary-itself': { self: 'i-2', hosts: { 'i-2': oldPrimary }, details: { stages: [refusing] } },
  'catching-up': {
    self: 'i-3',
    hosts: { 'i-1': 'silent', 'i-2': applying({ secondsLeft: 48 }), 'i-3': stopped },
  },
  'catching-up-held': { hosts: { 'i-1': readOnly, 'i-2': applying({ stillSeconds: 12 }), 'i-3': stopped } },
  'receiver-stopped-with-backlog': { hosts: { 'i-2': applying({}) } },
  'no-copy-tool': { hosts: { 'i-1': withoutTool, 'i-3': withoutTool }, details: { stages: [noPackage] } },
  'no-copy-tool-elsewhere': { hosts: { 'i-3': withoutTool } },
  rejoining: { hosts: { 'i-2': rejoining } },
  'witness-soon': { hosts: { 'i-2': restarted } },
  'witness-behind': { hosts: { 'i-2': { ...restarted, ...behind } } },
  restored: {
    hosts: {
      'i-1': {
        status: { serving: idle },
        server: { readOnly: true },
        about: { checks: [ailing('read-only', 'fail', 'write')] },
      },
      'i-2': { ...empty, about: {} },
      'i-3': { ...empty, about: {}, server: { server: null, readOnly: null } },
    },
  },
  'waiting-switched-off': { hosts: { 'i-1': { durability: { commits: 'async' } } } },
  warnings: {
    hosts: {
      'i-1': { about: { checks: ['tables', 'events'].map((check) => ailing(check, 'degraded', 'self')) } },
      'i-2': { about: { checks: [ailing('read-only', 'degraded', 'write')] } },
    },
  },
  async: { durability: 'async' },
  'async-stopped-on-all': { durability: 'async', hosts: { 'i-2': stopped, 'i-3': stopped } },
  'semi-sync': { durability: 'semi-sync' },
  'semi-sync-fallen-back': {
    durability: 'semi-sync',
    hosts: { 'i-1': { durability: { commits: 'async' } } },
  },
  'change-over': {
    durability: 'async',
    earlier: true,
    hosts: {
      'i-1': {
        server: { coming: ['lossless', 'tls'] },
        about: { oldImage: "the launch template's image ami-0f3c9a1e has release 0.6.0" },
      },
    },
  },
  'earlier-needs-switchover': {
    durability: 'async',
    earlier: true,
    hosts: { 'i-1': { durability: { wanted: 'lossless', capable: false } }, 'i-2': wants, 'i-3': wants },
  },
  switchover: {
    hosts: { 'i-1': { about: { switchesTo: 'i-2' }, status: { serving: idle }, server: { readOnly: true } } },
  },
} as const satisfies { readonly [name: string]: State };

/** By the name of the state. */
export const overviews = (): readonly (readonly [name: string, overview: Overview])[] =>
  Object.entries(states).map(([name, state]) => [name, overviewIn(state)]);
