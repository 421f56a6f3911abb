/** The premises that a broker's agent watches, and what it announces. */
import { expect, it } from 'vitest';
import { withNotes } from '../../../../../src/model/note.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import {
  evaluateAcknowledgements,
  gapsPremise,
  readGaps,
} from '../../../../../src/services/pulsar/broker/acknowledgements.ts';
import { saferSettings } from '../../../../../src/services/pulsar/broker/desired-settings.ts';
import { brokerProfile } from '../../../../../src/services/pulsar/broker/index.ts';
import { bookiesNote, unloadingOutdated } from '../../../../../src/services/pulsar/broker/outdated.ts';
import { configuredPremises } from '../../../../../src/services/pulsar/broker/premises.ts';
import * as by from '../../../../support/builders/broker.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';

const gapsOf = (gaps: number, status = 200) => {
  const subscriptions = { workers: { totalNonContiguousDeletedMessagesRange: gaps } };
  const stats = {
    'shop/work': { all: { persistent: { 'persistent://shop/work/jobs': { subscriptions } } } },
  };
  const body = JSON.stringify({ managedLedgerMaxUnackedRangesToPersist: '10000' });
  return readGaps(async () => ({ status, body }), stats);
};

it.each([
  [7_999, undefined, 'pass'],
  [10_000, false, 'pass'],
  [10_001, true, 'degraded'],
])('with %i gaps of 10,000, broken is %s and the check says %s', async (count, isBroken, outcome) => {
  const gaps = await gapsOf(count);
  expect(gapsPremise(gaps)?.isBroken).toBe(isBroken);
  expect(evaluateAcknowledgements(gaps)).toMatchObject([{ outcome }]);
});

it('does not pass while the broker does not tell its limit', async () => {
  expect(evaluateAcknowledgements(await gapsOf(30_000, 500))).toEqual([]);
});

it('raises the limit in the change-over, so that upgrading the agent restarts no broker', () => {
  const limitOf = (origin: object) => {
    const options = { ...by.input().options, origin };
    return saferSettings(options)['managedLedgerMaxUnackedRangesToPersist'];
  };
  const origins = [{ defaults: 1 }, { defaults: 1, changes: ['settings'] }, { defaults: 2 }];
  expect(origins.map(limitOf)).toEqual([undefined, 100_000, 100_000]);
});

it.each([
  [9_000, 0],
  [30_000, 1],
])(
  'with %i gaps, logs %i events before a restart and before unloading, and holds neither',
  async (gaps, count) => {
    const premises = [gapsPremise(await gapsOf(gaps)) ?? []].flat();
    const state = withNotes(emptyState, bookiesNote('broker').write({ ids: [], outdated: true }));
    const seen = { ...by.observed({ premises }), bundles: ['shop/work/0x00000000_0xffffffff'] };
    const wants = unloadingOutdated(brokerProfile)
      .desired(by.input(), facts(1, { state }), seen)
      .flatMap((stage) => stage.wants);
    const events = Array.from({ length: count }, () => ({
      event: expect.stringContaining('subscription workers of persistent://shop/work/jobs has 30000'),
    }));
    const unit = wants.find((want) => want.kind === 'unit');
    expect(unit?.restart).toBe('governed');
    expect(unit?.beforeRestart ?? []).toMatchObject(events);
    const steps = wants.flatMap((want) =>
      want.kind === 'do' && /redelivery|api\.call/.test(want.step.id) ? [want.step] : [],
    );
    expect(steps).toMatchObject([...events, { url: expect.stringMatching(/unload$/) }]);
  },
);

it.each([
  [{}, 2, []],
  [{}, 1, ['messages are acknowledged with one copy in shop/work']],
  [{ ack_quorum: 1 }, 2, ['messages are acknowledged with one copy by default']],
  [{ settings: { bookkeeperClientEnforceMinNumRacksPerWriteQuorum: false } }, 2, []],
  [
    { settings: { bookkeeperClientIsolationGroups: 'fast' } },
    2,
    ['bookkeeperClientIsolationGroups may leave too few bookies'],
  ],
])('with the options %j and a namespace whose ack quorum is %i, finds %j', (options, quorum, found) => {
  const stored = new Map([['shop/work', { persistence: { bookkeeperAckQuorum: quorum } }]]);
  expect(configuredPremises(by.input(options).options, stored).map(({ summary }) => summary)).toEqual(found);
});
