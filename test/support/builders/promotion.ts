/** A primary that is gone and has no successor: i-1 held epoch 1 and is terminated, i-3 is there, this host is i-2. */

import { known } from '../../../src/model/reading.ts';
import type { RoleInput } from '../../../src/protocol/terms/types.ts';
import * as by from './mysql.ts';
import { arbiter, type RoleCase, roleInput } from './role.ts';

export const acked = { acknowledged: 1, voters: 1 } as const;

/** The third voter; what differs of its agent's words, and of what it tells of its server. */
export const third = (more: object = {}, published: object = {}) =>
  by.peer('i-3', { ...acked, ...more }, { blank: false, readOnly: true, executed: 'a,b', ...published });

export interface PromotionCase extends RoleCase {
  readonly machine?: 'stopped' | 'terminated' | 'running';
}

export const promotionInput = (given: PromotionCase = {}): RoleInput => {
  const { machine = 'terminated', record, local = {}, facts = {}, input = {} } = given;
  const list = by.members(by.ids, machine === 'terminated' ? { 'i-1': 'gone' } : {});
  const members = list.members.map((m) =>
    m.id === 'i-1' && machine === 'stopped' ? { ...m, machine, because: 'InService, stopped' } : m,
  );
  return roleInput({
    self: 'i-2',
    local: { blank: false, executed: 'a,b', ...local },
    record: record ?? { writers: [by.writerEntry(1, 'i-1', { baseGtid: 'a' })], opened: [by.openedEntry(1)] },
    facts: {
      members: known({ ...list, members }, by.now),
      peers: [by.silent('i-1'), third()],
      ...facts,
    },
    input: { acknowledged: { epoch: 1, voters: 1 }, arbiter: arbiter(), ...input },
  });
};
