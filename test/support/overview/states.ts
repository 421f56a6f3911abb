/** A cluster of three, well and in forced states, as the agent of one host sees it: orders-1 is the primary. */
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { Overview } from '../../../src/model/overview.ts';
import type { About, AilingCheck, PeerStatus } from '../../../src/model/peer.ts';
import type { StageResult } from '../../../src/model/plan.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { overviewOf } from '../../../src/report/overview/index.ts';
import type { OverviewInput, OwnDetails } from '../../../src/report/overview/input.ts';
import * as by from '../builders/mysql.ts';
import { arbiter, seen, words } from '../builders/role.ts';
import { following, writing } from '../builders/switchover.ts';

/** What differs on one host. */
export interface Forced {
  readonly status?: Partial<PeerStatus>;
  readonly about?: Partial<About>;
  readonly server?: JsonObject;
  readonly raft?: JsonObject;
}

export interface State {
  /** Who looks; default: the primary. */
  readonly self?: string;
  readonly hosts?: { readonly [instance: string]: Forced | 'silent' };
  readonly facts?: Partial<Facts>;
  readonly details?: Partial<OwnDetails>;
  readonly profiles?: OverviewInput['profiles'];
}

export const statusIn = (id: string, forced: Forced = {}): PeerStatus => {
  const isPrimary = id === 'i-1';
  const raft = { known: true, state: id === 'i-3' ? 'Leader' : 'Follower', quorum: true };
  const server = {
    ...(isPrimary ? writing : following),
    executed: 'a',
    received: 'applied',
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

const record = by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] });

const group = {
  ...by.members(),
  members: by
    .members()
    .members.map((m, i) => ({ ...m, zone: `eu-west-1${'abc'[i]}`, tags: { Name: 'orders' } })),
};

export const inputIn = (state: State = {}): OverviewInput => {
  const { self = 'i-1', hosts = {}, profiles = { mysql: 'mysql', orchestrator: 'orchestrator' } } = state;
  const told = (id: string): PeerStatus | undefined =>
    hosts[id] === 'silent' ? undefined : statusIn(id, hosts[id]);
  const others = by.ids.filter((id) => id !== self);
  const own = told(self) ?? statusIn(self);
  const servers = by.ids.map((id) => seen(id, id === 'i-1' ? undefined : 'i-1', { readOnly: id !== 'i-1' }));
  const lacks = (a: string, b: string) => words.lacks(a, b);
  return {
    facts: by.facts(self, {
      members: known(group, by.now),
      roles: known(record, by.now),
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
    profiles,
    remembered: new Map(others.map((id) => [id, told(id) ?? statusIn(id)])),
    failover: { errant: (_, has, writers) => lacks(writers, has), settings: { lacks } },
  };
};

export const overviewIn = (state: State = {}): Overview => overviewOf(inputIn(state));

export const ailing = (
  check: string,
  outcome = 'fail',
  level = 'member',
  service = 'mysql',
): AilingCheck => ({ service, check, level, outcome });

const idle = { primary: false, replica: false };

export const stopped: Forced = {
  status: { serving: idle },
  server: { lagSeconds: null },
  about: {
    checks: [ailing('replication')],
    stages: [{ name: 'mysql/role', result: 'waiting', waitsFor: 'i-1 (10.0.0.1)' }],
  },
};
export const paused: Forced = { status: { paused: true } };
export const errant: Forced = { server: { executed: 'a,x' }, about: { checks: [ailing('errant')] } };
export const full: Forced = { about: { failing: true, checks: [ailing('disk', 'fail', 'self')] } };
export const withoutRaft: Forced = {
  raft: { known: false, because: 'connection refused' },
  about: { checks: [ailing('process', 'fail', 'process', 'orchestrator')] },
};
export const serverDown: Forced = { status: { serving: { ...idle, silent: 'down' } } };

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

export const states = {
  healthy: {},
  'replication-stopped-on-one': { hosts: { 'i-2': stopped } },
  'replication-stopped-on-all': { hosts: { 'i-2': stopped, 'i-3': stopped } },
  lagging: { hosts: { 'i-3': { status: { serving: { ...idle, replica: true, lagSeconds: 95 } } } } },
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
  'dead-agent-of-primary': { self: 'i-2', hosts: { 'i-1': 'silent' } },
  'primary-down': { self: 'i-2', hosts: { 'i-1': serverDown, 'i-2': stopped, 'i-3': stopped } },
  'role-store-silent': { facts: { roles: unknown('SSM did not answer within 5 s', known(record, by.now)) } },
  joining: {
    self: 'i-3',
    hosts: {
      'i-3': {
        status: { serving: { ...idle, silent: 'down' } },
        server: { awaitsData: true },
        about: { stages: [{ name: 'mysql', result: 'waiting', waitsFor: 'i-2 (10.0.0.2)' }] },
      },
    },
    details: { stages: [copying] },
  },
  switchover: {
    hosts: { 'i-1': { about: { switchesTo: 'i-2' }, status: { serving: idle }, server: { readOnly: true } } },
  },
} as const satisfies { readonly [name: string]: State };

/** By the name of the state. */
export const overviews = (): readonly (readonly [name: string, overview: Overview])[] =>
  Object.entries(states).map(([name, state]) => [name, overviewIn(state)]);
