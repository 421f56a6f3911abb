/**
 * Simulates Orchestrator's hook calls for a drill. The environments have the same names and formats as recorded ones, and
 * are parsed by the same code as real ones. Pure.
 */
import type { DrillHook } from '../../model/drill.ts';
import type { Place } from '../../model/switchover.ts';
import type { Instant } from '../../model/time.ts';
import { factsOf, type HookFacts, showEndpoint } from '../hooks/events/decode.ts';
import { makeEvent } from '../hooks/events/event.ts';
import { phaseOf } from '../hooks/events/phases.ts';
import { decideVeto } from '../hooks/events/veto.ts';

export interface DrillFailure {
  readonly failed: Place;
  readonly successor: Place;
  /** All replicas of the failed server. */
  readonly replicas: readonly Place[];
  readonly cluster: string;
  /** Address of the raft leader, on whose host the hooks run. */
  readonly leader: string;
  readonly at: Instant;
  /** Phases that are configured only for a veto. */
  readonly vetoes: readonly string[];
  /** The maintenance declared on this host (the veto file's content); empty if there is none. */
  readonly veto: string;
}

/** The hook phases in order, as recorded for a primary's death. */
const death = ['detection', 'pre', 'post-master', 'post'];

const endpoint = ({ address, port }: Place): string => `${address}:${port}`;

/** Orchestrator gives a detection and its recovery different UIDs. */
const uidOf = (phase: string, { at }: DrillFailure): string =>
  phase === 'detection' ? `${at.wall}000000:d` : `${at.wall}000001:d`;

/** Every phase of a drill names the successor, except `detection` and `pre`. */
const namesSuccessor = (phase: string): boolean => phaseOf(phase)?.needs.includes('SUCCESSOR_HOST') === true;

export const environmentOf = (phase: string, failure: DrillFailure): Record<string, string> => {
  const { failed, successor, replicas, cluster, leader } = failure;
  const chosen = namesSuccessor(phase);
  return {
    ORC_AUTO_INTERMEDIATE_MASTER_RECOVERY: 'true',
    ORC_AUTO_MASTER_RECOVERY: 'true',
    ORC_COMMAND: '',
    ORC_COUNT_REPLICAS: String(replicas.length),
    ORC_FAILED_HOST: failed.address,
    ORC_FAILED_PORT: String(failed.port),
    ORC_FAILURE_CLUSTER: endpoint(failed),
    ORC_FAILURE_CLUSTER_ALIAS: cluster,
    ORC_FAILURE_CLUSTER_DOMAIN: '',
    ORC_FAILURE_DESCRIPTION: '',
    ORC_FAILURE_TYPE: 'DeadMaster',
    ORC_INSTANCE_TYPE: 'master',
    ORC_IS_CO_MASTER: 'false',
    ORC_IS_DOWNTIMED: 'false',
    ORC_IS_MASTER: 'true',
    ORC_IS_SUCCESSFUL: String(chosen),
    ORC_LOST_REPLICAS: '',
    ORC_ORCHESTRATOR_HOST: leader,
    ORC_RECOVERY_UID: uidOf(phase, failure),
    ORC_REPLICA_HOSTS: replicas.map(endpoint).join(','),
    ...(chosen
      ? {
          ORC_SUCCESSOR_ALIAS: '',
          ORC_SUCCESSOR_BINLOG_COORDINATES: '',
          ORC_SUCCESSOR_HOST: successor.address,
          ORC_SUCCESSOR_PORT: String(successor.port),
        }
      : {}),
  };
};

const describeFailure = ({ failureType, failed, successor }: HookFacts): string => {
  const to = successor === undefined ? '' : ` → ${showEndpoint(successor)}`;
  return `${failureType ?? 'failure'} of ${showEndpoint(failed)}${to}`;
};

export interface SimulatedHooks {
  readonly hooks: readonly DrillHook[];
  /** The facts of the last hook that names a successor. They show whom a recovery would name. */
  readonly named: HookFacts | undefined;
}

/** Runs through the hooks in order. After a veto by a declared maintenance, no further hook is called. */
export const simulateHooks = (failure: DrillFailure): SimulatedHooks => {
  const { vetoes, veto, at, leader } = failure;
  const hooks: DrillHook[] = [];
  let named: HookFacts | undefined;
  for (const phase of death) {
    if (phaseOf(phase)?.veto !== 'never' && !vetoes.includes(phase)) continue;
    const event = makeEvent(phase, environmentOf(phase, failure), at.wall, 0);
    const facts = factsOf(event);
    const stopped = decideVeto(event, veto, at.mono);
    hooks.push({
      phase: event.phase,
      says: `on ${leader}: ${describeFailure(facts)}`,
      invalid: event.invalid,
      ...(stopped === undefined ? {} : { veto: stopped }),
    });
    if (stopped !== undefined) return { hooks, named: undefined };
    if (facts.successor !== undefined) named = facts;
  }
  return { hooks, named };
};
