/** A rehearsal: who claims, waits, opens and closes when a host is lost or the writes move, and what blocks it. */
import { describe, expect, it } from 'vitest';
import type { Drill } from '../../../../src/model/drill.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { DrillInput } from '../../../../src/operations/drill/case.ts';
import { decideDrill } from '../../../../src/operations/drill/decide.ts';
import { environmentOf } from '../../../../src/operations/drill/hooks.ts';
import { drillReport } from '../../../../src/operations/drill/report.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter, recovery, seen, words } from '../../../support/builders/role.ts';
import { place, type SwitchoverCase, switchoverInput } from '../../../support/builders/switchover.ts';
import { recordedHooks } from '../../../support/recordings/hooks.ts';

const lacks = (a: string, b: string) => b.split(',').filter((word) => !words.contains(a, word));

type More = Partial<Omit<DrillInput, 'facts' | 'own'>>;

const input = (given: SwitchoverCase = {}, more: More = {}): DrillInput => {
  const told = Object.fromEntries(
    by.ids.map((id) => {
      if (given.told !== undefined && id in given.told && given.told[id] === undefined)
        return [id, undefined];
      const { status = {}, server = {} } = given.told?.[id] ?? {};
      const holder = { instance: id, server: by.serverOf(id) };
      return [
        id,
        { status: { holder, ...status }, server: { executed: 'a', received: 'applied', ...server } },
      ];
    }),
  );
  const settings = { lacks, ...more.settings } as const;
  return { graceful: false, veto: '', ...switchoverInput({ ...given, told }), ...more, settings };
};

const drill = (given: SwitchoverCase = {}, more: More = {}): Drill => {
  const decision = decideDrill(input(given, more));
  if (decision.kind !== 'drill') throw new Error(JSON.stringify(decision));
  return decision;
};

const outcome = (found: Drill) => drillReport(found).outcome;
const kindsOf = (found: Drill, id: string): readonly string[] =>
  found.cases[0]?.hosts.find(({ instance }) => instance === id)?.steps.map(({ kind }) => kind) ?? [];
const because = (list: readonly { readonly because: string }[]): string =>
  list.map((one) => one.because).join('\n');

const silentStore = {
  roles: unknown(
    'throttled',
    known(by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] }), by.now),
  ),
};

describe('the loss of the primary', () => {
  it('is followed by one primary, whomever Orchestrator names, after the lease of the lost one', () => {
    const found = drill(
      {},
      { settings: { tags: true, actions: [{ name: 'dns', argv: ['/bin/dns', 'x'] }] } },
    );
    expect(outcome(found)).toBe('one-writer');
    expect(
      found.cases.map(({ successor, writer, epoch }) => [successor?.instance, writer?.instance, epoch]),
    ).toEqual([
      ['i-2', 'i-2', 2],
      ['i-3', 'i-3', 2],
    ]);
    const [first] = found.cases;
    expect(first?.fence).toEqual({
      waitMs: 12_007,
      previousClosed: 'lease',
      unproved: ['i-1 (10.0.0.1)'],
    });
    expect(kindsOf(found, 'i-1')).toEqual([]);
    expect(kindsOf(found, 'i-2')).toEqual(['create', 'acknowledge', 'wait', 'create', 'open']);
    expect(kindsOf(found, 'i-3')).toEqual(['acknowledge', 'wait', 'follow']);
    expect(first?.tags.map(({ instance, value }) => `${instance} ${value}`)).toEqual([
      'i-1 replica',
      'i-3 replica',
      'i-2 writer',
    ]);
    expect(first?.actions).toEqual([{ name: 'dns', argv: ['/bin/dns', 'x'] }]);
  });

  it('waits for the lease as long as the terms of its holder ask for', () => {
    expect(drill({}).cases[0]?.fence?.waitMs).toBe(12_007);
  });

  it('calls hooks that are understood like the recorded ones', () => {
    const { hooks = [] } = drill({}, { settings: { vetoes: ['pre'] } }).cases[0] ?? {};
    const leader = 'on 10.0.0.3: DeadMaster of 10.0.0.1:3306';
    expect(hooks).toEqual([
      { phase: 'detection', says: leader, invalid: [] },
      { phase: 'pre', says: leader, invalid: [] },
      { phase: 'post-master', says: `${leader} → 10.0.0.2:3306`, invalid: [] },
      { phase: 'post', says: `${leader} → 10.0.0.2:3306`, invalid: [] },
    ]);
  });

  const disabled = () => {
    const view = arbiter([], [seen('i-1', undefined, { readOnly: false }), seen('i-2', 'i-1')]);
    return { arbiter: view.kind === 'known' ? known({ ...view.value, enabled: false }, by.now) : view };
  };
  const maintenance = JSON.stringify({ v: 1, reason: 'disks', by: 'anna', until: by.now.mono + 60_000 });

  it.each<[string, SwitchoverCase, More, RegExp]>([
    ['recoveries are disabled', { facts: disabled() }, {}, /Orchestrator's recoveries are disabled/],
    ['the store is silent', { facts: silentStore }, {}, /role store does not answer \(throttled\)/],
    [
      'a maintenance',
      {},
      { veto: maintenance, settings: { vetoes: ['pre'] } },
      /pre would stop it: anna: disks/,
    ],
    ['no majority is left', { told: { 'i-2': undefined } }, {}, /1 of 3 voters' agents would still answer/],
    [
      'all are paused',
      { told: { 'i-2': { status: { paused: true } }, 'i-3': { status: { paused: true } } } },
      {},
      /no replica to promote[\s\S]*paused/,
    ],
    [
      'one is not settled',
      { recoveries: [recovery('r', 'i-1', 'i-2')] },
      {},
      /recovery r of 10.0.0.1 is not settled/,
    ],
    [
      'it lacks what the epoch began with',
      {
        told: { 'i-2': { server: { executed: 'b' } } },
        facts: {
          roles: known(
            by.record({
              writers: [by.writerEntry(1, 'i-1', { baseGtid: 'a' })],
              opened: [by.openedEntry(1)],
            }),
            by.now,
          ),
        },
      },
      {},
      /i-2 \(10.0.0.2\) refuses: .*lacks transactions/,
    ],
  ])('would not end with one: %s', (_, given, more, words) => {
    const found = drill(given, more);
    expect(outcome(found)).toBe('blocked');
    expect(because([...found.blocks, ...found.cases.flatMap(({ blocks }) => blocks)])).toMatch(words);
  });

  const lifecycle = (is: 'gone' | 'leaving') => {
    const list = by.members();
    const members = list.members.map((m) => (m.id === 'i-2' ? { ...m, lifecycle: is } : m));
    return { members: known({ ...list, members }, by.now) };
  };
  it.each<[string, SwitchoverCase, More]>([
    ['the cloud reports it as leaving', { facts: lifecycle('leaving') }, {}],
    ['the cloud reports it as gone', { facts: lifecycle('gone') }, {}],
    ['its agent is paused', { told: { 'i-2': { status: { paused: true } } } }, {}],
    ['it is registered must_not at Orchestrator', {}, { settings: { barred: [by.addressOf('i-2')] } }],
    ['Orchestrator does not see it alive', { seen: { 'i-2': { alive: false } } }, {}],
    ['Orchestrator has it in downtime', { seen: { 'i-2': { downtimed: true } } }, {}],
    [
      'Orchestrator does not see it replicate from i-1 (10.0.0.1)',
      { seen: { 'i-2': { master: { host: '10.0.0.3', port: 3306 } } } },
      {},
    ],
  ])('leaves out a replica that Orchestrator would not promote, and says why: %s', (why, given, more) => {
    const found = drill(given, more);
    expect(found.cases.map(({ successor }) => successor?.instance)).toEqual(['i-3']);
    expect(because(found.concerns)).toContain(`i-2 (10.0.0.2): ${why}`);
  });

  it('reports a successor that is not healthy, and of one that has what the primary lacks', () => {
    const governor = { well: false, wants: [] };
    const concerns = (executed: string) =>
      because(drill({ told: { 'i-2': { status: { governor }, server: { executed } } } }).concerns);
    expect(concerns('a')).toMatch(/^i-2 \(10\.0\.0\.2\): its agent has just changed something/);
    expect(concerns('a,b')).toBe('i-2 (10.0.0.2): it has errant transactions, which the primary lacks: b');
    expect(because(drill({ told: { 'i-2': { server: { lagSeconds: null } } } }).concerns)).toBe(
      'i-2 (10.0.0.2): it is an unknown time behind, and must catch up first',
    );
  });

  it('names what only makes it slower', () => {
    const found = drill({ told: { 'i-2': { server: { lagSeconds: 40, received: 'pending' } } } });
    expect([outcome(found), because(found.concerns)]).toEqual([
      'one-writer',
      'i-2 (10.0.0.2): it is 40 s behind, and must catch up first',
    ]);
    expect(found.cases.map(({ successor }) => successor?.instance)).toEqual(['i-3', 'i-2']);
  });
});

it('the loss of a replica leaves the primary, as long as it is on a lease', () => {
  expect(outcome(drill({}, { lose: 'i-3' }))).toBe('one-writer');
  expect(drill({}, { lose: '10.0.0.3' }).cases[0]).toMatchObject({ epoch: 1, writer: { instance: 'i-1' } });
  const alone = { told: { 'i-2': undefined }, facts: silentStore };
  expect(outcome(drill(alone, { lose: 'i-3' }))).toBe('blocked');
  // The store alone proves it as well, and so do the voters.
  expect(outcome(drill({ told: { 'i-2': undefined } }, { lose: 'i-3' }))).toBe('one-writer');
  expect(outcome(drill({ facts: silentStore }, { lose: 'i-3' }))).toBe('one-writer');
});

it('the loss of a replica moves no tag and runs no action, and warns if that host leads raft', () => {
  const settings = { tags: true, actions: [{ name: 'dns', argv: ['/bin/dns'] }] };
  const found = drill({}, { lose: 'i-3', settings });
  expect(found.cases[0]).toMatchObject({ tags: [], actions: [] });
  expect(because(found.concerns)).toMatch(/^raft's leader is on i-3 \(10\.0\.0\.3\) too/);
  expect(drill({}, { lose: 'i-2', settings }).concerns).toEqual([]);
});

describe('a switchover', () => {
  it('ends at once, because the old primary reports itself fenced', () => {
    const found = drill({ target: 'i-2' }, { graceful: true });
    expect(outcome(found)).toBe('one-writer');
    expect(found.cases[0]).toMatchObject({ epoch: 2, fence: { waitMs: 0, previousClosed: 'ack' } });
    expect(kindsOf(found, 'i-1')).toEqual(['resign', 'wait', 'acknowledge', 'wait', 'follow']);
  });

  it('is blocked by what a switchover is refused for', () => {
    const found = drill({ target: 'i-2', told: { 'i-2': { status: { paused: true } } } }, { graceful: true });
    expect([outcome(found), because(found.blocks)]).toEqual([
      'blocked',
      'i-2 (10.0.0.2): its agent is paused',
    ]);
  });
});

it('nothing is simulated without readings, or without another voter', () => {
  expect(decideDrill(input({ facts: { arbiter: unknown('it is silent') } })).kind).toBe('unknown');
  expect(decideDrill(input({}, { lose: 'i-9' })).kind).toBe('refuse');
  const one = by.record({
    writers: [by.writerEntry(1, 'i-1')],
    opened: [by.openedEntry(1)],
    voters: [by.votersEntry(['i-1'])],
  });
  expect(decideDrill(input({ facts: { roles: known(one, by.now) } }))).toMatchObject({
    kind: 'refuse',
    reasons: [{ because: 'there is no other voter' }],
  });
});

it('a made-up hook has the variables of a recorded one', () => {
  const failure = {
    failed: place('i-1'),
    successor: place('i-2'),
    replicas: [place('i-2')],
    cluster: 'orders',
    leader: '10.0.0.3',
    at: by.now,
    vetoes: [],
    veto: '',
  };
  const recorded = recordedHooks().filter((hook) => hook.scenario === 'dead-master-no-promotion');
  expect(recorded.length).toBeGreaterThan(3);
  for (const { phase, env } of recorded)
    expect([phase, ...Object.keys(environmentOf(phase, failure)).sort()]).toEqual([
      phase,
      ...Object.keys(env)
        .filter((name) => name.startsWith('ORC_'))
        .sort(),
    ]);
});

it('names the voter whose agent takes no part in the elections of the others', () => {
  const elects = { server: { elects: 'first' } };
  const given = input({ told: { 'i-1': elects, 'i-2': { server: { elects: null } }, 'i-3': elects } });
  const { arbiter: _, ...facts } = given.facts;
  const found = decideDrill({ ...given, facts });
  expect(found).toMatchObject({
    blocks: expect.arrayContaining([
      expect.objectContaining({
        because: expect.stringContaining('takes no part in elections'),
        instances: ['i-2'],
      }),
    ]),
  });
});
