/** Agents of one ensemble in memory, quick enough for many histories: what the profile wants is done on servers that elect. */

import { nextRecord } from '../../../src/engine/apply/record.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import type { RoleRecord } from '../../../src/model/roles.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { parseMarker } from '../../../src/services/common/marker.ts';
import { zookeeperProfile } from '../../../src/services/pulsar/zookeeper/index.ts';
import { publishServer, slotsIn } from '../../../src/services/pulsar/zookeeper/members.ts';
import type { DataState, Observed } from '../../../src/services/pulsar/zookeeper/observed.ts';
import { portsIn } from '../../../src/services/pulsar/zookeeper/ports.ts';
import * as by from '../builders/zookeeper.ts';
import { answer, identity, instant, list, member, voters } from '../membership/build.ts';
import { Election, type Server } from './election.ts';
import { Machine, type Volume } from './machine.ts';

/** What one pass is told of the world outside. */
export interface Sight {
  /** The role store says nothing, or not yet what is newest. */
  readonly store?: 'silent' | 'old';
  /** The cloud says nothing, or not of each host. */
  readonly cloud?: 'silent' | 'partial';
}

const base = by.facts(1);
const input = by.input();
const status = answer(1, list([]));
/** Of a cycle, ms. */
const roundMs = 10_000;

export class World {
  readonly hosts: Machine[] = [];
  readonly entries = new Map<string, string>([['voters/1', JSON.stringify(voters([1, 2, 3]))]]);
  readonly election = new Election();
  /** By how many entries there were. */
  readonly #records = new Map<number, RoleRecord>();
  #now = instant(0);
  /** Entries that each reading of the store has by now. */
  #settled = 1;
  /** Whose turn to restart it is. */
  #turn: Machine | undefined;

  constructor() {
    for (const _ of [1, 2, 3]) this.add(3);
  }

  add(expected: number, volume?: Volume): Machine {
    const host = new Machine(this.hosts.length + 1, expected, volume);
    this.hosts.push(host);
    return host;
  }

  get servers(): readonly Server[] {
    return this.hosts.flatMap((host) => host.server ?? []);
  }

  /** Each server follows the one leader and runs with what its settings say; nobody waits for anything that is to come. */
  get isWell(): boolean {
    const { hosts, servers } = this;
    const leaders = servers.filter((server) => server.leader === server);
    const isAgreed = ({ leader, peers }: Server): boolean =>
      leader !== undefined && `${[...peers]}` === `${[...leader.peers]}`;
    const isUpToDate = ({ loaded, settings }: Machine): boolean =>
      loaded === undefined || loaded === settings.print;
    return (
      leaders.length === 1 &&
      servers.every(isAgreed) &&
      hosts.every((h) => h.life === 'gone' || (h.told?.governor.well === true && isUpToDate(h)))
    );
  }

  record(store?: 'old'): RoleRecord {
    const count = store === 'old' ? this.#settled : this.entries.size;
    const entries = () => [...this.entries].slice(0, count).map(([key, value]) => ({ key, value }));
    const record = this.#records.get(count) ?? decodeRecord(entries());
    this.#records.set(count, record);
    return record;
  }

  /** Time goes on, and something is written. `late`: some have not got it yet. */
  tick(late?: number): void {
    this.#now = instant(this.#now.mono + roundMs);
    this.#settled = this.entries.size;
    for (const host of this.hosts) host.read();
    this.election.settle(this.servers);
    this.election.write(this.servers, late);
    for (const host of this.hosts) host.sync();
  }

  /** A pass of each host that is on, so many times. */
  rounds(count: number): void {
    for (let round = 0; round < count; round += 1) {
      for (const host of this.hosts) this.pass(host);
      this.tick(round);
    }
  }

  #data({ volume, settings }: Machine): DataState {
    const { myid, marker, log } = volume;
    const ports = myid === undefined ? undefined : portsIn(settings.text);
    return {
      ...by.blank,
      marker: parseMarker(marker),
      ...(myid === undefined ? {} : { myid }),
      ...(log === undefined ? {} : { entries: ['version-2'], currentEpoch: 1 }),
      ...(ports === undefined ? {} : { ports, servers: slotsIn(settings.text) }),
    };
  }

  #look(host: Machine): Observed {
    const { server, loaded, starts } = host;
    const unit = by.unit({ active: loaded === undefined ? 'inactive' : 'active', invocation: `${starts}` });
    const seen = {
      missing: [],
      ports: by.ports,
      others: {},
      unit: known(unit, this.#now),
      data: known(this.#data(host), this.#now),
    };
    if (server?.leader === undefined) {
      const silent = { kind: server === undefined ? 'refused' : 'not-serving' } as const;
      return { ...seen, srvr: silent, mntr: silent, conf: silent };
    }
    const mode = server.leader === server ? 'leader' : 'follower';
    const followers = this.servers.filter((s) => s.leader === server).length - 1;
    const peers = Object.fromEntries(server.peers);
    return {
      ...seen,
      srvr: { kind: 'said', value: { version: '3.9.4', zxid: '0x1', mode } },
      mntr: {
        kind: 'said',
        value: { state: mode, ...(mode === 'leader' ? { syncedFollowers: followers } : {}) },
      },
      conf: { kind: 'said', value: { slot: server.slot, data: '/var/lib/zookeeper', peers } },
    };
  }

  #facts(self: Machine, { store, cloud }: Sight): Facts {
    const seen = list(
      this.hosts.map(({ number, life }) => {
        const isMissed = cloud === 'partial' && number % 2 === self.number % 2;
        return member(
          number,
          life === 'gone' ? { lifecycle: 'gone' } : isMissed ? { lifecycle: 'unknown' } : {},
        );
      }),
    );
    return {
      ...base,
      at: this.#now,
      identity: known(identity(self.number), this.#now),
      members: cloud === 'silent' ? unknown('503', known(seen, this.#now)) : known(seen, this.#now),
      peers: this.hosts.flatMap((host) => {
        if (host === self || host.told === undefined || status.status === undefined) return [];
        const { zookeeper, governor } = host.told;
        const services = { zookeeper: { ...zookeeper } };
        return [
          { instance: host.id, address: host.address, status: { ...status.status, governor, services } },
        ];
      }),
      roles: store === 'silent' ? unknown('throttled') : known(this.record(store), this.#now),
      state: self.state,
    };
  }

  /** Its agent looks, and does what the profile wants, up to what has to be waited for. */
  pass(host: Machine, sight: Sight = {}): void {
    if (host.life !== 'on') return;
    const observed = this.#look(host);
    const config = { ...input.config, cluster: { ...input.config.cluster, expected: host.expected } };
    const [stage] = zookeeperProfile.desired({ ...input, config }, this.#facts(host, sight), observed);
    const wants = stage?.wants ?? [];
    const end = wants.findIndex(({ kind }) => kind === 'wait' || kind === 'refuse');
    const before = JSON.stringify([host.volume, host.settings, host.starts, this.entries.size]);
    const waits = host.bring(end < 0 ? wants : wants.slice(0, end), {
      create: (key, value) => {
        if (!this.entries.has(key)) this.entries.set(key, value);
      },
      turn: () => this.#mayRestart(host),
    });
    const changed = before !== JSON.stringify([host.volume, host.settings, host.starts, this.entries.size]);
    host.stop = wants[end];
    this.#note(host);
    const isIdle = host.stop === undefined || (host.stop.kind === 'wait' && host.stop.idle === true);
    const well = !changed && isIdle;
    host.told = { zookeeper: publishServer(observed), governor: { well, wants: waits } };
    if (this.#turn === host && well && waits.length === 0) this.#turn = undefined;
  }

  /** What its agent remembers of the stage. */
  #note(host: Machine): void {
    const { stop, state } = host;
    const end =
      stop?.kind === 'wait'
        ? ({ kind: 'waiting', local: stop.scope === 'local', reason: stop.until, for: [] } as const)
        : ({ kind: 'completed' } as const);
    const zookeeper = nextRecord(end, state.stages['zookeeper'], this.#now, 0);
    host.state = { ...state, stages: { zookeeper } };
  }

  /** One host at a time, and only while all others are well. */
  #mayRestart(host: Machine): boolean {
    const isFree = this.#turn === undefined || this.#turn === host || this.#turn.life === 'gone';
    const others = this.hosts.filter((h) => h !== host && h.life !== 'gone');
    if (!isFree || others.some((h) => h.told?.governor.well !== true)) return false;
    this.#turn = host;
    return true;
  }
}
