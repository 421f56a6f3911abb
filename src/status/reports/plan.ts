/** What would change and why: `agent plan`. */

import { describeStep } from '../../engine/plan/describe.ts';
import { counted, indented, type Style } from '../../lib/style.ts';
import { isEmpty, type Plan, type PlannedStage, type Skip, type Stop } from '../../model/plan.ts';

export interface PlanReport {
  readonly schema: 'hostkeel/plan/1';
  /** Nothing to do, nothing waited for, nothing pending. */
  readonly empty: boolean;
  readonly stages: readonly {
    readonly name: string;
    readonly service: string;
    readonly dependsOn: readonly string[];
    readonly required: boolean;
    /** Why the stage does not run at all; absent when it does. */
    readonly skip?: string;
    readonly steps: readonly {
      readonly id: string;
      readonly kind: string;
      readonly action: string;
      readonly because: string;
    }[];
    readonly skips: readonly Skip[];
    readonly pending: readonly Skip[];
    readonly stop?: Stop;
    readonly diffs: readonly { readonly path: string; readonly diff: string }[];
  }[];
}

type StageReport = PlanReport['stages'][number];

const stageReport = (stage: PlannedStage): StageReport => ({
  name: stage.name,
  service: stage.service,
  dependsOn: stage.dependsOn,
  required: stage.required,
  ...(stage.skip === undefined ? {} : { skip: stage.skip }),
  steps: stage.steps.map((s) => ({ id: s.id, kind: s.kind, action: describeStep(s), because: s.because })),
  skips: stage.skips,
  pending: stage.pending,
  ...(stage.stop === undefined ? {} : { stop: stage.stop }),
  diffs: stage.diffs,
});

/** Shows file contents only in redacted diffs, and secrets only by name. */
export const planReport = (plan: Plan): PlanReport => ({
  schema: 'hostkeel/plan/1',
  empty: isEmpty(plan) && !plan.stages.some(({ deferred }) => deferred),
  stages: plan.stages.map(stageReport),
});

const stopLines = (stop: Stop, style: Style): readonly string[] => {
  switch (stop.kind) {
    case 'wait': {
      const whom = stop.for.length === 0 ? '' : ` for ${stop.for.join(', ')}`;
      return [`${style.warn('wait')} until ${stop.until}${whom}`, `    because ${stop.because}`];
    }
    case 'refuse':
      return [`${style.bad('refused')}: ${stop.because}`, `    remedy: ${stop.remedy}`];
    case 'backoff':
      return [`${style.warn('not before')} ${new Date(stop.until).toISOString()}: ${stop.because}`];
  }
};

const diffLine = (line: string, style: Style): string => {
  if (line.startsWith('+')) return style.good(line);
  if (line.startsWith('-')) return style.bad(line);
  return line.startsWith('@@') ? style.dim(line) : line;
};

const diffText = (diff: string, style: Style): string =>
  indented(
    diff
      .split('\n')
      .map((line) => diffLine(line, style))
      .join('\n'),
    4,
  );

const stageLines = (stage: StageReport, style: Style): readonly string[] => {
  const optional = stage.required ? '' : ' (not required)';
  const title = `${style.strong(stage.name)}${optional}: `;
  if (stage.skip !== undefined) return [`${title}skipped: ${stage.skip}`];
  const silent = stage.steps.length === 0 && stage.stop === undefined && stage.pending.length === 0;
  if (silent) return [`${title}nothing to do`];
  return [
    title + counted(stage.steps.length, 'step'),
    ...stage.steps.flatMap((s) => [`  ${s.action}`, `    because ${s.because}`]),
    ...stage.diffs.map(({ diff }) => diffText(diff, style)),
    ...stage.skips.map((s) => `  ${style.dim(`skip ${s.subject}: ${s.because}`)}`),
    ...stage.pending.map((p) => `  ${style.warn('pending')} ${p.subject}: ${p.because}`),
    ...(stage.stop === undefined ? [] : stopLines(stage.stop, style).map((line) => `  ${line}`)),
  ];
};

/** One line when there is nothing to do. */
export const planText = (report: PlanReport, style: Style): string =>
  report.empty
    ? 'nothing to do: this host is as it should be\n'
    : `${report.stages.flatMap((s) => stageLines(s, style)).join('\n')}\n`;
