/** Connects the phases of a cycle to their adapters: inspect, plan, apply, remember. */

import { isDeepStrictEqual } from 'node:util';
import { describeTurn } from '../../cluster/restarts/wait.ts';
import { serverKiller } from '../../guard/fence/kill.ts';
import { lastReadingBy } from '../../guard/fence/last-reading.ts';
import { sqlFence } from '../../guard/fence/sql.ts';
import { withStopFence } from '../../guard/fence/stop.ts';
import { markFenced } from '../../host/events/fence-marks.ts';
import { libnftables } from '../../host/nftables/libnftables.ts';
import { refusingBy } from '../../host/nftables/refusing.ts';
import { sessionCloser } from '../../host/sessions/close.ts';
import type { Poolers } from '../../host/sessions/poolers.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { Slots } from '../../lib/slots.ts';
import type { ServiceConfig } from '../../model/config.ts';
import { type AgentConfig, defaultParallelStages } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import { givenSecrets } from '../../model/journal-excerpt.ts';
import type { Fenceable } from '../../model/lease.ts';
import type { MemberList } from '../../model/membership.ts';
import { withNotes } from '../../model/note.ts';
import { runtimeDirectory } from '../../model/places.ts';
import { type Known, lastKnown } from '../../model/reading.ts';
import type { AgentState } from '../../model/state.ts';
import type { FenceMark } from '../../model/units.ts';
import { holdersToRemember, votersToRemember } from '../../protocol/record/voters/remembered.ts';
import type { RoleStore } from '../../providers/role-store/port.ts';
import { makeExecutors } from '../apply/executors/index.ts';
import { applyPlan } from '../apply/run.ts';
import type { ApplyDeps, Boundary, StepEvent } from '../apply/stage.ts';
import type { CollectPorts } from '../facts/collect.ts';
import { inspect } from '../facts/inspect.ts';
import type { Engine } from '../pass-deps.ts';
import { describeStep } from '../plan/describe.ts';
import { makePlan } from '../plan/make.ts';
import { heldByPause } from '../plan/pause.ts';
import type { Adapters } from './adapters.ts';

declare const HOSTKEEL_FAULTS: boolean | undefined;

export interface EngineOptions {
  readonly adapters: Omit<Adapters, 'aws' | 'machineId'>;
  readonly state: StateHolder;
  readonly ports: CollectPorts;
  readonly config: AgentConfig;
  readonly online: boolean;
  readonly env: { readonly [name: string]: string | undefined };
  /** Whether the stages of a profile count for `host.parallel_stages`. Absent: all do. */
  readonly isLimited?: (service: ServiceConfig) => boolean;
  readonly poolers?: Poolers;
  readonly onBug?: ApplyDeps['onBug'];
  /** Called with the reason of each `logged` step that is done. */
  readonly onLogged?: ((because: string) => void) | undefined;
  readonly onRepaired?: ((summary: string) => void) | undefined;
  /** When the daemon started, ms since boot; absent without a daemon. */
  readonly watchedSince?: number | undefined;
}

/** Fault injection, only in the test bed's bundle. esbuild drops the import from every other build. */
const boundaries = async (
  env: EngineOptions['env'],
): Promise<((at: Boundary, step: string) => void) | undefined> => {
  if (typeof HOSTKEEL_FAULTS === 'undefined' || !HOSTKEEL_FAULTS) return undefined;
  const { killAt } = await import('../apply/faults.ts');
  return killAt(env);
};

/** The role store's path depends on the incarnation, so that must be known. */
const storeOf = ({ ports, state }: EngineOptions): RoleStore => {
  const incarnation = state.now().members?.value.incarnation;
  if (incarnation !== undefined) return ports.store(incarnation);
  throw new OperatorError(
    'tempfail',
    'the role store cannot be written: the incarnation is not known',
    'see agent doctor: members',
  );
};

/** An unchanged member list is saved again only this often, so that it does not look old after a restart. */
const rememberAgainMs = 10 * 60_000;

const isRemembered = (before: Known<MemberList> | undefined, now: Known<MemberList>): boolean =>
  before !== undefined &&
  now.at.wall - before.at.wall < rememberAgainMs &&
  isDeepStrictEqual(before.value, now.value);

/**
 * Whether `agent resume --cluster`, on any host, has ended the pause that `agent pause --cluster` put on this agent. A
 * resume is an entry that was already over when it was written. A new pause of the cluster ends nothing, however short it
 * is.
 */
const isResumed = ({ pause }: AgentState, { roles }: Facts): boolean => {
  const pauseNumber = pause?.word;
  if (pauseNumber === undefined) return false;
  const pauses = lastKnown(roles)?.value.pauses ?? [];
  return pauses.some(({ number, at, until }) => number > pauseNumber && Date.parse(until) <= Date.parse(at));
};

/** Adds the readings that must outlive the process to the state. The result is equal if nothing is new. */
const withReadings = (before: AgentState, facts: Facts): AgentState => {
  const { voters: known, pause, ...rest } = before;
  const voters = votersToRemember(known, facts);
  const holders = holdersToRemember(before.holders, facts);
  const members = lastKnown(facts.members);
  return {
    ...withNotes(rest, facts.readings),
    ...(pause === undefined || isResumed(before, facts) ? {} : { pause }),
    ...(members === undefined || isRemembered(before.members, members) ? {} : { members }),
    ...(voters === undefined ? {} : { voters }),
    ...(holders === undefined ? {} : { holders }),
  };
};

const limitOf = ({
  config: { host, services },
  isLimited = () => true,
}: EngineOptions): NonNullable<ApplyDeps['limit']> => ({
  slots: new Slots(host.parallelStages ?? defaultParallelStages),
  services: new Set(
    Object.entries(services).flatMap(([name, service]) => (isLimited(service) ? [name] : [])),
  ),
});

const isSwitchingOver = (facts: Facts | undefined): boolean =>
  facts !== undefined &&
  (facts.switchover !== undefined || facts.peers.some(({ status }) => status?.switchover !== undefined));

export const createEngine = (options: EngineOptions): Engine => {
  const { adapters, state, config } = options;
  const { clock, files, units, seenUnits, packages, users, processes } = adapters;
  let planned: Facts | undefined;
  const markEnded = (server: Fenceable, by: FenceMark['by']): void =>
    markFenced(runtimeDirectory, server, { by, cause: isSwitchingOver(planned) ? 'switchover' : 'fence' });
  const executors = makeExecutors({
    ...adapters,
    fence: withStopFence(sqlFence(adapters.sql), adapters, (server) => markEnded(server, 'stop')),
    kill: serverKiller(units, processes, lastReadingBy(adapters), (server) => markEnded(server, 'kill')),
    whileRefusing: refusingBy(libnftables()),
    poolers: options.poolers,
    closeSessions: sessionCloser(adapters.sql, clock),
    cloud: options.ports.cloud,
    store: () => storeOf(options),
    times: config.timing,
    secrets: () => givenSecrets(config, planned),
  });
  const limit = limitOf(options);
  return {
    inspect: (desired, ctx) =>
      inspect(desired, { files, units: seenUnits, packages, users, online: options.online }, ctx),
    plan: (desired, current, facts, grants) => {
      planned = facts;
      const { state: before, at } = facts;
      const { watchedSince } = options;
      const turn = describeTurn(
        facts,
        lastKnown(facts.identity)?.value.instance ?? '',
        config.timing.restartIntervalMs,
      );
      const plan = makePlan({ desired, current, state: before, at, grants, turn, watchedSince });
      return heldByPause(plan, before.pause, at);
    },
    apply: async (plan, ctx, { doing, ...shared } = {}) => {
      const onBoundary = await boundaries(options.env);
      const faults = onBoundary === undefined ? {} : { onBoundary };
      const onStep = (event: StepEvent): void => {
        if (event.phase === 'begun') doing?.(`${event.stage}: ${describeStep(event.step)}`);
        if (event.phase === 'done' && event.step.logged) options.onLogged?.(event.step.because);
        if (event.phase === 'done' && event.step.event) options.onRepaired?.(event.step.event);
      };
      const { onBug } = options;
      const deps = { state, clock, signal: ctx.signal, random: Math.random, limit, onStep, onBug };
      return applyPlan(plan, executors, { ...deps, ...shared, ...faults });
    },
    state: () => state.now(),
    saved: () => state.saved(),
    isUnsaved: () => state.hasFailed(),
    remember: (facts) => state.update((before) => withReadings(before, facts)),
  };
};
