import { expect, it } from 'vitest';
import {
  goneObjections,
  positionObjections,
  writeObjections,
} from '../../../src/moving-in/mysql/objections.ts';
import { dialects } from '../../../src/services/mysql/dialect/index.ts';
import { chooseSource } from '../../../src/services/mysql/source/choice.ts';
import type { SourceServer, SourceSurvey } from '../../../src/services/mysql/source/observed.ts';

const server = (host: string, more: Partial<SourceServer> = {}): SourceServer => ({
  host,
  dialect: 'mariadb',
  version: '10.11.6',
  executed: '0-1-9',
  readOnly: true,
  offersTls: false,
  leads: false,
  streams: false,
  ...more,
});
const closed = server('a');
const writable = server('a', { readOnly: false });
const demoted = server('a', { leads: true });
const replica = server('b', { upstream: 'a', streams: true });
const down = { host: 'c', because: 'no answer', isAlive: false };
const survey = (servers: readonly SourceServer[], ...failures: SourceSurvey['failures']) => ({
  at: 0,
  servers,
  failures,
});
const own = (ownAccounts: boolean) => ({
  executed: '0-1-9',
  standby: { ownAccounts, takesWrites: false },
});

it.each([
  ['a read-only server and its replica', true, survey([closed, replica]), /^$/],
  ['a writable server', true, survey([writable, replica]), /a is writable/],
  ['only a replica', true, survey([replica]), /b is a replica of a/],
  ['a server that does not answer', true, survey([closed], down), /no answer/],
  ['a cluster in a failover', false, survey([closed, replica]), /demoted primary/],
  ['a cluster that does not answer', false, survey([], down), /no answer/],
  ['a demoted cluster without one host', false, survey([demoted, replica], down), /^$/],
  ['a cluster that is half demoted', false, survey([{ ...demoted, readOnly: false }]), /demoted primary/],
])('judges whether the source may commit: %s', (_, isPlain, seen, because) => {
  expect(writeObjections(own(isPlain), seen)[0]?.because ?? '').toMatch(because);
});

const uuid = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

it.each([
  ['mariadb', '0-1-9', ['0-1-9', '0-1-7'], /^$/],
  ['mariadb', '0-1-7', ['0-1-7', '0-1-9'], /^2 transactions/],
  ['mariadb', '0-1-9', ['0-1-8,0-2-9'], /has 0-1-9, which the source lacks/],
  ['mysql', `${uuid}:1-9`, [`${uuid}:1-9`, `${uuid}:1-7`], /^$/],
  ['mysql', `${uuid}:1-4:6-9`, [`${uuid}:1-9`], /^1 transactions/],
  ['mysql', `${uuid}:1-9`, [`${uuid}:1-8`], /which the source lacks/],
] as const)('compares %s %s with %j', (dialect, executed, theirs, because) => {
  const seen = survey(theirs.map((one) => server('a', { executed: one })));
  expect(positionObjections(dialects[dialect], { executed }, seen)[0]?.because ?? '').toMatch(because);
});

it('takes a source for gone only if nothing shows a live primary', () => {
  expect(goneObjections(survey([{ ...replica, streams: false }], down))).toEqual([]);
  for (const seen of [survey([writable]), survey([replica], down), survey([], { ...down, isAlive: true })])
    expect(goneObjections(seen)).toHaveLength(1);
});

it('follows a replica that streams, and changes only for a reason', () => {
  const other = { ...replica, host: 'c' };
  expect(chooseSource([writable, replica], 'a')).toBe(replica);
  expect(chooseSource([writable, replica, other], 'c')).toBe(other);
  expect(chooseSource([writable, { ...replica, streams: false }], 'b')).toBe(writable);
  expect(chooseSource([writable, replica], 'b', 'b')).toBe(writable);
});
