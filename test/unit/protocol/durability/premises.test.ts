/** A broken premise reaches the role record, and no verdict after it says that nothing was lost. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { breaches, forRecord } from '../../../../src/model/premise.ts';
import type { ActivationEntry, ReturnedEntry } from '../../../../src/model/roles.ts';
import { premisesAtHandover } from '../../../../src/protocol/durability/premises.ts';
import { voterReportsIn } from '../../../../src/protocol/durability/voter-reports.ts';
import { encode } from '../../../../src/protocol/record/entries.ts';
import { isActivationEntry } from '../../../../src/protocol/record/shapes.ts';
import { lossSummary, verdictOf } from '../../../../src/protocol/record/verdict.ts';
import { decideFirstEpoch } from '../../../../src/protocol/role/first-epoch.ts';
import { candidatesOf } from '../../../../src/protocol/succession/election/candidates.ts';
import { firstEpoch, losslessCase, told, witness } from '../../../support/builders/lossless.ts';
import * as by from '../../../support/builders/mysql.ts';
import { roleInput } from '../../../support/builders/role.ts';

const broken = (name: string) => ({ name, because: `it has ${name}`, remedy: 'end it' });
const recorded = (name: string, instance = 'i-1') => ({ name, instance, because: `it has ${name}` });

describe('the handover', () => {
  const premisesWith = (published: JsonObject, other: JsonObject = {}) =>
    premisesAtHandover(
      losslessCase({
        local: { published: { mysql: published } },
        peers: [told('i-3', 'a', witness('a'), other)],
      })[0],
      firstEpoch,
    );

  it("has the old primary's last observation, and none of an earlier epoch", () => {
    const observation = { number: 1, broken: [broken('outside-acknowledger')] };
    expect(premisesWith({ primaryPremises: { ...observation, epoch: 1 } })).toEqual({
      broken: [recorded('outside-acknowledger')],
    });
    expect(premisesWith({ primaryPremises: { ...observation, epoch: 0, cancels: true } })).toEqual({
      cancelsSeen: true,
    });
  });

  it("has any voter's filter, and only the successor's own difference", () => {
    const differing = { differingTables: ['crm.leads'] };
    expect(premisesWith({}, { ...differing, brokenPremises: [broken('replication-filters')] })).toEqual({
      broken: [recorded('replication-filters', 'i-3')],
    });
    expect(premisesWith(differing).broken).toMatchObject([{ name: 'differing-data', instance: 'i-2' }]);
  });

  it('fits into a parameter of SSM, and can be read, whatever the names of tables hold', () => {
    const many = Object.keys(breaches).map((name) => ({
      name,
      instance: 'i-1',
      because: '"\n表'.repeat(2_000),
    }));
    const handover = {
      kind: 'unproved',
      why: 'async',
      lacks: 'x'.repeat(1_000),
      broken: forRecord(many),
    } as const;
    const { value } = encode.opened({ ...by.openedEntry(2), handover });
    expect(Buffer.byteLength(value)).toBeLessThan(4_096);
    expect(isActivationEntry(JSON.parse(value))).toBe(true);
  });
});

describe('the successor', () => {
  const orderWith = (published: JsonObject, peers = [told('i-3', 'a', witness('a'))]) => {
    const [input, record] = losslessCase({ local: { published: { mysql: published } }, peers });
    const reports = voterReportsIn(input, record, firstEpoch);
    return candidatesOf(input, reports, firstEpoch, firstEpoch).map(({ voter }) => voter.instance);
  };

  it.each([
    ['differs from the primary', { differingTables: ['crm.leads'] }],
    ['has crashed with MyISAM tables', { awaitsComparison: true }],
    ['filters what it applies', { brokenPremises: [broken('replication-filters')] }],
  ])('is a replica that %s only if there is no other', (_, published) => {
    expect(orderWith({})).toEqual(['i-2', 'i-3']);
    expect(orderWith(published)).toEqual(['i-3', 'i-2']);
    expect(orderWith(published, [by.silent('i-3')])).toEqual(['i-2']);
  });
});

describe('the verdict', () => {
  const claim = by.writerEntry(2, 'i-2');
  const byReplicas = { kind: 'complete', by: 'replicas' } as const;
  const recordWith = (
    handover: NonNullable<ActivationEntry['handover']>,
    returned?: Partial<ReturnedEntry>,
  ) =>
    by.record({
      writers: [firstEpoch, claim],
      opened: [by.openedEntry(1), { ...by.openedEntry(2), handover }],
      ...(returned && { returned: [{ v: 1, epoch: 2, at: '', lacks: '', ...returned }] }),
    });
  const verdictWith = (...entries: Parameters<typeof recordWith>) => verdictOf(recordWith(...entries), claim);

  it.each([...Object.keys(breaches), 'of-a-newer-agent'])('is never nothing-lost after %s', (name) => {
    const handovers = [
      byReplicas,
      { ...byReplicas, cancellable: true },
      { kind: 'complete', by: 'primary' },
      { kind: 'unproved', why: 'async' },
    ] as const;
    const returns = [undefined, {}, { lacks: '0-1-9', cancelled: false }];
    const kinds = handovers.flatMap((handover) =>
      returns.map((returned) => verdictWith({ ...handover, broken: [recorded(name)] }, returned)?.kind),
    );
    expect(kinds).not.toContain('nothing-lost');
    expect(kinds).toContain('may-be-lost');
  });

  it('changes once the old primary reports a premise that its replicas never heard of', () => {
    expect(verdictWith(byReplicas)?.kind).toBe('nothing-lost');
    const returned = { lacks: '0-1-9', saved: '/saved.sql', broken: [recorded('outside-acknowledger')] };
    expect(verdictWith(byReplicas, returned)).toMatchObject({
      kind: 'may-be-lost',
      transactions: '0-1-9',
      saved: { file: '/saved.sql' },
    });
  });

  it('claims no loss after a switchover unless changes may have missed the log', () => {
    const kindWith = (name: string) =>
      verdictWith({ kind: 'complete', by: 'primary', broken: [recorded(name)] })?.kind;
    expect(kindWith('outside-acknowledger')).toBe('unknown');
    expect(kindWith('unlogged-changes')).toBe('may-be-lost');
  });

  it.each([
    [{}, 'the agents have never seen that here'],
    [{ cancelsSeen: true }, 'clients of this cluster have done that before'],
  ] as const)('says first what a power loss would have needed to lose a commit', (history, text) => {
    const verdict = verdictWith({ ...byReplicas, cancellable: true, ...history }, { lacks: '0-1-9' });
    expect(verdict?.kind).toBe('may-be-lost');
    expect(verdict && lossSummary(verdict)).toBe(
      `no loss is known: a commit is missing only if a client killed or cancelled it while it waited for a replica, and ${text}`,
    );
  });

  it('knows of cancels that only an earlier old primary has reported', () => {
    const next = by.writerEntry(3, 'i-3');
    const handover = { ...byReplicas, cancellable: true } as const;
    const historyAfter = (cancelled: boolean) => {
      const record = recordWith(handover, { lacks: '0-1-9', cancelled });
      const opened = [...record.opened, { ...by.openedEntry(3), handover }];
      return verdictOf({ ...record, writers: [...record.writers, next], opened }, next)?.onlyIfCancelled;
    };
    expect([historyAfter(true), historyAfter(false)]).toEqual(['seen-before', 'never-seen']);
  });

  it('does not wait for an old primary that is back without its record, or has left', () => {
    const record = recordWith({ ...byReplicas, cancellable: true });
    expect(verdictOf(record, claim)?.because).toContain('i-1 has not reported its transactions yet');
    expect(verdictOf(record, claim, ['i-1'])?.because).toContain(
      'if that is still so in a few minutes, nobody can tell',
    );
    expect(verdictOf({ ...record, voters: [by.votersEntry(['i-2', 'i-3'])] }, claim)?.because).toContain(
      'i-1 left the cluster',
    );
  });
});

describe('the first primary', () => {
  const refusesToForm = { because: 'a filter', remedy: 'waive it' };
  const decisionOf = (local: object) =>
    decideFirstEpoch(roleInput({ local }), by.votersEntry(), undefined).kind;

  it('is refused for its settings only if the cluster is empty', () => {
    expect(decisionOf({})).toBe('create');
    expect(decisionOf({ refusesToForm })).toBe('refuse');
    expect(
      decisionOf({ refusesToForm, blank: false, adopted: true, executed: 'a', restored: 'from a backup' }),
    ).toBe('create');
  });
});
