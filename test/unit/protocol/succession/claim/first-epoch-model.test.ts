/** What the first epoch's entry says (the claim rule in docs/internals/protocol.md). */
import { expect, it } from 'vitest';
import { unknown } from '../../../../../src/model/reading.ts';
import { decideRole } from '../../../../../src/protocol/role/decide.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { arbiter, recovery, roleInput } from '../../../../support/builders/role.ts';

const blank = { blank: true };
const peers = ['i-2', 'i-3'].map((id) => by.peer(id, { voters: 1 }, blank));

const claimed = (told: ReturnType<typeof arbiter>): unknown => {
  const local = { blank: false, adopted: true, open: true, executed: 'a' };
  const decision = decideRole(roleInput({ local, facts: { peers }, input: { arbiter: told } }));
  return decision.kind === 'create' ? JSON.parse(decision.entry.value) : decision;
};

it('settles Orchestrator’s earlier recoveries, whose successors could otherwise claim later', () => {
  const running = recovery('r3', 'i-1');
  const told = arbiter([
    running,
    recovery('r2', 'i-1', 'i-2', { acknowledged: true }),
    recovery('r1', 'i-1', 'i-9'),
  ]);
  const reason = 'first epoch, adopted data';
  expect(claimed(told)).toMatchObject({ epoch: 1, reason, recoveries: ['r1', 'r2'] });
  expect(claimed(unknown('it has no leader'))).toMatchObject({ epoch: 1, reason, recoveries: [] });
});
