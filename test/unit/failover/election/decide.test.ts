/** When a holder that only the arbiter keeps read-only claims the next epoch itself. */
import { expect, it } from 'vitest';
import { overrule } from '../../../../src/failover/election/decide.ts';
import { wait } from '../../../../src/failover/role/types.ts';
import * as by from '../../../support/builders/mysql.ts';
import { roleInput } from '../../../support/builders/role.ts';

const [entry, top] = [by.votersEntry(['i-1', 'i-2', 'i-3']), by.writerEntry(1, 'i-1')];
const record = by.record({ voters: [entry], writers: [top], opened: [by.openedEntry(1)] });
const objection = wait('the arbiter answers', ['the arbiter'], 'raft has no leader');

it.each([
  ['4 s', {}, 4_000],
  ['25 s when all hosts have booted', { isColdStart: true }, 25_000],
] as const)('the holder overrules the arbiter after %s', (_, more, ms) => {
  const election = { elects: 'backstop', hearsPrimary: false, hasSeenPrimary: false, ...more } as const;
  const input = roleInput({ record, input: { election, peers: [] } });
  const after = (waitedMs: number) => overrule(input, record, entry, top, objection, by.now.mono - waitedMs);
  expect(after(ms - 1)).toBe(objection);
  expect(after(ms)).toMatchObject({ kind: 'create', entry: { key: 'writer/2' } });
});
