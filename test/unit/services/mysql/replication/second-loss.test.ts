/** The successor is lost before the old primary has repaired itself. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, lastKnown, unknown } from '../../../../../src/model/reading.ts';
import type { ActiveState, UnitState } from '../../../../../src/model/units.ts';
import { serverReport } from '../../../../../src/protocol/terms/server-report.ts';
import { rebuild } from '../../../../../src/services/mysql/datadir/rebuild.ts';
import { mysqlProfile } from '../../../../../src/services/mysql/index.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import { errantStages } from '../../../../../src/services/mysql/replication/desired/errant.ts';
import { report } from '../../../../support/builders/lossless.ts';
import * as by from '../../../../support/builders/mysql.ts';
import {
  inputOf,
  replicating,
  roleWants,
  stagesOf,
  stepOf,
  told,
} from '../../../../support/builders/mysql-stages.ts';
import { order } from '../../../../support/builders/rebuild.ts';
import { oldPrimary, returning, saved, savedFile } from '../../../../support/builders/rejoin.ts';

const input = inputOf();
const unattached = { 'mysql.unattached': { incarnation: 'inc-1', epoch: 1 } };
const outage = { epoch: 2, since: 0, cause: 'silent', causeSince: 0, votedAt: 0 } as const;
const election = { elects: 'first', hasSeenPrimary: true, outage } as const;

interface Given {
  readonly notes?: Facts['state']['notes'];
  readonly replica?: JsonObject;
  readonly ballot?: { readonly lost?: number };
  readonly facts?: Partial<Facts>;
}

/** i-1 is silent, and i-3 is a witness of its epoch. */
const lost = ({ notes = unattached, replica, ballot = { lost: 2 }, facts }: Given = {}): Facts => {
  const durability = report({ witness: { epoch: 2, voters: 1 } });
  const published = { executed: '0-1-20,0-2-9', blank: false, readOnly: true, givesCopies: true, durability };
  const peers = [
    { instance: 'i-1', address: by.addressOf('i-1'), because: 'no answer' },
    by.peer('i-3', { acknowledged: 2, voters: 1, ballot }, { ...published, ...replica }),
  ];
  return returning({ state: { notes }, facts: { peers, election, ...facts } });
};

const alone = (observed: Observed = oldPrimary()): Observed => ({
  ...observed,
  source: unknown('no answer'),
});
const abstention = (facts: Facts, observed: Observed) =>
  serverReport.decode(mysqlProfile.publish(input, observed, facts)).durability?.abstains;

describe('a former primary', () => {
  it('abstains until it replicates', () => {
    expect(abstention(lost(), alone())).toBe(2);
    expect(abstention(lost({ notes: {} }), alone())).toBeUndefined();
    expect(abstention(lost(), oldPrimary({ replication: replicating() }))).toBeUndefined();
  });

  it('notes the end of that before it is set up, and when somebody else has done so', () => {
    const facts = returning({ state: { notes: unattached } });
    const steps = told(roleWants(facts, oldPrimary({ executed: '0-2-9' })));
    expect(steps.filter((id) => /\/(attached|follow)$/.test(id)).map((id) => id.split('/').at(-1))).toEqual([
      'attached',
      'follow',
    ]);
    const repointed = roleWants(facts, oldPrimary({ executed: '0-2-9', replication: replicating() }));
    expect(stepOf(repointed, 'attached')).toMatchObject({ notes: { 'mysql.unattached': {} } });
  });

  it('does not replicate from an unreachable primary, even when it is blank again', () => {
    const { election: _, ...unvoted } = lost();
    const steps = told(roleWants(unvoted, oldPrimary({ blank: true, executed: '' })));
    expect(steps).toContain('wait until the agent of i-1 reports its executed GTIDs');
    expect(steps.join()).not.toContain('/follow');
  });
});

describe('an old primary with errant transactions', () => {
  const notes = { ...unattached, ...saved };
  const going = { rebuild: order({ repairs: true }) };

  it('saves what the remaining replica lacks', () => {
    const wants = errantStages(input, lost(), alone()).flatMap((stage) => stage.wants);
    expect(stepOf(wants, 'save')).toMatchObject({ argv: expect.arrayContaining([savedFile, '3']) });
  });

  it('holds the failover from its start until it is seen to need no copy', () => {
    const holds = (facts: Facts, observed: Observed) =>
      serverReport.decode(mysqlProfile.publish(input, observed, facts)).mayNeedCopy;
    const stopped = (active: ActiveState): Observed => {
      const observed = alone();
      const unit = { ...(lastKnown(observed.unit)?.value as UnitState), active, sub: '' };
      return { ...observed, server: unknown('no socket'), unit: known(unit, by.now) };
    };
    expect(holds(lost(), stopped('activating'))).toBe(true);
    expect(holds(lost({ ballot: {} }), alone())).toBe(true);
    expect(holds(lost(), alone())).toBe(true);
    expect(holds(lost(), alone(oldPrimary({ executed: '0-2-9' })))).toBe(false);
    expect(holds(lost({ facts: going }), alone(oldPrimary({ executed: '0-1-20,0-2-9' })))).toBe(false);
    expect(holds(lost(), stopped('failed'))).toBe(false);
    expect(holds(lost({ notes: {} }), stopped('activating'))).toBe(false);
  });

  it('gets its copy from that replica, and keeps its old data', () => {
    expect(rebuild(input, lost({ notes, facts: going }), alone())).toMatchObject({
      decision: { kind: 'plan', from: { instance: 'i-3' } },
      repair: { saved: savedFile, keeps: true },
    });
    expect(rebuild(input, returning({ state: { notes } }), oldPrimary()).repair?.keeps).toBeUndefined();
  });

  it.each([
    ['the replica still hears the primary', { ballot: {} }],
    ['the replica is no witness', { replica: { durability: report() } }],
    ['the replica lacks what the epoch began with', { replica: { executed: '0-2-8' } }],
    ['the replica gives no copies', { replica: { givesCopies: false } }],
    ['this host has replicated since', { notes: saved }],
  ] as const)('keeps its server while %s', (_, given) => {
    const facts = lost({ notes, facts: going, ...given });
    expect(rebuild(input, facts, alone()).decision.kind).toBe('refuse');
    expect(told(stagesOf(facts, alone())[0].wants).join()).not.toMatch(/unit\.stop|hostkeel-init/);
  });
});

describe('where every replica needs a copy', () => {
  const published = (facts: Facts, observed: Observed) =>
    serverReport.decode(mysqlProfile.publish(input, observed, facts));
  const withPrimary = (report: JsonObject, facts: Partial<Facts> = {}) =>
    returning({ state: { notes: saved }, told: { 'i-1': report }, facts });

  it('a server says so once its transactions are saved, unless the primary has them', () => {
    const needsCopy = (facts: Facts) => published(facts, oldPrimary()).needsCopy;
    expect(needsCopy(returning())).toBe(false);
    expect(needsCopy(withPrimary({}))).toBe(true);
    expect(needsCopy(withPrimary({ readOnly: true }))).toBe(true);
    expect(needsCopy(withPrimary({ readOnly: true, awaitsReplica: true, executed: '0-1-20,0-2-12' }))).toBe(
      false,
    );
  });

  it('it is rebuilt from a read-only primary only if that waits for it', () => {
    const decided = (report: JsonObject) =>
      rebuild(input, withPrimary(report, { rebuild: order({ repairs: true }) }), oldPrimary()).decision.kind;
    expect(decided({ readOnly: true })).toBe('refuse');
    expect(decided({ readOnly: true, awaitsReplica: true })).toBe('plan');
  });
});
