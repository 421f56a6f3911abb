/**
 * Builds the timeline of one failover, from its first sign to its last effect. The times come from several hosts' clocks.
 */

import { showDuration } from '../../lib/quantity.ts';
import { isSwitchover } from '../../protocol/record/epochs.ts';
import { factsOf, showEndpoint } from '../hooks/events/decode.ts';
import type { JournaledEvent } from '../hooks/events/event.ts';
import { isOfTakeover, vetoRemark } from '../hooks/events/veto.ts';
import type { EpochReport, EpochsReport } from './epochs.ts';

/** What is shown of an event; the journal has more. */
export type ShownEvent = Omit<JournaledEvent, 'v' | 'pid'>;

export interface TimelineEntry {
  /** Unix time, ms. */
  readonly at: number;
  /** ms since the failover's first sign. */
  readonly afterMs: number;
  /** `lost`, `hook …`, `claimed`, `fence wait`, `opened`, or the name of an effect. */
  readonly what: string;
  readonly detail: string;
}

type Entry = Omit<TimelineEntry, 'afterMs'>;

const hookEntry = (event: ShownEvent): Entry => {
  const { failureType, failed, successor } = factsOf(event);
  const of =
    failed === undefined
      ? ''
      : `${isOfTakeover(event) ? 'takeover' : (failureType ?? 'failure')} of ${showEndpoint(failed)}`;
  const to = successor === undefined ? '' : ` → ${showEndpoint(successor)}`;
  const veto = vetoRemark(event);
  const bad = event.invalid.length === 0 ? '' : `; invalid: ${event.invalid.join('; ')}`;
  return { at: event.at, what: `hook ${event.phase}`, detail: `${of}${to}${veto}${bad}`.replace(/^; /, '') };
};

const fenceReasons: { readonly [how: string]: string } = {
  none: 'there was no previous primary',
  ack: "the previous primary's agent reports it fenced",
  gone: 'the previous primary is fenced: its instance is gone',
  lease: 'the previous primary is fenced: its lease has expired',
};

const nameOf = ({ holder, address }: EpochReport): string =>
  address === undefined ? holder : `${holder} (${address})`;

/** A recovery's UID begins with its start as Unix time in ns [R]. The UID is in the role record, so every host has it. */
const startOf = ({ recoveryUid }: EpochReport): number =>
  Math.floor(Number(/^(\d{19}):/.exec(recoveryUid ?? '')?.[1]) / 1e6);

/** When Orchestrator saw the primary dead. The hook that reports this ran before the recovery, on one host only. */
const lostEntry = (events: readonly ShownEvent[], epoch: EpochReport): readonly Entry[] => {
  if (epoch.lostAt !== undefined)
    return [{ at: Date.parse(epoch.lostAt), what: 'lost', detail: 'the agents have no writable primary' }];
  if (epoch.recoveryUid === null || isSwitchover(epoch)) return [];
  // Only `Dead…` counts. Earlier detections (unreachable, no replicas) may be transient.
  const seen = events.findLast((e) => e.phase === 'detection' && factsOf(e).failureType?.startsWith('Dead'));
  const at = seen?.at ?? startOf(epoch);
  return [{ at, what: 'lost', detail: `Orchestrator sees the primary dead: ${epoch.reason}` }];
};

const effectEntry = ({ name, at, result, detail, by }: EpochReport['effects'][number]): Entry => {
  const resultText = detail === undefined ? result : `${result}: ${detail}`;
  // This effect is recorded once the server is seen writable with a valid lease.
  const text = name === 'open' && result === 'done' ? '/primary is 200' : resultText;
  return { at, what: name, detail: by === undefined ? text : `${text} (${by})` };
};

const majority = 'acknowledged by a majority';

/** The fence wait starts at the acknowledgement that completes the majority. */
const fenceEntry = ({ opened, effects }: EpochReport): readonly Entry[] => {
  const from = effects.find(({ name }) => name === majority);
  if (from === undefined || opened?.previousClosed !== 'lease') return [];
  const detail = 'the previous primary is not known to be fenced, so its lease must expire first';
  return [{ at: from.at, what: 'fence wait', detail }];
};

const epochEntries = (epoch: EpochReport): readonly Entry[] => {
  const { opened, effects } = epoch;
  const claimed = {
    at: Date.parse(epoch.claimedAt),
    what: 'claimed',
    detail: `epoch ${epoch.epoch} by ${nameOf(epoch)}: ${epoch.reason}`,
  };
  const open = opened && {
    at: Date.parse(opened.at),
    what: 'opened',
    detail: `epoch ${epoch.epoch} may write: ${fenceReasons[opened.previousClosed] ?? opened.previousClosed}`,
  };
  // One pass may see the majority and activate the epoch, and a later one dates that by another clock. Entries of one instant
  // keep this order.
  const dated = effects.map((one) =>
    one.name === majority && open ? { ...one, at: Math.min(one.at, open.at) } : one,
  );
  const fence = fenceEntry({ ...epoch, effects: dated });
  return [claimed, ...dated.map(effectEntry), ...fence, ...(open === undefined ? [] : [open])];
};

/** Pure. Includes as much of the failover as this host knows. */
export const timelineOf = (
  events: readonly ShownEvent[],
  epoch: EpochReport | undefined,
): readonly TimelineEntry[] => {
  const ofEpoch = epoch === undefined ? [] : [...lostEntry(events, epoch), ...epochEntries(epoch)];
  const entries = [...ofEpoch, ...events.map(hookEntry)]
    .filter((entry) => Number.isFinite(entry.at))
    .toSorted((a, b) => a.at - b.at);
  const first = entries[0]?.at ?? 0;
  return entries.map((entry) => ({ ...entry, afterMs: entry.at - first }));
};

/** Shows tenths of a second, because that is how much failovers differ. */
const showAfter = (ms: number): string => (ms < 60_000 ? `${(ms / 1000).toFixed(1)}s` : showDuration(ms));

/** The stored names of these steps are values that programs read. */
const wordsFor: { readonly [what: string]: string } = {
  lost: 'primary lost',
  acknowledged: 'claim acknowledged',
  [majority]: 'claim acknowledged by a majority',
  opened: 'activated',
  open: 'writable',
};

const stepText = ({ what, detail }: TimelineEntry): string => {
  const step =
    wordsFor[what] ?? what.replace(/^acknowledge (.+)/, 'recovery $1 acknowledged in Orchestrator');
  // Such a step is its own result.
  if (what.startsWith('acknowledge') && /^done( \(.*\))?$/.test(detail))
    return step + detail.slice('done'.length);
  return detail === '' ? step : `${step}: ${detail}`;
};

const line = (entry: TimelineEntry): string =>
  `  ${new Date(entry.at).toISOString()}  ${`+${showAfter(entry.afterMs)}`.padStart(7)}  ${stepText(entry)}`;

/** What the newest epoch waits for, if it is not active. */
const missing = (epoch: EpochReport | undefined, known: EpochsReport | undefined): readonly string[] => {
  if (epoch === undefined || known === undefined || epoch.opened !== undefined) return [];
  if (known.epochs.some((other) => other.epoch > epoch.epoch)) return ['  never activated'];
  const have = known.acknowledged.filter((a) => a.epoch >= epoch.epoch).map((a) => a.instance);
  const by = have.length === 0 ? 'no agent that answers' : have.join(', ');
  return [
    `  not active yet: acknowledged by ${by}${known.waiting === undefined ? '' : `; this host ${known.waiting}`}`,
  ];
};

/** Agents do not share their hook journals. The host that acknowledged the recovery was the raft leader at that time. */
const hooksElsewhere = (events: readonly ShownEvent[], epoch: EpochReport | undefined): readonly string[] => {
  const leader = epoch?.effects.find(({ name }) => name === `acknowledge ${epoch.recoveryUid}`)?.by;
  return leader === undefined || events.length > 0
    ? []
    : [`  hooks run on Orchestrator's raft leader, which was ${leader}: agent failovers there shows them`];
};

/** Orchestrator calls a hook again for as long as its cause lasts. The first call stands for all. */
const linesOf = (timeline: readonly TimelineEntry[]): readonly string[] => {
  const steps = Map.groupBy(timeline, (entry) => (entry.what.startsWith('hook ') ? stepText(entry) : entry));
  return [...steps.values()].flatMap(([first, ...repeats]) => {
    if (first === undefined) return [];
    return repeats.length === 0 ? line(first) : `${line(first)} (${repeats.length + 1} times)`;
  });
};

export const timelineText = (
  {
    timeline,
    events,
  }: { readonly timeline: readonly TimelineEntry[]; readonly events: readonly ShownEvent[] },
  epoch: EpochReport | undefined,
  known: EpochsReport | undefined,
): readonly string[] => [...linesOf(timeline), ...hooksElsewhere(events, epoch), ...missing(epoch, known)];
