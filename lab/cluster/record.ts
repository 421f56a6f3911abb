/** The role record as the store has it. */
import type { ActivationEntry, ClaimEntry } from '../../src/model/roles.ts';
import type { Aws } from '../aws/index.ts';
import { until } from './look.ts';

export interface TopEpoch {
  readonly epoch: number;
  /** Instance id. */
  readonly holder: string;
  /** By what it was claimed. */
  readonly reason: string;
  /** Why the agents chose the holder; absent if they did not. */
  readonly elected?: string;
  /** For an election after a loss: the time from the loss to the claim. */
  readonly electedAfterMs?: number;
  /** The claim records that Orchestrator cannot change read_only. */
  readonly noTakeovers?: true;
  readonly opened: boolean;
  /** The evidence that the previous primary was fenced; absent until the epoch is active. */
  readonly previousClosed?: string;
}

/** Of the only incarnation in the store. */
export const topEpoch = async (aws: Aws): Promise<TopEpoch> => {
  const entries = Object.entries(await aws.world.parameters('/hostkeel/orders'));
  const writers = entries.flatMap(([key, value]) => {
    const epoch = /\/writer\/(\d+)$/.exec(key)?.[1];
    return epoch === undefined ? [] : [{ epoch: Number(epoch), value }];
  });
  const top = writers.toSorted((a, b) => b.epoch - a.epoch)[0];
  if (top === undefined) throw new Error('the record has no epoch');
  const { holder, reason, elected, at, lostAt, noTakeovers } = JSON.parse(top.value) as ClaimEntry;
  const claimed = {
    epoch: top.epoch,
    holder: holder.instance,
    reason,
    ...(elected && { elected }),
    ...(noTakeovers && { noTakeovers }),
    ...(lostAt && { electedAfterMs: Date.parse(at) - Date.parse(lostAt) }),
  };
  const opened = entries.find(([key]) => key.endsWith(`/opened/${top.epoch}`))?.[1];
  if (opened === undefined) return { ...claimed, opened: false };
  const { previousClosed } = JSON.parse(opened) as Pick<ActivationEntry, 'previousClosed'>;
  return { ...claimed, opened: true, previousClosed };
};

/** Somebody has claimed it, or a higher one. */
export const untilEpoch = (aws: Aws, epoch: number): Promise<void> =>
  until(
    `epoch ${epoch} is claimed`,
    async () => (await topEpoch(aws)).epoch >= epoch,
    async () => JSON.stringify(await topEpoch(aws)),
  );
