/** What a decision does to the world of the model. */

import { defaultTerms } from '../../../../src/model/lease.ts';
import { leaseEnd } from '../../../../src/protocol/lease/terms.ts';
import { decideAcknowledgement } from '../../../../src/protocol/succession/acknowledge.ts';
import type { RoleDecision, RoleInput } from '../../../../src/protocol/terms/types.ts';
import { withBallot } from './election.ts';
import { startClosing } from './guard.ts';
import { type Host, monoOf, setOpen } from './host.ts';
import { closedFor, statusOf } from './look.ts';
import { keptTerms, written } from './versions.ts';
import type { World } from './world.ts';

type Of<K extends RoleDecision['kind']> = Extract<RoleDecision, { kind: K }>;

const open = (world: World, host: Host, { epoch, notAfter }: Of<'open'>, asked: number): void => {
  // The guard's renewal is at least as young as the pass.
  const end = Math.min(notAfter, leaseEnd(asked, defaultTerms));
  const { server, disk } = host;
  disk.note = { epoch, start: `s${server.start}`, phase: 'opening' };
  if (world.rules.keepsNotAfter && monoOf(host, world.now) > end) return;
  if (world.rules.held.guards && host.unguarded) return;
  setOpen(host, true, world.now);
  host.lease = { epoch, end };
  world.opened(host, epoch);
  server.master = undefined;
  server.replicates = false;
  server.received = [];
};

/** Rows that the primary lacks are never thrown away: such a server stays as it is (the rejoin rule). */
const follow = (world: World, host: Host, { writer }: Of<'follow'>): void => {
  const { server } = host;
  const source = world.hosts.find((h) => h.id === writer.instance);
  if (source === undefined || !world.linked(host, source)) return;
  if (server.master === source.index && server.replicates) return;
  if ([...server.executed].some((row) => !source.server.executed.has(row))) return;
  server.master = source.index;
  server.replicates = true;
};

/** Whether the entry stands there now, and was not there before. */
export const create = (world: World, host: Host, { key, value }: Of<'create'>['entry']): boolean => {
  const own = key.startsWith('writer/')
    ? JSON.stringify({ ...JSON.parse(value), terms: keptTerms(world, JSON.parse(value).terms) })
    : value;
  const text = host.isNext ? written(own, world.rules.next) : own;
  return world.store.create(host.index, key, text, world.now);
};

export const carryOut = (world: World, host: Host, decision: RoleDecision, asked: number): void => {
  const { server, disk } = host;
  switch (decision.kind) {
    case 'create':
      create(world, host, decision.entry);
      break;
    case 'acknowledge':
      if (disk.acknowledged === undefined) disk.lostIn = decision.epoch;
      disk.acknowledged = { epoch: decision.epoch, voters: decision.voters };
      break;
    case 'close':
      startClosing(world, host, world.now);
      break;
    case 'resign':
      disk.note = { epoch: decision.order.epoch, start: `s${server.start}`, phase: 'closed' };
      setOpen(host, false, world.now);
      break;
    case 'apply':
      for (const row of server.received) server.executed.add(row);
      server.received = [];
      server.replicates = false;
      break;
    case 'open':
      open(world, host, decision, asked);
      break;
    case 'serve':
      // The guard notes its fence again after a pass that had seen the server writable.
      if (!decision.noted && (server.open || disk.note?.phase !== 'closed'))
        disk.note = { epoch: decision.epoch, start: `s${server.start}`, phase: 'open' };
      break;
    case 'follow':
      follow(world, host, decision);
      break;
    default:
  }
};

/** What was seen is told to the others first; what is done now, only by the next pass. */
export const act = (world: World, host: Host, input: RoleInput): void => {
  // The server stopped or started meanwhile: its socket does not answer to what was meant for another start.
  if (!host.server.up || input.local.start !== `s${host.server.start}`) return;
  if (host.forgotten) {
    host.agent.published = { ...host.agent.published, services: {} };
    return;
  }
  host.agent.published = withBallot(statusOf(host, input), input);
  carryOut(world, host, world.rules.decide(input), input.at.mono);
  // A stage of its own, which waits for no fence.
  const acknowledgement = decideAcknowledgement(input);
  if (acknowledgement !== undefined) carryOut(world, host, acknowledgement, input.at.mono);
  host.disk.closed = closedFor(host, host.agent.record?.value);
  world.observe();
};
