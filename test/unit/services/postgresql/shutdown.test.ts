/** When the copy of a control file tells a primary's last position. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { publishMember } from '../../../../src/services/postgresql/cluster/present.ts';
import { parseShutdown } from '../../../../src/services/postgresql/cluster/shutdown.ts';
import type { Observed } from '../../../../src/services/postgresql/observed.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, running } from './sample.ts';

const copy = `pg_control version number:            1700
Database system identifier:           7455903129934811162
Database cluster state:               shut down
Latest checkpoint location:           0/3000028
Latest checkpoint's REDO location:    0/3000028
Latest checkpoint's TimeLineID:       2
Latest checkpoint's PrevTimeLineID:   1
Invocation: 5f0c91d2
`;

describe('the copy of a control file', () => {
  it('of a primary ends within its last record', () => {
    expect(parseShutdown(copy)).toEqual({
      start: '5f0c91d2',
      system: '7455903129934811162',
      timeline: 2,
      end: 0x3000029n,
    });
  });

  it.each(['shut down in recovery', 'shutting down', 'in production'])(
    'says nothing in the state %s',
    (state) => {
      expect(parseShutdown(copy.replace('shut down', state))).toBeUndefined();
    },
  );

  it('says nothing if its checksum is wrong, or if it is cut off anywhere', () => {
    expect(
      parseShutdown(`WARNING: Calculated CRC checksum does not match value stored in file.\n${copy}`),
    ).toBeUndefined();
    for (let length = 0; length < copy.length; length += 1)
      expect(parseShutdown(copy.slice(0, length))).toBeUndefined();
  });

  it('is read without an error, whatever stands in it', async () => {
    const damaged = fc.tuple(fc.nat(copy.length), fc.string());
    await fc.assert(
      fc.property(damaged, ([at, text]) => void parseShutdown(copy.slice(0, at) + text + copy.slice(at))),
    );
  });
});

describe('a primary whose server does not answer', () => {
  const position = '1:0/10,2.a:0/3000029';
  const usual = { start: 's1', epoch: 1, active: 'activating', isLowering: false, isUnattached: true };
  const reported = (change: Partial<typeof usual> = {}) => {
    const { start, epoch, active, isLowering, isUnattached } = { ...usual, ...change };
    const record = by.record({ writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] });
    const base = by.facts('i-1');
    const notes = {
      'db.opening': { epoch, start, phase: 'open' },
      ...(isUnattached && { 'db.unattached': { epoch: 1, incarnation: 'inc-1' } }),
    };
    const facts = { ...base, roles: known(record, base.at), state: { ...base.state, notes } };
    const member = { kind: 'ok', value: { server: by.serverOf('i-1'), phase: 'member' } };
    const files = known({ member, order: { kind: 'absent' }, isLowering }, base.at);
    const observed = {
      ...running().observed,
      unit: known({ ...by.unit(), active }, base.at),
      cluster: {
        files,
        server: unknown('it starts'),
        isDown: true,
        shutdown: { start: 's1', system: '1', position },
      },
    };
    return serverReport.decode(publishMember(inputOf({}), observed as unknown as Observed, facts));
  };

  it('reports the position of its shutdown', () => {
    expect(reported()).toMatchObject({ readOnly: true, executed: position });
  });

  it.each<[string, Partial<typeof usual>]>([
    ['a later start was activated', { start: 's2' }],
    ['the activation was for another epoch', { epoch: 2 }],
    ['it has replicated since', { isUnattached: false }],
    ['it lowers its limits', { isLowering: true }],
    ['it stays stopped', { active: 'inactive' }],
    ['it runs, and is not known to be a standby', { active: 'active' }],
  ])('reports none if %s', (_, change) => {
    const { readOnly, executed } = reported(change);
    expect([readOnly, executed]).toEqual([undefined, undefined]);
  });
});
