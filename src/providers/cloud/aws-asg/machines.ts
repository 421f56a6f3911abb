/**
 * Reads instances from EC2. While a zone is disrupted, EC2 fails every call that names an id in that zone, or no id at all.
 * A single unknown id, new or long gone, also fails the whole call.
 */

import { batches } from '../../../lib/batches.ts';
import { DeadlineExceeded } from '../../../lib/deadline.ts';
import { hasFault } from '../../../model/errors.ts';
import type { AwsSource } from '../../aws/client.ts';
import type { Instance } from '../../aws/clients/ec2.ts';
import { badAnswer } from '../../aws/errors.ts';
import { allPages } from '../../aws/pages.ts';
import { send } from '../../aws/send.ts';

export interface Machine {
  readonly id: string;
  /** EC2's state: pending, running, stopping, stopped, shutting-down, terminated. */
  readonly state: string;
  readonly address?: string;
  readonly zone?: string;
  /** Unix ms. */
  readonly launched?: number;
  readonly tags: { readonly [key: string]: string };
}

/** Ids per call: few enough for a URL, and enough to keep the calls within the shared rate limit. */
const batchSize = 100;
const action = 'ec2:DescribeInstances';

const toMachine = (i: Instance): Machine => {
  const zone = i.Placement?.AvailabilityZone;
  return {
    id: i.InstanceId ?? '',
    state: i.State?.Name ?? 'unknown',
    ...(i.PrivateIpAddress ? { address: i.PrivateIpAddress } : {}),
    ...(zone === undefined ? {} : { zone }),
    ...(i.LaunchTime === undefined ? {} : { launched: i.LaunchTime.getTime() }),
    tags: Object.fromEntries((i.Tags ?? []).map((t) => [t.Key ?? '', t.Value ?? ''])),
  };
};

type Selection = { InstanceIds: string[] } | { Filters: { Name: string; Values: string[] }[] };

const readBatch = async (source: AwsSource, selection: Selection): Promise<readonly Machine[]> => {
  const { sdk, client } = await source.clients.ec2();
  return allPages(source.where(action), async (token) => {
    const command = new sdk.DescribeInstancesCommand({ ...selection, NextToken: token });
    const answer = await send(source, action, client, command);
    const instances = (answer.Reservations ?? []).flatMap((r) => r.Instances ?? []);
    return { items: instances.map(toMachine), next: answer.NextToken };
  });
};

export interface Machines {
  readonly found: ReadonlyMap<string, Machine>;
  /** Ids whose call got no answer. An id that is neither here nor in `found` is unknown to EC2. */
  readonly unanswered: ReadonlySet<string>;
}

/** The instances that EC2 knows. One unknown id fails the whole call, so the list is then split in halves. */
const readKnown = async (source: AwsSource, ids: readonly string[]): Promise<readonly Machine[]> => {
  let found: readonly Machine[];
  try {
    found = await readBatch(source, { InstanceIds: [...ids] });
  } catch (error) {
    if (!hasFault(error, 'not-found')) throw error;
    if (ids.length === 1) return [];
    const halves = batches(ids, Math.ceil(ids.length / 2));
    return (await Promise.all(halves.map((half) => readKnown(source, half)))).flat();
  }
  const missing = ids.filter((id) => !found.some((machine) => machine.id === id));
  if (missing.length === 0) return found;
  throw badAnswer(
    `${source.where(action)}: no answer for ${missing.join(', ')}; the last complete list is kept`,
  );
};

/** One machine; undefined when EC2 does not know it. */
export const readMachine = async (source: AwsSource, id: string): Promise<Machine | undefined> =>
  (await readKnown(source, [id]))[0];

/** How long the other calls get once one has answered, in ms. A failover must not wait for the failed zone. */
const graceMs = 2_000;

interface Question {
  readonly ids: readonly string[];
  readonly ask: (source: AwsSource) => Promise<readonly Machine[]>;
}

/** Runs the calls in parallel. `outage` is the error of the first one without an answer. Any other error rejects. */
const askAll = async (source: AwsSource, questions: readonly Question[], isUp: boolean) => {
  const late = new AbortController();
  const hurried = until(source, late.signal);
  let timer: NodeJS.Timeout | undefined;
  const hurry = (): void => {
    timer ??= setTimeout(() => late.abort(new DeadlineExceeded(graceMs)), graceMs);
  };
  if (isUp) hurry();
  const answers = await Promise.allSettled(
    questions.map(async ({ ask }) => {
      const machines = await ask(hurried);
      hurry();
      return machines;
    }),
  );
  clearTimeout(timer);
  const errors = answers.flatMap((answer) =>
    answer.status === 'rejected' ? [answer.reason as unknown] : [],
  );
  for (const error of errors) if (!hasFault(error, 'unreachable', 'timeout')) throw error;
  const machines = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
  return {
    found: new Map(machines.map((machine) => [machine.id, machine])),
    unanswered: new Set(questions.flatMap(({ ids }, n) => (answers[n]?.status === 'rejected' ? ids : []))),
    outage: errors[0],
  };
};

/** The same source, but its calls end as timed out when the signal aborts. */
const until = (source: AwsSource, signal: AbortSignal): AwsSource => ({
  ...source,
  call: (name, run) =>
    source.call(name, (own) =>
      run(AbortSignal.any([own, signal])).catch((error: unknown) => {
        signal.throwIfAborted();
        throw error;
      }),
    ),
});

const byIds = (ids: readonly string[]): Question => ({ ids, ask: (source) => readKnown(source, ids) });

/** The group's instances, zone by zone. Rejects when no zone answers. */
export const readMachines = async (
  source: AwsSource,
  listed: ReadonlyMap<string, { readonly zone?: string }>,
): Promise<Machines> => {
  const zones = Map.groupBy(listed.keys(), (id) => listed.get(id)?.zone);
  const questions = [...zones.values()].flatMap((ids) => batches(ids, batchSize)).map(byIds);
  const { outage, ...machines } = await askAll(source, questions, false);
  if (machines.unanswered.size === listed.size) throw outage;
  return machines;
};

/**
 * Looks up instances that have left the group, so that their zones are unknown. Call it after `readMachines`. It uses a
 * filter, which skips unknown ids. A filter fails while any zone is disrupted; each id is then asked for separately.
 */
export const findMachines = async (
  source: AwsSource,
  ids: readonly string[],
  isDisrupted: boolean,
): Promise<Machines> => {
  const filtered = (Values: string[]): Question => ({
    ids: Values,
    ask: (hurried) => readBatch(hurried, { Filters: [{ Name: 'instance-id', Values }] }),
  });
  if (!isDisrupted) {
    const machines = await askAll(source, batches(ids, batchSize).map(filtered), true);
    if (machines.unanswered.size === 0) return machines;
  }
  return askAll(source, batches(ids, 1).map(byIds), true);
};
