/** What `agent status` says while a cluster is rewound. */
import { expect, it } from 'vitest';
import { known, lastKnown } from '../../../../src/model/reading.ts';
import { noAction } from '../../../../src/model/remedies.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import * as by from '../../../support/builders/mysql.ts';
import { ailing, type Forced, inputIn, overviewIn, recordIn } from '../../../support/overview/states.ts';

const group = lastKnown(inputIn().facts.members)?.value;
const withoutAccounts: Forced = { about: { failing: true, checks: [ailing('login', 'fail', 'self')] } };
const blank = by.record({ writers: [], opened: [] });

const overviewWith = (incarnation: string, record: RoleRecord) =>
  overviewIn({
    hosts: { 'i-2': withoutAccounts },
    facts: {
      roles: known(record, by.now),
      ...(group && { members: known({ ...group, incarnation }, by.now) }),
    },
  });

it('the order is no pause that an operator should end', () => {
  const at = new Date(by.now.wall).toISOString();
  const rewind = { incarnation: 'first-rewind-1', begin: 'latest' };
  const order = {
    number: 1,
    by: 'ann',
    reason: 'rewind',
    instance: 'i-1',
    at,
    until: '9999-01-01T00:00:00Z',
    rewind,
  };
  const { outcome, sentence, problems } = overviewWith('first', { ...recordIn(), pauses: [order] });
  expect([outcome, sentence]).toEqual(['fail', expect.stringContaining('being rewound')]);
  expect(problems.find(({ because }) => because.includes('paused the cluster'))?.remedy).toBe(noAction);
});

it('a host that waits for its copy needs no repair, though nobody can log in to it', () => {
  const { sentence, problems } = overviewWith('first-rewind-1', blank);
  expect(sentence).toContain('being rewound');
  expect(problems.find(({ because }) => because.includes('login'))?.remedy).toBe(noAction);
});

it.each([
  ['a new cluster', 'first', blank],
  ['a cluster that has a primary again', 'first-rewind-1', recordIn()],
])('%s is not being rewound', (_, incarnation, record) => {
  expect(overviewWith(incarnation, record).sentence).not.toContain('rewound');
});
