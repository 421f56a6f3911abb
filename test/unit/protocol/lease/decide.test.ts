/** What proves that no higher epoch exists: a majority of one list of voters, or the whole role store. */
import { describe, expect, it } from 'vitest';
import type { PeerStatus } from '../../../../src/model/peer.ts';
import {
  type RenewalResult,
  renewalFromStore,
  renewalFromVoters,
  type VoterAnswers,
} from '../../../../src/protocol/lease/decide.ts';
import * as by from '../../../support/builders/mysql.ts';

const answer = (id: string, more: Partial<PeerStatus> = {}) =>
  by.peer(id, { acknowledged: 3, voters: 1, ...more });

const judge = (more: Partial<VoterAnswers> = {}): RenewalResult =>
  renewalFromVoters({
    epoch: 3,
    self: 'i-1',
    cluster: 'orders',
    incarnation: 'inc-1',
    list: by.votersEntry(),
    acknowledged: { epoch: 3, voters: 1 },
    answers: [],
    ...more,
  });

describe('a renewal by the voters', () => {
  it('needs a majority of them, this host included', () => {
    expect(judge({ answers: [answer('i-2')] })).toEqual({
      kind: 'proved',
      because: '2 of 3 voters know no higher epoch',
    });
    expect(judge({ answers: [by.silent('i-2'), by.silent('i-3')] })).toEqual({
      kind: 'none',
      because: '1 of 3 voters of list 1 answer, 2 are needed; no answer from i-2 (10.0.0.2), i-3 (10.0.0.3)',
    });
    expect(judge({ acknowledged: undefined, answers: [answer('i-2')] })).toEqual({
      kind: 'none',
      because:
        '1 of 3 voters of list 1 answer, 2 are needed; no answer from i-3 (10.0.0.3); this host itself has acknowledged no epoch under that list',
    });
    expect(judge({ acknowledged: undefined, answers: [answer('i-2'), answer('i-3')] }).kind).toBe('proved');
  });

  it('is given by this host alone where it is the only voter', () => {
    expect(judge({ list: by.votersEntry(['i-1']) }).kind).toBe('proved');
    expect(judge({ list: by.votersEntry(['i-1']), acknowledged: undefined }).kind).toBe('none');
  });

  it('counts those who have not seen the own epoch yet: a higher one needed them', () => {
    expect(judge({ answers: [answer('i-2', { acknowledged: 2 })] }).kind).toBe('proved');
  });

  it('counts voters on an earlier list, but none that has adopted a later one', () => {
    const answers = [answer('i-2', { voters: 2 }), answer('i-3', { voters: 2 })];
    expect(judge({ answers }).kind).toBe('none');
    expect(judge({ answers, acknowledged: { epoch: 3, voters: 2 } }).kind).toBe('none');
    const list = { ...by.votersEntry(), number: 2 };
    expect(judge({ list, answers: answers.slice(1), acknowledged: { epoch: 3, voters: 2 } }).kind).toBe(
      'proved',
    );
    expect(judge({ list, answers: [answer('i-2')], acknowledged: { epoch: 3, voters: 2 } }).kind).toBe(
      'proved',
    );
    expect(judge({ list, answers: [answer('i-2', { voters: 0 })] }).kind).toBe('none');
  });

  it('ignores agents that have not read the record, belong to another cluster or do not vote', () => {
    for (const more of [{ record: 'new' }, { cluster: 'other' }, { incarnation: 'inc-2' }] as const)
      expect(judge({ answers: [answer('i-2', more)] }).kind).toBe('none');
    expect(judge({ answers: [answer('i-4')] }).kind).toBe('none');
  });

  it('is refuted by anybody of the cluster who has acknowledged a higher epoch, whatever the others say', () => {
    const higher = answer('i-3', { acknowledged: 4, voters: 2 });
    expect(judge({ answers: [answer('i-2'), higher] })).toEqual({
      kind: 'higher',
      epoch: 4,
      because: 'i-3 has acknowledged epoch 4',
    });
    expect(judge({ answers: [answer('i-9', { acknowledged: 4 })] }).kind).toBe('higher');
    expect(judge({ acknowledged: { epoch: 4, voters: 1 } })).toMatchObject({
      because: 'this host has acknowledged epoch 4',
    });
    expect(
      judge({
        answers: [answer('i-2'), { ...higher, ...answer('i-3', { cluster: 'other', acknowledged: 9 }) }],
      }).kind,
    ).toBe('proved');
  });
});

describe('a renewal by the role store', () => {
  const writers = [by.writerEntry(1, 'i-2'), by.writerEntry(3, 'i-1')];

  it('is granted if this host’s epoch is the highest in it', () => {
    expect(renewalFromStore(3, by.record({ writers }))).toEqual({
      kind: 'proved',
      because: 'writer/3 is the highest in the role store',
    });
    expect(renewalFromStore(1, by.record({ writers }))).toMatchObject({ kind: 'higher', epoch: 3 });
  });

  it('is not granted when it shows less than was known, or what cannot be read', () => {
    expect(renewalFromStore(4, by.record({ writers }))).toEqual({
      kind: 'none',
      because: 'the role store shows writer/3, which is older than 4',
    });
    expect(renewalFromStore(3, by.record({ writers, foreign: ['writer/4'] }))).toEqual({
      kind: 'none',
      because: 'writer/4 in the role store was written by a newer version',
    });
  });
});
