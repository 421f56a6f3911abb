/** Simulates one case of a drill: a failover to one successor, or the loss of a host that is not the primary. Pure. */

import type { ArbiterView, SeenServer } from '../../model/arbiter.ts';
import type { DrillCase, DrillSettings } from '../../model/drill.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import type { Objection, Place } from '../../model/switchover.ts';
import { renewalFromStore, renewalFromVoters } from '../../protocol/lease/decide.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { highestClaim } from '../../protocol/record/epochs.ts';
import type { ActivationNote } from '../../protocol/terms/types.ts';
import { placeOf } from '../switchover/decide.ts';
import type { SwitchoverInput, SwitchoverSnapshot } from '../switchover/snapshot.ts';
import { type DrillFailure, type SimulatedHooks, simulateHooks } from './hooks.ts';
import { type DrillRun, runDrill } from './run.ts';
import { answerOf, type DrillSnapshot, type DrillWorld, withServer } from './world.ts';

/** `target` is the successor that a switchover names. */
export interface DrillInput extends SwitchoverInput {
  /** Instance id or address of the host to lose. Default: the primary. */
  readonly lose?: string;
  /** Simulate a switchover instead of a loss. */
  readonly graceful: boolean;
  readonly settings: DrillSettings;
  /** The maintenance declared to this host's hooks (the veto file's content); empty if there is none. */
  readonly veto: string;
}

export const worldOf = (snapshot: DrillSnapshot, settings: DrillSettings): DrillWorld | undefined => {
  const { facts, service, list, view, statuses, top, writer } = snapshot;
  const record = lastKnown(facts.roles)?.value;
  if (record === undefined) return undefined;
  const voters = new Set(list.members.map(({ instance }) => instance));
  const note: ActivationNote = { epoch: top.epoch, start: 'now', phase: 'open' };
  return {
    facts,
    settings,
    service,
    list,
    at: facts.at,
    record,
    view,
    ...(snapshot.byAgents ? { byAgents: {} } : {}),
    ...(snapshot.backstop === undefined ? {} : { isBackstop: true }),
    statuses: new Map([...statuses].filter(([instance]) => voters.has(instance))),
    notes: new Map([[writer.instance, note]]),
    claimed: new Map(),
  };
};

/** The simulated cluster at the moment when Orchestrator names the successor. */
const moved = (world: DrillWorld, failure: DrillFailure, simulated: SimulatedHooks): DrillWorld => {
  const { failed, successor } = failure;
  const { named } = simulated;
  if (named?.failed === undefined || named.successor === undefined) return world;
  const at = ({ address, port }: Place) => ({ host: address, port });
  const seen = (server: SeenServer): SeenServer => {
    const { host } = server.address;
    if (host === failed.address) return { ...server, alive: false, readOnly: true };
    if (host === successor.address) return { ...server, readOnly: true };
    return { ...server, master: at(successor) };
  };
  const recovery: ArbiterView['recoveries'][number] = {
    uid: named.uid ?? '',
    kind: 'master',
    failed: { host: named.failed.host, port: named.failed.port ?? failed.port },
    successor: { host: named.successor.host, port: named.successor.port ?? successor.port },
    successful: true,
    endedAt: 'now',
    acknowledged: false,
  };
  const { view, statuses } = world;
  const recoveries = [recovery, ...view.recoveries];
  let next: DrillWorld = { ...world, view: { ...view, recoveries, servers: view.servers.map(seen) } };
  for (const { instance } of statuses.values()) {
    const patch =
      instance === successor.instance
        ? { replicatesFrom: null, readOnly: true }
        : { replicatesFrom: successor.address };
    next = withServer(next, instance, patch);
  }
  return next;
};

const without = (world: DrillWorld, instance: string): DrillWorld => {
  const statuses = new Map(world.statuses);
  statuses.delete(instance);
  return { ...world, statuses };
};

const stoppedBy = ({ hooks }: SimulatedHooks): readonly Objection[] =>
  hooks.flatMap(({ phase, veto }) =>
    veto === undefined
      ? []
      : [
          {
            because: `the hook ${phase} would stop it: ${veto}`,
            remedy: 'end that maintenance: agent resume --cluster',
          },
        ],
  );

/** The tag changes in order: the old primary first, the new primary last (docs/failover.md). */
const tagsOf = ({ writer, list }: SwitchoverSnapshot, to: string): DrillCase['tags'] => {
  const others = list.members.map(({ instance }) => instance).filter((id) => id !== to);
  const inOrder = others.toSorted((a, b) => Number(b === writer.instance) - Number(a === writer.instance));
  return [...inOrder.map((instance) => ({ instance, value: 'replica' })), { instance: to, value: 'writer' }];
};

const caseOf = (
  snapshot: SwitchoverSnapshot,
  settings: DrillSettings,
  run: DrillRun,
  successor?: Place,
  simulated: SimulatedHooks = { hooks: [], named: undefined },
): DrillCase => {
  const { world, ends, fence, hosts, blocks } = run;
  const top = highestClaim(world.record) ?? snapshot.top;
  const writer = ends ? snapshot.list.members.find((v) => v.instance === top.holder.instance) : undefined;
  const moves = writer !== undefined && top.epoch > snapshot.top.epoch;
  return {
    ...(successor === undefined ? {} : { successor }),
    ends,
    epoch: top.epoch,
    ...(writer === undefined ? {} : { writer }),
    ...(fence === undefined ? {} : { fence }),
    hooks: simulated.hooks,
    hosts,
    tags: moves && settings.tags === true ? tagsOf(snapshot, top.holder.instance) : [],
    actions: moves ? (settings.actions ?? []) : [],
    blocks: [...stoppedBy(simulated), ...blocks],
  };
};

/**
 * Simulates a change of primary without an arbiter. `to`: the target of a switchover. Otherwise all agents have lost the primary,
 * and elect.
 */
export const simulateElection = (
  { settings }: DrillInput,
  snapshot: SwitchoverSnapshot,
  world: DrillWorld,
  to?: Voter,
): DrillCase => {
  const { epoch } = snapshot.top;
  const lost = snapshot.writer.instance;
  const left = [...without(world, lost).statuses].map(
    ([id, reported]) => [id, { ...reported, ballot: { lost: epoch } }] as const,
  );
  const run =
    to === undefined
      ? runDrill({ ...world, statuses: new Map(left), byAgents: { lost: epoch } }, { lost })
      : runDrill({ ...world, byAgents: { order: { id: 'drill', epoch, to: to.instance } } }, {});
  const holder = highestClaim(run.world.record)?.holder.instance;
  const successor = snapshot.list.members.find(({ instance }) => instance === holder && instance !== lost);
  return caseOf(snapshot, settings, run, successor && placeOf(snapshot, successor));
};

export const simulateRecovery = (
  input: DrillInput,
  snapshot: SwitchoverSnapshot,
  world: DrillWorld,
  to: Voter,
): DrillCase => {
  const { settings, veto, own, facts } = input;
  const { writer, list, view } = snapshot;
  const failed = placeOf(snapshot, writer);
  const successor = placeOf(snapshot, to);
  const followers = list.members.filter(({ instance }) => instance !== writer.instance);
  const failure: DrillFailure = {
    failed,
    successor,
    replicas: followers.map((voter) => placeOf(snapshot, voter)),
    cluster: own.cluster,
    leader: view.leader,
    at: facts.at,
    vetoes: settings.vetoes ?? [],
    veto,
  };
  const simulated = simulateHooks(failure);
  const run = runDrill(moved(without(world, writer.instance), failure, simulated), {
    lost: writer.instance,
    first: to.instance,
  });
  const ends = run.ends && simulated.named !== undefined;
  return caseOf(snapshot, settings, { ...run, ends }, successor, simulated);
};

/** Simulates the loss of a replica. The primary stays if it can still renew its lease (the lease rule). */
export const withoutReplica = (
  input: DrillInput,
  snapshot: SwitchoverSnapshot,
  world: DrillWorld,
  lost: Voter,
): DrillCase => {
  const { top, list, statuses, writer, facts } = snapshot;
  const rest = without(world, lost.instance);
  const run = runDrill(rest, { lost: lost.instance });
  const status = statuses.get(writer.instance);
  const renewal = renewalFromVoters({
    epoch: top.epoch,
    self: writer.instance,
    cluster: input.own.cluster,
    incarnation: input.own.incarnation,
    list,
    acknowledged: status && { epoch: status.acknowledged, voters: status.voters },
    answers: [...rest.statuses.values()].filter(({ instance }) => instance !== writer.instance).map(answerOf),
  });
  const store =
    input.facts.roles.kind === 'known' ? renewalFromStore(top.epoch, input.facts.roles.value) : undefined;
  const keeps = renewal.kind === 'proved' || (renewal.kind === 'none' && store?.kind === 'proved');
  const blocks = keeps
    ? run.blocks
    : [
        {
          because: `${nameOfVoter(writer)} would lose its lease: ${renewal.because}; the role store does not answer`,
          remedy: "start the other voters' agents, or restore this host's access to the role store",
        },
      ];
  const ends = run.ends && keeps && (snapshot.byAgents || facts.arbiter !== undefined);
  return caseOf(snapshot, input.settings, { ...run, ends, blocks });
};
