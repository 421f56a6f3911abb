/** What a bookie's stage wants, from blank disks to a restart. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { OnceEntry } from '../../../../../src/model/roles.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/bookkeeper/observed.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { wordsOf } from '../../../../support/builders/wants.ts';
import * as zookeeper from '../../../../support/builders/zookeeper.ts';
import { instant } from '../../../../support/membership/build.ts';
import { FakeTree } from '../../../../support/zookeeper/tree.ts';

const at = instant(0);
const { journal, ledgers } = by;

const wantsOf = (observed: Observed, options = {}, facts: Facts = zookeeper.facts()) => {
  const [stage] = bookkeeperProfile.desired(by.input(options), facts, observed);
  if (stage === undefined) throw new Error('no stage');
  return stage.wants;
};
const words = (...given: Parameters<typeof wantsOf>) => wordsOf(wantsOf(...given));

const files = [
  'file /opt/pulsar/conf/bookkeeper.conf',
  'file /etc/default/hostkeel-bookkeeper',
  'file /etc/systemd/system/hostkeel-bookkeeper.service',
];
const down = { unit: known(by.unit({ active: 'inactive' }), at), state: unknown<never>('refused') };
const first = (more: Partial<Observed> = {}): Observed =>
  by.observed({
    ...down,
    volumes: known([by.fresh(ledgers, 1), by.fresh(journal, 1)], at),
    zookeeper: by.reached(by.initialised()),
    ...more,
  });
const answers = 'wait local: the bookie answers on port 8000';

describe('the first start', () => {
  it('gives blank disks one identity, that of the ledgers last', () => {
    const blank = first({ volumes: known([by.blank(ledgers), by.blank(journal)], at) });
    expect(words(blank)).toEqual([
      `file.write/${journal}/.hostkeel.json`,
      `file.write/${ledgers}/.hostkeel.json`,
      'wait local: the marker is found',
    ]);
  });

  it('waits until the ensemble beside it is complete', () => {
    const formed = (slots: number) =>
      known(zookeeper.formed({ slots: [1, 2, 3].slice(0, slots).map((n) => zookeeper.slot(n)) }), at);
    const facts = (slots: number) => zookeeper.facts(1, { roles: formed(slots) });
    expect(words(first(), {}, facts(2))).toEqual(['wait barrier: the ensemble of this cluster is complete']);
    expect(words(first(), {}, facts(3))).toEqual([...files, 'unit free', answers]);
    expect(words(first(), { zookeeper: ['zk.example:2181'] }, facts(0))).toContain('unit free');
  });

  it('waits for a server that serves, and says what each of them does', () => {
    const away = first({
      zookeeper: {
        problems: ['10.0.0.1:2181: it has no quorum', '10.0.0.2:2181: nothing listens'],
        lost: true,
      },
    });
    expect(words(away)).toEqual([...files, 'wait barrier: a ZooKeeper server serves']);
    expect(wantsOf(away).at(-1)).toMatchObject({
      for: ['10.0.0.1:2181: it has no quorum', '10.0.0.2:2181: nothing listens'],
    });
  });

  it('initialises the metadata once: one host claims the job, and the others wait', () => {
    const none = first({ zookeeper: by.reached(new FakeTree()) });
    const there = 'the metadata of BookKeeper is in ZooKeeper';
    const unclaimed = { roles: known(zookeeper.formed({ once: [] }), at) };
    expect(words(none, {}, zookeeper.facts(1, unclaimed))).toEqual([
      ...files,
      'store.create/once/bookkeeper/1',
      'wait local: once/bookkeeper/1 is read back',
    ]);
    const entry = { v: 1, service: 'bookkeeper', epoch: 1, instance: 'i-1', at: '' } as const;
    const claimed = { roles: known(zookeeper.formed({ once: [entry] }), at) };
    const mine = wantsOf(none, {}, zookeeper.facts(1, claimed));
    expect(wordsOf(mine)).toEqual([...files, 'command.run/initnewcluster', `wait local: ${there}`]);
    const command = mine.find((w) => w.kind === 'do');
    expect(JSON.stringify(command)).not.toMatch(/format|force/i);
    expect(wantsOf(none, {}, zookeeper.facts(2, claimed)).at(-1)).toMatchObject({
      until: there,
      for: ['i-1'],
    });
  });

  it('lets the claimant complete an interrupted initialisation', () => {
    const half = first({ zookeeper: by.reached(new FakeTree().put('/ledgers/available')) });
    const entry = { v: 1, service: 'bookkeeper', epoch: 1, instance: 'i-1', at: '' } as const;
    const claimed = { roles: known(zookeeper.formed({ once: [entry] }), at) };
    expect(words(half, {}, zookeeper.facts(1, claimed))).toContain('command.run/complete-metadata');
    expect(wantsOf(half, {}, zookeeper.facts(2, claimed)).at(-1)).toMatchObject({ for: ['i-1'] });
  });

  it('makes no metadata where ZooKeeper has none and bookies have data: here, or elsewhere by the record', () => {
    const none = { zookeeper: by.reached(new FakeTree()) };
    const mine = { v: 1, service: 'bookkeeper', epoch: 1, instance: 'i-1', at: '' } as const;
    const facts = (...once: readonly OnceEntry[]) =>
      zookeeper.facts(1, { roles: known(zookeeper.formed({ once: [mine, ...once] }), at) });
    for (const unit of [down, {}])
      expect(wantsOf(by.observed({ ...none, ...unit }), {}, facts()).at(-1)).toMatchObject({
        kind: 'refuse',
        because: expect.stringContaining(`${ledgers}, ${journal} has the data of a bookie`),
        remedy: expect.stringContaining('the option zookeeper'),
      });
    expect(wantsOf(first(none), {}, facts(zookeeper.keeps(2))).at(-1)).toMatchObject({
      kind: 'wait',
      for: ['i-2'],
    });
    expect(words(first(none), {}, facts(zookeeper.keeps(1), zookeeper.keeps(9)))).toContain(
      'command.run/initnewcluster',
    );
  });

  it('creates new metadata once every host has moved away the data of the lost metadata', () => {
    const none = first({ zookeeper: by.reached(new FakeTree()) });
    const mine = { v: 1, service: 'bookkeeper', epoch: 1, instance: 'i-1', at: '' } as const;
    const roles = known(zookeeper.formed({ once: [mine, zookeeper.keeps(2), zookeeper.keeps(3)] }), at);
    const { peers } = zookeeper.facts(1);
    const last = (second: Partial<Observed>) => {
      const told = [second, none].map((seen) =>
        bookkeeperProfile.publish(by.input(), by.observed(seen), zookeeper.facts(1)),
      );
      const answers = peers.map(({ instance, address, status }, i) => {
        const services = { ...status?.services, bookkeeper: told[i] ?? {} };
        return { instance, address, ...(status && { status: { ...status, services } }) };
      });
      return wantsOf(none, {}, zookeeper.facts(1, { roles, peers: answers })).at(-1);
    };
    expect(last({})).toMatchObject({ kind: 'wait', for: ['i-2'] });
    expect(last({ volumes: unknown('no answer') })).toMatchObject({ kind: 'wait', for: ['i-2'] });
    expect(last(none)).toMatchObject({ kind: 'wait', for: ['initnewcluster'] });
  });

  it('creates no new metadata while bookies have data of the lost metadata', () => {
    const lost = new FakeTree().put(`/ledgers/cookies/${by.idOf(2)}`);
    expect(words(first({ zookeeper: by.reached(lost) }))).toEqual([
      ...files,
      expect.stringMatching(/^refuse: \/ledgers in ZooKeeper has lost its LAYOUT/),
    ]);
  });

  it('says why the bookie exited, and then that it is not registered yet', () => {
    const failed = first({ ended: 'a disk is full' });
    expect(wantsOf(failed).at(-1)).toMatchObject({ because: 'the bookie exited: a disk is full' });
    const unseen = by.observed({ zookeeper: by.reached(by.register(by.initialised(), 2, 3)) });
    expect(words(unseen).at(-1)).toBe(`wait local: ${by.idOf(1)} is registered in ZooKeeper`);
  });
});

describe('after a reboot while the role store is unreachable', () => {
  const silent = zookeeper.facts(1, { roles: unknown('throttled') });
  const written = [{ host: '10.0.0.1', port: 2181 }];
  const rebooted = (more: Partial<Observed> = {}) => by.observed({ ...down, written, ...more });

  it('a bookie starts by the ensemble of its last settings', () => {
    expect(words(rebooted(), {}, silent)).toEqual([...files, 'unit governed', answers]);
    expect(words(rebooted({ written: [] }), {}, silent)).toEqual([
      'wait barrier: the ensemble of this cluster is complete',
    ]);
  });

  it.each([
    ['blank disks', [by.fresh(ledgers, 1), by.fresh(journal, 1)], /^refuse: the disks of .* are blank/],
    [
      "another's data",
      [by.volume(ledgers, 1, { cookie: by.cookie(2) }), by.volume(journal, 1)],
      /^refuse: .* is that of bookie-2/,
    ],
    [
      'a journal that is not mounted',
      [by.volume(ledgers, 1), by.blank(journal)],
      /^refuse: .* has no marker/,
    ],
  ])('one with %s does not', (_, volumes, refusal) => {
    expect(words(rebooted({ volumes: known(volumes, at) }), {}, silent)).toEqual([
      expect.stringMatching(refusal),
    ]);
  });
});

describe('a running bookie', () => {
  it('wants nothing more', () => {
    expect(words(by.observed())).toEqual([...files, 'unit governed']);
  });

  it('does not say that no ZooKeeper server serves when they are only slow', () => {
    const slow = by.observed({ zookeeper: { problems: ['10.0.0.1:2181: its process does not answer'] } });
    expect(words(slow).at(-1)).toBe('wait barrier: ZooKeeper answers this host in time');
    expect(wantsOf(slow).at(-1)).toMatchObject({ graceMs: 60_000 });
    expect(wantsOf({ ...slow, ...down }).at(-1)).not.toHaveProperty('graceMs');
  });

  it('whose unit says on-failure gets Restart=always from a drop-in, which restarts nothing', () => {
    const dropIn = '/etc/systemd/system/hostkeel-bookkeeper.service.d/hostkeel-restart.conf';
    const wantsAt = (defaults: number) => {
      const input = by.input();
      const given = { ...input, options: { ...input.options, origin: { defaults } } };
      return bookkeeperProfile.desired(given, zookeeper.facts(), by.observed()).flatMap(({ wants }) => wants);
    };
    expect(wantsAt(0)).toContainEqual(
      expect.objectContaining({
        path: dropIn,
        content: [expect.stringContaining('[Service]\nRestart=always\n')],
      }),
    );
    expect(wantsAt(0).flatMap((want) => (want.kind === 'unit' ? want.reads : []))).not.toContain(dropIn);
    expect(wantsAt(1)).not.toContainEqual(expect.objectContaining({ path: dropIn }));
  });

  it('keeps local users from its admin port by default, and runs while nftables is being installed', () => {
    const stagesOf = (options: JsonObject, seen: Partial<Observed>) => {
      const input = by.input(options);
      const given = { ...input, options: { ...input.options, origin: { defaults: 3 } } };
      return bookkeeperProfile.desired(given, zookeeper.facts(), by.observed(seen));
    };
    expect(JSON.stringify(stagesOf({}, { hasNft: true }))).toContain('ExecStartPre=+/usr/sbin/nft');
    expect(JSON.stringify(stagesOf({ http_users: 'all' }, { hasNft: true }))).not.toContain('nft');
    const [own, ...others] = stagesOf({}, {});
    expect(JSON.stringify(own)).not.toContain('nft');
    expect(others).toContainEqual(
      expect.objectContaining({ required: false, wants: [expect.objectContaining({ anyOf: ['nftables'] })] }),
    );
  });

  it('is left running without ZooKeeper, and is not restarted then', () => {
    const alone = by.observed({ zookeeper: { problems: ['10.0.0.1:2181: nothing listens'], lost: true } });
    expect(words(alone)).toEqual([...files, 'unit held', 'wait barrier: a ZooKeeper server serves']);
  });

  it.each([
    [
      'ledgers lack copies',
      by.register(by.initialised(), 1, 2, 3).put('/ledgers/underreplication/ledgers/0000'),
    ],
    [
      'another takes no writes',
      by.register(by.initialised(), 1, 2).put(`/ledgers/available/readonly/${by.idOf(3)}`),
    ],
  ])('is not restarted while %s', (_, tree) => {
    expect(words(by.observed({ zookeeper: by.reached(tree) }))).toContain('unit held');
  });

  it('is not restarted while another bookie is missing, and names its host, unless it cannot return', () => {
    const tree = (number: number) =>
      by.reached(by.register(by.initialised(), 1, 2).put(`/ledgers/cookies/${by.idOf(number)}`));
    const unit = (number: number) =>
      wantsOf(by.observed({ zookeeper: tree(number) })).find((w) => w.kind === 'unit');
    expect(unit(3)).toMatchObject({
      restart: 'held',
      restartBecause: `i-3 (${by.idOf(3)}) is not registered: a ledger may have its last copy here`,
    });
    expect(unit(9)).toMatchObject({ restart: 'governed' });
  });

  it('may be restarted when it takes no writes itself, also where others take none: their disks are full alike', () => {
    const closed = (tree: FakeTree, ...numbers: readonly number[]) =>
      numbers.reduce((all, n) => all.put(`/ledgers/available/readonly/${by.idOf(n)}`), tree);
    const one = closed(by.register(by.initialised(), 2, 3), 1);
    const all = closed(by.initialised().put(`/ledgers/cookies/${by.idOf(1)}`), 1, 2, 3);
    for (const tree of [one, all])
      expect(words(by.observed({ zookeeper: by.reached(tree) }))).toEqual([...files, 'unit governed']);
    const away = closed(by.register(by.initialised(), 2).put(`/ledgers/cookies/${by.idOf(3)}`), 1);
    expect(words(by.observed({ zookeeper: by.reached(away) }))).toContain('unit held');
  });

  it('takes a further directory in, and marks it as its own', () => {
    const more = { ledgers: [ledgers, '/data/2'] };
    const volumes = known([by.volume(ledgers, 1), by.blank('/data/2'), by.volume(journal, 1)], at);
    expect(words(by.observed({ volumes }), more)).toEqual([
      'file.write//data/2/.hostkeel.json',
      ...files,
      'unit governed',
    ]);
    expect(words(by.observed({ ...down, volumes }), more)).toContain('unit governed');
  });
});

it('names what of the distribution is missing', () => {
  const [stage] = bookkeeperProfile.desired(
    by.input(),
    zookeeper.facts(),
    by.observed({ missing: ['/opt/pulsar/lib'] }),
  );
  expect(stage?.prerequisites.map((p) => p.missing)).toEqual(['/opt/pulsar/lib']);
});
