/** Before a switchover: i-1 writes in epoch 1 and is well, i-2 and i-3 follow it; this host is i-3 by default. */

import type { SeenRecovery, SeenServer } from '../../../src/model/arbiter.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { PeerStatus } from '../../../src/model/peer.ts';
import { known } from '../../../src/model/reading.ts';
import type { FindErrant, SwitchoverPlan } from '../../../src/model/switchover.ts';
import type { SwitchoverInput } from '../../../src/operations/switchover/snapshot.ts';
import * as by from './mysql.ts';
import { arbiter, seen, words } from './role.ts';

export const place = (instance: string) => ({ instance, address: by.addressOf(instance), port: 3306 });

/** From i-1 to i-2. */
export const plan: SwitchoverPlan = {
  kind: 'plan',
  epoch: 1,
  from: place('i-1'),
  to: place('i-2'),
  sentences: ['first this', 'then that'],
};

const acked: Partial<PeerStatus> = { acknowledged: 1, voters: 1, governor: { well: true, wants: [] } };
const server = { dialect: 'mariadb', version: '10.11.6-MariaDB', blank: false };

export const writing: JsonObject = { ...server, readOnly: false, replicatesFrom: null, lagSeconds: null };
export const following: JsonObject = {
  ...server,
  readOnly: true,
  replicatesFrom: by.addressOf('i-1'),
  lagSeconds: 0,
};

interface Told {
  readonly status?: Partial<PeerStatus>;
  readonly server?: JsonObject;
}

export interface SwitchoverCase {
  readonly self?: string;
  readonly target?: string;
  readonly facts?: Partial<Facts>;
  /** By instance: what differs of its agent's words; undefined when it is silent. */
  readonly told?: { readonly [instance: string]: Told | undefined };
  /** By instance: what differs of what Orchestrator sees. */
  readonly seen?: { readonly [instance: string]: Partial<SeenServer> };
  readonly recoveries?: readonly SeenRecovery[];
  /** Absent: a set of transactions is a list of words. */
  readonly errant?: FindErrant;
}

/** The part of an agent with `failover: orchestrator-only`, unless a case names another. */
const partOf = (more: JsonObject): JsonObject =>
  'elects' in more ? {} : { elects: 'backstop', castsNoVote: true, switchesOver: true };

const statusOf = (id: string, { status = {}, server: more = {} }: Told): PeerStatus =>
  by.peerStatus(
    id,
    { ...acked, ballot: {}, ...status },
    { ...(id === 'i-1' ? writing : following), ...partOf(more), ...more },
  );

export const switchoverInput = (given: SwitchoverCase = {}): SwitchoverInput => {
  const { told = {}, recoveries = [], target, self = 'i-3' } = given;
  const view = by.ids.map((id) => ({
    ...seen(id, id === 'i-1' ? undefined : 'i-1', { readOnly: id !== 'i-1' }),
    ...given.seen?.[id],
  }));
  const answer = (id: string) => {
    const words = id in told ? told[id] : {};
    return words === undefined
      ? by.silent(id)
      : { instance: id, address: by.addressOf(id), status: statusOf(id, words) };
  };
  return {
    facts: by.facts(self, {
      roles: known(by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] }), by.now),
      peers: by.ids.filter((id) => id !== self).map(answer),
      peersAsked: by.now.mono,
      arbiter: arbiter(recoveries, view),
      ...given.facts,
    }),
    own: statusOf(self, told[self] ?? {}),
    errant: given.errant ?? ((_writer, own, writers) => words.lacks(writers, own)),
    ...(target === undefined ? {} : { target }),
  };
};
