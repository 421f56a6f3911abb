/** What a person's order lets this host do, and when it is not obeyed. */
import { describe, expect, it } from 'vitest';
import { decideRole } from '../../../../../src/protocol/role/decide.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { type PromotionCase, promotionInput, third } from '../../../../support/builders/promotion.ts';
import { arbiter, recovery } from '../../../../support/builders/role.ts';

const silence = [by.silent('i-1'), by.silent('i-3')];

describe('a requested promotion', () => {
  const promotion = { epoch: 1, givesUp: [] };
  const ordered = (given: PromotionCase = {}) =>
    decideRole(promotionInput({ ...given, input: { promotion, ...given.input } }));

  it('lets this server claim, with its reason', () => {
    const ended = recovery('r1', 'i-1', 'i-3', { acknowledged: true });
    const decision = ordered({ input: { arbiter: arbiter([ended]) } });
    expect(decision).toMatchObject({ kind: 'create', entry: { key: 'writer/2' } });
    expect(decision.kind === 'create' && JSON.parse(decision.entry.value)).toMatchObject({
      holder: { instance: 'i-2' },
      recoveryUid: null,
      recoveries: ['r1'],
      reason: 'promote',
      baseGtid: 'a,b',
    });
  });

  it('applies what was received before it compares for good', () => {
    expect(ordered({ local: { received: 'pending' } }).kind).toBe('apply');
  });

  it('is dropped once there is an objection, or the epoch has changed', () => {
    expect(ordered({ machine: 'running' }).kind).toBe('follow');
    expect(ordered({ facts: { peers: silence } }).kind).toBe('follow');
    expect(ordered({ input: { promotion: { epoch: 2, givesUp: [] } } }).kind).toBe('follow');
  });

  it('asks the arbiter after the record was read', () => {
    const asked = { ...by.now, mono: by.now.mono - 1 };
    expect(ordered({ input: { arbiter: arbiter([], [], asked) } })).toMatchObject({ kind: 'wait' });
  });

  it('gives up only the transactions that the plan listed', () => {
    const more = (executed: string, givesUp: readonly string[]) =>
      ordered({ facts: { peers: [third({}, { executed })] }, input: { promotion: { epoch: 1, givesUp } } });
    const decision = more('a,c', ['a,c']);
    expect(decision.kind === 'create' && JSON.parse(decision.entry.value)).toMatchObject({
      reason: 'promote, gives up c, which i-3 (10.0.0.3) has',
    });
    expect(more('a,c,d', ['a,c']).kind).toBe('follow');
  });
});

it('a promoted server has a fence wait', () => {
  const record = {
    writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2', { reason: 'promote' })],
    opened: [by.openedEntry(1)],
  };
  const input = {
    acknowledged: { epoch: 2, voters: 1 },
    claimed: { epoch: 2, mono: by.now.mono },
  } as const;
  const peers = [by.silent('i-1'), third({ acknowledged: 2 })];
  const decide2 = (machine: PromotionCase['machine']) =>
    decideRole(promotionInput({ record, input, facts: { peers }, ...(machine && { machine }) }));
  expect(decide2('running')).toMatchObject({ kind: 'wait', for: ['i-1 (10.0.0.1)'] });
  expect(decide2('terminated')).toMatchObject({ kind: 'create', entry: { key: 'opened/2' } });
});
