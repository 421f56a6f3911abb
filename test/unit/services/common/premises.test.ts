/** What agents publish and keep about premises, from one pass to the next. */
import { expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { withNotes } from '../../../../src/model/note.ts';
import type { BrokenPremise } from '../../../../src/model/premise.ts';
import { known } from '../../../../src/model/reading.ts';
import { premisesReport } from '../../../../src/protocol/terms/premises-report.ts';
import { brokenBefore } from '../../../../src/services/common/premises/note.ts';
import { premisesStages, publishPremises } from '../../../../src/services/common/premises/state.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf } from '../../../support/builders/mysql-stages.ts';

const broken = (name: string): BrokenPremise => ({ name, because: `it has ${name}`, remedy: 'end it' });

const rolesUpTo = (epoch: number) => {
  const epochs = [1, 2].slice(0, epoch);
  const writers = epochs.map((one) => by.writerEntry(one, `i-${one}`));
  return known(by.record({ writers, opened: epochs.map(by.openedEntry) }), by.now);
};

/** One agent. Each call is a pass, whose note the next one finds. */
const agentOn = (self: string, options: JsonObject = {}) => {
  let { state } = by.facts(self);
  return (
    found: readonly BrokenPremise[] | undefined,
    more: Partial<Facts> = {},
    readOnly = self !== 'i-1',
  ) => {
    const before = by.facts(self, { roles: rolesUpTo(1), state, ...more });
    const published = publishPremises(inputOf(options), before, {
      server: { server: by.serverOf(self), readOnly },
      findings: () => found && { broken: found },
      isComparable: true,
    });
    const wants = premisesStages(inputOf(options), { ...before, published: { mysql: published } }).flatMap(
      ({ wants }) => wants,
    );
    for (const want of wants)
      if (want.kind === 'do' && want.step.kind === 'state.note') state = withNotes(state, want.step.notes);
    return {
      ...premisesReport.decode(published),
      published: published as JsonObject,
      writes: wants.length,
      facts: { ...before, state },
    };
  };
};

it('stores nothing while all premises hold, and a finding once', () => {
  const pass = agentOn('i-1');
  expect(pass([])).toMatchObject({ published: {}, writes: 0 });
  expect(pass([broken('outside-acknowledger')])).toMatchObject({
    primaryPremises: { epoch: 1, number: 1 },
    writes: 1,
  });
  expect(pass([broken('outside-acknowledger')])).toMatchObject({ primaryPremises: { number: 1 }, writes: 0 });
  expect(pass([]).primaryPremises).toEqual({ epoch: 1, number: 2, broken: [] });
});

it('keeps the last observation of a primary that is fenced or cannot be read, and reports it on its return', () => {
  const pass = agentOn('i-1');
  const { primaryPremises } = pass([broken('outside-acknowledger')]);
  expect(pass(undefined).primaryPremises).toEqual(primaryPremises);
  expect(pass([], {}, true).primaryPremises).toEqual(primaryPremises);
  const successor = by.peer('i-2', {}, { primaryPremises: { epoch: 2, number: 1, broken: [] } });
  const { facts } = pass([], { roles: rolesUpTo(2), peers: [successor] }, true);
  expect(brokenBefore(facts, 'mysql', 2)).toMatchObject([{ name: 'outside-acknowledger', instance: 'i-1' }]);
  expect(brokenBefore(facts, 'mysql', 3)).toEqual([]);
});

it('lets a replica keep what the primary last said, and learn it from another replica', () => {
  const { published, primaryPremises } = agentOn('i-1')([broken('outside-acknowledger')]);
  const second = agentOn('i-2');
  second([], { peers: [by.peer('i-1', {}, published)] });
  const alone = second([], { peers: [by.silent('i-1')] });
  expect(alone.primaryPremises).toEqual(primaryPremises);
  expect(agentOn('i-3')([], { peers: [by.peer('i-2', {}, alone.published)] }).primaryPremises).toEqual(
    primaryPremises,
  );
});

it('marks what the option waives', () => {
  const { brokenPremises } = agentOn('i-2', { waive: ['skipped-errors'] })([
    broken('skipped-errors'),
    broken('replication-filters'),
  ]);
  expect(brokenPremises.map(({ waived }) => waived)).toEqual([true, undefined]);
});

it('asks for a comparison after a filter has ended, until each voter has had a later one', () => {
  const pass = agentOn('i-1');
  const namesAfter = (...times: readonly number[]) => {
    const peers = times.map((time, index) => by.peer(`i-${index + 2}`, {}, { equalAt: by.now.wall + time }));
    return pass([], { peers }).primaryPremises?.broken.map(({ name }) => name);
  };
  pass([broken('unlogged-changes')]);
  expect(namesAfter(-1, -1)).toEqual(['uncompared-data']);
  expect(namesAfter(1, -1)).toEqual(['uncompared-data']);
  expect(namesAfter(1, 1)).toEqual([]);
  expect(namesAfter()).toEqual([]);
});
