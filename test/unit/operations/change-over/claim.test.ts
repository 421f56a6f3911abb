/** An outdated agent has claimed the next epoch before the other candidate. */
import { expect, it } from 'vitest';
import type { ClaimEntry, RoleRecord } from '../../../../src/model/roles.ts';
import { decideAcknowledgement } from '../../../../src/protocol/succession/acknowledge.ts';
import { losslessCase, told, witness } from '../../../support/builders/lossless.ts';
import * as by from '../../../support/builders/mysql.ts';

const acknowledged = (claim: Partial<ClaimEntry>, more: Partial<RoleRecord>) => {
  const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2', claim)];
  const peers = [by.outdated(told('i-2', 'a', witness('a')))];
  const input = { acknowledged: { epoch: 1, voters: 1 } };
  const [role] = losslessCase({ self: 'i-3', peers, input, record: { writers, ...more } });
  return decideAcknowledgement(role)?.epoch;
};

const changed = { once: [by.changeOver] };
const elected = { elected: 'failover' } as const;

it.each([
  ['is not acknowledged after the change-over', elected, changed, undefined],
  ['is acknowledged before it', elected, {}, 2],
  ['is acknowledged if a person has promoted that server', {}, changed, 2],
  ['is acknowledged once it is active', elected, { ...changed, opened: [1, 2].map(by.openedEntry) }, 2],
])('its claim %s', (_, claim, record, epoch) => expect(acknowledged(claim, record)).toBe(epoch));
