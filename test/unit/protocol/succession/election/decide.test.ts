/** When a candidate claims beside the arbiter, and when a holder that only the arbiter keeps read-only does. */

import { expect, it } from 'vitest';
import { unknown } from '../../../../../src/model/reading.ts';
import { overrule } from '../../../../../src/protocol/arbiter/activation.ts';
import { decideElection } from '../../../../../src/protocol/succession/election/decide.ts';
import { wait } from '../../../../../src/protocol/terms/types.ts';
import { losslessCase, told, witness } from '../../../../support/builders/lossless.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { arbiter, roleInput } from '../../../../support/builders/role.ts';

const entry = by.votersEntry(['i-1', 'i-2', 'i-3']);
const top = by.writerEntry(1, 'i-1');
const record = by.record({ voters: [entry], writers: [top], opened: [by.openedEntry(1)] });
const objection = wait('the arbiter answers', ['Orchestrator'], 'raft has no leader');

it.each([
  ['4 s', {}, 4_000],
  ['25 s when all hosts have booted', { isColdStart: true }, 25_000],
] as const)('the holder overrules the arbiter after %s', (_, more, ms) => {
  const election = { elects: 'backstop', hasSeenPrimary: false, ...more } as const;
  const input = roleInput({ record, input: { election, peers: [] } });
  const after = (waitedMs: number) => overrule(input, record, top, objection, by.now.mono - waitedMs);
  expect(after(ms - 1)).toBe(objection);
  expect(after(ms)).toMatchObject({ kind: 'claim', claim: { elected: 'reopening' } });
});

it.each([
  ['11 s for a lost host', 'silent', arbiter(), 11_000],
  ['as long while it may be replacing its leader', 'silent', unknown<never>('no leader'), 11_000],
  ['9 s for a hung server, whose agent still renews the lease', 'hung', arbiter(), 9_000],
  ['no time after the vote if the primary has resigned', 'resigned', arbiter(), 7_000],
  [
    'no time after the vote if it is silent while the server hangs',
    'hung',
    unknown<never>('no leader'),
    7_000,
  ],
] as const)('the first candidate leaves the arbiter %s', (_, cause, view, ms) => {
  const after = (outageMs: number) => {
    const since = by.now.mono - outageMs;
    const outage = { epoch: 1, since, cause, causeSince: since, votedAt: since + 7_000 };
    const election = { elects: 'backstop', hasSeenPrimary: true, outage } as const;
    const peers = [told('i-3', 'a', witness('a'), {}, { ballot: { lost: 1 } })];
    return decideElection(...losslessCase({ peers, input: { election, arbiter: view } }), entry, top);
  };
  expect(after(ms - 1)).toMatchObject({ kind: 'wait', for: ['Orchestrator'] });
  expect(after(ms)).toMatchObject({ kind: 'create', entry: { key: 'writer/2' } });
});

it('a passive voter is not elected, and holds up no other', () => {
  const since = by.now.mono;
  const outage = { epoch: 1, since, cause: 'down', causeSince: since, votedAt: since } as const;
  const input = { election: { elects: 'first', hasSeenPrimary: true, outage } } as const;
  const passive = { passive: 'it runs an older series' };
  const other = (id: string, published = {}) => [
    told(id, 'a', witness('a'), published, { ballot: { lost: 1 } }),
  ];
  const onPassive = losslessCase({ peers: other('i-3'), local: passive, input });
  expect(decideElection(...onPassive, entry, top)).toMatchObject({ kind: 'wait', for: ['i-3 (10.0.0.3)'] });
  const onOther = losslessCase({ self: 'i-3', peers: other('i-2', passive), input });
  expect(decideElection(...onOther, entry, top)).toMatchObject({ kind: 'create' });
});

it.each([
  ['is elected before its cluster has changed over', {}, { kind: 'wait', for: ['i-2 (10.0.0.2)'] }],
  ['is not elected afterwards', { once: [by.changeOver] }, { kind: 'create' }],
])('an outdated agent %s', (_, record, decision) => {
  const since = by.now.mono;
  const outage = { epoch: 1, since, cause: 'down', causeSince: since, votedAt: since } as const;
  const input = { election: { elects: 'first', hasSeenPrimary: true, outage } } as const;
  const peers = [by.outdated(told('i-2', 'a', witness('a'), {}, { ballot: { lost: 1 } }))];
  expect(decideElection(...losslessCase({ self: 'i-3', peers, input, record }), entry, top)).toMatchObject(
    decision,
  );
});

it('a voter whose disk is nearly full lets one with room go first', () => {
  const since = by.now.mono;
  const outage = { epoch: 1, since, cause: 'down', causeSince: since, votedAt: since } as const;
  const input = { election: { elects: 'first', hasSeenPrimary: true, outage } } as const;
  const nearlyFull = { nearlyFull: true };
  const other = (id: string, published = {}) => [
    told(id, 'a', witness('a'), published, { ballot: { lost: 1 } }),
  ];
  const onFull = losslessCase({ peers: other('i-3'), local: nearlyFull, input });
  expect(decideElection(...onFull, entry, top)).toMatchObject({ kind: 'wait', for: ['i-3 (10.0.0.3)'] });
  const onOther = losslessCase({ self: 'i-3', peers: other('i-2', nearlyFull), input });
  expect(decideElection(...onOther, entry, top)).toMatchObject({ kind: 'create' });
});

it('a voter without the copy of a slot lets one with it go first', () => {
  const since = by.now.mono;
  const outage = { epoch: 1, since, cause: 'down', causeSince: since, votedAt: since } as const;
  const input = { election: { elects: 'first', hasSeenPrimary: true, outage } } as const;
  const copy = { failoverSlots: ['cdc'] };
  const peers = [told('i-3', 'a', witness('a'), copy, { ballot: { lost: 1 } })];
  const decided = (local = {}) => decideElection(...losslessCase({ peers, local, input }), entry, top);
  expect([decided(), decided(copy)]).toMatchObject([{ kind: 'wait' }, { kind: 'create' }]);
});

it('a primary that is lost during a switchover is succeeded by the named host', () => {
  const since = by.now.mono;
  const outage = { epoch: 1, since, cause: 'hung', causeSince: since, votedAt: since } as const;
  const input = {
    election: { elects: 'first', hasSeenPrimary: true, outage },
    switchover: { id: 'order', epoch: 1, to: 'i-3' },
  } as const;
  const other = (id: string) => [told(id, 'a', witness('a'), {}, { ballot: { lost: 1 } })];
  const onOther = losslessCase({ peers: other('i-3'), input });
  expect(decideElection(...onOther, entry, top)).toMatchObject({ kind: 'wait', for: ['i-3 (10.0.0.3)'] });
  const onNamed = losslessCase({ self: 'i-3', peers: other('i-2'), input });
  expect(decideElection(...onNamed, entry, top)).toMatchObject({ kind: 'create' });
});
