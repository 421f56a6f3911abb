/** When a person may promote this host, everything that is missing otherwise, and the claim that follows. */
import { describe, expect, it } from 'vitest';
import type { ArbiterView } from '../../../../../src/model/arbiter.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import type { PromotionRequest } from '../../../../../src/model/promotion.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { decideRole } from '../../../../../src/protocol/role/decide.ts';
import { decidePromotion } from '../../../../../src/protocol/succession/promotion/decide.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { acked, type PromotionCase, promotionInput, third } from '../../../../support/builders/promotion.ts';
import { arbiter, recovery, seen } from '../../../../support/builders/role.ts';

const decide = (given: PromotionCase = {}, wish: Partial<PromotionRequest> = {}) =>
  decidePromotion(promotionInput(given), { givesUp: [], ...wish });
/** Why not, in one text. */
const reasons = (given: PromotionCase, wish: Partial<PromotionRequest> = {}): string => {
  const decision = decide(given, wish);
  if (decision.kind !== 'refuse') throw new Error(`not refused but ${decision.kind}`);
  return decision.reasons.map((r) => r.because).join('; ');
};
const sentences = (given: PromotionCase, wish: Partial<PromotionRequest> = {}): string => {
  const decision = decide(given, wish);
  return decision.kind === 'plan' ? decision.sentences.join('; ') : `${decision.kind}`;
};
const silence = [by.silent('i-1'), by.silent('i-3')];

describe('a promotion', () => {
  it('says what will happen', () => {
    expect(decide()).toEqual({
      kind: 'plan',
      epoch: 2,
      from: [{ instance: 'i-1', address: '10.0.0.1' }],
      to: { instance: 'i-2', address: '10.0.0.2' },
      givesUp: [],
      sentences: [
        'i-2 (10.0.0.2) applies what it received, and its agent claims epoch 2, which 2 of 3 voters have to acknowledge',
        'no lease is waited for: i-1 (10.0.0.1) is terminated',
        'i-2 (10.0.0.2) becomes writable: /primary is 200 there, and the other servers replicate from it',
        'commits that i-1 (10.0.0.1) acknowledged and no replica received are lost',
      ],
    });
    expect(sentences({ machine: 'stopped' })).toContain('is stopped; EC2 is asked again after the claim');
  });

  it.each(['i-2', '10.0.0.2'])('may name this host: %s', (target) => {
    expect(decide({}, { target }).kind).toBe('plan');
  });

  it('of static members trusts the operator, and waits for the lease', () => {
    const given = { machine: 'running', input: { unproved: true } } as const;
    const waits =
      'nothing proves that i-1 (10.0.0.1) is gone: the promotion waits 12s after that acknowledgement, until its lease has expired';
    expect(sentences(given)).toContain(waits);
    // Another machine may have its id.
    const peers = [by.peer('i-1', acked, { server: 'other', readOnly: true }), third()];
    expect(sentences({ ...given, facts: { peers } })).toContain(waits);
  });

  it('does the same for a primary that the cloud has long forgotten', () => {
    const { members } = promotionInput();
    if (members.kind !== 'known') throw new Error('no members');
    const list = members.value.members.map((m) => (m.id === 'i-1' ? { ...m, forgottenSince: 0 } : m));
    const facts = { members: { ...members, value: { ...members.value, members: list } } };
    expect(sentences({ facts })).toContain('nothing proves that i-1 (10.0.0.1) is gone');
  });

  it('names unreachable voters, and what is given up', () => {
    const ids = [...by.ids, 'i-4', 'i-5'];
    const peers = [
      by.silent('i-1'),
      third({}, { executed: 'a,b,c' }),
      by.peer('i-4', acked, { executed: 'b' }),
    ];
    const record = {
      writers: [by.writerEntry(1, 'i-1', { baseGtid: 'a,d' })],
      opened: [by.openedEntry(1)],
      voters: [by.votersEntry(ids)],
    };
    const facts = { peers: [...peers, by.silent('i-5')] };
    expect(reasons({ record, facts })).toBe(
      'this server lacks d, which epoch 1 began with; this server lacks c, which i-3 (10.0.0.3) has',
    );
    const text = sentences({ record, facts }, { givesUp: 'all' });
    expect(text).toContain(
      'i-5 (10.0.0.5) does not report its position: transactions that only it has are refused as errant',
    );
    expect(text).toContain('GIVEN UP for good: d, which epoch 1 began with; GIVEN UP for good: c, which i-3');
    expect(decide({ record, facts }, { givesUp: ['a,d', 'a,b,c'] })).toMatchObject({
      kind: 'plan',
      givesUp: [{ gtids: 'd', set: 'a,d' }, { gtids: 'c' }],
    });
    expect(reasons({ record, facts }, { givesUp: ['a,d'] })).toBe(
      'this server lacks c, which i-3 (10.0.0.3) has',
    );
  });

  it('has nothing to do where the highest epoch is this server’s already', () => {
    const record = {
      writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2')],
      opened: [by.openedEntry(1)],
    };
    expect(decide({ record })).toMatchObject({ kind: 'held', epoch: 2 });
  });

  it('requires every server to be gone that was or may become writable', () => {
    const record = {
      writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-3')],
      opened: [by.openedEntry(1)],
    };
    const input = { acknowledged: { epoch: 2, voters: 1 } };
    const alive = { record, input, facts: { peers: [by.silent('i-1'), third({ acknowledged: 2 })] } };
    expect(reasons(alive)).toContain('i-3 (10.0.0.3) is not gone: its agent answers');
    expect(decide({ record: { ...record, opened: [by.openedEntry(1), by.openedEntry(2)] } }).kind).toBe(
      'refuse',
    );
  });
});

describe('an instance', () => {
  it('that held two epochs is named once', () => {
    const record = {
      writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-1')],
      opened: [by.openedEntry(1)],
    };
    const facts = { peers: [by.silent('i-1'), third({ acknowledged: 2 })] };
    expect(decide({ record, facts, input: { acknowledged: { epoch: 2, voters: 1 } } })).toMatchObject({
      from: [{ instance: 'i-1' }],
    });
  });

  it('that held it with other data is this one: gone as long as its server is read-only', () => {
    const holder = { instance: 'i-2', server: 'other data' };
    const record = { writers: [by.writerEntry(1, 'i-2', { holder })], opened: [by.openedEntry(1)] };
    expect(sentences({ record, machine: 'running' })).toContain(
      'no lease is waited for: i-2 (10.0.0.2) has other data now, and is read-only',
    );
    expect(reasons({ record, machine: 'running', local: { open: true } })).toBe(
      'this server is already writable',
    );
    const writers = [...record.writers, by.writerEntry(2, 'i-2')];
    const claimed = { epoch: 2, mono: by.now.mono };
    const input = { acknowledged: { epoch: 2, voters: 1 }, claimed };
    expect(decideRole(promotionInput({ record: { ...record, writers }, input }))).toMatchObject({
      entry: { key: 'opened/2', value: expect.stringContaining('"previousClosed":"ack"') },
    });
  });
});

describe('no promotion', () => {
  const word = (published: JsonObject) => ({
    facts: { peers: [by.peer('i-1', acked, published), third()] },
  });
  it.each<[string, PromotionCase, Partial<PromotionRequest>?]>([
    ['i-3 is not this host, which is i-2 (10.0.0.2)', {}, { target: 'i-3' }],
    [
      'EC2 does not say that i-1 (10.0.0.1), which holds epoch 1, is stopped or terminated: it says "InService"',
      { machine: 'running' },
    ],
    ['it could not be asked: throttled', { facts: { members: unknown('throttled') } }],
    [
      'i-1 (10.0.0.1) is not gone: its agent answers, and its server is writable',
      { machine: 'stopped', ...word({ readOnly: false }) },
    ],
    ['its agent answers', { machine: 'running', input: { unproved: true }, ...word({ readOnly: true }) }],
    ['its agent answers', { machine: 'running', ...word({ server: 'other', readOnly: false }) }],
    [
      'Orchestrator sees its server alive and writable',
      {
        machine: 'running',
        input: { unproved: true, arbiter: arbiter([], [seen('i-1', undefined, { readOnly: false })]) },
      },
    ],
    [
      '1 of 3 voters confirm epoch 1 and report their positions, 2 are needed; missing: i-1 (10.0.0.1), i-3 (10.0.0.3)',
      { facts: { peers: silence } },
    ],
    ['2 are needed', { facts: { peers: [third({ voters: 0 })] } }],
    ['2 are needed', { facts: { peers: [third({}, { executed: null })] } }],
    ['2 are needed', { facts: { peers: [third({ record: 'new' })] } }],
    ['recovery r1 of i-1 (10.0.0.1) is running', { input: { arbiter: arbiter([recovery('r1', 'i-1')]) } }],
    [
      'recovery r1 of i-1 (10.0.0.1) names i-3 (10.0.0.3)',
      { input: { arbiter: arbiter([recovery('r1', 'i-1', 'i-3')]) } },
    ],
    [
      'not every other voter reports its server read-only: i-3 (10.0.0.3)',
      {
        input: { arbiter: unknown<ArbiterView>('no leader') },
        facts: { peers: [third({}, { readOnly: null })] },
      },
    ],
    ['this server is already writable', { local: { open: true } }],
    ['this server is blank', { local: { blank: true } }],
    [
      'this host is not in the group',
      { facts: { members: known(by.members(by.ids, { 'i-1': 'gone', 'i-2': 'gone' }), by.now) } },
    ],
    ['whether this server has applied', { local: { received: 'unknown' } }],
    ['this server lacks c, which i-3 (10.0.0.3) has', { facts: { peers: [third({}, { executed: 'c' })] } }],
    [
      'this host is not a voter',
      {
        record: {
          writers: [by.writerEntry(1, 'i-1')],
          opened: [by.openedEntry(1)],
          voters: [by.votersEntry(['i-1', 'i-3'])],
        },
      },
    ],
    ['the cluster has never had a primary', { record: { writers: [by.writerEntry(1, 'i-1')] } }],
    ['was written by a newer version', { record: { foreign: ['writer/9'] } }],
  ])('as long as %s', (because, given, wish = {}) => {
    expect(reasons(given, wish)).toContain(because);
  });

  it('names all that is missing at once', () => {
    const all = { machine: 'running', facts: { peers: silence }, local: { executed: '' } } as const;
    const decision = decide(all, { target: 'i-9' });
    expect(decision.kind === 'refuse' && decision.reasons).toHaveLength(4);
  });

  it('if the cluster’s state cannot be read', () => {
    expect(decide({ facts: { roles: unknown('throttled') } })).toMatchObject({ kind: 'unknown' });
    expect(decide({ facts: { peers: [third({ acknowledged: 2 })] } })).toMatchObject({ kind: 'unknown' });
  });

  it.each<[string, PromotionCase]>([
    [
      'a recovery that a person has settled',
      { input: { arbiter: arbiter([recovery('r1', 'i-1', 'i-3', { acknowledged: true })]) } },
    ],
    ['one that names this host', { input: { arbiter: arbiter([recovery('r1', 'i-1', 'i-2')]) } }],
    [
      'a silent Orchestrator, when everybody else is closed',
      { input: { arbiter: unknown<ArbiterView>('no leader') } },
    ],
    [
      'an old holder with other data, which is closed',
      { machine: 'running', ...word({ server: 'other', readOnly: true }) },
    ],
    [
      'a server that Orchestrator sees dead, or closed, or an open one elsewhere',
      {
        machine: 'running',
        input: {
          unproved: true,
          arbiter: arbiter(
            [],
            [
              seen('i-1', undefined, { readOnly: false, alive: false }),
              seen('i-1'),
              seen('i-9', undefined, { readOnly: false }),
            ],
          ),
        },
      },
    ],
    [
      'a recovery whose leader died before it named anybody',
      { input: { arbiter: arbiter([recovery('r1', 'i-1', undefined, { orphaned: true })]) } },
    ],
    [
      'one that names a host that is gone',
      {
        input: { arbiter: arbiter([recovery('r1', 'i-1', 'i-4')]) },
        record: {
          writers: [by.writerEntry(1, 'i-1')],
          opened: [by.openedEntry(1)],
          voters: [by.votersEntry([...by.ids, 'i-4', 'i-5'])],
        },
        facts: {
          members: known(by.members([...by.ids, 'i-4', 'i-5'], { 'i-1': 'gone', 'i-4': 'gone' }), by.now),
          peers: [third(), by.peer('i-5', acked, { executed: 'a' })],
        },
      },
    ],
  ])('is not the answer for %s', (_, given) => {
    expect(decide(given).kind).toBe('plan');
  });
});
