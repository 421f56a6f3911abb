/** Builds the saved record of a stage's run, including the backoff after a failure. */
import { backoffMs } from '../../lib/backoff.ts';
import type { Exit } from '../../model/errors.ts';
import { withoutNotes } from '../../model/note.ts';
import { settingsStage } from '../../model/plan.ts';
import type { AgentState, Refusals, StageRecord, Trial } from '../../model/state.ts';
import type { Instant } from '../../model/time.ts';
import { validationNote } from '../../model/validation-note.ts';

/** The backoff is short, so that a host recovers soon once the cause is gone. */
const rest = { firstMs: 5_000, capMs: 60_000 } as const;

/** How a stage's run ended. */
export type StageEnd =
  /** `pending`: the changes are not loaded yet. `unproven`: they are, and the next reading will show the result. */
  | { readonly kind: 'completed'; readonly pending?: boolean; readonly unproven?: boolean }
  | { readonly kind: 'skipped'; readonly reason: string }
  | {
      readonly kind: 'waiting';
      /** The trial of a wait for this host's own services. `kept`: unchanged, because the stage was only interrupted. */
      readonly trial?: Trial | 'kept';
      /** Other services that depend on this one do not wait with it. */
      readonly apart?: true;
      readonly reason: string;
      readonly remedy?: string;
      readonly for: readonly string[];
    }
  /** `attempt`: counts for the backoff. A finding (a refusal, something missing) is checked again in each pass. */
  | {
      readonly kind: 'failed';
      readonly reason: string;
      readonly remedy: string;
      readonly exit: Exit;
      readonly attempt: boolean;
      /** The step's target has answered, and refused it. Not for a timeout or an outage, which may pass. */
      readonly refused?: Pick<Refusals, 'step' | 'because'>;
      /** The trial of a start that has overrun the stage's timeout and is still running. */
      readonly trial?: Trial;
    }
  /** Still in backoff: the record stays as it is. */
  | { readonly kind: 'resting'; readonly reason: string };

const none: StageRecord = { result: 'skipped', reason: '', at: 0, failures: 0, changed: [] };

type Kept = Pick<StageRecord, 'changed' | 'awaited' | 'trial'>;

/** What a rollback needs, until the changed files are known to work. */
const keptBy = ({ changed, awaited }: StageRecord): Kept => ({
  changed,
  ...(awaited === undefined ? {} : { awaited }),
});

const trialIn = (trial: Trial | undefined): Kept | object => (trial === undefined ? {} : { trial });

/**
 * Keeps the rollback data while the new files are untested. They are untested until the restart, however often the stage
 * completes. They still are in the pass that restarts, because its readings came from the previous process.
 */
const untried = (
  before: StageRecord,
  { pending, unproven }: Extract<StageEnd, { kind: 'completed' }>,
): Kept => {
  if (before.changed.length === 0) return { changed: [] };
  if (pending === true) return { changed: before.changed, awaited: true };
  return unproven === true ? keptBy(before) : { changed: [] };
};

const refusalsAfter = (
  { attempt, refused }: Extract<StageEnd, { kind: 'failed' }>,
  { refusals }: StageRecord,
  now: Instant,
): Pick<StageRecord, 'refusals'> => {
  if (refused === undefined) return attempt || refusals === undefined ? {} : { refusals };
  const isAgain = refusals?.step === refused.step && refusals.because === refused.because;
  return { refusals: { ...refused, times: isAgain ? refusals.times + 1 : 1, at: now.wall } };
};

const failure = (
  end: Extract<StageEnd, { kind: 'failed' }>,
  before: StageRecord,
  now: Instant,
  random: number,
): StageRecord => {
  const { reason, remedy, exit, attempt } = end;
  const failures = before.failures + (attempt ? 1 : 0);
  const retryAt = attempt ? { retryAt: now.wall + backoffMs(rest, failures, random) } : {};
  const base = {
    result: 'failed',
    reason,
    remedy,
    exit,
    ...keptBy(before),
    ...trialIn(end.trial),
    ...refusalsAfter(end, before, now),
    failures,
  } as const;
  return { ...base, ...retryAt, at: sinceWhen(base, before, now) };
};

/** Keeps the old time if the result and reason are unchanged, so that an unchanged record is not written again. */
const sinceWhen = (
  record: Pick<StageRecord, 'result' | 'reason' | 'failures'>,
  before: StageRecord,
  now: Instant,
): number =>
  record.result === before.result && record.reason === before.reason && record.failures === before.failures
    ? before.at
    : now.wall;

export const nextRecord = (
  end: StageEnd,
  earlier: StageRecord | undefined,
  now: Instant,
  random: number,
): StageRecord => {
  const before = earlier ?? none;
  const kept = { failures: before.failures, ...keptBy(before) };
  const dated = (record: Omit<StageRecord, 'at'>): StageRecord => ({
    ...record,
    at: sinceWhen(record, before, now),
  });
  switch (end.kind) {
    case 'completed':
      return dated({ result: 'completed', reason: 'as wanted', failures: 0, ...untried(before, end) });
    case 'skipped':
      return dated({ result: 'skipped', reason: end.reason, ...kept });
    case 'waiting': {
      // A barrier ends the trial, unless it says otherwise: waiting for other hosts must not count against this one.
      const trial = end.trial === 'kept' ? before.trial : end.trial;
      return dated({ result: 'waiting', reason: end.reason, ...kept, ...trialIn(trial) });
    }
    case 'failed':
      return failure(end, before, now, random);
    case 'resting':
      return before;
  }
};

const isMeant = (name: string, stage: string | undefined): boolean =>
  stage === undefined || stage === name || stage === settingsStage(name);

const withoutValidations = (state: AgentState, stage: string | undefined): AgentState => {
  const meant = Object.keys(state.stages).filter((name) => isMeant(name, stage));
  const validationKeys = new Set(meant.map((name) => validationNote(name).key));
  return withoutNotes(state, (key) => validationKeys.has(key));
};

/**
 * Clears the backoff, for an operator who has fixed the cause. Every stage, or the named one, may act at once, even with rejected files. Refused
 * settings are validated again.
 */
export const withoutBackoff = (state: AgentState, stage?: string): AgentState => ({
  ...withoutValidations(state, stage),
  ...(state.rejected === undefined
    ? {}
    : {
        rejected: Object.fromEntries(
          Object.entries(state.rejected).filter(([name]) => !isMeant(name, stage)),
        ),
      }),
  stages: Object.fromEntries(
    Object.entries(state.stages).map(([name, record]) => {
      if (stage !== undefined && stage !== name) return [name, record];
      const { retryAt: _, refusals: __, ...rested } = record;
      return [name, { ...rested, failures: 0 }];
    }),
  ),
});

/** Ends the backoff of these services' stages now (Unix ms). Their failures still count, and rejected files stay rejected. */
export const dueAt = (state: AgentState, services: readonly string[], now: number): AgentState => ({
  ...state,
  stages: Object.fromEntries(
    Object.entries(state.stages).map(([name, record]) => {
      const rests = services.includes(name.split('/')[0] ?? name) && (record.retryAt ?? 0) > now;
      return [name, rests ? { ...record, retryAt: now } : record];
    }),
  ),
});
