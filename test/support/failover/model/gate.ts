/**
 * The gate in the kernel of a host of the model, and what only the gate survives: a stalled systemd, a renewal that is written late,
 * a paused machine (the lease rule in docs/internals/protocol.md).
 */
import { type Host, isServing, killAgent, monoOf } from './host.ts';
import type { World } from './world.ts';

/** The parts of the rule; a test breaks one of them. */
export interface GateRules {
  /** These hosts have none, as those with an agent of 0.6.0. */
  readonly lacks: (host: Pick<Host, 'index'>) => boolean;
  /** The kernel drops what the rule says. */
  readonly drops: boolean;
  /** Only a host that has it claims the short terms. */
  readonly isSeenBeforeClaims: boolean;
  /** A timer runs from before its renewal was requested. */
  readonly startsEarly: boolean;
  /** A lease lapses only where its epoch's terms say so. */
  readonly heedsTerms: boolean;
}

export const gateRules: GateRules = {
  lacks: () => false,
  drops: true,
  isSeenBeforeClaims: true,
  startsEarly: true,
  heedsTerms: true,
};

export const hasGate = (world: World, host: Host): boolean =>
  host.gotGate === true || !world.gate.lacks(host);

const claimOf = ({ store }: World, { lease }: Host) =>
  store.record.writers.find(({ epoch }) => epoch === lease?.epoch);

export const mayLapse = (world: World, host: Host): boolean =>
  claimOf(world, host)?.terms.gated === true || !world.gate.heedsTerms;

/** Whether its kernel keeps clients, and replicas that connect anew, from its server. A fence shuts the gate first. */
export const isShut = (world: World, host: Host): boolean =>
  host.lease !== undefined &&
  world.gate.drops &&
  hasGate(world, host) &&
  (host.closesAt !== undefined || monoOf(host, world.now) >= host.lease.end);

/**
 * Whether a client is told that it has written there. One on a Unix socket passes no gate. In a lossless epoch it waits for a replica,
 * which the books check. In another it depends on the kill, and so on systemd.
 */
export const takesWrites = (world: World, host: Host): boolean =>
  isServing(host) &&
  (!isShut(world, host) || (claimOf(world, host)?.lossless === undefined && host.initStalled !== true));

/** The machine has been paused, and serves what is left of the lease that it had then. */
export const isOnOldLease = (world: World, host: Host): boolean =>
  host.lease !== undefined && host.lease.end === host.pausedWith && monoOf(host, world.now) < host.lease.end;

export const gateKinds = [
  'systemd stalls and the agent dies',
  'systemd goes on',
  'a renewal is written late',
  'machine is paused',
  'host gets the gate',
] as const;

export type GateKind = (typeof gateKinds)[number];

export const isGateKind = (kind: string): kind is GateKind => gateKinds.some((one) => one === kind);

export const befallGate = (world: World, host: Host, kind: GateKind): void => {
  switch (kind) {
    case 'systemd stalls and the agent dies':
      // Without the gate, nothing is promised then.
      if (!hasGate(world, host)) break;
      host.initStalled = true;
      killAgent(host, world.now, world.now);
      break;
    case 'systemd goes on':
      if (host.initStalled) host.resumesInit = true;
      break;
    case 'a renewal is written late':
      // The watchdog would end any other agent that stalls for so long.
      if (mayLapse(world, host)) host.stallsFor = 3_000 + world.chance.number(6_000);
      break;
    case 'machine is paused':
      if (!host.powered) break;
      host.powered = false;
      host.paused = { at: world.now, until: world.now + 20_000 };
      host.pausedWith = host.lease?.end;
      break;
    case 'host gets the gate':
      host.gotGate = true;
  }
};

/** Its clock has stood still. */
export const resume = (world: World, host: Host): void => {
  const { paused } = host;
  if (paused === undefined || (world.now < paused.until && !host.powered)) return;
  host.offset -= (world.now - paused.at) * host.rate;
  host.powered = !host.terminated;
  host.paused = undefined;
};
