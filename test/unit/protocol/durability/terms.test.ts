/** Whether an epoch is lossless, and how the writable primary changes that. */
import { describe, expect, it } from 'vitest';
import { unknown } from '../../../../src/model/reading.ts';
import { firstTerms, nextTerms } from '../../../../src/protocol/durability/terms.ts';
import { decideChange } from '../../../../src/protocol/succession/claim/durability-change.ts';
import type { RoleInput } from '../../../../src/protocol/terms/types.ts';
import {
  firstEpoch,
  type LosslessCase,
  losslessCase,
  report,
  told,
} from '../../../support/builders/lossless.ts';
import { votersEntry, writerEntry } from '../../../support/builders/mysql.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';

const asynchronous = { writers: [writerEntry(1, 'i-1', { baseGtid: 'a' })] };
const acknowledging = told('i-2', 'a', report({ acknowledges: true }));
const ready = [acknowledging, told('i-3', 'a', report())];

describe('the first epoch', () => {
  const terms = (given: LosslessCase, own: object = {}, ids?: readonly string[]) => {
    const [input] = losslessCase({ self: 'i-1', ...given });
    const origin = { defaults: 1, adopted: false };
    const durability = { ...input.durability, option: undefined, origin, ...own };
    return firstTerms({ ...input, durability } as RoleInput, votersEntry(ids));
  };

  it('of a new cluster of three is lossless', () => {
    expect(terms({})).toEqual({ acks: 1 });
  });

  it('of two hosts is lossless only on request, and that of one host never', () => {
    expect(terms({}, {}, ['i-1', 'i-2'])).toBeUndefined();
    expect(terms({}, { option: 'lossless' }, ['i-1', 'i-2'])).toEqual({ acks: 1 });
    expect(terms({}, { option: 'lossless' }, ['i-1'])).toBeUndefined();
  });

  it.each<[string, LosslessCase, object]>([
    ['the option says so', {}, { option: 'async' }],
    ['adopted data has clients', { local: { adopted: true } }, {}],
    ['the server lacks the plugins', { own: report({ capable: false }) }, {}],
    ['a voter does not report that it can acknowledge', { peers: [told('i-2', '', undefined)] }, {}],
  ])('is async if %s', (_, given, own) => {
    expect(terms(given, own)).toBeUndefined();
  });

  it('of restored data is lossless', () => {
    expect(terms({ local: { adopted: true, restored: 'a backup' } })).toEqual({ acks: 1 });
  });
});

describe('a later epoch', () => {
  const terms = (given: LosslessCase) => nextTerms(...losslessCase({ self: 'i-1', ...given }), votersEntry());

  it('stays lossless although no replica answers, until the option changes', () => {
    expect(terms({})).toEqual({ acks: 1 });
    expect(terms({ option: 'async' })).toBeUndefined();
  });

  it('becomes lossless only when every voter can take part and one acknowledges', () => {
    const record = asynchronous;
    expect(terms({ record, peers: ready })).toEqual({ acks: 1 });
    expect(terms({ record, peers: [acknowledging] })).toBeUndefined();
    expect(
      terms({ record, peers: [acknowledging, told('i-3', 'a', report({ capable: false }))] }),
    ).toBeUndefined();
    expect(
      terms({ record, peers: [told('i-2', 'a', report()), told('i-3', 'a', report())] }),
    ).toBeUndefined();
  });
});

describe('the writable primary', () => {
  const waits = report({ commits: 'lossless' });
  const change = (given: LosslessCase) => {
    const local = { open: true, executed: 'a,b' };
    const [input, record] = losslessCase({ self: 'i-1', local, own: waits, peers: ready, ...given });
    const decision = decideChange(input, record, votersEntry(), record.writers[0] ?? firstEpoch);
    return decision?.kind === 'create' ? JSON.parse(decision.entry.value) : decision;
  };

  it('claims nothing while the durability in force is the one it wants', () => {
    expect(change({})).toBeUndefined();
    expect(change({ record: asynchronous, option: 'async' })).toBeUndefined();
  });

  it('makes its commits wait, and then claims a lossless epoch that begins with all it has', () => {
    expect(change({ record: asynchronous, own: report() })).toMatchObject({ kind: 'require-acks' });
    expect(change({ record: asynchronous })).toMatchObject({
      epoch: 2,
      lossless: { acks: 1 },
      baseGtid: 'a,b',
    });
  });

  it('claims an async epoch before its commits stop waiting', () => {
    const claim = change({ option: 'async', own: { ...waits, wanted: 'async' } });
    expect(claim).toMatchObject({ epoch: 2, reason: 'durability becomes async' });
    expect(claim).not.toHaveProperty('lossless');
  });

  it.each<[string, LosslessCase]>([
    ['a recovery runs', { input: { arbiter: arbiter([recovery('r1', 'i-3')]) } }],
    ['a recovery names a successor', { input: { arbiter: arbiter([recovery('r1', 'i-1', 'i-2')]) } }],
    ['Orchestrator does not answer', { input: { arbiter: unknown('no leader') } }],
    ['no majority answers', { peers: [] }],
  ])('changes nothing while %s, as it could not become writable again at once', (_, given) => {
    expect(change({ option: 'async', ...given })).toBeUndefined();
  });
});
