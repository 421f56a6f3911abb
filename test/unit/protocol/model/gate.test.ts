/** The kernel ends a lease whatever the agent and systemd do, also beside agents that have no gate. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { holderTerms } from '../../../../src/protocol/lease/terms.ts';
import {
  befallCommits,
  type CommitHistory,
  commitsAgain,
  play,
} from '../../../support/failover/model/commits/events.ts';
import { historiesOf, one, primary } from '../../../support/failover/model/commits/histories.ts';
import { CommitWorld, commitRules, type Setting } from '../../../support/failover/model/commits/world.ts';
import { kinds } from '../../../support/failover/model/events.ts';
import { type GateKind, type GateRules, gateKinds, gateRules } from '../../../support/failover/model/gate.ts';
import { isServing } from '../../../support/failover/model/host.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';

const agents: Partial<Setting> = { elects: 'first' };
const lasting = (ms: number) => fc.constant(ms);
const cutOff = (ms: number) => one(['host is cut off'], primary, lasting(ms));
const befalls = (kind: GateKind, ms: number) => one([kind], primary, lasting(ms));

const played = (history: CommitHistory, gate: Partial<GateRules> = {}): CommitWorld => {
  const rules = { ...gateRules, ...gate };
  const isGated =
    history.durability === 'lossless' && !(rules.lacks({ index: 0 }) && rules.isSeenBeforeClaims);
  const world = new CommitWorld(history, commitRules, isGated ? {} : { terms: holderTerms() });
  world.gate = rules;
  world.run(2_000);
  for (const event of history.events) {
    befallCommits(world, event);
    world.run(event.after);
  }
  world.run(30_000);
  return world;
};

const stalledInit = (setting: Partial<Setting> = {}) =>
  historiesOf({ ...agents, ...setting }, befalls('systemd stalls and the agent dies', 0));
const lateRenewal = historiesOf(agents, befalls('a renewal is written late', 600), cutOff(0));
const cut = (setting: Partial<Setting> = {}) => historiesOf({ ...agents, ...setting }, cutOff(0));

describe('the gate of the model', { timeout: 120_000 * times }, () => {
  it.each<[string, fc.Arbitrary<CommitHistory>, Partial<GateRules>, Partial<GateRules>]>([
    ['a stalled systemd', stalledInit(), {}, { drops: false }],
    [
      'a stalled systemd in an asynchronous epoch',
      stalledInit({ durability: 'async' }),
      {},
      { drops: false },
    ],
    ['a renewal that is written late', lateRenewal, {}, { startsEarly: false }],
    ['a holder without the gate', cut(), { lacks: () => true }, { isSeenBeforeClaims: false }],
    ['a cut in an asynchronous epoch', cut({ durability: 'async' }), {}, { heedsTerms: false }],
  ])(
    'lets one server take writes through %s, and two without its rule',
    async (_, histories, given, broken) => {
      await inEach(histories, 12, (history) => {
        const world = played(history, given);
        expect(world.violations).toEqual([]);
        expect(commitsAgain(world, 60_000)).toBe(true);
      });
      const some = await fc.sample(histories, { numRuns: 300, seed: fixedSeed });
      const hasTwo = (history: CommitHistory): boolean =>
        played(history, { ...given, ...broken }).violations.some((text) => text.endsWith('are open'));
      expect(some.some(hasTwo)).toBe(true);
    },
  );

  it('makes a pause of a lapse in which nobody was elected', async () => {
    const lapse = historiesOf(
      { ...agents, roleStore: 'ssm' },
      one(['listener is deaf'], fc.constant(1), lasting(0)),
      one(['listener is deaf'], fc.constant(2), lasting(8_000)),
      one(['links are back'], primary, lasting(2_000)),
    );
    await inEach(lapse, 12, (history) => {
      const { violations, openings, writer } = played(history);
      expect({ violations, openings, writer: writer?.id }).toEqual({
        violations: [],
        openings: [],
        writer: 'i-1',
      });
    });
  });

  it('fences a paused machine at its first contact, and loses no commit to it', async () => {
    await inEach(historiesOf(agents, befalls('machine is paused', 20_000)), 12, (history) => {
      const world = play(history);
      world.run(4_000);
      expect(world.hosts.filter(isServing).length).toBeLessThanOrEqual(1);
      expect(commitsAgain(world, 60_000)).toBe(true);
      expect([...world.violations, ...world.books.lost]).toEqual([]);
    });
  });

  it.each([3, 5] as const)(
    'holds among %i hosts of which some lack it, whatever befalls them',
    async (count) => {
      const host = fc.nat(count - 1);
      const some = [...kinds.filter((kind) => kind !== 'recoveries are acknowledged'), ...gateKinds];
      const any = one(some, fc.oneof(primary, host), fc.nat(9_000), host);
      const ofGate = one(gateKinds, primary, fc.nat(9_000));
      const histories = historiesOf({ ...agents, count }, any, ofGate, any, any, ofGate, any);
      await inEach(
        fc.tuple(histories, fc.nat(2 ** count - 1)),
        count === 3 ? 60 : 15,
        ([history, lacking]) => {
          const lacks: GateRules['lacks'] = ({ index }) => ((lacking >> index) & 1) === 1;
          expect(played(history, { lacks }).violations).toEqual([]);
        },
      );
    },
  );
});
