/** What the agent beside raft's leader does: host 1 leads, epoch 1 was its own, epoch 2 is host 2's and active. */

import type { Facts } from '../../../src/model/facts.ts';
import { known } from '../../../src/model/reading.ts';
import type { ActivationEntry, ClaimEntry } from '../../../src/model/roles.ts';
import type { DesiredStage } from '../../../src/model/want.ts';
import { holderTerms } from '../../../src/protocol/lease/terms.ts';
import type { Recovery, TopologyInstance } from '../../../src/services/orchestrator/api.ts';
import { desired } from '../../../src/services/orchestrator/desired.ts';
import type { Observed } from '../../../src/services/orchestrator/observe.ts';
import { instant, record, voters } from '../membership/build.ts';
import { facts, formed, input, raftStatus } from '../membership/orchestrator.ts';
import { recovery, topologyServer } from './topology.ts';

export const at = instant(60_000);

export const epoch = (number: number, holder: number, more: Partial<ClaimEntry> = {}): ClaimEntry => ({
  v: 1,
  epoch: number,
  holder: { instance: `i-${holder}`, server: `s-${holder}` },
  recoveryUid: null,
  recoveries: [],
  reason: 'test',
  terms: holderTerms(),
  baseGtid: '',
  voters: 1,
  at: '2026-11-21T03:19:14.000Z',
  ...more,
});

export const openedEntry = (number: number): ActivationEntry => ({
  v: 1,
  epoch: number,
  previousClosed: 'lease',
  at: '2026-11-21T03:19:20.000Z',
});

export interface Given {
  readonly writers?: readonly ClaimEntry[];
  readonly opened?: readonly number[];
  readonly recoveries?: readonly Recovery[];
  readonly servers?: readonly TopologyInstance[];
  readonly facts?: Partial<Facts>;
  readonly seen?: Partial<Observed>;
  /** Options of the service. */
  readonly options?: object;
}

export const follower: Partial<Observed> = { raft: known(raftStatus(), at) };

/** The stage `orchestrator/<part>`. */
export const leaderStage = (part: string, given: Given = {}): DesiredStage => {
  const roles = {
    ...record(voters([1, 2, 3])),
    writers: given.writers ?? [epoch(1, 1), epoch(2, 2, { recoveryUid: 'u-1' })],
    opened: (given.opened ?? [1, 2]).map(openedEntry),
  };
  const observed = formed({
    raft: known(raftStatus({ State: 'Leader', Leader: '10.0.0.1:10008' }), at),
    recoveries: known(given.recoveries ?? [recovery()], at),
    instances: known(given.servers ?? [topologyServer(2, 0, { ReadOnly: false }), topologyServer(3, 2)], at),
    ...given.seen,
  });
  const all = desired(input(given.options), facts({ roles: known(roles, at), ...given.facts }), observed);
  const stage = all.find((one) => one.name === `orchestrator/${part}`);
  if (stage === undefined) throw new Error(`there is no stage orchestrator/${part}`);
  return stage;
};

/** Paths below /api/ for calls, kinds for all other wants. */
export const callsOf = (stage: DesiredStage): readonly string[] =>
  stage.wants.map((want) => {
    if (want.kind !== 'do') return want.kind;
    const { step } = want;
    return step.kind === 'api.call' ? step.url.replace('http://127.0.0.1:3000/api/', '') : step.kind;
  });
