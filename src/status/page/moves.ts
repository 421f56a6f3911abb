/** The last changes of the primary as phases with durations: what the page draws as bars. Pure. */

import type { OverviewMember } from '../../model/overview.ts';
import type { EpochReport } from '../../operations/history/epochs.ts';
import { timelineOf } from '../../operations/history/timeline.ts';
import { isSwitchover } from '../../protocol/record/epochs.ts';
import type { Move, Phase, PhaseName } from './data.ts';

const shown = 5;

/** When it was first done, on whichever host. */
const doneAt = ({ effects }: EpochReport, effect: string): number =>
  Math.min(...effects.filter(({ name, result }) => name === effect && result === 'done').map(({ at }) => at));

/** Each phase with the time of its end, which is not finite where it is unknown. */
const endsOf = (epoch: EpochReport, running: boolean, now: number): readonly [PhaseName, number][] => {
  const { opened } = epoch;
  const quorum = doneAt(epoch, 'acknowledged by a majority');
  if (opened === undefined) {
    const waits: PhaseName = Number.isFinite(quorum) ? 'fence' : 'quorum';
    return [
      ['quorum', quorum],
      [waits, running ? now : Number.NaN],
    ];
  }
  const openedAt = Date.parse(opened.at);
  return [
    // A host may note the majority after the activation.
    ['quorum', quorum <= openedAt ? quorum : Number.NaN],
    [opened.previousClosed === 'lease' ? 'lease' : 'fence', openedAt],
    ['open', doneAt(epoch, 'open')],
  ];
};

/** The times are of several clocks: a phase that would end before it began takes no time. */
const phasesOf = (start: number, ends: readonly (readonly [PhaseName, number])[]): readonly Phase[] => {
  let reached = start;
  return ends
    .filter(([, end]) => Number.isFinite(end))
    .map(([name, end]) => {
      const ms = Math.max(0, end - reached);
      reached += ms;
      return { name, ms };
    });
};

const kindOf = (epoch: EpochReport): Move['kind'] => {
  if (isSwitchover(epoch)) return 'switchover';
  return epoch.elected === 'failover' || epoch.recoveryUid !== null ? 'failover' : 'other';
};

/** `epochs`: oldest first. The first epoch of a cluster moved nothing. */
export const movesOf = (
  epochs: readonly EpochReport[],
  members: readonly OverviewMember[],
  now: number,
): readonly Move[] => {
  const nameOf = ({ holder, address }: EpochReport): string =>
    members.find(({ instance }) => instance === holder)?.name ?? address ?? holder;
  const moveOf = (epoch: EpochReport): Move => {
    const before = epochs.findLast((other) => other.epoch < epoch.epoch && other.opened !== undefined);
    const timeline = timelineOf([], epoch);
    const claimed = Date.parse(epoch.claimedAt);
    const lost = timeline.find(({ what }) => what === 'lost')?.at;
    const unopened = epoch === epochs.at(-1) ? 'running' : 'abandoned';
    const end = epoch.opened === undefined ? unopened : 'opened';
    const at = lost ?? claimed;
    return {
      epoch: epoch.epoch,
      kind: kindOf(epoch),
      ...(before === undefined ? {} : { from: nameOf(before) }),
      to: nameOf(epoch),
      reason: epoch.reason,
      at,
      end,
      phases: phasesOf(at, [
        ['choose', lost === undefined ? Number.NaN : claimed],
        ...endsOf(epoch, end === 'running', now),
      ]),
      steps: timeline.map(({ afterMs, what, detail }) => ({ afterMs, what, detail })),
    };
  };
  return epochs
    .filter(({ epoch }) => epoch > 1)
    .slice(-shown)
    .map(moveOf)
    .toReversed();
};
