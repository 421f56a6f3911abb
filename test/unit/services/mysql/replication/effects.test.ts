/** What follows from an open epoch: by the record and what is seen, once, in order, and never before. */

import { describe, expect, it } from 'vitest';
import type { AgentConfig } from '../../../../../src/model/config.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import type { Member } from '../../../../../src/model/membership.ts';
import { known } from '../../../../../src/model/reading.ts';
import { type EffectRecord, emptyState } from '../../../../../src/model/state.ts';
import type { DesiredStage } from '../../../../../src/model/want.ts';
import { effectStages } from '../../../../../src/services/common/replication/effects.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import { optionsSchema, problemsOf } from '../../../../../src/services/mysql/options.ts';
import { serverViewOf } from '../../../../../src/services/mysql/replication/desired/role-input.ts';
import {
  config,
  facts,
  members,
  now,
  observed,
  openedEntry,
  record,
  server,
  writerEntry,
} from '../../../../support/builders/mysql.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';

const open: Observed = observed('i-2', { server: server('i-2', { readOnly: false }) });
const second = writerEntry(2, 'i-2', { recoveryUid: 'u-1', reason: 'master i-1' });
const roles = known(
  record({ writers: [writerEntry(1, 'i-1'), second], opened: [openedEntry(1), openedEntry(2)] }),
  now,
);

const listOf = (
  tags: { readonly [id: string]: string },
  more: Partial<Record<string, Partial<Member>>> = {},
  at = now,
) =>
  known(
    {
      ...members(),
      members: members().members.map((m) => ({
        ...m,
        tags: tags[m.id] === undefined ? {} : { 'hostkeel:role': tags[m.id] ?? '' },
        ...more[m.id],
      })),
    },
    at,
  );

const done = (
  names: readonly string[],
  at = now.wall,
  result: EffectRecord['result'] = 'done',
): Facts['state'] => ({
  ...emptyState,
  effects: {
    incarnation: 'inc-1',
    epochs: { 2: Object.fromEntries(names.map((name) => [name, { at, result }])) },
  },
});

interface Given {
  readonly facts?: Partial<Facts>;
  readonly observed?: Observed;
  readonly options?: JsonObject;
  readonly provider?: AgentConfig['cluster']['provider'];
}

const stages = ({
  facts: more = {},
  observed: seen = open,
  options = { tags: true },
  provider = 'aws-asg',
}: Given = {}) =>
  effectStages(
    { ...inputOf(options), config: config(options, { provider }) },
    facts('i-2', { roles, ...more }),
    serverViewOf(seen),
  );

const stepsOf = (stage: DesiredStage | undefined) =>
  (stage?.wants ?? []).flatMap((want) => (want.kind === 'do' ? [want.step] : []));
const tags = (given: Given = {}): readonly string[] =>
  stepsOf(stages(given)[0]).map((s) => (s.kind === 'cloud.tag' ? `${s.instance} ${s.value}` : s.kind));

describe('tags', () => {
  it('name the primary: the old primary first, this host last', () => {
    expect(tags({ facts: { members: listOf({ 'i-3': 'writer' }) } })).toEqual([
      'i-3 replica',
      'i-1 replica',
      'i-2 writer',
    ]);
  });

  it('are set where they differ, and noted for the epoch', () => {
    const given = { facts: { members: listOf({ 'i-1': 'writer', 'i-2': 'writer', 'i-3': 'replica' }) } };
    expect(tags(given)).toEqual(['i-1 replica']);
    expect(stepsOf(stages(given)[0])).toMatchObject([
      { key: 'hostkeel:role', effect: { incarnation: 'inc-1', epoch: 2, name: 'tag i-1' } },
    ]);
  });

  it('that were just set are not set again before the list was read again, and then only when they are lost', () => {
    const state = done(['tag i-1', 'tag i-2', 'tag i-3']);
    expect(tags({ facts: { state, members: listOf({}) } })).toEqual([]);
    expect(tags({ facts: { state, members: listOf({}, {}, { ...now, wall: now.wall + 1 }) } })).toHaveLength(
      3,
    );
    expect(
      tags({ facts: { state: done(['tag i-1'], now.wall, 'failed'), members: listOf({}) } }),
    ).toHaveLength(3);
    const older = { ...state, effects: { incarnation: 'inc-0', epochs: state.effects?.epochs ?? {} } };
    expect(tags({ facts: { state: older, members: listOf({}) } })).toHaveLength(3);
  });

  it('are not tried on an old primary that its group has taken them from', () => {
    const members = listOf({ 'i-3': 'replica' }, { 'i-1': { lifecycle: 'leaving' } });
    expect(tags({ facts: { members } })).toEqual(['i-2 writer']);
  });

  it('reach this host before one that could not be tagged, or whose zone does not answer', () => {
    const before = { 'i-1': 'writer', 'i-3': 'replica' };
    const failed = { state: done(['tag i-1'], now.wall, 'failed'), members: listOf(before) };
    const silent = { members: listOf(before, { 'i-1': { undescribed: true } }) };
    for (const given of [failed, silent])
      expect(tags({ facts: given })).toEqual(['i-2 writer', 'i-1 replica']);
  });

  it('are not set on members that are gone or in reserve', () => {
    const list = listOf(
      { 'i-1': 'writer' },
      { 'i-1': { lifecycle: 'gone' }, 'i-3': { lifecycle: 'reserve' } },
    );
    expect(tags({ facts: { members: list } })).toEqual(['i-2 writer']);
    expect(
      tags({ facts: { members: listOf({ 'i-1': 'writer' }, { 'i-1': { lifecycle: 'leaving' } }) } })[0],
    ).toBe('i-1 replica');
  });

  it('are set only where they are asked for and there are any', () => {
    expect(tags({ options: {} })).toEqual([]);
    expect(tags({ provider: 'static' })).toEqual([]);
  });
});

describe('no effect runs', () => {
  const never = (given: Given) => [tags(given), stages(given)[0]?.shouldRun];

  it('before the epoch is active', () => {
    const unopened = known(
      record({ writers: [writerEntry(1, 'i-1'), second], opened: [openedEntry(1)] }),
      now,
    );
    expect(never({ facts: { roles: unopened } })).toEqual([
      [],
      { run: false, because: 'no epoch is active yet' },
    ]);
  });

  it('while the server is read-only, or does not answer', () => {
    expect(never({ observed: observed('i-2') })).toEqual([
      [],
      { run: false, because: 'this server is not writable' },
    ]);
    expect(tags({ observed: observed('i-2', { server: 'refused' }) })).toEqual([]);
  });

  it('on another host, even if its server is writable', () => {
    const third = writerEntry(3, 'i-3');
    const later = known(record({ writers: [second, third], opened: [openedEntry(2), openedEntry(3)] }), now);
    expect(never({ facts: { roles: later } })).toEqual([
      [],
      { run: false, because: 'another server is the primary' },
    ]);
    const acknowledged = { incarnation: 'inc-1', epoch: 3, voters: 1 };
    expect(tags({ facts: { state: { ...emptyState, acknowledged } } })).toEqual([]);
  });
});

describe('actions', () => {
  const dns = { name: 'dns', argv: ['/usr/local/bin/move', 'orders'], user: 'dns', timeout_seconds: 7 };
  const page = { name: 'page', argv: ['/usr/local/bin/page'] };
  const options = { actions: [dns, page] };
  const actions = (more: Partial<Facts> = {}) =>
    stages({ options, facts: more })
      .slice(1)
      .map((stage) => [stage.name, ...stepsOf(stage).map((s) => s.id)]);

  it('are run with the epoch in their environment, by no shell', () => {
    expect(stepsOf(stages({ options })[1])).toEqual([
      {
        id: 'mysql/effects/dns/command.run/dns',
        kind: 'command.run',
        argv: dns.argv,
        user: 'dns',
        env: {
          HOSTKEEL_CLUSTER: 'orders',
          HOSTKEEL_EPOCH: '2',
          HOSTKEEL_KEY: 'orders/inc-1/2',
          HOSTKEEL_REASON: 'master i-1',
          HOSTKEEL_WRITER_INSTANCE: 'i-2',
          HOSTKEEL_WRITER_ADDRESS: '10.0.0.2',
          HOSTKEEL_OLD_WRITER_INSTANCE: 'i-1',
          HOSTKEEL_OLD_WRITER_ADDRESS: '10.0.0.1',
        },
        timeoutMs: 7_000,
        because: 'action dns: epoch 2 is active',
        effect: { incarnation: 'inc-1', epoch: 2, name: 'action dns' },
      },
    ]);
  });

  it('have their other variables expanded by systemd', () => {
    const argv = ['/bin/x', '${HOME}'];
    const [step] = stepsOf(stages({ options: { actions: [{ name: 'x', argv }] } })[1]);
    expect(step).toMatchObject({ argv, expandsVariables: true });
  });

  it('have a stage each, so that one that fails keeps no other back, and none is required', () => {
    expect(actions()).toEqual([
      ['mysql/effects/dns', 'mysql/effects/dns/command.run/dns'],
      ['mysql/effects/page', 'mysql/effects/page/command.run/page'],
    ]);
    expect(stages({ options }).map((s) => [s.required, s.dependsOn])).toEqual([
      [false, []],
      [false, []],
      [false, []],
    ]);
  });

  it('are run until they are done, once for each epoch', () => {
    expect(actions({ state: done(['action dns']) })).toEqual([
      ['mysql/effects/dns'],
      ['mysql/effects/page', 'mysql/effects/page/command.run/page'],
    ]);
    expect(actions({ state: done(['action dns'], 0, 'failed') })[0]).toHaveLength(2);
    const before = {
      ...emptyState,
      effects: { incarnation: 'inc-1', epochs: { 1: done(['action dns']).effects?.epochs['2'] ?? {} } },
    };
    expect(actions({ state: before })[0]).toHaveLength(2);
  });

  it('get no previous primary in the first epoch, nor one that never became writable', () => {
    const of = (writers: Parameters<typeof record>[0]) =>
      stepsOf(stages({ options, facts: { roles: known(record(writers), now) } })[1])[0];
    expect(of({ writers: [second], opened: [openedEntry(2)] })).toMatchObject({
      env: { HOSTKEEL_OLD_WRITER_INSTANCE: '', HOSTKEEL_OLD_WRITER_ADDRESS: '' },
    });
    expect(of({ writers: [writerEntry(1, 'i-3'), second], opened: [openedEntry(2)] })).toMatchObject({
      env: { HOSTKEEL_OLD_WRITER_INSTANCE: '' },
    });
  });

  it.each([
    [{ ...dns, argv: ['move'] }],
    [{ ...dns, argv: [] }],
    [{ ...dns, name: 'a b' }],
    [{ ...dns, timeout_seconds: 121 }],
    [{ ...dns, shell: true }],
  ])('are refused like this: %o', (wrong) => {
    expect(optionsSchema.safeParse({ actions: [wrong] }).success).toBe(false);
    expect(optionsSchema.safeParse({ actions: [dns] }).success).toBe(true);
  });

  it('have names of their own', () => {
    expect(problemsOf(inputOf({ actions: [dns, dns, page] }))).toEqual([
      'actions: 2 are named dns: give each a name of its own',
    ]);
  });
});

describe('the majority', () => {
  const claimed = { epoch: 2, mono: now.mono };
  const unopened = known(record({ writers: [writerEntry(1, 'i-1'), second], opened: [openedEntry(1)] }), now);
  const noted = (more: Partial<Facts>) =>
    stepsOf(stages({ observed: observed('i-2'), facts: { roles: unopened, ...more } })[0]).map(
      (s) => s.effect?.name,
    );

  it('is dated when it was first seen, not when it is noted', () => {
    const facts = { roles: unopened, claimed: { ...claimed, mono: now.mono - 700 } };
    expect(stepsOf(stages({ observed: observed('i-2'), facts })[0])[0]?.effect?.at).toBe(now.wall - 700);
  });

  it('that acknowledged is noted once, before the activation', () => {
    expect(noted({ claimed })).toEqual(['acknowledged by a majority']);
    expect(noted({ claimed, state: done(['acknowledged by a majority']) })).toEqual([]);
    expect(noted({})).toEqual([]);
    expect(noted({ claimed: { ...claimed, epoch: 1 } })).toEqual([]);
  });
});

describe('the DNS name', () => {
  const options = { route53: { zone_id: 'Z1', name: 'DB.orders.internal.' } };
  const written = {
    zone: 'Z1',
    name: 'db.orders.internal',
    cluster: 'orders',
    incarnation: 'inc-1',
    epoch: 2,
    address: '10.0.0.2',
    ttl: 5,
  };
  const stepsWith = (note: JsonObject) =>
    stepsOf(stages({ options, facts: { state: { ...emptyState, notes: { 'mysql.route53': note } } } })[1]);

  it('is written once, and again for another epoch or other options', () => {
    expect(stepsWith(written)).toEqual([]);
    for (const other of [{ epoch: 1 }, { ttl: 60 }, { zone: 'Z2' }])
      expect(stepsWith({ ...written, ...other })[0]).toMatchObject({ kind: 'dns.point', record: written });
  });

  it('is not written for a read-only server', () => {
    const closed = observed('i-2', { server: server('i-2', { readOnly: true }) });
    expect(stages({ options, observed: closed })[1]).toMatchObject({ name: 'mysql/route53', wants: [] });
  });
});

it("sends no clients to a standby's primary", () => {
  const standby = { ownAccounts: true, takesWrites: false };
  const leading = observed('i-2', { server: server('i-2', { readOnly: false, leads: true, standby }) });
  expect(tags()).toContain('i-2 writer');
  expect(stages({ observed: leading }).flatMap(stepsOf)).toEqual([]);
});
