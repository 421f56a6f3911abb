/** A host's part in a rewind, and the default of the scheduled verification. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known } from '../../../../../src/model/reading.ts';
import { afterRewind, nextIncarnation } from '../../../../../src/model/rewind.ts';
import { rewindStages } from '../../../../../src/services/mysql/backup/desired/rewind.ts';
import { input, observedBy } from '../../../../support/builders/beginning.ts';
import * as by from '../../../../support/builders/mysql.ts';

const { incarnation } = by.members();
const rewind = { incarnation: nextIncarnation(incarnation), begin: 'latest' };
const pause = { number: 1, by: 'root', reason: '', instance: 'i-1', at: '', until: '', rewind };
const roles = known(by.record({ pauses: [pause] }), by.now);
const state = { ...by.facts().state, notes: { 'rewind.arbiter': rewind, 'rewind.ready': rewind } };
const ready = (id: string) => by.peer(id, {}, { readyFor: rewind.incarnation });

/** Of a host whose data is aside. */
const told = (peers: Facts['peers']): readonly string[] =>
  (
    rewindStages(input('latest'), by.facts('i-1', { roles, state, peers }), observedBy({}))?.[0]?.wants ?? []
  ).map((want) => (want.kind === 'do' ? (want.step.id.split('/').at(-1) ?? '') : JSON.stringify(want)));

describe('the next incarnation', () => {
  it('is not entered while a member is unreachable, or still has its data', () => {
    for (const third of [by.silent('i-3'), by.peer('i-3')])
      expect(told([ready('i-2'), third])).toEqual([expect.stringMatching(/put their data aside.*i-3/)]);
  });

  it('is entered once all are ready, or one of them has entered it', () => {
    expect(told([ready('i-2'), ready('i-3')])).toContain('restart-agent');
    expect(told([by.peer('i-2', { incarnation: rewind.incarnation }), by.silent('i-3')])).toContain(
      'restart-agent',
    );
  });

  it('stands in for that of the group, and not for that of another group', () => {
    expect(afterRewind(by.members(), rewind).incarnation).toBe(`${incarnation}-rewind-1`);
    expect(afterRewind({ ...by.members(), incarnation: 'another' }, rewind).incarnation).toBe('another');
    expect(nextIncarnation(rewind.incarnation)).toBe(`${incarnation}-rewind-2`);
  });
});

it.each([
  [
    'puts the data of its incarnation aside',
    incarnation,
    /unit.stop|command.run|directory/,
    /restart-agent|refuse/,
  ],
  ['keeps the data that came of it', rewind.incarnation, /restart-agent/, /unit.stop/],
  ['keeps the data of a later rewind', nextIncarnation(rewind.incarnation), /restart-agent/, /unit.stop/],
  ['refuses the data of another group', 'another', /"refuse"/, /"do"/],
])('a rewind that the agent has no note of %s', (_, of, wanted, unwanted) => {
  const marker = { kind: 'ok', value: by.marker('i-1', { incarnation: of }) } as const;
  const [stage] =
    rewindStages(
      input('latest'),
      by.facts('i-1', { roles }),
      by.observed('i-1', { datadir: by.datadir({ marker }) }),
    ) ?? [];
  expect(JSON.stringify(stage?.wants)).toMatch(wanted);
  expect(JSON.stringify(stage?.wants)).not.toMatch(unwanted);
});

it("has the roles' loop fence a primary", () => {
  const observed = by.observed('i-1', { server: by.server('i-1', { readOnly: false }) });
  const stages = rewindStages(input('latest'), by.facts('i-1', { roles }), observed) ?? [];
  const [close, own] = stages;
  expect(close).toMatchObject({ movesRoles: true, wants: [{ step: { kind: 'server.close' } }] });
  expect(JSON.stringify(own)).not.toContain('server.close');
});
