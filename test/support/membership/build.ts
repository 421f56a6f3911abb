/** Builders for members, readings and the facts of the barrier. */

import type { AgentConfig } from '../../../src/model/config.ts';
import type { Identity, Lifecycle, Member, MemberList } from '../../../src/model/membership.ts';
import type { PeerAnswer, PeerStatus } from '../../../src/model/peer.ts';
import { known } from '../../../src/model/reading.ts';
import type { RoleRecord, VotersEntry } from '../../../src/model/roles.ts';
import type { Instant } from '../../../src/model/time.ts';
import { digest } from '../../../src/protocol/record/digest.ts';
import type { VotersFacts } from '../../../src/protocol/record/voters/voters.ts';
import { clusterConfig, defaultConfig } from '../builders/config.ts';

export const instant = (mono: number): Instant => ({ wall: 1_800_000_000_000 + mono, mono });

/** Member number 1 is i-1 at 10.0.0.1. */
export const member = (number: number, extra: Partial<Member> = {}): Member => ({
  id: `i-${number}`,
  address: `10.0.0.${number}`,
  lifecycle: 'active',
  because: 'InService, running',
  tags: {},
  ...extra,
});

export const members = (...numbers: readonly number[]): readonly Member[] => numbers.map((n) => member(n));

export const withoutAddress = (number: number, lifecycle: Lifecycle = 'joining'): Member => {
  const { address: _none, ...rest } = member(number, { lifecycle, because: 'Pending, pending' });
  return rest;
};

export const list = (all: readonly Member[], desired = 3): MemberList => ({
  group: 'orders',
  incarnation: 'inc-1',
  desired,
  members: all,
});

export const identity = (number: number): Identity => ({
  instance: `i-${number}`,
  address: `10.0.0.${number}`,
  hostname: `host-${number}`,
  tags: {},
});

export const voters = (numbers: readonly number[], number = 1): VotersEntry => ({
  v: 1,
  number,
  members: numbers.map((n) => ({ instance: `i-${n}`, address: `10.0.0.${n}` })),
  at: '2026-11-21T00:00:00.000Z',
});

export const record = (...entries: readonly VotersEntry[]): RoleRecord => ({
  writers: [],
  opened: [],
  voters: entries,
  serverIds: [],
  foreign: [],
});

export const status = (number: number, seen: MemberList, extra: Partial<PeerStatus> = {}): PeerStatus => ({
  v: 1,
  instance: `i-${number}`,
  address: `10.0.0.${number}`,
  cluster: 'orders',
  incarnation: 'inc-1',
  digest: digest(seen),
  safeDefaults: true,
  stableForMs: 20_000,
  record: 'read',
  acknowledged: 0,
  voters: 0,
  closedEpochs: [],
  services: {},
  ...extra,
});

export const answer = (number: number, seen: MemberList, extra: Partial<PeerStatus> = {}): PeerAnswer => ({
  instance: `i-${number}`,
  address: `10.0.0.${number}`,
  status: status(number, seen, extra),
});

export const silent = (number: number, because = 'connection refused'): PeerAnswer => ({
  instance: `i-${number}`,
  address: `10.0.0.${number}`,
  because,
});

/** Host `self` of a complete, settled group whose other agents answer alike. */
export const facts = (self: number, seen: MemberList, extra: Partial<VotersFacts> = {}): VotersFacts => ({
  at: instant(60_000),
  identity: known(identity(self), instant(0)),
  members: known(seen, instant(60_000)),
  stability: { digest: digest(seen), stableForMs: 30_000 },
  peers: seen.members.flatMap((m) => {
    const number = Number(m.id.slice(2));
    return number === self || m.address === undefined ? [] : [answer(number, seen)];
  }),
  roles: known(record(), instant(60_000)),
  ...extra,
});

export const config = (cluster: Partial<AgentConfig['cluster']> = {}): AgentConfig => ({
  ...defaultConfig,
  cluster: clusterConfig(cluster),
  services: {
    orchestrator: {
      profile: 'orchestrator',
      dependsOn: ['mysql'],
      options: {},
      stage: { timeoutMs: 300_000, required: true },
    },
  },
});
