/** A full server: its admin port, the room that it makes for other members, and what status promises. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import { describeText } from '../../../../src/model/secret.ts';
import { type Crowd, roomWants } from '../../../../src/services/mysql/admin-port/room.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, statementsOf, stateWith, stepOf, told } from '../../../support/builders/mysql-stages.ts';
import { overviewIn } from '../../../support/overview/states.ts';

describe('the admin port', () => {
  const wantsOf = (options: JsonObject, more: object = {}) => {
    const observed = {
      ...by.observed('i-1', { server: by.server('i-1'), datadir: by.marked('i-1') }),
      ...more,
    };
    return mysqlProfile.desired(inputOf(options), by.facts(), observed).flatMap(({ wants }) => wants);
  };
  const settingsIn = (wants: ReturnType<typeof wantsOf>): string =>
    wants
      .map((want) =>
        want.kind === 'file' && want.path.endsWith('hostkeel.cnf') ? describeText(want.content) : '',
      )
      .join('');
  const coldOf = (options: JsonObject) => wantsOf(options).find((want) => want.kind === 'unit')?.cold;

  it('restarts no server', () => {
    expect(settingsIn(wantsOf({}))).toContain('extra_port = 63132');
    expect(coldOf({})).toEqual(expect.any(String));
    expect(coldOf({})).toBe(coldOf({ admin_port: false }));
  });

  it("gives way to the operator's own, and to a program that has the port", () => {
    expect(settingsIn(wantsOf({ settings: { extra_port: 4000 } })).match(/extra_port.*/g)).toEqual([
      'extra_port = 4000',
    ]);
    expect(settingsIn(wantsOf({}, { adminPort: { isTaken: true } }))).not.toContain('extra_port');
  });
});

describe('a full server', () => {
  const roles = known(
    by.record({
      writers: [by.writerEntry(1, 'i-1', { lossless: { acks: 1 } })],
      opened: [by.openedEntry(1)],
    }),
    by.now,
  );
  const durability = {
    wanted: 'lossless',
    capable: true,
    commits: 'async',
    acknowledges: true,
    stalled: false,
  };
  const outside = { dialect: 'mariadb', readOnly: true };
  const streaming = { ...outside, lagSeconds: 0, durability };
  const witness = { ...streaming, durability: { ...durability, witness: { epoch: 1, voters: 1 } } };
  const raised = { state: stateWith({ notes: { 'mysql.room': { start: 'a', limit: 40, ceiling: 91 } } }) };
  const wants = (report: JsonObject, crowd: Partial<Crowd>, more: Partial<Facts> = {}) => {
    const facts = by.facts('i-1', { roles, peers: [by.peer('i-2', {}, report)], ...more });
    return roomWants('room', inputOf(), facts, { start: 'a', limit: 40, lasting: 41, ...crowd });
  };

  it.each([outside, streaming])(
    'notes its limit, and then raises it for a member that is no witness',
    (report) => {
      const list = wants(report, {});
      expect(stepOf(list.slice(0, 1), 'room')).toMatchObject({ notes: raised.state.notes });
      expect(statementsOf(list, 'limit')).toEqual(['SET GLOBAL max_connections = 41']);
    },
  );

  it('raises it no further than the ceiling', () =>
    expect(statementsOf(wants(outside, { limit: 90, lasting: 200 }, raised), 'limit')).toEqual([
      'SET GLOBAL max_connections = 91',
    ]));

  it('sets it back once all members are in, and then leaves it alone', () => {
    expect(statementsOf(wants(witness, { limit: 43 }, raised), 'limit')).toEqual([
      'SET GLOBAL max_connections = 40',
    ]);
    expect(wants(witness, {})).toEqual([]);
    expect(wants({ dialect: 'mariadb', full: true }, {})).toEqual([]);
  });

  it.each([{ start: 'b' }, { limit: 500 }, { limit: 10 }])(
    "keeps a limit that is not the agent's: %j",
    (crowd) => expect(told(wants(witness, crowd, raised))).toEqual(['room/state.note/room']),
  );

  it.each([
    ['i-1', { primary: true, replica: false }],
    ['i-2', { primary: false, replica: true, lagSeconds: 0 }],
  ])('takes the promise of survival away unless its agent has an admin port: %s', (id, serving) => {
    const overviewWith = (server: JsonObject) =>
      overviewIn({ hosts: { [id]: { status: { serving: { ...serving, full: true } }, server } } });
    expect(overviewWith({ adminPort: true }).survives).toBe(true);
    expect(overviewWith({})).toMatchObject({
      survives: false,
      sentence: expect.stringContaining(`clients use all connections of orders-${id.slice(2)}`),
    });
  });
});
