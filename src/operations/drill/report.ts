/** The report of `agent drill`, a simulated failover, as text and as JSON. Pure. */

import { columns } from '../../lib/columns.ts';
import type {
  Drill,
  DrillAction,
  DrillCase,
  DrillDecision,
  DrillFence,
  DrillHost,
  DrillServer,
} from '../../model/drill.ts';
import type { Objection } from '../../model/switchover.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';

export interface DrillReport {
  readonly schema: 'hostkeel/drill/1';
  /** `one-writer`: ends with one primary, whichever successor Orchestrator names. `blocked`: does not. `refused`: nothing to drill. */
  readonly outcome: 'one-writer' | 'blocked' | 'unknown' | 'refused';
  /** Why the outcome is unknown, or why there is nothing to simulate. */
  readonly reasons: readonly Objection[];
  readonly drill?: Drill;
  /** Only for a live drill. */
  readonly server?: DrillServer;
}

/** Whether there is exactly one primary in the end, whichever successor the arbiter names. */
const endsWell = ({ blocks, cases }: Drill): boolean =>
  blocks.length === 0 && cases.length > 0 && cases.every(({ ends }) => ends);

export const drillReport = (decision: DrillDecision): DrillReport => {
  const schema = 'hostkeel/drill/1';
  if (decision.kind === 'refuse') return { schema, outcome: 'refused', reasons: decision.reasons };
  if (decision.kind === 'unknown') {
    const { because, remedy } = decision;
    return { schema, outcome: 'unknown', reasons: [{ because, remedy }] };
  }
  return { schema, outcome: endsWell(decision) ? 'one-writer' : 'blocked', reasons: [], drill: decision };
};

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

const fenceReasons: { readonly [how in DrillFence['previousClosed']]: string } = {
  none: 'no server was the primary before',
  ack: "the old primary's agent reports it fenced",
  gone: "the old primary's machine is terminated",
  lease: "until the old primary's lease has expired and it has fenced itself",
};

const fenceText = ({ waitMs, previousClosed, unproved }: DrillFence): string => {
  const whom = unproved.length === 0 ? '' : `; nothing proves that ${unproved.join(', ')} is fenced`;
  return `fence wait: ${seconds(waitMs)}, ${fenceReasons[previousClosed]}${whom}`;
};

const parts: { readonly [part in DrillHost['part']]: string } = {
  acts: '',
  lost: 'lost',
  silent: 'its agent does not answer now: it takes no part',
};

const hostText = (host: DrillHost): readonly string[] => [
  `${nameOfVoter(host)}${host.part === 'acts' ? '' : `: ${parts[host.part]}`}`,
  ...columns(
    host.steps.map(({ afterMs, says }) => [`+${seconds(afterMs)}`, says]),
    2,
  ),
];

const actionText = ({ name: of, argv, user }: DrillAction): string =>
  `action ${of}: ${argv.join(' ')}${user === undefined ? '' : ` (as ${user})`}`;

const objectionText = ({ because, remedy }: Objection): readonly string[] => [because, `  remedy: ${remedy}`];

const indent = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);

const effectText = ({ tags, actions }: DrillCase): readonly string[] => [
  ...tags.map(({ instance, value }) => `tag hostkeel:role of ${instance}: ${value}`),
  ...actions.map(actionText),
];

const endText = ({ ends, writer, epoch }: DrillCase): string =>
  ends && writer !== undefined
    ? `in the end ${nameOfVoter(writer)} is the only primary, in epoch ${epoch}`
    : 'in the end there may be no primary';

const caseText = (one: DrillCase): readonly string[] => {
  const { successor, hooks, fence, hosts, blocks } = one;
  const named = hooks.length === 0 ? 'the agents choose' : 'Orchestrator names';
  const title = successor === undefined ? 'the primary stays:' : `when ${named} ${nameOfVoter(successor)}:`;
  const hookLines = columns(
    hooks.map(({ phase, says, invalid, veto }) => [
      `hook ${phase}`,
      [says, ...invalid, ...(veto === undefined ? [] : [`stopped: ${veto}`])].join('; '),
    ]),
  );
  return [
    title,
    ...indent([
      ...hookLines,
      ...hosts.flatMap(hostText),
      ...(fence === undefined ? [] : [fenceText(fence)]),
      ...effectText(one),
      ...blocks.flatMap(objectionText),
      endText(one),
    ]),
  ];
};

const section = (title: string, list: readonly Objection[]): readonly string[] =>
  list.length === 0 ? [] : [title, ...indent(list.flatMap(objectionText))];

export const drillText = ({ outcome, reasons, drill }: DrillReport): string => {
  if (drill === undefined)
    return section(
      outcome === 'refused' ? 'nothing can be simulated here:' : 'the outcome cannot be predicted now:',
      reasons,
    ).join('\n');
  const { what, of, writer, epoch, cases, blocks, concerns, lossless } = drill;
  const subject =
    of.instance === writer.instance ? `${nameOfVoter(of)}, the primary of epoch ${epoch}` : nameOfVoter(of);
  const mayLose = what === 'loss' && of.instance === writer.instance && !lossless;
  const loss = mayLose ? `, but commits could be lost: epoch ${epoch} is not lossless` : '';
  return [
    `simulated, nothing was changed: ${what === 'loss' ? 'the loss of' : 'a takeover from'} ${subject}`,
    ...cases.flatMap(caseText),
    ...section('blocked now:', blocks),
    ...section('also:', concerns),
    outcome === 'one-writer'
      ? `the drill ends with one primary${loss}`
      : 'the drill does not end with one primary',
  ].join('\n');
};
