/** Draws the stages as a tree with a table beside it. Words carry the meaning; colour only repeats it. */
import { showDuration } from '../../lib/quantity.ts';
import { counted, type Style } from '../../lib/style.ts';
import type { ShownStage, StageState, StagesReport } from './stages.ts';

interface Row {
  readonly stage: ShownStage;
  /** The branches and the name. */
  readonly label: string;
  /** The branches that go on below this row. */
  readonly below: string;
}

/** A stage hangs below the last of those that it needs, and its row names the others. */
const rowsOf = (stages: readonly ShownStage[]): readonly Row[] => {
  const parents = new Map(
    stages.map((stage, at) => [stage, stages.slice(0, at).findLast((s) => stage.dependsOn.includes(s.name))]),
  );
  const under = (parent: ShownStage | undefined) => stages.filter((stage) => parents.get(stage) === parent);
  const draw = (stage: ShownStage, branch: string, indent: string): readonly Row[] => {
    const others = stage.dependsOn.filter((name) => name !== parents.get(stage)?.name);
    const also = others.length === 0 ? '' : ` (also after ${others.join(', ')})`;
    const children = under(stage);
    return [
      { stage, label: `${branch}${stage.name}${also}`, below: `${indent}${children.length > 0 ? '│' : ''}` },
      ...children.flatMap((child, at) =>
        at === children.length - 1
          ? draw(child, `${indent}└─ `, `${indent}   `)
          : draw(child, `${indent}├─ `, `${indent}│  `),
      ),
    ];
  };
  return under(undefined).flatMap((root) => draw(root, '', ''));
};

const colourOf = ({ state, required }: ShownStage, style: Style): ((text: string) => string) => {
  if (state === 'completed') return style.good;
  if (state === 'failed' && required) return style.bad;
  return state === 'skipped' || state === 'not run' ? style.dim : style.warn;
};

const oneLine = (text: string): string => text.replaceAll(/\s*\n\s*/g, ' ');

const reasonOf = ({ state, reason, required, failures }: ShownStage): string => {
  const notes = [...(failures > 1 ? [`${failures} attempts`] : []), ...(required ? [] : ['not required'])];
  return `${oneLine(reason)}${state === 'failed' && notes.length > 0 ? ` (${notes.join(', ')})` : ''}`;
};

const states: readonly StageState[] = [
  'failed',
  'interrupted',
  'running',
  'waiting',
  'not run',
  'skipped',
  'completed',
];

const summaryOf = ({ stages, agent }: StagesReport): readonly string[] => {
  const counts = states.flatMap((state) => {
    const count = stages.filter((stage) => stage.state === state).length;
    return count === 0 ? [] : [`${count} ${state}`];
  });
  const all = `${counted(stages.length, 'stage')}: ${counts.join(', ')}.`;
  if (agent === undefined) return [`${all} No agent is running: this is what the last run left.`];
  return [`${all} Kept by ${agent.command ?? 'an agent'} (pid ${agent.pid}).`];
};

export const stagesText = (report: StagesReport, style: Style): string => {
  if (report.stages.length === 0)
    return 'no stage has run on this host: agent plan shows what would, agent once runs it\n';
  const rows = rowsOf(report.stages);
  const labelWidth = Math.max('STAGE'.length, ...rows.map(({ label }) => label.length));
  const stateWidth = Math.max(...report.stages.map(({ state }) => state.length));
  const line = (label: string, state: string, took: string, reason: string, paint = (text: string) => text) =>
    `${label.padEnd(labelWidth)}  ${paint(state)}${' '.repeat(stateWidth - state.length)}  ${took.padStart(6)}  ${reason}`.trimEnd();
  const lines = rows.flatMap(({ stage, label, below }) => {
    const took = stage.durationMs === undefined ? '-' : showDuration(stage.durationMs);
    return [
      line(label, stage.state, took, reasonOf(stage), colourOf(stage, style)),
      ...(stage.remedy === undefined ? [] : [line(below, '', '', `remedy: ${oneLine(stage.remedy)}`)]),
    ];
  });
  return `${[style.strong(line('STAGE', 'STATE', 'TOOK', 'REASON')), ...lines, '', ...summaryOf(report)].join('\n')}\n`;
};
