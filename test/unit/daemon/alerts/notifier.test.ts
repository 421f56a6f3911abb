/** Notifiers of three hosts, judged by what the receiver gets. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Notifier } from '../../../../src/daemon/alerts/notifier.ts';
import { ProviderError } from '../../../../src/model/errors.ts';
import type { Notification, NotifyConfig } from '../../../../src/model/notification.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import type { Outcome, Verdict } from '../../../../src/model/verdict.ts';
import { maxBacklog } from '../../../../src/status/alerts/log.ts';
import { overviewIn, recordIn } from '../../../support/overview/states.ts';

const ids = ['i-1', 'i-2', 'i-3'];
const healthy = overviewIn();
const copy = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

class World {
  now = 0;
  config: NotifyConfig | undefined = { webhook: true, afterMs: 20_000 };
  record: RoleRecord | undefined;
  overview = healthy;
  readonly received: Notification[] = [];
  readonly hosts = new Map<string, Notifier>();
  readonly disks = new Map<string, unknown>();
  /** By host and check. */
  readonly outcomes = new Map<string, Outcome>();
  readonly left = new Set<string>();
  readonly cut = new Set<string>();
  refuses = (_: Notification): boolean => false;
  save = async (id: string, shared: unknown): Promise<void> => void this.disks.set(id, copy(shared));
  requests = 0;

  constructor() {
    for (const id of ids) this.start(id);
  }

  start(self: string): void {
    const peers = () =>
      [...this.hosts]
        .filter(([id]) => id !== self && !this.cut.has(id) && !this.cut.has(self))
        .map(([instance, { shared }]) => ({ instance, alerts: copy(shared) }));
    const verdict = (check: string) =>
      ({
        service: 'db',
        check,
        found: 'so',
        outcome: this.outcomes.get(`${self} ${check}`) ?? 'pass',
      }) as Verdict;
    const notifier = new Notifier(
      {
        clock: { now: () => ({ wall: this.now, mono: this.now }) },
        log: { debug() {}, info() {}, warn() {}, error() {} },
        random: () => 0.5,
        config: () => this.config,
        origin: () => ({ cluster: 'orders', sender: self }),
        observe: () => ({
          self,
          incarnation: 'one',
          overview: this.overview,
          verdicts: ['disk', 'backup'].map(verdict),
          record: this.record,
          peers: peers(),
          hasLeft: (id) => this.left.has(id),
          mono: this.now,
        }),
        askPeers: async () => {
          this.requests += 1;
          return peers();
        },
        send: async (_, notification) => {
          if (this.refuses(notification)) throw new ProviderError('invalid', 'HTTP 400', 'look');
          this.received.push(notification);
        },
        obstacle: () => undefined,
        save: (shared) => this.save(self, shared),
      },
      this.disks.get(self),
    );
    this.hosts.set(self, notifier);
  }

  /** Returns what arrived in that time. */
  async run(seconds = 150): Promise<readonly string[]> {
    const before = this.received.length;
    for (const end = this.now + seconds * 1_000; this.now < end; this.now += 5_000)
      for (const host of this.hosts.values()) await host.step();
    return this.received
      .slice(before)
      .map((m) => `${m.kind} ${m.id.split('-').at(-1)} ${m.status} by ${m.sender}`);
  }

  set(check: string, outcome: Outcome, seconds?: number) {
    this.outcomes.set(check, outcome);
    return this.run(seconds);
  }

  idsOf(wanted: string): ReadonlySet<string> {
    return new Set(this.received.filter(({ status }) => status === wanted).map(({ id }) => id));
  }
}

it('a short problem sends nothing, and asks no peer', async () => {
  const world = new World();
  await world.set('i-2 disk', 'degraded', 15);
  await world.set('i-2 disk', 'pass');
  expect([world.received, world.requests]).toEqual([[], 0]);
});

it('what all hosts see is sent once, ends with the last, and comes back under a new id', async () => {
  const world = new World();
  for (const id of ids) world.outcomes.set(`${id} backup`, 'degraded');
  expect(await world.run()).toEqual(['backup 1 firing by i-1']);
  for (const id of ['i-1', 'i-2']) expect(await world.set(`${id} backup`, 'pass')).toEqual([]);
  expect(await world.set('i-3 backup', 'pass')).toEqual(['backup 1 resolved by i-1']);
  expect(await world.set('i-3 backup', 'fail')).toEqual(['backup 2 firing by i-1']);
});

it("a dead sender's own alert arrives, and ends only when it has left", async () => {
  const world = new World();
  expect(await world.set('i-1 disk', 'fail', 25)).toEqual([]);
  world.hosts.delete('i-1');
  expect(await world.run()).toEqual(['disk 1 firing by i-2']);
  world.left.add('i-1');
  expect(await world.run()).toEqual(['disk 1 resolved by i-2']);
  expect(world.received[1]?.text).toContain('has left the cluster');
  world.start('i-1');
  expect(await world.set('i-1 disk', 'pass')).toEqual([]);
});

it('the next host sends what the first cannot, also with disks that hang', async () => {
  const world = new World();
  world.refuses = ({ sender }) => sender === 'i-1';
  world.save = () => new Promise(() => {});
  expect(await world.set('i-3 disk', 'fail')).toEqual(['disk 1 firing by i-2']);
});

it('neither a restart of all agents nor a check that cannot run repeats or ends an alert', async () => {
  const world = new World();
  await world.set('i-2 disk', 'fail');
  world.disks.set('i-1', { log: [null] });
  for (const id of ids) world.start(id);
  expect(await world.set('i-2 disk', 'unknown')).toEqual([]);
  expect(await world.set('i-2 disk', 'pass')).toEqual(['disk 1 resolved by i-1']);
});

it('refused messages hold up no others, are reported, and arrive later in order and within the limit', async () => {
  const world = new World();
  await world.set('i-1 disk', 'fail');
  world.refuses = ({ kind }) => kind === 'disk';
  for (let n = 0; n < 25; n++) await world.set('i-1 disk', n % 2 === 0 ? 'pass' : 'fail', 30);
  expect(await world.set('i-1 backup', 'fail')).toHaveLength(1);
  expect(world.hosts.get('i-1')?.report().channels).toMatchObject([
    { pending: 2 * maxBacklog - 1, failure: { because: 'HTTP 400' } },
  ]);
  world.refuses = () => false;
  expect((await world.run()).join()).toMatch(
    /^disk 1 resolved by i-.(,disk (\d+) firing by i-.,disk \2 resolved by i-.){9}$/,
  );
  expect(world.hosts.get('i-1')?.shared.log).toHaveLength(2);
});

it.each([
  ['failover', 0, ['failover 2 firing by i-1', 'failover 2 resolved by i-1']],
  ['failover', -7_200_000, []],
  ['switchover', 0, []],
] as const)('a %s at %i ms sends %j', async (elected, at, expected) => {
  const world = new World();
  const record = recordIn();
  const holder = { instance: 'i-2', server: 'b' };
  world.record = {
    ...record,
    writers: record.writers.flatMap((first) => [first, { ...first, epoch: 2, holder, elected }]),
    opened: record.opened.flatMap((first) => [first, { ...first, epoch: 2, at: new Date(at).toISOString() }]),
  };
  expect(await world.run()).toEqual(expected);
  for (const { text } of world.received)
    expect(text).toContain('from orders-1 to orders-2. The last commits may be lost.');
});

it('after any history, a lasting problem is firing at the receiver, and in the end nothing is', async () => {
  const events = {
    fail: (world, id) => world.outcomes.set(`${id} backup`, 'fail').set(`${id} disk`, 'fail'),
    pass: (world, id) => world.outcomes.set(`${id} backup`, 'pass').set(`${id} disk`, 'pass'),
    kill: (world, id) => world.hosts.delete(id),
    start: (world, id) => world.start(id),
    cut: (world, id) => world.cut.delete(id) || world.cut.add(id),
    refuse: (world, id) => Object.assign(world, { refuses: () => id !== 'i-1' }),
  } satisfies Record<string, (world: World, id: string) => unknown>;
  const names = Object.keys(events) as (keyof typeof events)[];
  const event = fc.tuple(fc.constantFrom(...names), fc.constantFrom(...ids), fc.constantFrom(5, 25, 50));
  const property = fc.property(fc.array(event, { maxLength: 20, size: 'max' }), async (history) => {
    const world = new World();
    for (const [name, id, seconds] of history) {
      events[name](world, id);
      await world.run(seconds);
    }
    world.cut.clear();
    world.refuses = () => false;
    for (const id of ids) world.start(id);
    await world.run(80);
    const failing = ids.filter((id) => world.outcomes.get(`${id} disk`) === 'fail').length;
    const open = () => [...world.idsOf('firing')].filter((id) => !world.idsOf('resolved').has(id));
    expect(open()).toHaveLength(failing + Math.min(failing, 1));
    world.outcomes.clear();
    await world.run(50);
    expect(world.idsOf('resolved')).toEqual(world.idsOf('firing'));
  });
  await fc.assert(property, { numRuns: 25 });
});

it('without a receiver alerts fire quietly, and one that is added gets only those that still fire', async () => {
  const world = new World();
  const { config } = world;
  world.config = undefined;
  await world.set('i-2 backup', 'fail');
  await world.set('i-2 backup', 'pass');
  await world.set('i-2 disk', 'fail');
  expect(world.hosts.get('i-1')?.shared.log.map(({ kind }) => kind)).toEqual(['backup', 'disk']);
  expect([world.received, world.requests]).toEqual([[], 0]);
  world.config = config;
  const added = world.now;
  expect(await world.run()).toEqual(['disk 1 firing by i-1']);
  expect(world.hosts.get('i-1')?.shared.since).toBe(added);
});
