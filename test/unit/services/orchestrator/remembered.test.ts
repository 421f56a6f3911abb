/** A host that comes back while the store is silent: Orchestrator starts with what stands there, or waits. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { VotersEntry } from '../../../../src/model/roles.ts';
import type { Observed } from '../../../../src/services/orchestrator/observe.ts';
import { observeListed } from '../../../../src/services/orchestrator/observe.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';
import { instant, list, members, record, voters } from '../../../support/membership/build.ts';
import {
  facts,
  formed,
  formedState,
  input,
  nothingSeen,
  unit,
} from '../../../support/membership/orchestrator.ts';
import { prepared, stage, wants } from '../../../support/membership/orchestrator-stage.ts';

const start = 'do orchestrator/unit.start/orchestrator.service';
const storeWait = 'wait barrier: the role store is read';
const apiWait = 'wait local: Orchestrator answers on its API';
const nodes = (...numbers: readonly number[]) => numbers.map((n) => `10.0.0.${n}:10008`);

const rebooted = (entry: VotersEntry | 'nothing' = voters([1, 2, 3]), extra: Partial<Facts> = {}): Facts =>
  facts({
    roles: unknown('throttled'),
    state: { ...formedState, ...(entry !== 'nothing' && { voters: { incarnation: 'inc-1', entry } }) },
    ...extra,
  });

const atRest = (listed: readonly string[] | undefined = nodes(1, 2, 3), extra: Partial<Observed> = {}) => ({
  ...nothingSeen,
  unit: known(unit({ active: 'inactive', sub: 'dead' }), instant(60_000)),
  listed: known(listed, instant(60_000)),
  ...extra,
});

describe('after a reboot without the store', () => {
  it('it starts with the file as it stands, and no file is written', () => {
    expect(wants(rebooted(), atRest())).toEqual([...prepared, start, apiWait, storeWait]);
  });

  it('what it has loaded is not recorded: nobody knows of which settings the file was made', () => {
    const step = stage(rebooted(), atRest()).wants.find((w) => w.kind === 'do');
    expect(step).not.toHaveProperty('step.cold');
  });

  it('once it runs it is not touched, and the store is still waited for', () => {
    const running = formed({ listed: known(nodes(3, 2, 1), instant(60_000)) });
    const discover = 'do orchestrator/api.call/discover';
    const seen = { ...running, self: unknown('not asked') as Observed['self'] };
    expect(wants(rebooted(), seen)).toEqual([...prepared, storeWait]);
    expect(wants(rebooted(), { ...running, login: known(true, instant(0)) })).toContain(discover);
  });

  it('it starts without the secret too, whether the store answers or not', () => {
    const secrets = unknown<never>('the secret store is silent');
    const last = 'wait barrier: the secret is read';
    expect(wants(rebooted('nothing', { secrets }), atRest())).toEqual([...prepared, last]);
    expect(wants(rebooted(voters([1, 2, 3]), { secrets }), atRest())).toEqual([...prepared, start, last]);
    const answered = facts({ secrets, state: formedState });
    expect(wants(answered, atRest())).toEqual([...prepared, start, last]);
  });

  const never: readonly (readonly [string, Facts, Observed])[] = [
    ['no list was ever read', rebooted('nothing'), atRest()],
    [
      'it was never part of a quorum',
      rebooted(voters([1, 2, 3]), { state: { ...rebooted().state, notes: {} } }),
      atRest(),
    ],
    ['there is no file', rebooted(), { ...atRest(), listed: known(undefined, instant(0)) }],
    ['the file cannot be read', rebooted(), atRest([], { listed: unknown('EIO') })],
    ['the file lacks a voter', rebooted(), atRest(nodes(1, 2))],
    ['the file has one more', rebooted(), atRest(nodes(1, 2, 3, 4))],
    ['the list is of this host alone', rebooted(voters([1])), atRest(nodes(1))],
    ['systemd is silent', rebooted(), atRest(undefined, { unit: unknown('no answer') })],
    [
      'the unit is masked',
      rebooted(),
      atRest(undefined, { unit: known(unit({ load: 'masked', active: 'inactive' }), instant(0)) }),
    ],
    [
      'the unit is on its way',
      rebooted(),
      atRest(undefined, { unit: known(unit({ active: 'activating' }), instant(0)) }),
    ],
  ];
  it.each(never)('it does not start when %s', (_why, given, observed) => {
    expect(wants(given, observed)).not.toContain(start);
  });

  it('a list too short for what is expected is refused', () => {
    const two = stage(rebooted(voters([1, 2])), atRest(nodes(1, 2)), input({}, { expected: 5 }));
    expect(two.wants.map((w) => w.kind)).toEqual([
      ...stage()
        .wants.slice(0, 7)
        .map((w) => w.kind),
      'refuse',
      'wait',
    ]);
  });
});

describe('the nodes in the file', () => {
  const of = async (text?: string) => {
    const files = new FakeFiles(new FakeClock());
    if (text !== undefined) files.put('/etc/orchestrator.conf.json', text);
    return observeListed(files, instant(0));
  };

  it('are those of a configuration with raft', async () => {
    expect(await of('{"RaftEnabled": true, "RaftNodes": ["10.0.0.1:10008"]}')).toMatchObject({
      value: ['10.0.0.1:10008'],
    });
  });

  it.each([
    ['no file', undefined],
    ['a file without raft', '{"RaftEnabled": false, "RaftNodes": ["10.0.0.1:10008"]}'],
    ['nodes of another form', '{"RaftEnabled": true, "RaftNodes": "10.0.0.1"}'],
  ])('are none in %s', async (_what, text) => {
    expect(await of(text)).toMatchObject({ kind: 'known', value: undefined });
  });

  it('are unknown in a broken file', async () => {
    expect(await of('{"RaftEnabled":')).toMatchObject({ kind: 'unknown' });
  });
});

/** Any reading of the store, any memory, any file: what a start without agreement could come from. */
const anyNumbers = fc.constantFrom([1, 2, 3], [1, 2, 3], [1, 2, 4], [1, 2], [1], [2, 3, 4]);
const world = fc.record({
  store: fc.oneof(fc.constant('silent'), fc.constant('silent, empty before'), anyNumbers, fc.constant([])),
  kept: fc.option(fc.record({ numbers: anyNumbers, incarnation: fc.constantFrom('inc-1', 'inc-0') })),
  file: fc.option(anyNumbers),
  formed: fc.constantFrom('inc-1', 'inc-1', 'inc-0', undefined),
  secret: fc.boolean(),
  expected: fc.constantFrom<'auto' | number>('auto', 1, 3, 5),
  active: fc.constantFrom('inactive', 'failed', 'active'),
});

const rolesOf = (store: string | readonly number[]): Facts['roles'] => {
  if (store === 'silent') return unknown('throttled');
  if (typeof store === 'string') return unknown('throttled', known(record(), instant(0)));
  return known(record(...(store.length === 0 ? [] : [voters(store)])), instant(0));
};

describe('whatever the store says and the host remembers', () => {
  it('a start without a written file is of a formed host and of a file that says what was agreed', async () => {
    let starts = 0;
    await fc.assert(
      fc.property(world, ({ store, kept, file, formed: of, secret, expected, active }) => {
        const given = facts({
          members: known(list(members(1, 2, 3)), instant(0)),
          roles: rolesOf(store),
          state: {
            ...formedState,
            notes: of === undefined ? {} : { 'orchestrator.formed': { incarnation: of } },
            ...(kept && { voters: { incarnation: kept.incarnation, entry: voters(kept.numbers) } }),
          },
          ...(secret ? {} : { secrets: unknown<never>('silent') }),
        });
        const observed = atRest(undefined, {
          unit: known(unit({ active: active as 'inactive' }), instant(0)),
          listed: known(file === null ? undefined : nodes(...file), instant(0)),
        });
        const seen = stage(given, observed, input({}, { expected })).wants;
        const isRead = typeof store !== 'string';
        const isWritten = seen.some((w) => w.kind === 'file');
        // Nothing is written, and nothing claimed, from memory.
        if (isWritten || seen.some((w) => w.kind === 'do' && w.step.kind === 'store.create')) {
          expect(isRead).toBe(true);
        }
        if (!seen.some((w) => w.kind === 'do' && w.step.kind === 'unit.start')) return;
        starts += 1;
        const agreed = isRead ? store : (kept?.numbers ?? []);
        expect(isWritten).toBe(false);
        expect(isRead ? secret : kept?.incarnation !== 'inc-1' || store !== 'silent').toBe(false);
        expect([of, expected === 1, active === 'active']).toEqual(['inc-1', false, false]);
        expect(file).toEqual(agreed);
        expect(agreed).toContain(1);
        expect(agreed.length).toBeGreaterThan(typeof expected === 'number' ? expected / 2 : 1);
      }),
      { numRuns: 3000 },
    );
    expect(starts).toBeGreaterThan(10);
  });
});
