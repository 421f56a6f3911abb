/** The way out when every replica is broken, and what a lossless primary needs meanwhile. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known } from '../../../../../src/model/reading.ts';
import { decideRebuild } from '../../../../../src/services/mysql/datadir/rebuild.ts';
import type { ReplicationState, SourceLogs } from '../../../../../src/services/mysql/observed.ts';
import { rebuildReport } from '../../../../../src/status/reports/rebuild.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, replicating } from '../../../../support/builders/mysql-stages.ts';
import { cluster, errant, telling } from '../../../../support/builders/rebuild.ts';

const missingRow = { sql: 'stopped', error: '1032', applierError: '1032' } as const;
const purged = { io: 'stopped', error: 'error 1236: purged' } as const;
const report = { wanted: 'lossless', commits: 'async', capable: true, stalled: false };
const broken = (acknowledges: boolean) => ({
  lagSeconds: null,
  halted: 'broken',
  durability: { ...report, acknowledges },
});

/** What i-2 is told, with this replication, beside i-3. */
const told = (
  own: Partial<ReplicationState>,
  other: JsonObject,
  acks = 1,
  logs: SourceLogs = 'cut',
  primary: JsonObject = {},
) => {
  const writers = [by.writerEntry(1, 'i-1', acks === 0 ? {} : { lossless: { acks } })];
  const roles = known(by.record({ writers, opened: [by.openedEntry(1)] }), by.now);
  const semiSync = {
    active: false,
    waitsForever: false,
    acks: 1,
    replicas: 0,
    unacknowledged: 0,
    relayMarks: [],
    replica: acks > 0,
    acknowledges: acks > 0,
  };
  const server = by.server('i-2', {
    blank: false,
    executed: '0-1-5',
    replication: replicating(own),
    semiSync,
  });
  const observed = errant({ server: known(server, by.now), source: known(logs, by.now) });
  const facts = cluster({ roles, peers: [telling('i-1', primary), telling('i-3', other)] });
  const { decision, from, sentences, reasons } = rebuildReport(decideRebuild(inputOf(), facts, observed), {
    kept: [],
    room: { discards: true },
  });
  return { decision, from: from?.instance, last: sentences.at(-1), reasons };
};

describe('a replica beside another broken one', () => {
  it('is rebuilt from the primary', () => {
    expect(told(missingRow, broken(false), 0)).toMatchObject({ decision: 'plan', from: 'i-1' });
  });

  it('is rebuilt in a lossless cluster while the other acknowledges, and the plan says so', () => {
    expect(told(missingRow, broken(true))).toMatchObject({
      decision: 'plan',
      from: 'i-1',
      last: 'meanwhile every commit waits for i-3 (10.0.0.3): leave replication running there',
    });
  });

  it('waits for its turn while the other catches up after its own rebuild', () => {
    const catchingUp = { lagSeconds: 900, durability: { ...report, acknowledges: true } };
    expect(told(missingRow, catchingUp, 1, 'whole').reasons).toMatchObject([
      { because: expect.stringContaining('no other replica is caught up') },
    ]);
  });

  it('is not rebuilt while it alone acknowledges: the other goes first', () => {
    expect(told(missingRow, broken(false)).reasons).toEqual([
      {
        because: expect.stringContaining('every commit on i-1 (10.0.0.1) would wait'),
        remedy: 'fix another replica first: agent status on i-3 (10.0.0.3)',
      },
    ]);
    expect(told(purged, broken(true)).decision).toBe('plan');
  });

  it('replays the logs of a primary whose commits wait, and takes no copy of it', () => {
    expect(told(purged, broken(false), 1, 'whole')).toMatchObject({
      decision: 'plan',
      last: expect.stringContaining('wait until this server has caught up'),
    });
    expect(told(purged, broken(false)).reasons).toEqual([
      {
        because: expect.stringContaining('would never finish'),
        remedy: expect.stringContaining('durability: async'),
      },
    ]);
  });

  it('takes a copy of a primary that stays read-only for it, because no commit waits there', () => {
    const waiting = { readOnly: true, awaitsReplica: true };
    expect(told(purged, broken(false), 1, 'cut', waiting)).toMatchObject({ decision: 'plan', from: 'i-1' });
  });
});

it('the plan warns of MEMORY tables where a copy comes, and not where the logs are replayed', () => {
  const first = [{ schema: 'app', name: 'sessions', engine: 'MEMORY' }];
  const tables = { nonTransactional: { count: 1, first }, keyless: { count: 0, first: [] } };
  const planned = (logs: SourceLogs) => {
    const observed = errant({ contents: { tables }, source: known(logs, by.now) });
    return rebuildReport(decideRebuild(inputOf(), cluster(), observed), { kept: [] }).sentences.join();
  };
  expect(planned('cut')).toContain('no rows of MEMORY tables (app.sessions)');
  expect(planned('whole')).not.toContain('MEMORY');
});
