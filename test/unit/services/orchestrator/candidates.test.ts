/** Who may not be promoted: said early enough, said again, and taken back. */

import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { known } from '../../../../src/model/reading.ts';
import { emptyState, type PauseRecord } from '../../../../src/model/state.ts';
import type { TopologyInstance } from '../../../../src/services/orchestrator/api.ts';
import { refreshMs, unreachableMs } from '../../../../src/services/orchestrator/desired-candidates.ts';
import { at, callsOf, epoch, type Given, leaderStage } from '../../../support/builders/leader.ts';
import { outdated } from '../../../support/builders/mysql.ts';
import { topologyServer as server } from '../../../support/builders/topology.ts';
import { answer, list, member, members, silent } from '../../../support/membership/build.ts';

const three = list(members(1, 2, 3));
const mustNot = { PromotionRule: 'must_not' } as const;

const noted = (note: object, pause?: PauseRecord): Facts['state'] => ({
  ...emptyState,
  notes: { 'orchestrator.candidates': note as Facts['state']['notes'][string] },
  ...(pause === undefined ? {} : { pause }),
});

interface Case {
  readonly peers?: readonly PeerAnswer[];
  readonly state?: Facts['state'];
  readonly members?: Facts['members'];
  readonly servers?: readonly TopologyInstance[];
  readonly options?: object;
  readonly writers?: Given['writers'];
}

const fine = [server(1), server(2, 1), server(3, 1)];
const stageOf = ({
  peers = [answer(2, three), answer(3, three)],
  state = emptyState,
  ...more
}: Case = {}) => {
  const given: Given = {
    recoveries: [],
    ...(more.writers === undefined ? {} : { writers: more.writers }),
    servers: more.servers ?? fine,
    facts: { peers, state, ...(more.members === undefined ? {} : { members: more.members }) },
    ...(more.options === undefined ? {} : { options: more.options }),
  };
  return leaderStage('candidates', given);
};
const calls = (one: Case = {}) => callsOf(stageOf(one));
const noteOf = (one: Case): unknown =>
  stageOf(one).wants.flatMap((w) =>
    w.kind === 'do' && w.step.kind === 'state.note' ? [w.step.notes] : [],
  )[0]?.['orchestrator.candidates'];
const told = (number: number, rule = 'must_not') => `register-candidate/10.0.0.${number}/3306/${rule}`;

describe('a host that may not be promoted', () => {
  const paused = [answer(2, three, { paused: true }), answer(3, three)];

  it('is one that is paused: registered at once, and noted', () => {
    expect(calls({ peers: paused })).toEqual([told(2), 'state.note']);
    expect(noteOf({ peers: paused })).toEqual({ '10.0.0.2': { since: at.wall, registered: at.wall } });
  });

  it('may be this one: its own pause holds neither the call nor the note back', () => {
    const { wants } = stageOf({ state: noted({}, { reason: 'disks', by: 'ada', since: 0 }) });
    expect(wants).toMatchObject([
      { step: { kind: 'api.call', evenPaused: true, because: 'paused by ada: disks' } },
      { step: { kind: 'state.note', evenPaused: true } },
    ]);
    expect(calls({ state: noted({}, { reason: 'disks', by: 'ada', since: 0, until: at.wall }) })).toEqual([]);
  });

  it('is one with an outdated agent, if the cluster has the present defaults', () => {
    const peers = [outdated(answer(2, three)), answer(3, three)];
    const writers = [epoch(1, 1, { safeDefaults: true }), epoch(2, 2)];
    expect(calls({ peers, writers })).toEqual([told(2), 'state.note']);
    expect(calls({ peers })).toEqual([]);
  });

  it('is a passive voter', () => {
    const services = { mysql: { server: 's-2', passive: 'it runs an older series' } };
    expect(calls({ peers: [answer(2, three, { services }), answer(3, three)] })).toEqual([
      told(2),
      'state.note',
    ]);
  });

  it('is one that leaves the group', () => {
    const leaving = list([member(1), member(2), member(3, { lifecycle: 'leaving' })]);
    expect(calls({ members: known(leaving, at) })).toEqual([told(3), 'state.note']);
  });

  it('is one that is not a voter yet, from the first poll on', () => {
    const four = list(members(1, 2, 3, 4));
    const servers = [...fine, server(4, 1)];
    const peers = [answer(2, four), answer(3, four), answer(4, four)];
    expect(calls({ members: known(four, at), servers, peers })).toEqual([told(4), 'state.note']);
  });

  it('is one that is still to come: Orchestrator knows by the time at which it sees its server', () => {
    const four = known(list([...members(1, 2, 3), member(4, { lifecycle: 'joining' })]), at);
    const later = noted({ '10.0.0.4': { since: 0, registered: at.wall - 1 } });
    expect(calls({ members: four })).toEqual([told(4), 'state.note']);
    expect(calls({ members: four, state: later })).toEqual([]);
    expect(calls({ members: four, state: later, servers: [...fine, server(4, 1)] })).toEqual([
      told(4),
      'state.note',
    ]);
    expect(calls({ members: four, state: later, servers: [...fine, server(4, 1, mustNot)] })).toEqual([]);
  });

  it('is one whose agent stays unreachable: not one that restarts', () => {
    const peers = [silent(2), answer(3, three)];
    expect(calls({ peers })).toEqual(['state.note']);
    expect(noteOf({ peers })).toEqual({ '10.0.0.2': { since: at.wall } });
    const since = at.wall - unreachableMs;
    expect(calls({ peers, state: noted({ '10.0.0.2': { since } }) })).toEqual([told(2), 'state.note']);
    expect(calls({ peers, state: noted({ '10.0.0.2': { since: since + 1 } }) })).toEqual([]);
    expect(noteOf({ peers, state: noted({ '10.0.0.2': { since: at.wall + 1 } }) })).toEqual({
      '10.0.0.2': { since: at.wall },
    });
  });

  it('is one whose agent answers but never polls its server', () => {
    const peers = [answer(2, three, { services: { mysql: {} } }), answer(3, three)];
    expect(noteOf({ peers })).toEqual({ '10.0.0.2': { since: at.wall } });
    const since = at.wall - unreachableMs;
    expect(calls({ peers, state: noted({ '10.0.0.2': { since } }) })).toEqual([told(2), 'state.note']);
  });

  it('is not every peer, when this host is the one that is cut off', () => {
    const since = at.wall - unreachableMs;
    const state = noted({ '10.0.0.2': { since }, '10.0.0.3': { since } });
    expect(calls({ peers: [silent(2), silent(3)], state })).toEqual(['state.note']);
  });

  it('is none whose server does not live: there is nothing to promote', () => {
    const servers = [server(1), server(2, 1, { IsLastCheckValid: false }), server(3, 1)];
    expect(calls({ peers: paused, servers })).toEqual([]);
  });

  it('is registered again before Orchestrator forgets the rule, or when it has', () => {
    const registered = (ms: number, servers = [server(1), server(2, 1, mustNot), server(3, 1)]) =>
      calls({
        peers: paused,
        servers,
        state: noted({ '10.0.0.2': { since: 0, registered: at.wall - ms } }),
      });
    expect(registered(refreshMs - 1)).toEqual([]);
    expect(registered(refreshMs)).toEqual([told(2), 'state.note']);
    expect(registered(-1)).toEqual([told(2), 'state.note']);
    expect(registered(1, fine)).toEqual([told(2), 'state.note']);
  });
});

describe('a host that is back', () => {
  const servers = [server(1), server(2, 1, mustNot), server(3, 1)];
  const state = noted({ '10.0.0.2': { since: 0, registered: 0 } });

  it('may be promoted again, even if another leader barred it', () => {
    expect(calls({ servers, state })).toEqual([told(2, 'neutral'), 'state.note']);
    expect(noteOf({ servers, state })).toEqual({});
    expect(calls({ servers })).toEqual([told(2, 'neutral')]);
    expect(calls({ servers: fine })).toEqual([]);
  });

  it('keeps what its server says itself', () => {
    const options = { settings: { DetectPromotionRuleQuery: 'SELECT rule FROM meta.rule' } };
    expect(calls({ servers, options })).toEqual([]);
    expect(calls({ servers, options, state })).toEqual([told(2, 'neutral'), 'state.note']);
  });
});
