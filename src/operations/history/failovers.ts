/** The report of `agent failovers`: one block for each recovery or epoch, with all that this host knows of it, in order. */

import { counted } from '../../lib/style.ts';
import { type LossVerdict, lossSummary } from '../../protocol/record/verdict.ts';
import { factsOf, showEndpoint } from '../hooks/events/decode.ts';
import { isOfTakeover } from '../hooks/events/veto.ts';
import type { EpochReport, EpochsReport } from './epochs.ts';
import { type ShownEvent, type TimelineEntry, timelineOf, timelineText } from './timeline.ts';

export interface Failover {
  /** Empty for events without one (a graceful takeover's first hook, take-master), and for an epoch without recovery. */
  readonly uid: string;
  readonly cluster: string;
  readonly type: string;
  readonly failed: string;
  readonly successor: string;
  /** The epoch that resulted from it. */
  readonly epoch?: number;
  readonly events: readonly ShownEvent[];
  readonly timeline: readonly TimelineEntry[];
  /** Absent unless a successor was activated. */
  readonly verdict?: LossVerdict;
}

type Facts = ReturnType<typeof factsOf>;

const firstOf = (facts: readonly Facts[], pick: (f: Facts) => string | undefined): string =>
  facts.map(pick).find((v) => v !== undefined && v !== '') ?? '';

/** An event without its recovery's UID belongs to the same server's next recovery within this time, ms. */
const leadMs = 10 * 60_000;
const leads: ReadonlySet<string> = new Set(['detection', 'pre-graceful']);

interface Group {
  readonly uid: string;
  readonly events: readonly ShownEvent[];
}

const groupsOf = (events: readonly ShownEvent[]): readonly Group[] => {
  const byUid = Map.groupBy(events, (event) => factsOf(event).uid ?? `\u0000${event.id}`);
  return [...byUid].map(([key, group]) => ({ uid: key.startsWith('\u0000') ? '' : key, events: group }));
};

const isLead = ({ events }: Group): boolean =>
  events.every(({ phase, veto }) => leads.has(phase) && veto === undefined);
const isTakeover = ({ events }: Group): boolean => events.some(isOfTakeover);
const isVetoed = ({ events }: Group): boolean => events.some(({ veto }) => veto !== undefined);
const startOf = ({ events }: Group): number => Math.min(...events.map(({ at }) => at));
const failedOf = ({ events }: Group): string =>
  firstOf(events.map(factsOf), (facts) => showEndpoint(facts.failed));

/**
 * Joins leading events to the recovery that follows. A detection has its own UID; a takeover's first hook has none. No failure leads to a
 * takeover, and no takeover to a failure's recovery.
 */
const joined = (groups: readonly Group[]): readonly Group[] => {
  const recoveries = groups.filter((group) => !isLead(group));
  const followed = (lead: Group): Group | undefined =>
    recoveries
      .filter((group) => group.uid !== '' && failedOf(group) === failedOf(lead))
      .filter((group) => isTakeover(group) === isTakeover(lead))
      .find((group) => startOf(group) >= startOf(lead) && startOf(group) - startOf(lead) <= leadMs);
  const leading = Map.groupBy(groups.filter(isLead), followed);
  const alone = leading.get(undefined) ?? [];
  return [
    ...alone,
    ...recoveries.map((group) => ({
      uid: group.uid,
      events: [...(leading.get(group) ?? []), group]
        .flatMap(({ events }) => events)
        .toSorted((a, b) => a.at - b.at),
    })),
  ].toSorted((a, b) => startOf(a) - startOf(b));
};

const failoverOf = (group: Group, epoch: EpochReport | undefined): Failover => {
  const { uid, events } = group;
  const isRefused = isTakeover(group) && isVetoed(group);
  const facts = events.map(factsOf);
  const holder = epoch?.address ?? epoch?.holder ?? '';
  return {
    uid: uid === '' ? (epoch?.recoveryUid ?? '') : uid,
    cluster: firstOf(facts, (f) => f.alias ?? f.cluster),
    type: isRefused ? 'vetoed takeover' : firstOf(facts, (f) => f.failureType) || (epoch?.reason ?? ''),
    failed: firstOf(facts, (f) => showEndpoint(f.failed)),
    successor: isRefused ? '' : firstOf(facts, (f) => showEndpoint(f.successor)) || holder,
    ...(epoch === undefined ? {} : { epoch: epoch.epoch }),
    events,
    timeline: timelineOf(events, epoch),
    ...(epoch?.verdict === undefined ? {} : { verdict: epoch.verdict }),
  };
};

/** Pure. Oldest first. An epoch whose hooks ran elsewhere, or never, has a block of its own. */
export const groupFailovers = (
  events: readonly ShownEvent[],
  epochs: readonly EpochReport[] = [],
): readonly Failover[] => {
  const groups = joined(groupsOf(events));
  const epochOf = (uid: string) => epochs.find((e) => uid !== '' && e.recoveryUid === uid);
  const without = epochs.filter((e) => !groups.some((group) => epochOf(group.uid) === e));
  return [
    ...groups.map((group) => failoverOf(group, epochOf(group.uid))),
    ...without.map((epoch) => failoverOf({ uid: '', events: [] }, epoch)),
  ].toSorted((a, b) => (a.timeline[0]?.at ?? 0) - (b.timeline[0]?.at ?? 0));
};

/**
 * The server as "instance (address)", which the command turns into the host's name. An address may be used again by a later
 * instance, so the last one that held it as the primary up to `upTo` is meant.
 */
const serverOf = (endpoint: string, epochs: readonly EpochReport[], upTo: number): string => {
  const address = endpoint.replace(/:\d+$/, '');
  const held = epochs.findLast((one) => one.address === address && one.epoch <= upTo);
  return held === undefined ? endpoint : `${held.holder} (${address})`;
};

const head = (f: Failover, epochs: readonly EpochReport[]): string => {
  const at = f.timeline[0]?.at ?? 0;
  const before =
    f.epoch === undefined ? (epochs.findLast((e) => Date.parse(e.claimedAt) <= at)?.epoch ?? 0) : f.epoch - 1;
  const moved = [serverOf(f.failed, epochs, before), serverOf(f.successor, epochs, f.epoch ?? before)]
    .filter((part) => part !== '')
    .join(' → ');
  const epoch = f.epoch === undefined ? '' : `epoch ${f.epoch}`;
  return [f.uid, f.type || 'unknown', f.cluster, moved, epoch].filter((part) => part !== '').join('  ');
};

const verdictLines = ({ verdict }: Failover): readonly string[] => {
  if (verdict === undefined) return [];
  const { because, saved } = verdict;
  const doubted =
    verdict.onlyIfCancelled === undefined ? 'possibly acknowledged' : 'acknowledged only if cancelled';
  const label = verdict.kind === 'nothing-lost' ? 'never acknowledged' : doubted;
  const file = saved && `  ${label}: ${saved.transactions}; saved on ${saved.instance} in ${saved.file}`;
  return [...(file === undefined ? [] : [file]), `  verdict: ${lossSummary(verdict)}; ${because}`];
};

const block = (failover: Failover, known: EpochsReport | undefined): string => {
  const epoch = known?.epochs.find((e) => e.epoch === failover.epoch);
  const lines = [...timelineText(failover, epoch, known), ...verdictLines(failover)];
  return [head(failover, known?.epochs ?? []), ...lines].join('\n');
};

const problemLines = ({ trouble }: EpochsReport): readonly string[] => [
  ...(trouble === undefined ? [] : [`this host's server: ${trouble.because}`]),
  ...(trouble?.remedy === undefined ? [] : [`  remedy: ${trouble.remedy}`]),
];

const isDetection = ({ epoch, events }: Failover): boolean =>
  epoch === undefined && events.every(({ phase }) => phase === 'detection');

/** Detections, and recoveries without a successor. The newest recovery stays in sight while its server is still the primary. */
const withoutEffect = (all: readonly Failover[], { epochs }: EpochsReport): readonly Failover[] => {
  const primary = epochs.findLast(({ opened }) => opened !== undefined)?.address;
  const newest = all.findLast((one) => !isDetection(one));
  const isOpen = (one: Failover): boolean =>
    one === newest && (primary === undefined || one.failed.replace(/:\d+$/, '') === primary);
  return all.filter(
    (one) => one.successor === '' && !isOpen(one) && one.events.every(({ invalid }) => invalid.length === 0),
  );
};

const foldedLines = (folded: readonly Failover[]): readonly string[] => {
  const last = folded.at(-1);
  if (last === undefined) return [];
  const hooks = counted(folded.flatMap(({ events }) => events).length, 'hook');
  const at = new Date(last.timeline[0]?.at ?? 0).toISOString();
  return [
    `Orchestrator has called ${hooks} that moved no primary, last at ${at} for ${last.type}${last.uid && ` (${last.uid})`}; to list them: agent failovers --hooks`,
  ];
};

/**
 * `known`: the running agent's report of the role record; undefined if no agent runs. Without `allHooks`, those that moved no primary
 * get one line, so that the newest failover comes last.
 */
export const failoversText = (
  failovers: readonly Failover[],
  known?: EpochsReport,
  { allHooks = false } = {},
): string => {
  const folded = allHooks || known === undefined ? [] : withoutEffect(failovers, known);
  const shown = failovers.filter((one) => !folded.includes(one));
  const unread =
    known === undefined ? 'no agent runs here: only the hooks of this host are shown' : known.unread;
  const blocks =
    failovers.length === 0
      ? ['no failover hook was called on this host']
      : [...foldedLines(folded), ...shown.map((failover) => block(failover, known))];
  const problem = known === undefined ? [] : problemLines(known);
  return [
    ...blocks,
    ...(unread === undefined ? [] : [`the record: ${unread}`]),
    ...(problem.length === 0 ? [] : [problem.join('\n')]),
  ].join('\n\n');
};

export const failoversJson = (failovers: readonly Failover[], known?: EpochsReport) => ({
  schema: 'hostkeel/failovers/1' as const,
  failovers,
  ...(known === undefined
    ? {}
    : {
        record: {
          ...(known.unread === undefined ? {} : { unread: known.unread }),
          acknowledged: known.acknowledged,
          ...(known.waiting === undefined ? {} : { waiting: known.waiting }),
          ...(known.trouble === undefined ? {} : { trouble: known.trouble }),
        },
      }),
});
