/** An Orchestrator that fails at each start gets its state again from the others. */
import { expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { known } from '../../../../src/model/reading.ts';
import type { UnitState } from '../../../../src/model/units.ts';
import { answer, instant, list, members, silent } from '../../../support/membership/build.ts';
import { facts, formedState, nothingSeen, unit } from '../../../support/membership/orchestrator.ts';
import { wants } from '../../../support/membership/orchestrator-stage.ts';

const peer = (number: number, quorum = true, ageMs = 0) =>
  answer(number, list(members(1, 2, 3)), { ageMs, services: { orchestrator: { raft: { quorum } } } });

const resetIn = (boot: string): Partial<Facts> => ({
  state: { ...formedState, notes: { ...formedState.notes, 'orchestrator.raft-reset': { boot } } },
});

const isDeleted = (given: Partial<Facts>, state: Partial<UnitState> = {}): boolean =>
  wants(facts({ state: formedState, peers: [peer(2), peer(3)], ...given }), {
    ...nothingSeen,
    unit: known(unit({ active: 'failed', restarts: 10, ...state }), instant(60_000)),
  }).includes('do orchestrator/command.run/forget');

it('the state is deleted once in a boot, when systemd has given up', () => {
  expect(isDeleted({})).toBe(true);
  expect(isDeleted(resetIn('an earlier boot'))).toBe(true);
  expect(isDeleted(resetIn(facts().host.bootId))).toBe(false);
  expect(isDeleted({}, { restarts: 0 })).toBe(false);
  expect(isDeleted({}, { active: 'active' })).toBe(false);
});

it('the state may be deleted again once Orchestrator has been in the quorum', () => {
  const stepsWith = (quorum: boolean) =>
    wants(
      facts({ ...resetIn(facts().host.bootId), published: { orchestrator: { raft: { quorum } } } }),
      nothingSeen,
    ).filter((want) => want.includes('raft-reset'));
  expect(stepsWith(true)).toEqual(['do orchestrator/state.note/orchestrator.raft-reset']);
  expect(stepsWith(false)).toEqual([]);
});

it.each([
  ['is silent', silent(3)],
  ['is outside the quorum', peer(3, false)],
  ['has a stale report', peer(3, true, 60_000)],
  ['is no voter', peer(4)],
])('the state stays while the second of two other hosts %s', (_, other) => {
  expect(isDeleted({ peers: [peer(2), other] })).toBe(false);
});
