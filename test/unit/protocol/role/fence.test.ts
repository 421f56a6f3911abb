/** What closes an open server, and what may stay open for a while (the closing and fast-fencing rules in docs/internals/protocol.md). */
import { describe, expect, it } from 'vitest';
import type { ArbiterView } from '../../../../src/model/arbiter.ts';
import { unknown } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import type { RoleInput } from '../../../../src/protocol/terms/types.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter, recovery, roleInput, seen } from '../../../support/builders/role.ts';

const one: Partial<RoleRecord> = { writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] };
const taken = recovery('r1', 'i-1', 'i-2', { kind: 'takeover' });
const closedHolder = seen('i-1', 'i-2');

const decide = (input: Partial<RoleInput>, record = one, since: number | undefined = by.now.mono - 30_000) =>
  decideRole(
    roleInput({
      self: 'i-2',
      record,
      local: {
        open: true,
        blank: false,
        executed: 'a',
        ...(since === undefined ? {} : { openSince: since }),
      },
      facts: { peers: [by.silent('i-1'), by.peer('i-3')] },
      input: { acknowledged: { epoch: 1, voters: 1 }, arbiter: arbiter([taken], [closedHolder]), ...input },
    }),
  );

describe('the successor of a takeover', () => {
  it('stays writable for 30 s, and claims', () => {
    expect(decide({})).toMatchObject({ kind: 'create', entry: { key: 'writer/2' } });
    expect(decide({}, one, by.now.mono - 30_001).kind).toBe('close');
    const { openSince: _, ...local } = roleInput({ local: { open: true, blank: false } }).local;
    expect(decide({ local }).kind).toBe('close');
  });

  it('is fenced at once in an epoch that rules takeovers out', () => {
    const writers = [by.writerEntry(1, 'i-1', { noTakeovers: true })];
    expect(decide({}, { ...one, writers }).kind).toBe('close');
  });

  it('stays writable until its claim is activated', () => {
    const record = {
      ...one,
      writers: [...(one.writers ?? []), by.writerEntry(2, 'i-2', { recoveryUid: 'r1' })],
    };
    const input = { acknowledged: { epoch: 2, voters: 1 }, claimed: { epoch: 2, mono: by.now.mono } };
    expect(decide(input, record)).toMatchObject({
      kind: 'wait',
      until: 'every previous primary is fenced',
    });
    expect(decide({ ...input, arbiter: arbiter([], [closedHolder]) }, record).kind).toBe('close');
  });

  it.each([
    ['the old one is writable', arbiter([taken], [seen('i-1', undefined, { readOnly: false })])],
    ['the old one is not seen', arbiter([taken], [seen('i-1', undefined, { alive: false })])],
    [
      'the takeover names another',
      arbiter([recovery('r1', 'i-1', 'i-3', { kind: 'takeover' })], [closedHolder]),
    ],
    ['nothing was taken over', arbiter([], [closedHolder])],
    ['the arbiter is silent', unknown<ArbiterView>('no leader')],
  ])('is fenced when %s', (_, view) => {
    expect(decide({ arbiter: view })).toMatchObject({ kind: 'close', because: 'epoch 1 is held by i-1' });
  });

  it('stays writable while the takeover has not named it yet', () => {
    const running = arbiter([recovery('r1', 'i-1', undefined, { kind: 'takeover' })], [closedHolder]);
    expect(decide({ arbiter: running }).kind).not.toBe('close');
  });

  it('is fenced for another that claimed after it', () => {
    const record = { ...one, writers: [...(one.writers ?? []), by.writerEntry(2, 'i-3')] };
    expect(decide({ acknowledged: { epoch: 2, voters: 1 } }, record)).toMatchObject({
      kind: 'close',
      because: 'epoch 2 is held by i-3',
    });
  });
});
