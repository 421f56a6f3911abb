/** A broker that refuses its canary gives its topics up, unless the cause may be shared. */
import { describe, expect, it } from 'vitest';
import { withNotes } from '../../../../../src/model/note.ts';
import { known } from '../../../../../src/model/reading.ts';
import { type AgentState, emptyState } from '../../../../../src/model/state.ts';
import { servedNote } from '../../../../../src/services/common/desired-canary.ts';
import { brokerProfile } from '../../../../../src/services/pulsar/broker/index.ts';
import { brokerPath, type Observed } from '../../../../../src/services/pulsar/broker/observed.ts';
import * as by from '../../../../support/builders/broker.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { instant } from '../../../../support/membership/build.ts';

const listing = (name: string) => ({ zookeeper: by.seen(by.tree(1, 2, 3).put(brokerPath(name))) });
const refusing: Partial<Observed> = {
  ...listing('10.0.0.2:8080'),
  canary: { kind: 'refused', because: 'Invalid client configuration' },
  lostParts: [],
  others: ['done', 'refused'],
};

/** Returns its pass, which keeps the notes. */
const agentWith = (first: AgentState = emptyState) => {
  let state = first;
  return (seconds: number, seen: Partial<Observed> = {}, options = {}) => {
    const now = facts(1, { state, at: instant(seconds * 1000) });
    const [own, ...sides] = brokerProfile.desired(
      by.input(options),
      now,
      by.observed({ ...refusing, ...seen }),
    );
    for (const want of sides.flatMap(({ wants }) => wants))
      if (want.kind === 'do' && want.step.kind === 'state.note') state = withNotes(state, want.step.notes);
    return { unit: own?.wants.find((want) => want.kind === 'unit'), stop: own?.wants.at(-1) };
  };
};

const withNewFiles: AgentState = {
  ...withNotes(emptyState, servedNote('broker').write({ invocation: 'earlier', done: true })),
  stages: { broker: { result: 'waiting', reason: '', at: 0, failures: 0, changed: ['broker.conf'] } },
};

it('asks for the previous files after 5 s of refusals in a row, and needs no turn for them', () => {
  const pass = agentWith(withNewFiles);
  pass(0);
  pass(3, { canary: { kind: 'hangs', because: 'no producer' } });
  for (const seconds of [4, 8]) expect(pass(seconds).stop).not.toHaveProperty('hopeless');
  for (const seconds of [9, 10])
    expect(pass(seconds)).toMatchObject({
      unit: { running: true, restart: 'free' },
      stop: { hopeless: true },
    });
});

it.each<[string, Partial<Observed>]>([
  ['it is the only broker', { others: [] }],
  ['all brokers refuse', { others: ['refused', 'refused'] }],
  ['another broker is dead', { others: ['done', 'none'] }],
  ['a ledger of the canary is lost', { lostParts: [{ kind: 'topic', topic: 'canary-1' }] }],
  ['it is only slow', { canary: { kind: 'hangs', because: 'no producer' } }],
])('keeps waiting if %s', (_, seen) => {
  for (const pass of [agentWith(), agentWith(withNewFiles)])
    for (const { unit, stop } of [0, 10, 20].map((seconds) => pass(seconds, seen))) {
      expect(unit?.running).toBe(true);
      expect(stop).not.toHaveProperty('hopeless');
    }
});

describe('a broker without previous files', () => {
  const started = { unit: known(by.unit({ invocation: 'next' }), instant(0)) };
  const stopped = () => {
    const pass = agentWith();
    expect([0, 5, 6].map((seconds) => pass(seconds).unit?.running)).toEqual([true, true, false]);
    return pass;
  };

  it('is stopped for twice as long each time', () => {
    const pass = stopped();
    expect(pass(64).unit?.running).toBe(false);
    const runs = [70, 75, 194, 195].map((seconds) => pass(seconds, started).unit?.running);
    expect(runs).toEqual([true, true, false, true]);
  });

  it.each([
    ['with other settings', {}, { heap: '1GiB', settings: { numIOThreads: 3 } }],
    ['when an operator starts it', started, {}],
    ['when no other broker is left', listing('10.0.0.1:8080'), {}],
  ])('runs again %s', (_, seen, options) => {
    expect(stopped()(7, seen, options).unit?.running).toBe(true);
  });
});
