/** What `agent drill` and `agent status` foresee while Orchestrator could not replace the primary. */
import { describe, expect, it } from 'vitest';
import { unknown } from '../../../../src/model/reading.ts';
import { decideDrill } from '../../../../src/operations/drill/decide.ts';
import { drillReport, drillText } from '../../../../src/operations/drill/report.ts';
import { arbiter } from '../../../support/builders/role.ts';
import { inputIn, overviewIn, type State, withoutRaft } from '../../../support/overview/states.ts';

const drill = (state: State, more: { graceful?: boolean; lose?: string } = {}) => {
  const { facts, own, failover } = inputIn(state);
  return drillReport(decideDrill({ facts, own, ...failover, graceful: false, veto: '', ...more }));
};

const silent = { arbiter: unknown<never>('raft has no leader') };

describe.each<[string, State, string]>([
  ['is silent', { facts: silent }, 'raft has no leader'],
  ['would lose its quorum', { hosts: { 'i-2': withoutRaft } }, 'would be left without a quorum'],
  ['does not know the primary', { facts: { arbiter: arbiter() } }, 'does not know i-1'],
])('while Orchestrator %s', (_, state, why) => {
  it('the agents elect after their wait', () => {
    const report = drill(state);
    expect(drillText(report)).toMatch(/when the agents choose i-2.*would be slower.*ends with one primary$/s);
    expect(report.drill?.concerns[0]?.because).toContain(why);
    const steps = report.drill?.cases[0]?.hosts.flatMap((host) => host.steps) ?? [];
    expect(steps.find(({ kind }) => kind === 'create')?.afterMs).toBe(11_000);
  });

  it('the loss would be survived, and the cluster is not healthy', () => {
    const { survives, sentence, outcome } = overviewIn(state);
    expect([survives, outcome === 'pass']).toEqual([true, false]);
    expect(sentence).toContain('would be survived without Orchestrator.');
  });

  it.each<[string, State]>([
    ['this agent does not elect', { hosts: { 'i-1': { server: { elects: null } } } }],
    ['another agent does not elect', { hosts: { 'i-3': { server: { elects: null } } } }],
    [
      'a replica is no witness',
      { hosts: { 'i-3': { durability: { witness: undefined, acknowledges: false } } } },
    ],
    [
      'an order forbids a failover',
      {
        facts: {
          election: {
            elects: 'backstop',
            hasSeenPrimary: true,
            orders: { at: 0, disabled: true },
            forbidden: 'recoveries are disabled',
          },
        },
      },
    ],
  ])('nothing is promised if %s', (_, more) => {
    const both = { hosts: { ...state.hosts, ...more.hosts }, facts: { ...state.facts, ...more.facts } };
    expect(drill(both).outcome).not.toBe('one-writer');
    expect(overviewIn(both).survives).not.toBe(true);
  });
});

it('the loss of a replica needs no Orchestrator', () => {
  expect(drill({ facts: silent }, { lose: 'i-3' }).outcome).toBe('one-writer');
});

describe('where the agents go first', () => {
  const server = { server: { goesFirst: true } };
  const hosts = { 'i-1': server, 'i-2': server, 'i-3': server };

  it.each<[string, State]>([
    ['works', { hosts }],
    ['is silent', { hosts, facts: silent }],
  ])('they claim at once while Orchestrator %s', (_, state) => {
    const report = drill(state);
    expect(drillText(report)).toMatch(/when the agents choose i-2.*ends with one primary$/s);
    expect(drillText(report)).not.toContain('slower');
    const steps = report.drill?.cases[0]?.hosts.flatMap((host) => host.steps) ?? [];
    expect(steps.find(({ kind }) => kind === 'create')?.afterMs).toBe(0);
  });
});
