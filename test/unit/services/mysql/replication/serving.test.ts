/** The whole truth table of what load balancers are told. */

import { describe, expect, it } from 'vitest';
import type { RecordedRole } from '../../../../../src/services/common/replication/recorded-role.ts';
import type { ReplicationState } from '../../../../../src/services/mysql/observed.ts';
import { evaluateServing } from '../../../../../src/services/mysql/replication/serving.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { replicating } from '../../../../support/builders/mysql-stages.ts';

const writer = { kind: 'writer', epoch: 3 } as const;
const replica = { kind: 'replica', epoch: 3, address: '10.0.0.1' } as const;
const nowhere = { kind: 'replica', epoch: 3, address: undefined } as const;
const undecided = { kind: 'undecided', because: 'no epoch is active yet' } as const;
const unseen = { kind: 'unknown', because: 'the role record: no route' } as const;

describe('the answer to load balancers', () => {
  const roles = { writer, replica, nowhere, undecided, unseen } as const;
  const streams: { readonly [name: string]: ReplicationState | undefined } = {
    none: undefined,
    well: replicating(),
    elsewhere: replicating({ host: '10.0.0.9' }),
    connecting: replicating({ io: 'connecting' }),
    stuck: replicating({ sql: 'stopped' }),
    // Whether that is too late is the reader's to say.
    late: replicating({ lagSeconds: 3_600 }),
  };
  const told = (role: keyof typeof roles, open: boolean, stream: string): string => {
    const replication = streams[stream];
    const server = by.server('i-2', {
      readOnly: !open,
      ...(replication === undefined ? {} : { replication }),
    });
    const said = evaluateServing(server, roles[role]);
    expect(said.because).not.toBe('');
    expect(said.primary && said.replica).toBe(false);
    return said.primary ? 'primary' : said.replica ? 'replica' : 'nothing';
  };

  /** Everything that is not in here is told nothing. */
  const yes = new Map([
    ...Object.keys(streams).map((stream) => [`writer open ${stream}`, 'primary'] as const),
    ['replica closed well', 'replica'],
    ['replica closed late', 'replica'],
    ['nowhere closed well', 'replica'],
    ['nowhere closed late', 'replica'],
    // Without an address there is nothing to compare with; the check on replication says the same.
    ['nowhere closed elsewhere', 'replica'],
  ]);

  const cases = (Object.keys(roles) as (keyof typeof roles)[]).flatMap((role) =>
    [true, false].flatMap((open) =>
      Object.keys(streams).map(
        (stream) => [role, open, stream, `${role} ${open ? 'open' : 'closed'} ${stream}`] as const,
      ),
    ),
  );

  it.each(cases)('%s, writable %s, replication %s', (role, open, stream, name) => {
    expect(told(role, open, stream)).toBe(yes.get(name) ?? 'nothing');
  });

  it.each([
    [writer, {}, 'it holds epoch 3 but is read-only'],
    [replica, { readOnly: false }, 'another server holds epoch 3, but this server is writable'],
    [replica, {}, 'replication does not run'],
    [
      replica,
      { replication: replicating({ host: '10.0.0.9' }) },
      'it replicates from 10.0.0.9, the primary is 10.0.0.1',
    ],
    [undecided, {}, 'no epoch is active yet'],
    [unseen, {}, 'the role record: no route'],
  ] as const)('%o with %o is nothing because of that', (role, server, because) => {
    expect(evaluateServing(by.server('i-2', server), role)).toMatchObject({
      primary: false,
      replica: false,
      because,
    });
  });

  it('is nothing while the lag is not known, and the lag where it is', () => {
    const { lagSeconds: _none, ...unknownLag } = replicating();
    expect(evaluateServing(by.server('i-2', { replication: unknownLag }), replica)).toEqual({
      primary: false,
      replica: false,
      because: 'its lag is not known',
      interrupted: true,
    });
    expect(
      evaluateServing(by.server('i-2', { replication: replicating({ lagSeconds: 31 }) }), replica),
    ).toEqual({
      primary: false,
      replica: true,
      lagSeconds: 31,
      because: 'it replicates from 10.0.0.1, 31 s behind',
    });
  });
});

describe('a read-only server is only interrupted', () => {
  const stopped = { io: 'stopped', sql: 'stopped' } as const;
  const isInterrupted = (more: Partial<ReplicationState>, role: RecordedRole = replica, isDrained = false) =>
    evaluateServing(by.server('i-2', { replication: replicating(more) }), role, isDrained).interrupted ===
    true;

  it('while it has lost its source, is drained or is repointed', () => {
    expect([
      isInterrupted({ io: 'connecting' }),
      isInterrupted({ ...stopped, error: 'error reconnecting to master' }),
      isInterrupted(stopped, replica, true),
      isInterrupted(stopped, undecided),
      isInterrupted({ host: '10.0.0.9' }),
    ]).toEqual([true, true, true, true, true]);
  });

  it('not when a person has stopped it, its applier has failed, or it is writable', () => {
    const open = by.server('i-2', { readOnly: false, replication: replicating({ io: 'connecting' }) });
    expect([
      isInterrupted(stopped),
      isInterrupted({ sql: 'stopped' }),
      isInterrupted({ sql: 'stopped', error: '1062', applierError: '1062' }, undecided),
      evaluateServing(open, replica).interrupted === true,
    ]).toEqual([false, false, false, false]);
  });
});
