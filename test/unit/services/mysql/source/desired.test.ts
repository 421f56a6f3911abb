/** What the primary of a standby does about its replication from the source. */
import { describe, expect, it } from 'vitest';
import { known } from '../../../../../src/model/reading.ts';
import { describeText, Secret } from '../../../../../src/model/secret.ts';
import type { ReplicationState } from '../../../../../src/services/mysql/observed.ts';
import { sourceStages } from '../../../../../src/services/mysql/source/desired.ts';
import { observeSourceServers } from '../../../../../src/services/mysql/source/observe.ts';
import * as by from '../../../../support/builders/mysql.ts';
import {
  inputOf,
  living,
  replicating,
  stateWith,
  waitOf,
} from '../../../../support/builders/mysql-stages.ts';

const input = inputOf({ source: { hosts: ['primary', 'b', 'c'] }, failover: 'agents' });
const servers = ['primary', 'b', 'c'].map((host) => ({
  ...({ host, dialect: 'mariadb', version: '10.11.6', executed: '0-1-20' } as const),
  readOnly: host !== 'primary',
  streams: host !== 'primary',
  offersTls: false,
  leads: false,
}));

const leading = (link: Partial<ReplicationState>, waits: boolean, executed = '0-1-9') =>
  by.server('i-1', {
    readOnly: false,
    leads: true,
    blank: false,
    executed,
    standby: {
      ownAccounts: false,
      takesWrites: false,
      link: replicating({ host: 'b', ...link }),
    },
    semiSync: {
      active: true,
      waitsForever: true,
      acks: 1,
      replicas: 1,
      unacknowledged: 0,
      replica: false,
      acknowledges: false,
      relayMarks: [],
      ...(waits && { applierWaits: true }),
    },
  });

const wantsOf = (link: Partial<ReplicationState>, waitedMs?: number, executed = '0-1-9') => {
  const durability = {
    wanted: 'lossless',
    capable: true,
    commits: 'async',
    acknowledges: true,
    stalled: false,
  };
  const source = { username: 'mover', password: new Secret('source', '1', 'x') };
  const facts = living('i-1', {
    peers: ['i-2', 'i-3'].map((id) => by.peer(id, { acknowledged: 1, voters: 1 }, { executed, durability })),
    secrets: known({ ...by.bundle(), credentials: { source } }, by.now),
    state: stateWith({ notes: { 'mysql.opening': { epoch: 1, start: 'start-1', phase: 'open' } } }),
  });
  const outside = { survey: { at: 0, servers, failures: [], before: '' }, applierWaitedMs: waitedMs ?? 0 };
  const observed = { ...by.observed('i-1', { server: leading(link, waitedMs !== undefined) }), outside };
  return sourceStages(input, facts, observed).flatMap(({ wants }) => wants);
};

const statements = (...seen: Parameters<typeof wantsOf>): string =>
  wantsOf(...seen)
    .flatMap((want) => (want.kind === 'do' && want.step.kind === 'sql.run' ? want.step.statements : []))
    .map(describeText)
    .join('\n');

describe('the server to follow', () => {
  const next = (link: Partial<ReplicationState>) => /MASTER_HOST='(\w+)'/.exec(statements(link))?.[1];

  it('is each in turn while they refuse, the primary too', () => {
    expect(['b', 'c', 'primary'].map((host) => next({ host, io: 'stopped' }))).toEqual(['c', 'primary', 'b']);
  });

  it('is chosen again before the next cycle while nothing arrives', () => {
    expect(waitOf(wantsOf({ io: 'connecting' })).due).toBe(by.now.mono + 5_000);
  });

  it('changes to a better one only once the backlog is applied', () => {
    expect([600, 0].map((lagSeconds) => next({ host: 'primary', lagSeconds }))).toEqual(['primary', 'b']);
  });
});

describe('an applier that waits for an acknowledgement', () => {
  it('is freed by a new activation if a replica has its commit', () => {
    expect(statements({}, 5_000)).toMatch(/GET_LOCK.*SET GLOBAL init_slave = ''$/s);
  });

  it.each([
    ['has only just begun to wait', {}, 0, '0-1-9'],
    ['waits for a commit that no replica has', {}, 5_000, '0-1-8'],
    ['has a backlog that the source cannot send again', { io: 'connecting' }, 5_000, '0-1-9'],
  ] as const)('is neither freed nor stopped if it %s', (_, link, waitedMs, executed) => {
    expect(statements(link, waitedMs, executed)).toBe('');
  });

  it('has waited since it was first seen waiting at its position', () => {
    const ports = { sql: {} } as never;
    const seen = [leading({}, false), leading({}, true), leading({}, true), leading({}, true, '0-1-10')];
    const waited = seen.map((server, i) => {
      const facts = by.facts('i-1', { at: { ...by.now, mono: i * 7_000 } });
      return observeSourceServers(input.options, facts, ports, server).outside?.applierWaitedMs;
    });
    expect(waited).toEqual([undefined, 0, 7_000, 0]);
  });
});
