/** When status says that a Pulsar cluster would survive the loss of a host. All its servers run. */
import { expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { type PulsarHost, pulsarOverview } from '../../../support/overview/pulsar.ts';

const whole = {
  short: 0,
  bytes: 0,
  unreachable: 0,
  lost: 0,
  topics: [],
  single: 0,
  hosts: ['i-1', 'i-2', 'i-3'],
};
const reports = (bookkeeper: JsonObject): PulsarHost => ({ told: { bookkeeper } });
const counts = (more: JsonObject = {}): PulsarHost => reports({ copies: { ...whole, ...more } });

it('survives once an agent has counted all copies', () => {
  expect(pulsarOverview({ 'i-1': reports({ copies: null }) }).survives).toBeUndefined();
  expect(pulsarOverview({ 'i-1': reports({ copies: null }), 'i-2': counts() }).survives).toBe(true);
});

it.each([
  [
    /42 ledgers \(3(\.0)? GiB\) left to copy, about 2 ?m/,
    counts({ short: 42, bytes: 3 * 2 ** 30, leftMs: 120_000 }),
  ],
  [/^31 ledgers are LOST/, counts({ lost: 31 })],
  [/^1 ledger cannot be read/, counts({ unreachable: 1 })],
  [/2 ledgers were written with one copy/, counts({ single: 2 })],
  [/2 open ledgers acknowledge messages with one copy/, counts({ weak: { ledgers: 2 } })],
  [/too few bookies would be left for t/, counts({ wide: { ledgers: 1, topic: 't' } })],
  [/in doubt/, reports({ copies: whole, doubted: ['bookie-2'] })],
  [/may lack a copy/, reports({ copies: whole, underReplicated: true })],
  [/out of order/, counts({ hosts: [...whole.hosts, 'i-terminated'] })],
])('does not survive, and says %s', (sentence, host) => {
  expect(pulsarOverview({ 'i-1': counts(), 'i-2': host })).toMatchObject({
    survives: false,
    sentence: expect.stringMatching(sentence),
  });
});

it('does not survive while a ZooKeeper server has an old list', () => {
  const server = (slot: number, third: string): PulsarHost => ({
    told: { zookeeper: { slot, ensemble: `1=a 2=b 3=${third}` } },
  });
  expect(
    pulsarOverview({ 'i-1': server(1, 'new'), 'i-2': server(2, 'old'), 'i-3': server(3, 'new') }),
  ).toMatchObject({
    survives: false,
    sentence: expect.stringContaining('old list of servers on events-2'),
  });
});

it.each<[string, PulsarHost]>([
  ['which list of servers ZooKeeper has on events-2', { told: { zookeeper: { ensemble: null } } }],
  ['the present state of events-2', { ageMs: 60_000 }],
])('promises nothing until it knows %s', (what, host) => {
  const { survives, problems } = pulsarOverview({ 'i-2': host });
  expect(survives).toBeUndefined();
  expect(problems.map(({ because }) => because).join()).toContain(what);
});

it('does not survive while a bookie knows only one living ZooKeeper server', () => {
  const knowing = (...zookeepers: string[]) => pulsarOverview({ 'i-2': reports({ zookeepers }) });
  expect(knowing('10.0.0.1', '10.0.0.2', '10.0.9.3').survives).toBe(true);
  expect(knowing('10.0.0.1', '10.0.9.2', '10.0.9.3')).toMatchObject({
    survives: false,
    sentence: expect.stringContaining('known to the bookie on events-2'),
  });
});

it.each([true, false])(
  'warns of a premise, keeps the exit code, and withdraws the promise if broken: %s',
  (isBroken) => {
    const premises = [{ kind: 'acknowledgements', isBroken, summary: 'gaps', because: 'why', remedy: 'how' }];
    expect(pulsarOverview({ 'i-2': { told: { broker: { premises } } } })).toMatchObject({
      outcome: 'pass',
      survives: !isBroken,
      warnings: [{ because: 'why', remedy: 'how' }],
    });
  },
);
