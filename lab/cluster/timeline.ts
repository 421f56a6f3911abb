/** A failover as `agent failovers` reports it. */

import type { TimelineEntry } from '../../src/operations/history/timeline.ts';
import type { LossVerdict } from '../../src/protocol/record/verdict.ts';
import type { Host } from '../bed/index.ts';
import { agent } from './look.ts';

export interface ReportedFailover {
  readonly epoch?: number;
  readonly timeline: readonly TimelineEntry[];
  readonly verdict?: LossVerdict;
}

export interface FailoversOutput {
  readonly failovers: readonly ReportedFailover[];
  /** Absent where no agent runs. */
  readonly record?: { readonly unread?: string; readonly waiting?: string };
}

export const failoversOutputOf = async (host: Host): Promise<FailoversOutput> => {
  const { code, stdout, stderr } = await agent(host, 'failovers', '--format', 'json');
  if (code !== 0) throw new Error(`${host.name}: agent failovers ended with ${code}: ${stderr}`);
  return JSON.parse(stdout) as FailoversOutput;
};

/** This host's timeline of an epoch, in order; empty if it has none. */
export const timelineOf = async (host: Host, epoch: number): Promise<readonly TimelineEntry[]> =>
  (await failoversOutputOf(host)).failovers.find((f) => f.epoch === epoch)?.timeline ?? [];
