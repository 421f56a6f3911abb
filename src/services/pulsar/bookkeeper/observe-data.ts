/** Observations that only a bookie's checks need: its client port, its entries, and how its volumes are mounted. */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { capped } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import { CanaryRepeater, type TimedCanary } from '../../common/canary-repeater.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { isMountedReadOnly } from '../../common/mounts.ts';
import { listIf } from '../../common/observe.ts';
import { storeCanary } from './canary.ts';
import { askInfo, evaluateClientPort } from './client-port.ts';
import { reportLostCopies } from './doubt/observe.ts';
import { bookieOn, type Observed } from './observed.ts';
import type { BookkeeperOptions } from './options.ts';
import { root } from './registry.ts';
import { type Sample, Sampler } from './sample.ts';

/** Timeout, ms. A healthy bookie answers within a few ms. */
const clientMs = 900;

/** One for the whole process, because it remembers what it found. */
const sampler = new Sampler();
const repeater = new CanaryRepeater();

export const askPort = async (
  port: number,
  base: BaseFacts,
  { lines }: ServicePorts,
  ctx: CallContext,
): Promise<{ readonly listen: CheckVerdict; readonly canary: TimedCanary }> => {
  const host = lastKnown(base.identity)?.value.address;
  const because = 'this host has no address yet';
  if (host === undefined)
    return {
      listen: evaluateClientPort({ kind: 'unreachable', because }, port),
      canary: { kind: 'none', because },
    };
  const brief = capped(ctx, clientMs);
  const [info, canary] = await Promise.all([
    lines.ask({ host, port, ...askInfo() }, brief),
    repeater.ask(host, lines, (through) => storeCanary(through, { host, port }, base.at.wall, ctx)),
  ]);
  return { listen: evaluateClientPort(info, port), canary };
};

/**
 * Whether the entry logs were deleted. A bookie records the number of each new log in `lastId`, and never removes the
 * current log.
 */
const lacksLogs = async (files: Files, { ledgers }: BookkeeperOptions): Promise<boolean> => {
  const lists = await Promise.all(
    ledgers.map((path) => listIf(files, `${path}/current`).catch(() => undefined)),
  );
  const names = lists.flatMap((list) => list ?? []);
  return (
    !lists.includes(undefined) && names.includes('lastId') && !names.some((name) => name.endsWith('.log'))
  );
};

/**
 * The directories that are mounted read-only. The bookie's unit has its own mounts; if they are hidden, this process's are
 * used.
 */
const readOnlyOf = async (files: Files, { unit, volumes }: Observed): Promise<readonly string[]> => {
  const pid = lastKnown(unit)?.value.mainPid;
  const mountsOf = (process: number | 'self') =>
    files.read(`/proc/${process}/mountinfo`).catch(() => undefined);
  const mountinfo = (pid === undefined ? undefined : await mountsOf(pid)) ?? (await mountsOf('self'));
  return (lastKnown(volumes)?.value ?? [])
    .filter((volume) => isMountedReadOnly(mountinfo ?? '', volume))
    .map(({ path }) => path);
};

export interface BookieData {
  readonly sample: Sample | undefined;
  readonly lacksLogs: boolean;
  /** The directories that are mounted read-only. */
  readonly readOnly: readonly string[];
}

export const observeBookieData = async (
  options: BookkeeperOptions,
  base: BaseFacts,
  observed: Observed,
  { lines, files }: ServicePorts,
  ctx: CallContext,
): Promise<BookieData> => {
  const { zookeeper, listens, state, unit } = observed;
  const id = bookieOn(observed.volumes);
  const host = lastKnown(base.identity)?.value.address;
  const names = zookeeper.nodes?.children[root];
  const runs = lastKnown(state)?.value.running === true;
  const isBare = await lacksLogs(files, options);
  const sampled =
    runs && id !== undefined && host !== undefined && names !== undefined && zookeeper.from !== undefined
      ? sampler.take(
          `${lastKnown(unit)?.value.invocation} ${isBare}`,
          base.at.mono,
          {
            lines,
            from: zookeeper.from,
            bookie: { id, host, port: listens.port },
            names,
            seed: base.at.wall,
          },
          ctx,
        )
      : undefined;
  const [sample, readOnly] = await Promise.all([sampled, readOnlyOf(files, observed)]);
  if (id !== undefined && observed.doubt === undefined && (sample?.lost.length ?? 0) > 0)
    reportLostCopies(id, base.at.wall);
  return { sample, lacksLogs: isBare && (sample?.asked ?? 0) > 0, readOnly };
};
