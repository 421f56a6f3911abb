/** What status and a switchover make of members that differ, or await their comparison. */
import { expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import { differenceOf } from '../../../../src/operations/switchover/comparison.ts';
import { decideSwitchover } from '../../../../src/operations/switchover/decide.ts';
import * as by from '../../../support/builders/mysql.ts';
import { plan, switchoverInput } from '../../../support/builders/switchover.ts';
import { overviewIn } from '../../../support/overview/states.ts';

const differs = (fingerprint: string) => ({
  server: {
    differingTables: ['crm'],
    differenceFingerprints: [fingerprint],
    comparedWith: by.serverOf('i-1'),
  },
});
const awaits = { server: { awaitsComparison: true } };

const first = by.writerEntry(1, 'i-1', { origin: { defaults: 7, adopted: false }, lossless: { acks: 1 } });
const roles = known(by.record({ writers: [first], opened: [by.openedEntry(1)] }), by.now);

it('names the primary first where its replicas agree with each other', () => {
  const blamed = (fingerprint: string) =>
    overviewIn({ hosts: { 'i-2': differs('f'), 'i-3': differs(fingerprint) }, facts: { roles } })
      .problems.filter(({ because }) => because.includes('crm'))
      .map(({ instance }) => instance);
  expect(blamed('f')).toEqual(['i-1', 'i-2', 'i-3']);
  expect(blamed('other')).toEqual(['i-2', 'i-3']);
});

it('asks nothing of the reader while a comparison is awaited', () => {
  expect(overviewIn({ hosts: { 'i-2': awaits }, facts: { roles } })).toMatchObject({
    outcome: 'degraded',
    problems: [{ instance: 'i-2', remedy: expect.stringContaining('no action is needed') }],
  });
});

it.each([differs('f'), awaits])(
  'makes such a member the last choice of a switchover, and objects to it',
  (told) => {
    const input = switchoverInput({ told: { 'i-2': told, 'i-3': { server: { lagSeconds: 5 } } } });
    expect(decideSwitchover(input)).toMatchObject({ to: { instance: 'i-3' } });
    expect(differenceOf(plan, input)).toMatchObject([{ remedy: expect.stringContaining('--force') }]);
    expect(differenceOf(plan, switchoverInput())).toEqual([]);
  },
);

it('prefers a replica that breaks no premise, and objects to none that does', () => {
  const brokenPremises = [{ name: 'replication-filters', because: 'it has a filter', remedy: '' }];
  const input = switchoverInput({
    told: { 'i-2': { server: { brokenPremises } }, 'i-3': { server: { lagSeconds: 5 } } },
  });
  expect(decideSwitchover(input)).toMatchObject({ to: { instance: 'i-3' } });
  expect(differenceOf(plan, input)).toEqual([]);
});
