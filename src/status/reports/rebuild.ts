/**
 * The report of `agent rebuild`, as text and as JSON: what would be lost, where the old data goes, which host supplies the
 * new data, and the progress. Pure.
 */

import { showDuration, showSize } from '../../lib/quantity.ts';
import type { RebuildDecision, RebuildPlan, RebuildStep } from '../../model/rebuild.ts';
import type { Voter } from '../../model/roles.ts';
import type { Objection } from '../../model/switchover.ts';
import { objectionText } from '../../operations/switchover/report.ts';
import { hasRoom, keepsData, newBytes, noRoom, type RebuildRoom } from './rebuild-room.ts';

export interface RebuildReport {
  readonly schema: 'hostkeel/rebuild/1';
  /** `going`: started earlier, maybe by an agent that has since exited. `forget`: about data kept by earlier rebuilds. */
  readonly decision: RebuildDecision['kind'] | 'going' | 'forget';
  readonly reasons: readonly Objection[];
  /** The data directory itself is why it is refused: it has no room, or cannot be replaced. */
  readonly unfit?: true;
  /** The primary. */
  readonly writer?: Voter;
  /** The host that supplies a copy; absent if the primary's binary logs hold everything. */
  readonly from?: Voter;
  readonly datadir?: string;
  /** Transactions that the primary lacks; absent if that is unknown. */
  readonly errant?: readonly string[];
  /** When they were first seen. */
  readonly since?: string;
  readonly dataBytes?: number;
  readonly freeBytes?: number;
  /** The old data stays on this host. */
  readonly keeps?: boolean;
  readonly sentences: readonly string[];
  /** Directories with old data from rebuilds. */
  readonly kept: readonly string[];
  /** For `forget`: the kept directories are being removed. */
  readonly forgets?: boolean;
  /** Absent until a rebuild has started. */
  readonly begun?: {
    readonly steps: readonly RebuildStep[];
    /**
     * `dropped`: the rebuild has since been refused, and the server still has its old data. See `reasons`. `failed`: the new
     * server's applier has stopped at an error before it had caught up.
     */
    readonly result?: 'done' | 'dropped' | 'failed';
    /** ms since it started. */
    readonly elapsedMs: number;
    /** What the server is waiting for. */
    readonly waiting?: string;
  };
}

export interface RebuildShown extends Pick<RebuildReport, 'kept' | 'begun' | 'forgets'> {
  readonly room?: RebuildRoom;
}

const nameOf = ({ instance, address }: Voter): string => `${instance} (${address})`;

const lossOf = ({ errant, differs, since, writer, show, datadir }: RebuildPlan): string => {
  if (errant === undefined)
    return `whether this server has transactions that ${nameOf(writer)} lacks is unknown: one of the two does not answer`;
  if (errant.length === 0 && differs)
    return `the rows in which this server differs from ${nameOf(writer)} are replaced, and those that only it has are removed: save what you need of them first`;
  if (errant.length === 0) return `nothing is lost: ${nameOf(writer)} has every transaction of this server`;
  const seen = since === undefined ? '' : `, seen since ${new Date(since).toISOString()}`;
  const hint = show === undefined ? '' : `; look at them first: ${show} ${datadir}/binlog.*[0-9]`;
  return `${nameOf(writer)} lacks, and will not get: ${errant.join(', ')}${seen}${hint}`;
};

const roomOf = (plan: RebuildPlan, room: RebuildRoom): string => {
  const { datadir } = plan;
  const old = `the old data${room.dataBytes === undefined ? '' : ` (${showSize(room.dataBytes)})`}`;
  if (keepsData(plan, room))
    return `${old} is kept in ${plan.keptIn ?? `${datadir}/lost+found`}, with its logs, until agent rebuild --forget removes it`;
  if (plan.mends) return `${old} is permanently overwritten`;
  return `${old} is permanently deleted before the new data arrives`;
};

/** Bytes per second of a fair network and disk. Assumed if no rate is configured. */
const usualRate = 100 * 1024 ** 2;

const sourceOf = (plan: RebuildPlan, room: RebuildRoom): string => {
  const { from, writer, bytesPerSecond = usualRate } = plan;
  if (from === undefined) return `it fetches everything from the binary logs of ${nameOf(writer)}`;
  if (plan.mends && !keepsData(plan, room))
    return `it fetches what differs from the repository, or else gets a copy from ${nameOf(from)}`;
  const ms = Math.max(1, Math.round((plan.comingBytes ?? newBytes(plan, room)) / bytesPerSecond)) * 1_000;
  const why = plan.copy === undefined ? '' : ', since the binary logs could lead to the same fault';
  return `it gets a copy from ${nameOf(from)}${why}: at ${showSize(bytesPerSecond)}/s about ${showDuration(ms)}`;
};

const commitsOf = ({ acknowledging, writer }: RebuildPlan): readonly string[] => {
  if (acknowledging === undefined || acknowledging.others.length > acknowledging.needed) return [];
  const { others, needed } = acknowledging;
  return others.length < needed
    ? [`too few replicas acknowledge: commits on ${nameOf(writer)} wait until this server has caught up`]
    : [
        `meanwhile every commit waits for ${others.map(nameOf).join(' and ')}: leave replication running there`,
      ];
};

const emptiedOf = ({ emptied }: RebuildPlan): readonly string[] =>
  emptied === undefined
    ? []
    : [
        `the copy has no rows of MEMORY tables (${emptied.join(', ')}), so replication can stop again: convert them on the primary first, as agent check mysql says there`,
      ];

const sentencesOf = (plan: RebuildPlan, room: RebuildRoom): readonly string[] => [
  'the server is stopped: its clients have to go elsewhere until it replicates again',
  lossOf(plan),
  roomOf(plan, room),
  `${sourceOf(plan, room)}, and replicates from ${nameOf(plan.writer)}`,
  ...emptiedOf(plan),
  ...commitsOf(plan),
];

const aboutPlan = (plan: RebuildPlan, room: RebuildRoom) => {
  const { writer, from, datadir, errant, since, freeBytes } = plan;
  return {
    writer,
    ...(from === undefined ? {} : { from }),
    datadir,
    ...(errant === undefined ? {} : { errant }),
    ...(since === undefined ? {} : { since: new Date(since).toISOString() }),
    ...(room.dataBytes === undefined ? {} : { dataBytes: room.dataBytes }),
    freeBytes,
    keeps: keepsData(plan, room),
    sentences: sentencesOf(plan, room),
  };
};

/** Without a `decision`, the report is about a rebuild that started earlier, or about kept data. */
export const rebuildReport = (
  decision: RebuildDecision | undefined,
  { kept, begun, forgets, room = { discards: false } }: RebuildShown,
): RebuildReport => {
  const schema = 'hostkeel/rebuild/1';
  const more = { kept, ...(begun === undefined ? {} : { begun }) };
  const common = { schema, reasons: [], sentences: [], ...more } as const;
  if (decision === undefined)
    return forgets === undefined
      ? { ...common, decision: 'going' }
      : { ...common, decision: 'forget', forgets };
  switch (decision.kind) {
    case 'refuse':
      return { ...common, decision: 'refuse', reasons: decision.reasons };
    case 'unknown': {
      const { because, remedy } = decision;
      return { ...common, decision: 'unknown', reasons: [{ because, remedy }] };
    }
    case 'well':
      return { ...common, decision: 'well', writer: decision.plan.writer };
    case 'plan': {
      const about = { ...common, ...aboutPlan(decision, room) };
      return begun === undefined && !hasRoom(decision, room)
        ? { ...about, decision: 'refuse', reasons: noRoom(decision, room), unfit: true }
        : { ...about, decision: 'plan' };
    }
  }
};

/** What each step means. */
export const rebuildStepText = (step: RebuildStep, { writer }: RebuildReport): string =>
  ({
    aside: 'the old data is out of the way',
    filled: 'the new server has its data',
    follows: `it replicates from ${writer === undefined ? 'the primary' : nameOf(writer)}`,
  })[step];

const keptText = (kept: readonly string[]): readonly string[] =>
  kept.length === 0 ? [] : [`kept from earlier: ${kept.join(', ')}; agent rebuild --forget removes it`];

const forgetText = ({ kept, forgets }: RebuildReport): string => {
  if (kept.length === 0) return 'no data was kept on this host';
  const title = forgets ? 'this data is removed now:' : 'this data would be removed for good:';
  return [title, ...kept.map((path) => `  ${path}`)].join('\n');
};

/** The progress, for a call that only asks and starts nothing. */
export const goingText = (report: RebuildReport): string => {
  const { steps = [], waiting } = report.begun ?? {};
  const words = steps.map((step) => `  ${rebuildStepText(step, report)}`);
  const waits = waiting === undefined ? [] : [`  ${waitingText(waiting)}`];
  return [titles.going, ...words, ...waits].join('\n');
};

const titles: { readonly [kind in RebuildReport['decision']]: string } = {
  plan: 'this server would be rebuilt with the data of the cluster:',
  going: 'this server is being rebuilt',
  well: '',
  refuse: 'no rebuild now:',
  unknown: 'whether a rebuild is safe cannot be determined now:',
  forget: '',
};

export const rebuildText = (report: RebuildReport): string => {
  const { decision, reasons, writer, sentences, kept } = report;
  if (decision === 'forget') return forgetText(report);
  if (decision === 'well') {
    const follows = `this server replicates from ${writer === undefined ? 'the primary' : nameOf(writer)} and has no errant transactions: there is no need to rebuild it (--anyway does it)`;
    return [follows, ...keptText(kept)].join('\n');
  }
  const lines = decision === 'refuse' ? [] : sentences.map((sentence, i) => `  ${i + 1}. ${sentence}`);
  const first =
    report.begun === undefined || decision !== 'plan' ? titles[decision] : 'rebuilding this server:';
  return [first, ...reasons.map(objectionText), ...lines, ...keptText(kept)].join('\n');
};

/** A waiting stage's reason is a sentence without its subject ("waits …"). A failed stage's reason is not. */
export const waitingText = (reason: string): string =>
  reason.startsWith('waits ') ? `it ${reason}` : `it waits: ${reason}`;
