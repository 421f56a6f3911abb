/** Status withdraws its promise while a premise is broken, and changes the exit code of a new cluster only. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { failoverVerdict } from '../../../../src/status/overview/health.ts';
import * as by from '../../../support/builders/mysql.ts';
import { overviewIn, recordIn } from '../../../support/overview/states.ts';

const broken = (name: string, more: JsonObject = {}) => ({
  name,
  because: `it has ${name}`,
  remedy: 'end it',
  ...more,
});

const ofPrimary = (...all: readonly JsonObject[]) => ({
  'i-1': { server: { primaryPremises: { epoch: 1, number: 1, broken: [...all] } } },
});

const seenBySecond = (hosts: NonNullable<Parameters<typeof overviewIn>[0]>['hosts'] & {}, defaults = 7) => {
  const record = recordIn();
  const writers = record.writers.map((claim) => ({ ...claim, origin: { defaults, adopted: false } }));
  return overviewIn({ self: 'i-2', hosts, facts: { roles: known({ ...record, writers }, by.now) } });
};

it('degrades a new cluster, with the cause and the remedy, and fails no check that a rolling job waits for', () => {
  const overview = seenBySecond(ofPrimary(broken('unsynced-commits')));
  expect(overview).toMatchObject({
    outcome: 'degraded',
    survives: false,
    failsOver: true,
    problems: [{ because: 'orders-1: it has unsynced-commits', remedy: 'on orders-1: end it' }],
  });
  expect(overview.sentence).toContain(
    'the loss of orders-1 could LOSE acknowledged commits: on orders-1, it has unsynced-commits.',
  );
  expect(failoverVerdict('mysql', overview, 0).outcome).toBe('pass');
});

it('degrades a cluster of any age', () => {
  expect(seenBySecond(ofPrimary(broken('outside-acknowledger', { where: '10.0.0.9' })), 0)).toMatchObject({
    outcome: 'degraded',
    survives: false,
    problems: [{ remedy: 'on 10.0.0.9: end it' }],
  });
});

it.each([
  ['is waived', broken('unlogged-changes', { waived: true }), 0],
  ['a schema asks for', broken('volatile-tables'), 1],
])('names a loss that %s, and stays healthy', (_, premise, warnings) => {
  const overview = seenBySecond(ofPrimary(premise));
  expect(overview).toMatchObject({ outcome: 'pass', survives: true });
  expect(overview.sentence).toContain(`would be survived, but on orders-1, it has ${premise.name}.`);
  expect(overview.warnings ?? []).toHaveLength(warnings);
});

it("counts one replica's filter, but a difference only if no equal replica is left", () => {
  const differing = { server: { differingTables: ['crm.leads'] } };
  expect(
    seenBySecond({ 'i-3': { server: { brokenPremises: [broken('replication-filters')] } } }).survives,
  ).toBe(false);
  expect(seenBySecond({ 'i-3': differing }).survives).toBe(true);
  expect(seenBySecond({ 'i-2': differing, 'i-3': differing })).toMatchObject({
    survives: false,
    failsOver: true,
  });
});

describe('after a failover with a broken premise', () => {
  const saved = '/var/lib/hostkeel/unacknowledged/one.sql';
  const warningsAfter = (hours: number, premise: JsonObject | undefined) => {
    const at = new Date(by.now.wall - hours * 3_600_000).toISOString();
    const all = premise === undefined ? [] : [{ instance: 'i-2', ...premise }];
    const record = {
      ...recordIn(),
      writers: [by.writerEntry(1, 'i-2'), by.writerEntry(2, 'i-1')],
      opened: [
        by.openedEntry(1),
        { ...by.openedEntry(2), at, handover: { kind: 'complete', by: 'replicas', broken: all } },
      ],
      returned: [{ v: 1, epoch: 2, lacks: '0-1-109', saved, at }],
    } as unknown as RoleRecord;
    return (overviewIn({ facts: { roles: known(record, by.now) } }).warnings ?? []).filter(
      ({ kind }) => kind === 'loss',
    );
  };

  it('warns that commits may be lost, and says where they are saved', () => {
    expect(warningsAfter(2, broken('outside-acknowledger'))).toEqual([
      {
        kind: 'loss',
        because: 'after the failover to orders-1 2h ago, acknowledged commits may be lost, such as 0-1-109',
        remedy: `agent failovers # they are saved on orders-2 in ${saved}`,
      },
    ]);
  });

  it('is silent after a day, if the loss is waived, and if every premise held', () => {
    expect(warningsAfter(25, broken('outside-acknowledger'))).toEqual([]);
    expect(warningsAfter(2, broken('outside-acknowledger', { waived: true }))).toEqual([]);
    expect(warningsAfter(2, undefined)).toEqual([]);
  });
});
