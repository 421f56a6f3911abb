/** When an old primary repairs itself, and when a person decides. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { unknown } from '../../../../../src/model/reading.ts';
import { rebuild } from '../../../../../src/services/mysql/datadir/rebuild.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import { publishRejoin } from '../../../../../src/services/mysql/rejoin/repair.ts';
import { errantStages } from '../../../../../src/services/mysql/replication/desired/errant.ts';
import { roleWants } from '../../../../../src/services/mysql/replication/desired/role-stage.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, replicating } from '../../../../support/builders/mysql-stages.ts';
import { order } from '../../../../support/builders/rebuild.ts';
import {
  complete,
  failedOver,
  lossless,
  oldPrimary,
  opened,
  returning,
  saved,
  savedFile,
} from '../../../../support/builders/rejoin.ts';

const input = inputOf();
const role = (facts: Facts, observed = oldPrimary()) =>
  roleWants(input, facts, observed).find(({ kind }) => kind === 'wait' || kind === 'refuse');
const commands = (facts: Facts, observed = oldPrimary()) =>
  errantStages(input, facts, observed)
    .flatMap(({ wants }) => wants)
    .flatMap((want) => (want.kind === 'do' && want.step.kind === 'command.run' ? [want.step] : []));
const view = (facts: Facts, observed = oldPrimary()) => rebuild(input, facts, observed);
const state = { notes: saved };

describe('the old primary of a lossless epoch', () => {
  it('waits while it saves what the successor lacks, and is not rebuilt before that', () => {
    expect(role(returning())).toMatchObject({ kind: 'wait', until: 'its errant transactions are saved' });
    expect(commands(returning())).toMatchObject([
      { argv: expect.arrayContaining([savedFile, '3', '--start-position=0-2-9', '--stop-position=0-2-12']) },
    ]);
    // systemd runs the command, and would replace these.
    expect(commands(returning())[0]?.argv.filter((word) => /^\$|\$[{$]/.test(word))).toEqual([]);
    expect(view(returning()).repair).toEqual({ epoch: 1, errant: ['0-2-10 to 0-2-12 (3 transactions)'] });
    expect(publishRejoin(input, returning(), oldPrimary())).toEqual({ rejoins: true });
    const early = returning({ facts: { rebuild: order({ repairs: true }) } });
    expect(view(early).decision.kind).toBe('refuse');
  });

  it('may be rebuilt once they are saved, also when its server has been stopped for that', () => {
    const facts = returning({ state, facts: { rebuild: order({ repairs: true }) } });
    expect(role(facts)).toMatchObject({ kind: 'wait', because: expect.stringContaining(savedFile) });
    expect(commands(facts)).toEqual([]);
    expect(view(facts)).toMatchObject({ decision: { kind: 'plan' }, repair: { saved: savedFile } });
    expect(view(facts, { ...oldPrimary(), server: unknown('stopped') }).decision.kind).toBe('plan');
  });

  it('counts what the file has, also when a rollback has removed some of them from the server', () => {
    expect(role(returning({ state }), oldPrimary({ executed: '0-2-11' }))).toMatchObject({
      because: expect.stringMatching(/0-2-10 to 0-2-12 \(3 transactions\).*; they are saved in/),
    });
  });

  it('is not rebuilt while the cluster is paused', () => {
    const pause = { number: 1, by: 'anna', reason: 'disks', instance: 'i-3', at: '2026-01-01T00:00:00Z' };
    const record = failedOver({ pauses: [{ ...pause, until: '2026-01-01T01:00:00Z' }] });
    expect(view(returning({ state, record }))).toMatchObject({
      decision: { kind: 'refuse' },
      repair: { paused: true },
    });
  });

  it('saves them again if one was added since', () => {
    const facts = returning({ state, facts: { rebuild: order({ repairs: true }) } });
    const more = oldPrimary({ executed: '0-2-13' });
    expect([commands(facts, more).length, view(facts, more).decision.kind]).toEqual([1, 'refuse']);
  });

  it('keeps its data until a second server has what the successor began with', () => {
    const behind = { state, told: { 'i-3': { executed: '0-2-8' } } };
    expect(
      view(returning({ ...behind, facts: { rebuild: order({ repairs: true }) } })).decision,
    ).toMatchObject({
      reasons: [{ because: 'no other replica has all that epoch 2 began with' }],
    });
    expect(view(returning({ ...behind, facts: { rebuild: order() } })).decision.kind).toBe('plan');
  });

  it('leaves it to a person while they cannot be saved, and keeps trying', () => {
    const failed = { at: 0, result: 'failed', detail: 'no space' } as const;
    const epochs = { 2: { 'save unacknowledged transactions': failed } };
    const facts = returning({ state: { effects: { incarnation: 'inc-1', epochs } } });
    expect(role(facts)).toMatchObject({
      kind: 'refuse',
      because: expect.stringMatching(/be saved: no space$/),
    });
    expect([view(facts).repair, commands(facts).length]).toEqual([undefined, 1]);
  });

  it('says what holds the rebuild up, and refuses if waiting will not help', () => {
    const reasons = [{ because: 'no room', remedy: 'make some' }];
    const held = (lasting: boolean) =>
      role(returning({ state, facts: { rebuild: { kind: 'look', hindered: { reasons, lasting } } } }));
    expect(held(false)).toMatchObject({ kind: 'wait', because: expect.stringMatching(/; no room$/) });
    expect(held(true)).toMatchObject({ kind: 'refuse', remedy: 'make some' });
  });

  it('repairs itself although its own rebuild was never noted as over', () => {
    const notes = { ...saved, 'mysql.rebuild': { of: 'earlier data', at: 0 } };
    expect(view(returning({ state: { notes } })).going).toBeUndefined();
  });

  it('repairs itself after further failovers that lost nothing', () => {
    const writers = [
      ...failedOver().writers,
      by.writerEntry(3, 'i-1'),
      by.writerEntry(4, 'i-3'),
      by.writerEntry(5, 'i-1'),
    ];
    const record = failedOver({ writers, opened: [...failedOver().opened, opened(3), opened(5, complete)] });
    expect(view(returning({ record })).repair?.epoch).toBe(1);
  });
});

describe('a person decides', () => {
  const first = by.writerEntry(1, 'i-2', lossless);
  const second = by.writerEntry(2, 'i-1');
  const givenUp = { kind: 'unproved', why: 'given-up' } as const;
  const withRecord = (more: Parameters<typeof failedOver>[0]) =>
    returning({ state, record: failedOver(more) });
  const cases: readonly (readonly [string, Facts, Observed?])[] = [
    ['the epoch was not lossless', withRecord({ writers: [by.writerEntry(1, 'i-2'), second] })],
    ['the successor was not proved', withRecord({ opened: [opened(1), opened(2, givenUp)] })],
    [
      'the successor had all that it had as the primary',
      withRecord({ opened: [opened(1), opened(2, { kind: 'complete', by: 'primary' })] }),
    ],
    [
      'root has written on it since it was fenced',
      returning({
        state: { notes: { ...saved, 'mysql.fenced': { incarnation: 'inc-1', epoch: 1, gtids: '0-2-11' } } },
      }),
    ],
    ['the successor was opened without a handover', withRecord({ opened: [opened(1), opened(2)] })],
    [
      'a later primary gave something up',
      withRecord({
        writers: [first, by.writerEntry(2, 'i-3'), by.writerEntry(3, 'i-1')],
        opened: [opened(1), opened(2, complete), opened(3, givenUp)],
      }),
    ],
    [
      'a takeover may have opened it since',
      withRecord({
        writers: [first, by.writerEntry(2, 'i-2', { takeover: true }), by.writerEntry(3, 'i-1')],
        opened: [opened(1), opened(3, complete)],
      }),
    ],
    ['it never was the primary', withRecord({ writers: [by.writerEntry(1, 'i-3', lossless), second] })],
    ['the primary has lost what it began with', returning({ state, told: { 'i-1': { executed: '0-2-8' } } })],
    ['another server made one of them', returning({ state }), oldPrimary({ executed: '0-2-12,0-3-13' })],
    [
      'it has followed since',
      returning({
        state: { notes: { ...saved, 'mysql.following': { epoch: 2 } } },
        record: failedOver({
          writers: [first, by.writerEntry(2, 'i-3'), by.writerEntry(3, 'i-1')],
          opened: [opened(1), opened(2, complete), opened(3, complete)],
        }),
      }),
    ],
    [
      'somebody has made it a replica',
      returning({ state }),
      oldPrimary({ replication: replicating({ host: '10.0.0.3', io: 'stopped' }) }),
    ],
  ];

  it.each(cases.map(([name, facts, observed = oldPrimary()]) => ({ name, facts, observed })))(
    'where $name',
    ({ facts, observed }) => {
      expect(role(facts, observed)).toMatchObject({
        kind: 'refuse',
        remedy: expect.stringMatching(/^agent rebuild --yes; /),
      });
      expect([view(facts, observed).repair, publishRejoin(input, facts, observed)]).toEqual([undefined, {}]);
      const ordered = { ...facts, rebuild: order({ repairs: true }) };
      expect(view(ordered, observed).decision.kind).toBe('refuse');
    },
  );
});
