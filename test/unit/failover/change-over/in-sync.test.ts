/** An outdated agent ranks the successors by itself, and ranks one outside the in-sync set last. */
import { expect, it } from 'vitest';
import { decideInSync } from '../../../../src/failover/in-sync/decide.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { losslessCase, told, witness } from '../../../support/builders/lossless.ts';
import * as by from '../../../support/builders/mysql.ts';

const replica = (id: string) => told(id, 'a', witness('a'), { inSync: {} });

const mutedWith = (record: Partial<RoleRecord>, third = replica('i-3')) => {
  const peers = [by.outdated(replica('i-2')), third];
  const [input] = losslessCase({ self: 'i-1', local: { open: true }, peers, record });
  const primary = { shutOut: [], sendsTo: [], position: 'a' };
  return decideInSync(input, primary, { 'i-2': by.now.mono - 10_000 })?.next?.muted ?? [];
};

it('it leaves the set only after the change-over, and only while commits can do without it', () => {
  const changed = { once: [by.changeOver] };
  expect([mutedWith({}), mutedWith(changed), mutedWith(changed, by.silent('i-3'))]).toEqual([
    [],
    ['i-2'],
    [],
  ]);
});
