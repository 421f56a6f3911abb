/** When the writes may be moved on purpose, to whom, and what is said about it. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import { decideSwitchover } from '../../../../src/operations/switchover/decide.ts';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../src/services/mysql/dialect/mysql.ts';
import { findErrant } from '../../../../src/services/mysql/replication/errant.ts';
import * as by from '../../../support/builders/mysql.ts';
import { recovery } from '../../../support/builders/role.ts';
import { place, type SwitchoverCase, switchoverInput } from '../../../support/builders/switchover.ts';

const decide = (given: SwitchoverCase = {}) => decideSwitchover(switchoverInput(given));
/** Why not, in one text. */
const reasons = (given: SwitchoverCase): string => {
  const decision = decide(given);
  if (decision.kind !== 'refuse') throw new Error(`not refused but ${decision.kind}`);
  return decision.reasons.map((r) => r.because).join('; ');
};

describe('a switchover', () => {
  it('goes to the lowest of those that are least behind, and says what will happen', () => {
    const decision = decide();
    expect(decision).toMatchObject({ kind: 'plan', epoch: 1, from: place('i-1'), to: place('i-2') });
    expect(decision.kind === 'plan' && decision.sentences).toEqual([
      'i-1 (10.0.0.1) becomes read-only and disconnects its clients: writes fail from then on',
      'when i-2 (10.0.0.2) has applied everything, its agent claims the epoch after 1, which 2 of 3 voters acknowledge',
      'i-2 (10.0.0.2) becomes writable, and /primary is 200 there; clients reconnect',
      'i-1 (10.0.0.1) and the other servers replicate from i-2 (10.0.0.2)',
      'if i-1 (10.0.0.1) cannot be made read-only, or i-2 (10.0.0.2) has not caught up two seconds later, i-1 (10.0.0.1) stays the primary',
    ]);
    expect(decide({ told: { 'i-2': { server: { lagSeconds: 2 } } } })).toMatchObject({ to: place('i-3') });
  });

  it.each(['i-3', '10.0.0.3'])('goes to the one that is named: %s', (target) => {
    expect(decide({ target })).toMatchObject({ kind: 'plan', to: place('i-3') });
  });

  it('names the clients that shut an agent out of its server', () => {
    const shutOut = { server: { readOnly: null, full: true } };
    expect(reasons({ told: { 'i-1': shutOut } })).toContain(
      'the primary i-1 (10.0.0.1) cannot be made read-only: clients use all its connections',
    );
    expect(reasons({ target: 'i-2', told: { 'i-2': shutOut } })).toContain('clients use all its connections');
  });

  it('refuses a non-voter or the primary as its target', () => {
    expect(reasons({ target: 'i-9' })).toBe('"i-9" is not a voter');
    expect(reasons({ target: 'i-1' })).toBe('i-1 (10.0.0.1) is already the primary');
  });
});

describe('a target', () => {
  it('needs an upgraded agent, once the cluster has changed over', () => {
    const peers = switchoverInput({}).facts.peers.map((peer) =>
      peer.instance === 'i-2' ? by.outdated(peer) : peer,
    );
    const entries = { writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] };
    const roles = known(by.record({ ...entries, once: [by.changeOver] }), by.now);
    expect(decide({ target: 'i-2', facts: { peers } })).toMatchObject({ kind: 'plan', to: place('i-2') });
    expect(reasons({ target: 'i-2', facts: { peers, roles } })).toContain('its agent has to be upgraded');
    expect(decide({ facts: { peers, roles } })).toMatchObject({ kind: 'plan', to: place('i-3') });
  });

  const gone = known(by.members(by.ids, { 'i-2': 'gone' }), by.now);
  it.each<[string, SwitchoverCase]>([
    ['the cloud reports it as gone', { facts: { members: gone } }],
    ['its agent does not answer', { told: { 'i-2': undefined } }],
    ['its agent is paused', { told: { 'i-2': { status: { paused: true } } } }],
    ['its agent has not acknowledged epoch 1', { told: { 'i-2': { status: { record: 'new' } } } }],
    ['its agent has not acknowledged epoch 1', { told: { 'i-2': { status: { acknowledged: 0 } } } }],
    [
      'its agent has just changed something',
      { told: { 'i-2': { status: { governor: { well: false, wants: [] } } } } },
    ],
    ['its promotion rule is must_not', { seen: { 'i-2': { barred: true } } }],
    [
      "its data differs from the primary's in crm.leads",
      { seen: { 'i-2': { barred: true } }, told: { 'i-2': { server: { differingTables: ['crm.leads'] } } } },
    ],
    ['its server is writable or unreachable', { told: { 'i-2': { server: { readOnly: false } } } }],
    [
      'it does not replicate from the primary ',
      { told: { 'i-2': { server: { replicatesFrom: '10.0.0.3' } } } },
    ],
    ['its lag is not known', { told: { 'i-2': { server: { lagSeconds: null } } } }],
    ['it is 11 s behind, 10 s are allowed', { told: { 'i-2': { server: { lagSeconds: 11 } } } }],
    [
      'but i-1 (10.0.0.1), which would replicate from it, runs 10.11.6',
      { told: { 'i-2': { server: { version: '11.4.2-MariaDB' } } } },
    ],
    ['its version is not known', { told: { 'i-2': { server: { version: null } } } }],
  ])('is refused when %s', (because, given) => {
    expect(reasons({ ...given, target: 'i-2' })).toContain(`i-2 (10.0.0.2): `);
    expect(reasons({ ...given, target: 'i-2' })).toContain(because);
    // Another one is taken where none is named.
    expect(decide(given)).toMatchObject({ kind: 'plan', to: place('i-3') });
  });

  it('may be 10 s behind, and of an older release', () => {
    const told = { 'i-2': { server: { lagSeconds: 10, version: '10.6.1-MariaDB' } } };
    expect(decide({ target: 'i-2', told }).kind).toBe('plan');
  });

  it('may be one that a launch hook holds back, and none that only starts', () => {
    const list = by.members();
    const joining = (more: object) => ({
      ...list,
      members: list.members.map((m) =>
        m.id === 'i-2' ? { ...m, lifecycle: 'joining' as const, ...more } : m,
      ),
    });
    const facts = (more: object) => ({ members: known(joining(more), by.now) });
    expect(decide({ target: 'i-2', facts: facts({ launching: true }) }).kind).toBe('plan');
    expect(reasons({ target: 'i-2', facts: facts({}) })).toContain('the cloud reports it as joining');
  });

  it('cannot be a server of another product: replication between them would fail', () => {
    const told = { 'i-2': { server: { version: '8.4.0', dialect: 'mysql' } } };
    expect(reasons({ told })).toBe(
      'i-2 (10.0.0.2): it runs 8.4.0, but i-1 (10.0.0.1), which would replicate from it, runs 10.11.6-MariaDB; i-3 (10.0.0.3): it runs 10.11.6-MariaDB, but i-2 (10.0.0.2), which would replicate from it, runs 8.4.0',
    );
  });

  it('is refused with a reason for each voter', () => {
    const lag = { server: { lagSeconds: 60 } };
    expect(reasons({ told: { 'i-2': lag, 'i-3': lag } })).toBe(
      'i-2 (10.0.0.2): it is 60 s behind, 10 s are allowed; i-3 (10.0.0.3): it is 60 s behind, 10 s are allowed',
    );
  });
});

describe('transactions that the primary lacks', () => {
  const executed = (writers: string, targets: string) => ({
    'i-1': { server: { executed: writers } },
    'i-2': { server: { executed: targets } },
  });
  const one = by.serverOf('i-1');
  const two = by.serverOf('i-2');

  it.each([
    [mariadb, executed('0-1-600', '0-1-600,0-2-602'), '0-2-601 to 0-2-602 (2 transactions)'],
    [mysql, executed(`${one}:1-600`, `${one}:1-600,${two}:1-2`), `${two}:1-2`],
  ])(
    'rule their server out, by GTID, even if it streams and its agent is healthy: $name',
    (dialect, told, gtids) => {
      const given = { errant: findErrant(dialect, by.record()), told };
      expect(decide({ ...given, target: 'i-2' })).toMatchObject({
        kind: 'refuse',
        reasons: [
          {
            because: `i-2 (10.0.0.2): it has errant transactions, which the primary lacks: ${gtids}`,
            remedy: expect.stringContaining('apply what matters on the primary'),
          },
        ],
      });
      const elsewhere = decide(given);
      expect(elsewhere).toMatchObject({ kind: 'plan', to: place('i-3') });
      expect(elsewhere.kind === 'plan' && elsewhere.sentences.at(-1)).toBe(
        `i-2 (10.0.0.2): it has errant transactions, which the primary lacks: ${gtids}; it may be unable to replicate from i-3 (10.0.0.3)`,
      );
    },
  );

  it.each([
    [mariadb, '0-2-5,0-1-600', '0-2-5,0-1-650'],
    [mysql, `${two}:1-5,${one}:1-600`, `${two}:1-5,${one}:1-650`],
  ])('never include the primary’s own, whichever report is newer: $name', (dialect, less, more) => {
    const given = { errant: findErrant(dialect, by.record()), target: 'i-2' };
    expect(decide({ ...given, told: executed(less, more) }).kind).toBe('plan');
    expect(decide({ ...given, told: executed(more, less) }).kind).toBe('plan');
  });

  it('are not concluded from what its agent reported before it was writable in this epoch', () => {
    const told = executed('0-1-9', '0-1-9,0-3-12');
    const before = { ...told, 'i-1': { status: { acknowledged: 0 }, server: { executed: '0-1-9' } } };
    expect(reasons({ errant: findErrant(mariadb, by.record()), target: 'i-2', told: before })).toBe(
      'the agent of the primary i-1 (10.0.0.1) has not acknowledged epoch 1',
    );
  });

  it('may be there where the sets cannot be read', () => {
    expect(reasons({ errant: () => undefined, target: 'i-2' })).toBe(
      "i-2 (10.0.0.2): its position cannot be compared with the primary's",
    );
  });
});

describe('no switchover', () => {
  const claimed = known(
    by.record({ writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2')], opened: [by.openedEntry(1)] }),
    by.now,
  );
  const few = { status: { acknowledged: 0 } };
  it.each<[string, SwitchoverCase]>([
    ['epoch 2 is not active yet', { facts: { roles: claimed } }],
    ['epoch 2 is not active yet', { told: { 'i-2': { status: { acknowledged: 2 } } } }],
    ['recovery r1 of 10.0.0.1 is not settled', { recoveries: [recovery('r1', 'i-1')] }],
    ['recovery r1 of 10.0.0.1 is not settled', { recoveries: [recovery('r1', 'i-1', 'i-2')] }],
    ['recovery r1 of 10.0.0.2', { recoveries: [recovery('r1', 'i-2', undefined, { kind: 'intermediate' })] }],
    [
      'a switchover that i-2 asked for has just failed',
      { told: { 'i-2': { status: { failedSwitchover: 1 } } }, target: 'i-3' },
    ],
    ['the agent of the primary i-1 (10.0.0.1) does not answer', { told: { 'i-1': undefined } }],
    ['is not the one that holds epoch 1', { told: { 'i-1': { server: { server: 'x' } } } }],
    ['the primary i-1 (10.0.0.1) is read-only', { told: { 'i-1': { server: { readOnly: true } } } }],
    [
      "1 of 3 voters' agents have acknowledged epoch 1, 2 are needed; missing: i-1 (10.0.0.1), i-2 (10.0.0.2)",
      { told: { 'i-1': few, 'i-2': few } },
    ],
    ['no voter is recorded as the primary', { facts: { roles: known(by.record(), by.now) } }],
  ])('while %s', (because, given) => {
    expect(reasons(given)).toContain(because);
  });

  it('is blocked by a settled recovery', () => {
    const acknowledged = recovery('r1', 'i-1', undefined, { acknowledged: true });
    const nobody = recovery('r2', 'i-1', undefined, { endedAt: 'then', successful: false });
    const beside = recovery('r3', 'i-2', 'i-3', { kind: 'intermediate' });
    const named = recovery('r4', 'i-1', 'i-2', { acknowledged: true });
    const elsewhere = recovery('r5', 'i-9', undefined, { kind: 'other' });
    expect(decide({ recoveries: [acknowledged, nobody, beside, named, elsewhere] }).kind).toBe('plan');
  });

  it('begins if the cluster’s state cannot be read', () => {
    expect(decide({ facts: { roles: unknown('throttled') } })).toMatchObject({
      kind: 'unknown',
      because: 'the role store: throttled',
    });
    const foreign = known(by.record({ foreign: ['writer/2'] }), by.now);
    expect(decide({ facts: { roles: foreign } }).kind).toBe('unknown');
  });

  it('begins on a host without server or Orchestrator', () => {
    const { arbiter: _, ...facts } = switchoverInput().facts;
    expect(decideSwitchover({ ...switchoverInput(), facts })).toMatchObject({
      kind: 'refuse',
      reasons: [{ because: 'this host does not run a server and an Orchestrator' }],
    });
  });
});
