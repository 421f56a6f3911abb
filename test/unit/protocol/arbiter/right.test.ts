/** When Orchestrator's right to change read_only counts as gone, and what the protocol then goes without. */
import { describe, expect, it } from 'vitest';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { unknown } from '../../../../src/model/reading.ts';
import type { ClaimEntry } from '../../../../src/model/roles.ts';
import { claimsNoTakeovers, recordsNoTakeovers } from '../../../../src/protocol/arbiter/right.ts';
import { fenceWaitOf } from '../../../../src/protocol/succession/fence-wait.ts';
import { losslessCase, report, told } from '../../../support/builders/lossless.ts';
import * as by from '../../../support/builders/mysql.ts';

const gone = { noTakeovers: true } as const;
const says = (id: string, arbiterRight?: string): PeerAnswer =>
  told(id, 'a', report(), arbiterRight === undefined ? {} : { arbiterRight });

/** As i-2 sees it, on whose server the right is gone. */
const reading = (writers: readonly ClaimEntry[], peers: readonly PeerAnswer[], input = {}) =>
  losslessCase({
    record: { writers },
    peers,
    input,
    local: { published: { mysql: { arbiterRight: 'gone' } } },
  });

describe('a claim records that the right is gone', () => {
  const records = (first: Partial<ClaimEntry>, ...peers: readonly PeerAnswer[]): boolean =>
    claimsNoTakeovers(...reading([by.writerEntry(1, 'i-1', first)], peers), by.votersEntry());

  it('for the first time only if every voter says so', () => {
    expect(records({}, says('i-1', 'gone'), says('i-3', 'gone'))).toBe(true);
    for (const third of [says('i-3', 'held'), says('i-3', 'unknown'), says('i-3'), by.silent('i-3')])
      expect(records({}, says('i-1', 'gone'), third)).toBe(false);
  });

  it('like the epoch before, unless a voter has the right again or an agent of 0.6.0', () => {
    expect(records(gone, by.silent('i-1'), says('i-3', 'unknown'))).toBe(true);
    expect(records(gone, by.silent('i-1'), says('i-3', 'held'))).toBe(false);
    expect(records(gone, by.silent('i-1'), says('i-3'))).toBe(false);
  });
});

it('the record rules takeovers out only if the active epoch and all later claims do', () => {
  const rules = (...writers: readonly ClaimEntry[]) =>
    recordsNoTakeovers(by.record({ writers, opened: [by.openedEntry(1)] }));
  const first = by.writerEntry(1, 'i-1', gone);
  expect(rules(first, by.writerEntry(2, 'i-2', gone))).toBe(true);
  expect(rules(by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2', gone))).toBe(false);
  expect(rules(first, by.writerEntry(2, 'i-2'))).toBe(false);
  expect(rules(first, by.writerEntry(3, 'i-2', gone)), 'epoch 2 is not read').toBe(false);
});

it('a successor waits 33 s for a silent voter while Orchestrator is silent too, unless the record rules takeovers out', () => {
  const waitAfter = (first: Partial<ClaimEntry>): number => {
    const top = by.writerEntry(2, 'i-2', { ...gone, elected: 'failover' });
    const peers = [by.silent('i-1'), by.silent('i-3')];
    const input = { arbiter: unknown('no leader') };
    return fenceWaitOf(...reading([by.writerEntry(1, 'i-1', first), top], peers, input), top, 0).until;
  };
  expect(waitAfter({})).toBe(33_000);
  expect(waitAfter(gone)).toBeLessThan(13_000);
});
