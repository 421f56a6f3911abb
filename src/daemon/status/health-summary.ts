/**
 * Builds the health summary that peers show in their overview. It has only names, because every local user can
 * read it. The reasons are kept apart.
 */

import type { Snapshot, StatusBoard } from '../../engine/cycle/snapshot.ts';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { Clock } from '../../host/clock/port.ts';
import type { Units } from '../../host/units/port.ts';
import { forecastWarnings } from '../../model/forecast.ts';
import type { LeaseView } from '../../model/lease.ts';
import type { HealthSummary, Reasons } from '../../model/peer.ts';
import { type StageResult, scheduledRestarts, waitingStages } from '../../model/plan.ts';
import type { Instant } from '../../model/time.ts';
import type { Verdict } from '../../model/verdict.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import type { RunningAgent } from '../agent.ts';

export interface AboutInput {
  readonly hostname: string;
  readonly board: Pick<StatusBoard, 'isFailing' | 'refused'> &
    Partial<Pick<StatusBoard, 'unfenced'>> & {
      readonly latest: Pick<Snapshot, 'at' | 'durationMs' | 'outcome' | 'verdicts'> | undefined;
    };
  readonly now: Instant;
  readonly lease: LeaseView | undefined;
  readonly switchesTo: string | undefined;
  readonly oldImage?: string | undefined;
}

/** The failed and waiting stages to report. A waiting optional stage is included only if it is what blocks a required one. */
const stagesOf = (stages: readonly StageResult[]): HealthSummary['stages'] => {
  const isHeld = stages.some(({ required, result }) => required && result === 'waiting');
  const causes = waitingStages(stages);
  const required = causes.filter((stage) => stage.required);
  return [
    ...stages.filter(({ result }) => result === 'failed').map(({ name, result }) => ({ name, result })),
    ...(isHeld && required.length === 0 ? causes : required)
      .filter(({ inGrace }) => !inGrace)
      .map(({ name, result, waitingFor }) => ({
        name,
        result,
        waitsFor: waitingFor.join(', '),
      })),
  ];
};

const maxPublishedParts = 5;

export const aboutOf = ({ hostname, board, now, lease, switchesTo, oldImage }: AboutInput): HealthSummary => {
  const { latest } = board;
  const pending = (latest?.outcome.stages ?? [])
    .flatMap((stage) => stage.pending.map(({ subject }) => subject))
    .filter((subject) => /^[\w-]+\.service$/.test(subject));
  const scheduled = scheduledRestarts(latest?.outcome.stages ?? []);
  return {
    hostname,
    ...(latest && { checkedMs: Math.max(0, Math.round(now.mono - latest.at.mono - latest.durationMs)) }),
    checks: (latest?.verdicts ?? [])
      .filter(({ outcome }) => outcome !== 'pass')
      .map(({ service, check, level, outcome, delay, parts }) => ({
        service,
        check,
        level,
        outcome,
        ...(delay && { delay }),
        ...(parts && { parts: parts.slice(0, maxPublishedParts) }),
      })),
    ...(pending.length === 0 ? {} : { pending }),
    ...(scheduled.length === 0 ? {} : { scheduled }),
    stages: stagesOf(latest?.outcome.stages ?? []),
    ...(board.isFailing ? { failing: true } : {}),
    ...(board.unfenced === undefined ? {} : { unfenced: true }),
    ...(board.refused === undefined ? {} : { refused: true }),
    ...(lease === undefined || lease.kind === 'none'
      ? {}
      : { lease: lease.kind === 'held' ? 'held' : 'lost' }),
    ...(lease?.gateFault === undefined ? {} : { gateFault: lease.gateFault }),
    ...(switchesTo === undefined ? {} : { switchesTo }),
    ...(oldImage === undefined ? {} : { oldImage }),
  };
};

/** How many reasons of stages, and of checks, are sent, and how many characters of each text. */
const maxReasons = 20;
const maxReasonLength = 2_000;

const cut = (text: string): string =>
  text.length > maxReasonLength ? `${text.slice(0, maxReasonLength)}…` : text;

/** Half a command must not be typed. */
const whole = (remedy: string | undefined) =>
  remedy !== undefined && remedy.length <= maxReasonLength && { remedy };

export const reasonsOf = ({
  latest,
  failure,
  unfenced,
  refused,
}: AboutInput['board'] & Partial<Pick<StatusBoard, 'failure'>>): Reasons => {
  const stages = latest?.outcome.stages ?? [];
  const forecasts = (latest?.verdicts ?? [])
    .flatMap(forecastWarnings)
    .slice(0, maxReasons)
    .map(({ because, remedy }) => ({ because: cut(because), ...whole(remedy) }));
  return {
    stages: stagesOf(stages)
      .slice(0, maxReasons)
      .flatMap(({ name }) => stages.find((stage) => stage.name === name) ?? [])
      .map(({ name, reason, remedy }) => ({
        name,
        reason: cut(reason),
        ...whole(remedy),
      })),
    verdicts: (latest?.verdicts ?? [])
      .filter(({ outcome }) => outcome === 'fail' || outcome === 'degraded')
      .slice(0, maxReasons)
      .map(({ service, check, outcome, found, because, remedy }) => ({
        service,
        check,
        outcome,
        found: cut(found),
        because: cut(because),
        ...whole(remedy),
      })),
    ...(forecasts.length > 0 && { forecasts }),
    ...(failure !== undefined && { failure: cut(failure) }),
    ...(unfenced !== undefined && { unfenced: cut(unfenced) }),
    ...(refused !== undefined && { refused: cut(refused) }),
  };
};

/** Timeout, ms; the same as for the probe of the database server. */
const askMs = 500;
/** How long a result is reported, ms. After that, the cycle that the status request started takes over. */
const validMs = 2_000;

export interface ArbiterProbeDeps {
  readonly clock: Pick<Clock, 'now'>;
  readonly agent: Pick<RunningAgent, 'assembled'> & Partial<Pick<RunningAgent, 'facts'>>;
  readonly service: ServicePorts;
}

/** Checks at each status request whether this host's arbiter listens. It can exit between two cycles, and failover depends on it. */
export class ArbiterProbe {
  readonly #deps: ArbiterProbeDeps;
  #found: { readonly mono: number; readonly down: readonly string[] } | undefined;

  constructor(deps: ArbiterProbeDeps) {
    this.#deps = deps;
  }

  /** Probes the arbiter. Never rejects: without an answer, the checks of the last cycle apply. */
  async read(): Promise<void> {
    const { agent, service, clock } = this.#deps;
    const limits = { signal: new AbortController().signal, deadlineMs: askMs };
    const wanted = (agent.assembled?.services ?? []).filter(
      ({ name }) => !serviceReport.own(agent.facts, name).spare,
    );
    const down = await Promise.all(
      wanted.map(async ({ name, isDown }) =>
        (await isDown?.(service, limits)?.catch(() => false)) === true ? [name] : [],
      ),
    );
    this.#found = { mono: clock.now().mono, down: down.flat() };
  }

  /** Marks the check `process` as failed for each service that was just found down. */
  amend(about: HealthSummary): HealthSummary {
    const found = this.#found;
    if (found === undefined || this.#deps.clock.now().mono - found.mono > validMs) return about;
    const others = about.checks.filter(
      ({ service, check }) => check !== 'process' || !found.down.includes(service),
    );
    const failed = found.down.map(
      (service) => ({ service, check: 'process', level: 'process', outcome: 'fail' }) as const,
    );
    return { ...about, checks: [...failed, ...others] };
  }
}

/** Checks at each status request whether the processes that passed the last checks still run. One may have restarted since. */
export class RestartProbe {
  readonly #units: Pick<Units, 'states'>;
  readonly #verdicts: () => readonly Verdict[];
  /** The verdicts whose process has exited. The set is weak, so they are dropped with their cycle. */
  readonly #outdated = new WeakSet<Verdict>();

  constructor(units: Pick<Units, 'states'>, verdicts: () => readonly Verdict[]) {
    this.#units = units;
    this.#verdicts = verdicts;
  }

  /** Reads the units. Never rejects: without an answer, the checks of the last cycle apply. */
  async read(): Promise<void> {
    const passed = this.#verdicts().filter(({ outcome }) => outcome === 'pass');
    const names = passed.flatMap(({ start }) => start?.unit ?? []);
    if (names.length === 0) return;
    const limits = { signal: AbortSignal.timeout(askMs), deadlineMs: askMs };
    const states = await this.#units.states(names, limits).catch(() => []);
    for (const verdict of passed) {
      const now = states.find(({ name }) => name === verdict.start?.unit);
      if (now !== undefined && (now.active !== 'active' || now.invocation !== verdict.start?.invocation))
        this.#outdated.add(verdict);
    }
  }

  amend(about: HealthSummary): HealthSummary {
    const ended = this.#verdicts().flatMap((verdict) =>
      this.#outdated.has(verdict) ? [verdict.service] : [],
    );
    return ended.length === 0 ? about : { ...about, ended };
  }
}
