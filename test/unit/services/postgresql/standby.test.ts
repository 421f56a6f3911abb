/** Which server of its source a physical standby follows, and when either side may change its role. */
import { expect, it } from 'vitest';
import {
  positionObjections,
  successorObjections,
  writeObjections,
} from '../../../../src/moving-in/physical/objections.ts';
import type { SourceServer } from '../../../../src/services/postgresql/cluster/observed.ts';
import { candidatesIn } from '../../../../src/services/postgresql/standby/link.ts';

const at = (end: string) => `1:0/10,2.a:0/${end}`;
const own = (executed: string) => ({ system: '7', executed });
const server = (host: string, more: Partial<SourceServer> = {}): SourceServer => ({
  ...own(at('30')),
  host,
  readOnly: true,
  streams: true,
  leads: null,
  isReader: false,
  keepsFrom: null,
  limits: {},
  ...more,
});
const primary = server('primary', { readOnly: false, streams: false });
const leader = server('leader', { leads: at('30') });
const surveyOf = (servers: readonly SourceServer[], ...lost: readonly string[]) => ({
  servers,
  failures: lost.map((host) => ({ host, because: 'timeout' })),
});

it.each([
  ['a voter that replicates', [primary, server('reader', { isReader: true }), server('voter')], ['voter']],
  ['no primary that its voters have left', [primary, server('voter', { streams: false })], []],
  ['a primary without voters', [primary], ['primary']],
  ['a demoted primary that receives nothing', [{ ...leader, streams: false }], ['leader']],
])('follows %s', (_, servers, hosts) => expect(candidatesIn(servers).map(({ host }) => host)).toEqual(hosts));

it.each([
  ['is writable beside a stale mark', surveyOf([leader, primary]), 1],
  ['is in a failover', surveyOf([server('a'), server('b')], 'c'), 1],
  ['shows a demoted primary without its majority', surveyOf([leader], 'a', 'b'), 1],
  ['is demoted, and has lost a host', surveyOf([leader, server('a')], 'b'), 0],
])('objections to a source that %s', (_, survey, count) =>
  expect(writeObjections(survey)).toHaveLength(count),
);

it('cuts over only with all that the source had at its demotion, and nothing beside it', () => {
  const restarted = surveyOf([{ ...leader, executed: at('20') }]);
  expect(positionObjections(own(at('20')), restarted)[0]?.because).toContain('from 0/20 to 0/30');
  expect(positionObjections(own(at('30')), restarted)).toEqual([]);
  expect(positionObjections(own('1:0/40'), restarted)[0]?.because).toContain('which the source lacks');
  expect(positionObjections({ system: '8', executed: at('30') }, restarted)[0]?.because).toContain(
    'another cluster',
  );
});

it.each([
  [primary, 'is writable'],
  [server('a'), 'has no primary'],
  [{ ...leader, streams: false }, 'does not replicate'],
  [{ ...leader, executed: at('20') }, 'does not catch up'],
])('refuses a demotion that would leave no writable cluster: %#', (other, why) =>
  expect(successorObjections(own(at('30')), surveyOf([other]))[0]?.because).toContain(why),
);
