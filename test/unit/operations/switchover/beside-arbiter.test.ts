/** A switchover that the agents perform in a cluster with Orchestrator. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import { unclaimedMs } from '../../../../src/model/switchover.ts';
import { decideSwitchover } from '../../../../src/operations/switchover/decide.ts';
import { answerTo, progressOf } from '../../../../src/operations/switchover/progress.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import { declinedOrder } from '../../../../src/services/common/replication/switchover.ts';
import { losslessCase } from '../../../support/builders/lossless.ts';
import * as by from '../../../support/builders/mysql.ts';
import { words } from '../../../support/builders/role.ts';
import { plan, type SwitchoverCase, switchoverInput } from '../../../support/builders/switchover.ts';

const away = { arbiter: unknown<never>('raft has no leader') };
const election = { elects: 'backstop', hasSeenPrimary: true } as const;
const order = { id: 'o1', epoch: 1, to: 'i-2' };

const agent = (server: JsonObject = {}) => ({
  status: { ballot: {} },
  server: { elects: 'backstop', switchesOver: true, ...server },
});
const all = { 'i-1': agent(), 'i-2': agent(), 'i-3': agent() };
const decide = (given: SwitchoverCase) =>
  decideSwitchover(switchoverInput({ ...given, told: { ...all, ...given.told } }));

describe('the plan', () => {
  it('is for the agents, whether or not Orchestrator answers or a replica is dead', () => {
    for (const given of [{}, { facts: away }, { self: 'i-1', told: { 'i-3': undefined } }])
      expect(decide(given)).toMatchObject({ kind: 'plan' });
  });

  it('is refused while neither Orchestrator nor a replica answers, because the fence wait would follow', () => {
    const decision = decide({ self: 'i-1', facts: away, told: { 'i-3': undefined } });
    expect(JSON.stringify(decision)).toContain('writes would stop for over 30 s');
  });

  it('is refused while one agent takes no part', () => {
    const told = { 'i-2': agent({ switchesOver: null }) };
    expect(JSON.stringify(decide({ told, target: 'i-3' }))).toContain(
      'i-2 (10.0.0.2) takes no part in switchovers',
    );
  });

  it.each([{ barred: true }, { excluded: true }] as const)("obeys Orchestrator's %j", (exclusion) => {
    expect(decide({ seen: { 'i-2': exclusion } })).toMatchObject({ to: { instance: 'i-3' } });
  });

  it('takes a target whose Orchestrator is unhealthy, but not one whose server is', () => {
    const waitingIn = (name: string) => {
      const input = switchoverInput({ self: 'i-2', target: 'i-2', told: all });
      const own = {
        ...input.own,
        governor: { well: false, wants: [] },
        about: { hostname: 'b', checks: [], stages: [{ name, result: 'waiting' }] },
        services: { ...input.own.services, orchestrator: { raft: { known: false } } },
      };
      return decideSwitchover({ ...input, own }).kind;
    };
    expect([waitingIn('orchestrator'), waitingIn('mysql/role')]).toEqual(['plan', 'refuse']);
  });
});

describe('the primary', () => {
  it('resigns for an order', () => {
    const opening = { epoch: 1, start: 's1', phase: 'open' } as const;
    const input = { election, switchover: order, opening };
    const [role] = losslessCase({ self: 'i-1', local: { open: true }, input });
    expect(decideRole(role)).toMatchObject({ kind: 'resign', order });
  });

  it('gives it up when no successor has claimed in time', () => {
    const declinedAfter = (ms: number) => {
      const facts = by.facts('i-1', {
        election,
        switchover: order,
        writability: { mysql: { open: false, since: by.now.mono - ms } },
        state: { ...emptyState, notes: { 'mysql.resigning': { id: 'o1' } } },
      });
      return declinedOrder('mysql', facts, { readOnly: true, executed: 'a' } as never, words);
    };
    expect([declinedAfter(unclaimedMs - 1), declinedAfter(unclaimedMs)]).toEqual([undefined, 'o1']);
  });

  it('has undone it, and not been overtaken, if it claims the next epoch itself', () => {
    const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-1', { elected: 'reopening' })];
    const roles = known(by.record({ writers, opened: [1, 2].map(by.openedEntry) }), by.now);
    const { facts, own } = switchoverInput({ facts: { roles } });
    const byAgents = { ...plan, byAgents: true } as const;
    const answer = answerTo(order, byAgents, 7_000, facts, own);
    expect(answer?.kind).toBe('failed');
    expect(progressOf(byAgents, answer && { answer, mono: by.now.mono - 1_000 }, facts, own)).toEqual({
      steps: ['undone'],
      result: 'failed',
      reclaimed: 2,
    });
  });
});
