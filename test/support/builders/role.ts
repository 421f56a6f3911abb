/** What a decision about a role looks at, by hand: this host's server is read-only, and everything is well. */

import type { ArbiterView, SeenRecovery, SeenServer } from '../../../src/model/arbiter.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { known, type Reading } from '../../../src/model/reading.ts';
import type { RoleRecord } from '../../../src/model/roles.ts';
import { digest } from '../../../src/protocol/record/digest.ts';
import { decideVoters } from '../../../src/protocol/record/voters/voters.ts';
import type { Gtids, LocalServer, RoleInput } from '../../../src/protocol/terms/types.ts';
import * as by from './mysql.ts';

/** A set of transactions is a list of words. */
export const words: Gtids = {
  contains: (a, b) => {
    const own = new Set(a.split(','));
    return b === '' || b.split(',').every((word) => own.has(word));
  },
  lacks: (a, b) => b.split(',').filter((word) => word !== '' && !a.split(',').includes(word)),
};

export const closedServer: LocalServer = {
  open: false,
  blank: true,
  executed: '',
  start: 's1',
  adopted: false,
  reachable: true,
  received: 'applied',
};

export interface RoleCase {
  readonly self?: string;
  readonly local?: Partial<LocalServer>;
  readonly record?: Partial<RoleRecord>;
  readonly facts?: Partial<Facts>;
  readonly input?: Partial<RoleInput>;
}

export const roleInput = ({ self = 'i-1', local = {}, record = {}, facts = {}, input = {} }: RoleCase) => {
  const all = by.facts(self, { roles: known(by.record(record), by.now), ...facts });
  return {
    at: by.now,
    service: 'mysql',
    cluster: 'orders',
    incarnation: 'inc-1',
    self: { instance: self, server: by.serverOf(self), address: by.addressOf(self) },
    local: { ...closedServer, ...local },
    roles: all.roles,
    voters: decideVoters(all, by.config()),
    members: all.members,
    digest: digest(by.members()),
    peers: all.peers,
    peersAsked: by.now.mono,
    bootstrapTimeoutMs: 900_000,
    gtid: words,
    roleStore: 'ssm',
    ...input,
  } satisfies RoleInput;
};

const at = (id: string) => ({ host: by.addressOf(id), port: 3306 });

/** `failed` and `successor` are instances. It ended well unless said otherwise. */
export const recovery = (
  uid: string,
  failed: string,
  successor?: string,
  more: Partial<SeenRecovery> = {},
): SeenRecovery => ({
  uid,
  kind: 'master',
  failed: at(failed),
  ...(successor === undefined ? {} : { successor: at(successor), endedAt: '2026-01-01 00:09:50' }),
  successful: successor !== undefined,
  acknowledged: false,
  ...more,
});

/** A read-only server that replicates from `master`. */
export const seen = (id: string, master?: string, more: Partial<SeenServer> = {}): SeenServer => ({
  address: at(id),
  ...(master === undefined ? {} : { master: at(master) }),
  readOnly: true,
  alive: true,
  downtimed: false,
  ...more,
});

export const arbiter = (
  recoveries: readonly SeenRecovery[] = [],
  servers: readonly SeenServer[] = [],
  asked = by.now,
): Reading<ArbiterView> => known({ asked, leader: by.addressOf('i-3'), recoveries, servers }, asked);
