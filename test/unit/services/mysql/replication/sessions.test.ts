/** The passes in which a primary closes its clients' sessions before a planned step. */
import { describe, expect, it } from 'vitest';
import type { SwitchoverOrder } from '../../../../../src/model/election.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import { withNotes } from '../../../../../src/model/note.ts';
import type { Want } from '../../../../../src/model/want.ts';
import { beforeChange } from '../../../../../src/services/common/replication/sessions.ts';
import { desired } from '../../../../../src/services/mysql/desired.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, living, stateWith } from '../../../../support/builders/mysql-stages.ts';

const election = { elects: 'first', hasSeenPrimary: true } as const;
const writable = by.observed('i-1', { server: by.server('i-1', { readOnly: false, blank: false }) });
const opened = stateWith({ notes: { 'mysql.opening': { epoch: 1, start: 'start-1', phase: 'open' } } });

/** The steps of three passes, without the notes, and the notes afterwards. A step that `fails` ends its pass. */
const play = (first: Facts, wantsOf: (facts: Facts) => readonly Want[], fails?: string) => {
  let facts = first;
  const pass = (): readonly string[] => {
    const done: string[] = [];
    for (const want of wantsOf(facts)) {
      if (want.kind !== 'do') break;
      const { step } = want;
      if (step.kind === 'state.note') facts = { ...facts, state: withNotes(facts.state, step.notes) };
      else done.push(step.kind);
      if (step.kind === fails) break;
    }
    return done;
  };
  return { passes: [pass(), pass(), pass()], notes: facts.state.notes };
};

describe('in a switchover', () => {
  const switchover = (more: Partial<SwitchoverOrder>, fails?: string) =>
    play(
      living('i-1', { election, state: opened, switchover: { id: 'o1', epoch: 1, to: 'i-2', ...more } }),
      (facts) => desired(inputOf(), facts, writable).find(({ name }) => name === 'mysql/resign')?.wants ?? [],
      fails,
    );

  it('one pass closes the sessions, sets read_only and disconnects those who came meanwhile', () => {
    expect(switchover({}).passes).toEqual([[], ['sessions.close', 'sql.run', 'server.close'], []]);
  });

  it('no client is disconnected if read_only is refused', () => {
    const { passes, notes } = switchover({}, 'sql.run');
    expect(passes).toEqual([[], ['sessions.close', 'sql.run'], []]);
    expect(notes).not.toHaveProperty(['mysql.fenced']);
  });

  it('a failure or the end of the agent meanwhile gives it up, and the server stays activated', () => {
    expect(switchover({}, 'sessions.close')).toMatchObject({
      passes: [[], ['sessions.close'], []],
      notes: { 'mysql.resigning': { id: 'o1' }, 'mysql.opening': { phase: 'open' } },
    });
  });

  it('that is forced, the server is fenced all the same', () => {
    expect(switchover({ force: true }, 'sessions.close').passes).toEqual([
      [],
      ['sessions.close'],
      ['server.close'],
    ]);
  });
});

it('a change of durability first has routers hold connections, and closes the sessions once', () => {
  const sessions = { protocol: 'mysql', target: { socket: 's' }, spared: [] } as const;
  const { passes } = play(living('i-1'), (facts) =>
    beforeChange({ stage: 'mysql/role', facts }, { ends: 1, because: '' }, sessions),
  );
  expect(passes).toEqual([[], ['sessions.close'], []]);
});
