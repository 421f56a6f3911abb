/** Status says when one switchover would end the long wait for a takeover. */
import { expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputIn, recordIn, type State } from '../../../support/overview/states.ts';

const gone = { server: { arbiterRight: 'gone' } };
const hosts = { 'i-1': gone, 'i-2': gone, 'i-3': gone };
const remarks = (state: State): string => overviewOf(inputIn(state)).remarks?.join() ?? '';

it('names the command once every voter reports the right gone', () => {
  expect(remarks({ hosts })).toContain('may wait 33 s; agent switchover');
  expect(remarks({ hosts: { ...hosts, 'i-3': {} } })).not.toContain('33 s');
});

it('says nothing of an epoch that records it', () => {
  const record = recordIn();
  const writers = record.writers.map((claim) => ({ ...claim, noTakeovers: true as const }));
  expect(remarks({ hosts, facts: { roles: known({ ...record, writers }, by.now) } })).not.toContain('33 s');
});
