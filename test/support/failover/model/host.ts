/** One host of the model: its clock, its database server, its agent, and what each of them keeps. */

import type { SwitchoverOrder } from '../../../../src/model/election.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { MemberList } from '../../../../src/model/membership.ts';
import type { PeerStatus } from '../../../../src/model/peer.ts';
import type { PromotionOrder } from '../../../../src/model/promotion.ts';
import type { Known } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import type { Claimed } from '../../../../src/protocol/lease/claimed.ts';
import { RenewalsGranted } from '../../../../src/protocol/lease/renewals-granted.ts';
import type { Tracked } from '../../../../src/protocol/succession/election/outage.ts';
import type { ActivationNote, RoleInput } from '../../../../src/protocol/terms/types.ts';
import { peerStatus, serverOf } from '../../builders/mysql.ts';
import type { Heard } from './news.ts';

export interface Lease {
  readonly epoch: number;
  /** On the host's own clock. */
  end: number;
}

export interface Server {
  up: boolean;
  start: number;
  open: boolean;
  /** On the host's own clock: since when it is as it is. */
  since: number;
  executed: Set<string>;
  /** Received and not applied, in order. */
  received: string[];
  master: number | undefined;
  /** Both threads of replication. */
  replicates: boolean;
}

export interface Agent {
  alive: boolean;
  /** True ms: when systemd starts it again. */
  startsAt: number;
  /** True ms: when its death is noticed. */
  noticedAt: number;
  nextTurnAt: number;
  nextProofAt: number;
  /** Looked, and not yet acted upon. */
  turn: { readonly actAt: number; readonly input: RoleInput } | undefined;
  record: Known<RoleRecord> | undefined;
  claimed: Claimed | undefined;
  firstClaim: Claimed | undefined;
  /** The newest list of voters, and when it was first read. */
  listed: { readonly number: number; readonly mono: number } | undefined;
  /** EC2's last answer: asked for again after some seconds. */
  members: Known<MemberList> | undefined;
  /** A person's order, and whether that person's word is all there is. */
  ordered: { readonly promotion: PromotionOrder; readonly unproved: boolean } | undefined;
  election: Tracked | undefined;
  /** The switchover that was ordered here, and when; true ms. */
  order: { readonly order: SwitchoverOrder; readonly at: number } | undefined;
  /** Its process remembers whom it proved a lease for. */
  proofs: RenewalsGranted;
  heard?: Heard | undefined;
  /** What its cycle has planned, and when it gets to that; true ms. */
  restart?: { readonly planned: Facts; readonly at: number } | undefined;
  /** What its listener answers. */
  published: PeerStatus;
}

export interface Disk {
  acknowledged: { readonly epoch: number; readonly voters: number } | undefined;
  note: ActivationNote | undefined;
  closed: readonly number[];
  /** Its root volume is about to be replaced. */
  isPrepared: boolean;
  /** The epoch in which it lost its state, until it has heard the in-sync sets. */
  lostIn: number | undefined;
}

export interface Host {
  readonly index: number;
  readonly id: string;
  readonly rate: number;
  offset: number;
  /** Shares of the steps in which its replica receives, and applies. */
  readonly receives: number;
  readonly applies: number;
  /** Its agent is of the next version. */
  isNext: boolean;
  /** It can query its peers, but does not answer them. */
  deaf: boolean;
  powered: boolean;
  terminated: boolean;
  /** By EC2's word. */
  stopped: boolean;
  /** Taken out of the group; it runs on. */
  detached: boolean;
  /** Its configuration mentions no database. */
  forgotten: boolean;
  /** A file that is not the agent's says that its server boots writable. */
  overruled: boolean;
  /** Nothing fences its server when its agent is dead, and nothing restarts that agent. */
  unguarded: boolean;
  /** It was upgraded to an agent with the gate. */
  gotGate?: true;
  /** Its systemd starts no unit, and runs no watchdog. `resumesInit`: it is about to go on, with the fence that is overdue. */
  initStalled?: true | undefined;
  resumesInit?: true | undefined;
  /** Its agent will stall between its next renewal and the writing of that, for so many ms. */
  stallsFor?: number | undefined;
  /** It is in that stall. `until`: true ms. */
  stalled?: { readonly until: number; readonly lease: Lease } | undefined;
  /** True ms. */
  paused?: { readonly at: number; readonly until: number } | undefined;
  /** The end of the lease that it had when it was last paused. */
  pausedWith?: number | undefined;
  readonly server: Server;
  readonly agent: Agent;
  readonly disk: Disk;
  lease: Lease | undefined;
  /** True ms: when the fence is complete. */
  closesAt: number | undefined;
}

export const monoOf = (host: Host, trueMs: number): number => Math.floor(host.offset + trueMs * host.rate);
export const trueOf = (host: Host, mono: number): number => (mono - host.offset) / host.rate;

export const makeHost = (
  index: number,
  { rate, offset, receives, applies }: Pick<Host, 'rate' | 'offset' | 'receives' | 'applies'>,
): Host => {
  const id = `i-${index + 1}`;
  const published = { readOnly: true, executed: 'row', received: 'applied', blank: false };
  const holder = { instance: id, server: serverOf(id) };
  return {
    index,
    id,
    rate,
    offset,
    receives,
    applies,
    isNext: false,
    deaf: false,
    powered: true,
    terminated: false,
    stopped: false,
    detached: false,
    forgotten: false,
    overruled: false,
    unguarded: false,
    server: {
      up: true,
      start: 1,
      open: false,
      since: offset,
      executed: new Set(['row']),
      received: [],
      master: 0,
      replicates: index !== 0,
    },
    agent: {
      alive: true,
      startsAt: 0,
      noticedAt: 0,
      nextTurnAt: 0,
      nextProofAt: 0,
      turn: undefined,
      record: undefined,
      claimed: undefined,
      firstClaim: undefined,
      listed: undefined,
      members: undefined,
      ordered: undefined,
      election: undefined,
      order: undefined,
      proofs: new RenewalsGranted(offset),
      published: peerStatus(id, { acknowledged: 1, voters: 1, holder }, published),
    },
    disk: {
      acknowledged: { epoch: 1, voters: 1 },
      note: undefined,
      closed: [],
      isPrepared: false,
      lostIn: undefined,
    },
    lease: undefined,
    closesAt: undefined,
  };
};

export const isServing = (host: Host): boolean => host.powered && host.server.up && host.server.open;

/** From now on, every observation finds the server read-only, or writable. */
export const setOpen = (host: Host, open: boolean, trueMs: number): void => {
  if (host.server.open === open) return;
  host.server.open = open;
  host.server.since = monoOf(host, trueMs);
  if (!open) host.closesAt = undefined;
};

/** What was received and not applied is still there: the agent keeps the threads from starting. */
export const startServer = (host: Host, trueMs: number, open: boolean): void => {
  const { server } = host;
  server.up = true;
  server.start += 1;
  server.open = open;
  server.since = monoOf(host, trueMs);
  host.closesAt = undefined;
};

export const startAgent = (host: Host, trueMs: number): void => {
  host.agent.alive = true;
  host.agent.proofs = new RenewalsGranted(monoOf(host, trueMs));
};

export const killAgent = (host: Host, noticedAt: number, startsAt: number): void => {
  const { agent } = host;
  host.stalled = undefined;
  Object.assign(agent, {
    alive: false,
    noticedAt,
    startsAt,
    turn: undefined,
    record: undefined,
    claimed: undefined,
    firstClaim: undefined,
    listed: undefined,
    members: undefined,
    ordered: undefined,
    election: undefined,
    order: undefined,
    heard: undefined,
    restart: undefined,
  });
};
