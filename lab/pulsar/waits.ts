/** Waits for what `agent status` says of a Pulsar bed, and for what its clients see. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Overview } from '../../src/model/overview.ts';
import type { Host } from '../bed/index.ts';
import { overviewOf } from '../cluster/look.ts';
import type { PulsarBed } from './bed.ts';
import type { Traffic } from './traffic.ts';

export interface Waiting {
  readonly signal?: AbortSignal;
  /** For each wait. Default 10 minutes, twice the delay of autorecovery. */
  readonly timeoutMs?: number;
  readonly onStatus?: (overview: Overview) => void;
}

export const waitFor = async (
  what: string,
  isSo: () => Promise<boolean>,
  { signal, timeoutMs = 600_000 }: Waiting,
): Promise<void> => {
  signal?.throwIfAborted();
  for (const end = Date.now() + timeoutMs; !(await isSo()); await sleep(1_000, undefined, { signal }))
    if (Date.now() > end) throw new Error(`not within ${timeoutMs / 1000} s: ${what}`);
};

const untilStatus = (
  host: Host,
  what: string,
  holds: (overview: Overview) => boolean,
  waiting: Waiting,
): Promise<void> => {
  const isSo = async (): Promise<boolean> => {
    const overview = await overviewOf(host);
    if (overview === undefined) return false;
    waiting.onStatus?.(overview);
    return holds(overview);
  };
  return waitFor(`status on ${host.name} ${what}`, isSo, waiting);
};

/** Until status has withdrawn its promise, and does not show this host as well. */
export const untilNoticed = (witness: Host, victim: Host, waiting: Waiting): Promise<void> =>
  untilStatus(
    witness,
    `notices the trouble of ${victim.name}`,
    ({ survives, members }) =>
      survives !== true && members.find(({ instance }) => instance === victim.instanceId)?.health !== 'pass',
    waiting,
  );

/** Until all hosts' checks are from after this call. */
export const untilChecked = (witness: Host, waiting: Waiting): Promise<void> => {
  const since = Date.now();
  const isFresh = ({ at, checkedMs }: Overview): boolean => checkedMs !== undefined && at - checkedMs > since;
  return untilStatus(witness, 'has new checks of all hosts', isFresh, waiting);
};

export const untilSurvives = (witness: Host, waiting: Waiting): Promise<void> =>
  untilStatus(
    witness,
    'says that the loss of a host would be survived',
    ({ survives }) => survives === true,
    waiting,
  );

export const untilHealthy = (witness: Host, waiting: Waiting): Promise<void> =>
  untilStatus(
    witness,
    'is healthy',
    ({ outcome, survives }) => outcome === 'pass' && survives === true,
    waiting,
  );

/** Until each topic has acknowledged `count` messages that were sent after this call. */
export const untilFlowing = async (traffic: Traffic, waiting: Waiting, count = 1): Promise<void> => {
  const before = await traffic.counts();
  const isSo = async (): Promise<boolean> =>
    (await traffic.counts()).every(
      ({ acknowledged }, at) => acknowledged > (before[at]?.acknowledged ?? 0) + count,
    );
  await waitFor('every producer gets acknowledgements', isSo, waiting);
};

/** Gives the blank hosts power, and waits until they are a healthy cluster. */
export const formPulsar = async ({ cluster }: PulsarBed, waiting: Waiting): Promise<void> => {
  await cluster.bed.bootAll('started');
  for (const host of cluster.hosts.slice(0, 1)) await untilHealthy(host, waiting);
};

/** For `onStatus`: says each new sentence, with the time since this call. */
export const narrator = (say: (line: string) => void): ((overview: Overview) => void) => {
  const since = Date.now();
  let last = '';
  return ({ sentence }) => {
    if (sentence !== last) say(`${((Date.now() - since) / 1_000).toFixed(0).padStart(6)} s  ${sentence}`);
    last = sentence;
  };
};
