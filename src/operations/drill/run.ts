/** Runs a drill with the real role decisions, from the naming of a successor until one primary is writable. Pure. */

import type { DrillFence, DrillHost, DrillStep } from '../../model/drill.ts';
import type { Objection } from '../../model/switchover.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { decideRole } from '../../protocol/role/decide.ts';
import { fenceWaitOf } from '../../protocol/succession/fence-wait.ts';
import type { RoleDecision, RoleInput } from '../../protocol/terms/types.ts';
import { publishedOf } from '../switchover/snapshot.ts';
import { carryOut, type DrillWorld, inputOf, later } from './world.ts';

/** The step of simulated time while all hosts wait, ms. */
const tickMs = 100;
/** Limit of simulated time, ms. Longer than every wait in docs/internals/protocol.md that ends by itself. */
const longestMs = 90_000;

/** The text shown for a decision; undefined if the decision does nothing. */
const describeDecision = (decision: RoleDecision): string | undefined => {
  switch (decision.kind) {
    case 'create':
      return `creates ${decision.entry.key}: ${decision.because}`;
    case 'acknowledge':
      return `acknowledges epoch ${decision.epoch}`;
    case 'apply':
      return 'stops its receiver and applies what it has';
    case 'drain':
      return `stops receiving, notes what it has received and applies that: ${decision.because}`;
    case 'fetch':
      return `catches up from ${nameOfVoter(decision.from)}: ${decision.because}`;
    case 'disconnect':
      return `disconnects its clients: ${decision.because}`;
    case 'require-acks':
      return `makes its commits wait for replicas: ${decision.because}`;
    case 'resign':
      return `becomes read-only: ${decision.because}`;
    case 'close':
      return `fences its server: ${decision.because}`;
    case 'open':
      return `makes its server writable: ${decision.because}`;
    case 'follow':
      return `replicates from ${decision.writer.instance} (${decision.address})`;
    case 'wait':
      return `waits until ${decision.until}${decision.for.length === 0 ? '' : ` (${decision.for.join(', ')})`}: ${decision.because}`;
    case 'refuse':
      return `refuses: ${decision.because}`;
    default:
      return undefined;
  }
};

/** Identifies a decision. A wait keeps its key although its reason contains a countdown. */
const keyOf = (decision: RoleDecision): string =>
  decision.kind === 'wait'
    ? `wait ${decision.until}`
    : `${decision.kind} ${describeDecision(decision) ?? ''}`;

interface Played {
  readonly world: DrillWorld;
  readonly last: ReadonlyMap<string, RoleDecision>;
  readonly steps: ReadonlyMap<string, readonly DrillStep[]>;
  readonly fence?: DrillFence;
}

const isWritable = (world: DrillWorld, id: string): boolean => publishedOf(world, id).readOnly === false;

/** Exactly one server is writable. It holds the highest epoch, and the record has that epoch as activated. */
export const hasOnePrimary = (world: DrillWorld): boolean => {
  const top = highestClaim(world.record);
  const open = [...world.statuses.keys()].filter((id) => isWritable(world, id));
  return (
    top !== undefined &&
    activationOf(world.record, top.epoch) !== undefined &&
    open.length === 1 &&
    open[0] === top.holder.instance
  );
};

/** The claimant's fence wait, once a majority has acknowledged its claim. */
const fenceAt = (world: DrillWorld, input: RoleInput): DrillFence | undefined => {
  const top = highestClaim(world.record);
  const { claimed } = input;
  if (
    top === undefined ||
    claimed?.epoch !== top.epoch ||
    activationOf(world.record, top.epoch) !== undefined
  )
    return undefined;
  const { until, previousClosed, unproved } = fenceWaitOf(input, world.record, top, claimed.mono);
  return { waitMs: Math.max(0, until - claimed.mono), previousClosed, unproved };
};

const withStep = (played: Played, id: string, decision: RoleDecision): Played['steps'] => {
  const says = describeDecision(decision);
  const before = played.last.get(id);
  if (says === undefined || (before !== undefined && keyOf(before) === keyOf(decision))) return played.steps;
  const afterMs = played.world.at.mono - played.world.facts.at.mono;
  const step = { afterMs, kind: decision.kind, says };
  return new Map(played.steps).set(id, [...(played.steps.get(id) ?? []), step]);
};

const stepHost = (played: Played, id: string): Played => {
  const { world } = played;
  const input = inputOf(world, id);
  if (input === undefined) return played;
  const decision = decideRole(input);
  const fence = fenceAt(world, input) ?? played.fence;
  return {
    world: carryOut(world, id, input, decision),
    last: new Map(played.last).set(id, decision),
    steps: withStep(played, id, decision),
    ...(fence === undefined ? {} : { fence }),
  };
};

/** Lets the hosts decide in turn until nothing changes and one primary is writable, or the time limit is reached. */
const play = (world: DrillWorld, order: readonly string[]): Played => {
  let played: Played = { world, last: new Map(), steps: new Map() };
  while (played.world.at.mono - world.at.mono < longestMs) {
    const before = played.world;
    for (const id of order) played = stepHost(played, id);
    if (played.world !== before) continue;
    if (hasOnePrimary(played.world)) return played;
    played = { ...played, world: later(played.world, tickMs) };
  }
  return played;
};

/** Why the drill is stuck: the reasons of the agents that wait or refuse. */
const blocksOf = ({ last, world }: Played, order: readonly string[]): readonly Objection[] => {
  const names = new Map(world.list.members.map((voter) => [voter.instance, nameOfVoter(voter)]));
  return order.flatMap((id): readonly Objection[] => {
    const decision = last.get(id);
    if (decision?.kind !== 'wait' && decision?.kind !== 'refuse') return [];
    const because = `${names.get(id) ?? id} ${describeDecision(decision)}`;
    const remedy =
      decision.kind === 'refuse'
        ? decision.remedy
        : 'restore what that host waits for: agent peers, agent status';
    return [{ because, remedy }];
  });
};

export interface DrillRun {
  readonly world: DrillWorld;
  readonly ends: boolean;
  readonly fence?: DrillFence;
  readonly hosts: readonly DrillHost[];
  readonly blocks: readonly Objection[];
}

/** `lost`: the instance that is lost. `first`: the instance that decides first, which is the successor. */
export const runDrill = (
  world: DrillWorld,
  { lost, first }: { readonly lost?: string; readonly first?: string },
): DrillRun => {
  const ids = [...world.statuses.keys()];
  const order = ids.toSorted((a, b) => Number(b === first) - Number(a === first) || (a < b ? -1 : 1));
  const played = play(world, order);
  const ends = hasOnePrimary(played.world);
  const hosts = world.list.members.map((voter): DrillHost => {
    const part = voter.instance === lost ? 'lost' : world.statuses.has(voter.instance) ? 'acts' : 'silent';
    return { ...voter, part, steps: played.steps.get(voter.instance) ?? [] };
  });
  return {
    world: played.world,
    ends,
    ...(played.fence === undefined ? {} : { fence: played.fence }),
    hosts,
    blocks: ends ? [] : blocksOf(played, order),
  };
};
