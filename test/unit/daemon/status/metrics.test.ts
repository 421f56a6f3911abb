/** The metrics on which alerts depend. */
import { expect, it } from 'vitest';
import { roleSamples } from '../../../../src/daemon/status/metrics.ts';
import { lastFailover } from '../../../../src/protocol/record/epochs.ts';
import { backupAgeVerdict } from '../../../../src/services/common/verdict-backup.ts';
import { measureSamples, metricsText } from '../../../../src/status/reports/metrics.ts';
import * as by from '../../../support/builders/mysql.ts';

it.each([
  ['an election', 'i-3', { elected: 'failover' }, 4],
  ["Orchestrator's recovery", 'i-3', { recoveryUid: 'u', takeover: false }, 4],
  ['a switchover', 'i-3', { elected: 'switchover' }, 2],
  ['a takeover', 'i-3', { recoveryUid: 'u', takeover: true }, 2],
  ['a new epoch of the same primary', 'i-2', {}, 2],
] as const)(
  'the last failover, after one, a claim that was never activated, and %s',
  (_, holder, claim, epoch) => {
    const writers = [by.writerEntry(4, holder, claim), ...by.ids.map((id, i) => by.writerEntry(i + 1, id))];
    expect(lastFailover(by.record({ writers, opened: [1, 2, 4].map(by.openedEntry) }))?.epoch).toBe(epoch);
  },
);

it('a server that was fenced since the last pass is not writable', () => {
  const facts = by.facts('i-1', { writability: { mysql: { open: true, since: 0 } } });
  const polled = (ms: number) =>
    metricsText(roleSamples(facts, { service: 'mysql', open: false, since: 0, mono: by.now.mono + ms }));
  expect(polled(-1)).toContain('hostkeel_writable{service="mysql"} 1\n');
  expect(polled(1)).toContain('hostkeel_writable{service="mysql"} 0\n');
});

it('a metric of two services is declared once', () => {
  const verdict = backupAgeVerdict({ v: 1, since: 0, at: 0 }, 1, 3_600_000);
  const text = metricsText(
    measureSamples(['a', 'b'].map((service) => ({ ...verdict, service, durationMs: 0 }))),
  );
  expect(text.match(/^# TYPE hostkeel_backup_age/gm)).toHaveLength(1);
  expect(text.match(/^hostkeel_backup_age/gm)).toHaveLength(2);
});
