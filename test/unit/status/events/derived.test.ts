/** The events that follow from the role record and the alert log. */
import { expect, it } from 'vitest';
import { lastFailover } from '../../../../src/protocol/record/epochs.ts';
import { alertEvents, recordEvents } from '../../../../src/status/events/derived.ts';
import * as by from '../../../support/builders/mysql.ts';

it('tells failovers from switchovers, and leaves out a claim that was never activated', () => {
  const record = by.record({
    writers: [
      by.writerEntry(1, 'i-1'),
      by.writerEntry(2, 'i-2', { elected: 'switchover' }),
      by.writerEntry(3, 'i-1'),
      by.writerEntry(4, 'i-3'),
      by.writerEntry(5, 'i-1', { takeover: true }),
    ],
    opened: [1, 2, 4, 5].map(by.openedEntry),
    returned: [{ v: 1, epoch: 4, lacks: '0-2-7', at: '2026-01-01T00:10:00.000Z' }],
    voters: [by.votersEntry(), { ...by.votersEntry(['i-1', 'i-3', 'i-4']), number: 2 }],
  });
  expect(recordEvents(record, 'one').map(({ summary }) => summary)).toEqual([
    'i-1 became the first primary (epoch 1)',
    'switchover from i-1 to i-2 (epoch 2)',
    'failover from i-2 to i-3 (epoch 4)',
    'the primary before epoch 4 has reported: commits may be lost',
    'switchover from i-3 to i-1 (epoch 5)',
    'i-1, i-2, i-3 joined the voters',
    'i-4 joined and i-2 left the voters',
  ]);
});

it('a crash is a failover, although the old primary was back read-only before the claim', () => {
  const record = by.record({
    writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2', { takeover: true, unplanned: true })],
    opened: [1, 2].map(by.openedEntry),
  });
  expect(recordEvents(record, 'one')[1]?.summary).toBe('failover from i-1 to i-2 (epoch 2)');
  expect(lastFailover(record)?.epoch).toBe(2);
});

it('an alert and its end are two events, and a failover is not listed twice', () => {
  const about = { id: 'a', key: 'down', number: 1, severity: 'critical', summary: 'Down.', remedy: '' };
  const alert = { ...about, kind: 'down', reporter: 'i-1', startedAt: 1, endedAt: 2, delivered: {} };
  expect(alertEvents([alert, { ...alert, kind: 'failover' }])).toMatchObject([
    { at: 1, summary: '[critical] Down.' },
    { at: 2, summary: '[resolved] Down.' },
  ]);
});
