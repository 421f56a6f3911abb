/**
 * The lease of a writable server, and what fences it when its agent is alive, dead or hung (the fencing and lease rules in
 * docs/internals/protocol.md).
 */

import { defaultTerms, enforcement } from '../../../../src/model/lease.ts';
import { lastKnown } from '../../../../src/model/reading.ts';
import { renewalFromVoters } from '../../../../src/protocol/lease/decide.ts';
import { fenceTime, leaseEnd } from '../../../../src/protocol/lease/terms.ts';
import { highestClaim } from '../../../../src/protocol/record/epochs.ts';
import { newestVoters } from '../../../../src/protocol/record/voters/listed.ts';
import { takeoverGraceMs } from '../../../../src/protocol/terms/types.ts';
import { provedByVoters } from '../../../../src/protocol/terms/voters.ts';
import { mayLapse } from './gate.ts';
import { type Host, isServing, monoOf, setOpen, trueOf } from './host.ts';
import { askForLease, lookOf, peersOf } from './look.ts';
import { keptTerms } from './versions.ts';
import { stepMs, type World } from './world.ts';

/** From the first fencing step to the last acknowledged write at most F. Behind the gate, a fence may take its time. */
export const startClosing = (world: World, host: Host, from: number): void => {
  const ms = mayLapse(world, host) ? enforcement.lapsing.graceMs : keptTerms(world).closeMs;
  if (host.server.open) host.closesAt ??= from + world.chance.number(ms);
};

type Proof = 'higher' | 'none' | number;

const prove = (world: World, host: Host, epoch: number): Proof => {
  askForLease(world, host, epoch);
  const input = lookOf(world, host, 'asking');
  const entry = lastKnown(input.roles)?.value;
  const list = entry === undefined ? undefined : newestVoters(entry);
  const told = input.peers.map((p) => p.status?.acknowledged ?? 0);
  if (Math.max(input.acknowledged?.epoch ?? 0, ...told) > epoch) return 'higher';
  const voters = list === undefined ? undefined : provedByVoters(input, list, epoch);
  if (voters !== undefined) return voters;
  const { held, roleStore } = world.rules;
  if (input.roles.kind === 'unknown' || (held.strongReads && roleStore === 'ssm')) return 'none';
  const top = highestClaim(input.roles.value)?.epoch ?? 0;
  if (top > epoch) return 'higher';
  if (input.roles.value.foreign.length > 0) return 'none';
  return top === epoch ? input.roles.at.mono : 'none';
};

const renew = (world: World, host: Host): void => {
  const { agent, disk } = host;
  const epoch =
    host.lease?.epoch ?? (disk.note?.start === `s${host.server.start}` ? disk.note.epoch : undefined);
  if (epoch === undefined || world.now < agent.nextProofAt) return;
  if (host.forgotten || (world.rules.held.guards && host.unguarded)) return;
  agent.nextProofAt = world.now + defaultTerms.pollMs;
  const proof = prove(world, host, epoch);
  if (proof === 'higher') startClosing(world, host, world.now);
  if (typeof proof !== 'number') return;
  const lease = { epoch, end: leaseEnd(proof, defaultTerms) };
  if (host.stallsFor === undefined || !mayLapse(world, host)) host.lease = lease;
  else host.stalled = { until: world.now + host.stallsFor, lease };
  host.stallsFor = undefined;
};

/** Returns whether its agent still stalls. */
export const writeLate = (world: World, host: Host): boolean => {
  const { stalled } = host;
  if (stalled === undefined) return false;
  if (world.now < stalled.until) return true;
  const end = world.gate.startsEarly ? stalled.lease.end : leaseEnd(monoOf(host, world.now), defaultTerms);
  if (host.lease?.epoch === stalled.lease.epoch) host.lease = { ...stalled.lease, end };
  host.stalled = undefined;
  world.observe();
  return false;
};

/** The keeper of a hung agent asks the others, and keeps the watchdog off. It may stall too. */
const standIn = (world: World, host: Host): void => {
  const { agent, lease } = host;
  const list = newestVoters(world.store.record);
  if (lease === undefined || list === undefined || world.delays.happens(0.2)) return;
  askForLease(world, host, lease.epoch);
  const question = { epoch: lease.epoch, self: host.id, cluster: 'orders', incarnation: 'inc-1', list };
  if (
    renewalFromVoters({ ...question, acknowledged: undefined, answers: peersOf(world, host) }).kind !==
    'proved'
  )
    return;
  lease.end = leaseEnd(monoOf(host, world.now), defaultTerms);
  if (world.delays.happens(0.05)) return;
  agent.noticedAt += stepMs;
  agent.startsAt += stepMs;
};

const close = (world: World, host: Host): void => {
  setOpen(host, false, world.now);
  world.closed(host);
  host.lease = undefined;
  const { note } = host.disk;
  // What hostkeel-close.service did, the next agent notes.
  if (note?.start === `s${host.server.start}`) host.disk.note = { ...note, phase: 'closed' };
};

export const guard = (world: World, host: Host): void => {
  if (host.resumesInit && (!isServing(host) || host.lease === undefined))
    Object.assign(host, { initStalled: undefined, resumesInit: undefined });
  if (!isServing(host) || (host.initStalled && !host.resumesInit)) return;
  const { agent } = host;
  const { held, leaseCloses } = world.rules;
  if (!agent.alive && host.unguarded) return;
  if (agent.alive && host.forgotten && !held.unmentioned) {
    host.lease = undefined;
    return;
  }
  if (host.closesAt !== undefined && world.now >= host.closesAt) {
    close(world, host);
    return;
  }
  if (agent.alive) renew(world, host);
  else if (world.rules.hasKeepers && world.now < agent.noticedAt) standIn(world, host);
  const { lease } = host;
  if (!leaseCloses) return;
  if (lease === undefined) {
    // A takeover made it writable: without an epoch for the grace, and no longer.
    const graceEnds = host.server.since + takeoverGraceMs;
    if (agent.alive && monoOf(host, world.now) >= graceEnds)
      startClosing(world, host, trueOf(host, graceEnds));
    return;
  }
  // A dead agent is noticed; the fencing unit then waits for the lease's end. The watchdog expires W after that at the latest.
  const over = fenceTime(lease.end, mayLapse(world, host) && !host.forgotten ? { mayLapse: true } : {});
  const noticed = agent.alive ? 0 : Math.min(agent.noticedAt, trueOf(host, over) + keptTerms(world).noticeMs);
  if (monoOf(host, world.now) >= over && world.now >= noticed)
    startClosing(world, host, Math.max(trueOf(host, over), noticed));
};
