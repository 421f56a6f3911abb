/** How long Pulsar's producers go without an acknowledgement when a host is lost, and during rolls. */
import { step } from '../../bed/index.ts';
import { layPulsarBed, type PulsarBed } from '../../pulsar/bed.ts';
import { type Fault, inflict, plannedReplacement, powerLoss, pulsarFaults } from '../../pulsar/faults.ts';
import {
  busiestBroker,
  countText,
  shortfallsIn,
  startTraffic,
  type Traffic,
  topicCount,
} from '../../pulsar/traffic.ts';
import { formPulsar, untilFlowing, untilHealthy } from '../../pulsar/waits.ts';
import type { Options, Part, Result } from '../part.ts';
import { spreadCells, spreadHead } from '../spread.ts';
import { tableOf } from '../table.ts';

interface Event {
  readonly name: string;
  readonly fault: Fault;
  /** It strikes the host that has no broker, instead of the one whose broker has the topics. */
  readonly sparesBrokers?: true;
}

const events: readonly Event[] = [
  { name: "power loss of the topics' broker, a bookie and a ZooKeeper server", fault: powerLoss },
  { name: 'power loss of a bookie and a ZooKeeper server', fault: powerLoss, sparesBrokers: true },
  ...[...pulsarFaults.filter(({ kind }) => kind === 'roll'), plannedReplacement].map((fault) => ({
    name: fault.name,
    fault,
  })),
];

const everyMs = 200;
const kinds = [
  { name: 'default', quick: false, title: "the client's defaults" },
  {
    name: 'quick',
    quick: true,
    title: 'the timeouts that the manual advises',
  },
];

/** Of each client, ms. */
const gapsOf = async (
  pulsar: PulsarBed,
  clients: readonly Traffic[],
  { fault, sparesBrokers }: Event,
): Promise<readonly number[]> => {
  const each = <T>(ask: (client: Traffic) => Promise<T>): Promise<readonly T[]> =>
    Promise.all(clients.map(ask));
  const flowing = () => each((client) => untilFlowing(client, {}));
  await flowing();
  const busiest = busiestBroker(pulsar, await each(({ counts }) => counts()));
  const spare = pulsar.cluster.bed.hosts.find((host) => !pulsar.hostsWith('broker').includes(host));
  const aim = {
    pulsar,
    waiting: {},
    ...(sparesBrokers && spare ? { victim: spare, witness: busiest.victim } : busiest),
  };
  await each(({ lap }) => lap());
  await inflict(fault, aim);
  await flowing();
  await fault.end?.(aim);
  await each(({ followBrokers }) => followBrokers());
  await untilHealthy(aim.witness, {});
  await flowing();
  return each(({ lap }) => lap());
};

const measure = async ({ failovers }: Options): Promise<readonly Result[]> => {
  const pulsar = await layPulsarBed({ name: 'pulsar-gaps', secure: false, brokers: 2 });
  try {
    await step('a cluster of three', () => formPulsar(pulsar, {}));
    const clients = await Promise.all(kinds.map((kind) => startTraffic(pulsar, { ...kind, everyMs })));
    const gaps = new Map(events.map((event) => [event, [] as (readonly number[])[]]));
    for (let run = 1; run <= failovers; run += 1)
      for (const [event, runs] of gaps)
        runs.push(await step(`${event.name}, ${run} of ${failovers}`, () => gapsOf(pulsar, clients, event)));
    const counts = (await Promise.all(clients.map(({ finish }) => finish()))).flat();
    if (shortfallsIn(counts).length > 0) throw new Error(shortfallsIn(counts).join('; '));
    const rows = kinds.flatMap(({ title }, at) => [
      [`**${title}**`, ...spreadHead.map(() => '')],
      ...[...gaps].map(([{ name }, runs]) => [
        name,
        ...spreadCells(runs.map((ms) => Number(ms[at]) / 1_000)),
      ]),
    ]);
    const text = `Runs of each: ${failovers}. ${countText(counts)}.\n\n${tableOf(['s', ...spreadHead], rows)}`;
    return [{ text, budgets: [] }];
  } finally {
    await pulsar.cluster.down();
  }
};

export const pulsarGaps: Part = {
  name: 'pulsar-gaps',
  title: "Gaps of Pulsar's producers",
  about: `The longest time between two acknowledgements in any of ${topicCount} topics, from the event until the cluster is healthy again. Pulsar's Java client sends one message at a time, with pauses of ${everyMs} ms. Three hosts without TLS share one machine; two have a broker. The agents' timers are short, and the servers' are the defaults.`,
  here: measure,
};
