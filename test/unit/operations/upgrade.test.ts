import { describe, expect, it } from 'vitest';
import { known } from '../../../src/model/reading.ts';
import { decideSwitchover } from '../../../src/operations/switchover/decide.ts';
import { upgradeClusterOf } from '../../../src/operations/upgrade/cluster.ts';
import { savedOrder } from '../../../src/operations/upgrade/order.ts';
import { upgradeReport, upgradeSentence } from '../../../src/operations/upgrade/report.ts';
import { serverReport } from '../../../src/protocol/terms/server-report.ts';
import { decideSeed } from '../../../src/services/mysql/datadir/desired/seed.ts';
import { donorReportOf } from '../../../src/services/mysql/datadir/report.ts';
import * as by from '../../support/builders/mysql.ts';
import { switchoverInput } from '../../support/builders/switchover.ts';
import { World } from '../../support/upgrade/world.ts';

const old = '10.11.6';
const next = '11.8.2';
const versionsOf = ({ hosts }: World) => hosts.map(({ version }) => version);
const kept = (to = next): World => new World().order('upgrade', to).run();
const stepsOf = ({ log }: World): string =>
  log
    .splice(0)
    .filter((line) => !line.endsWith('download'))
    .join(', ');

describe('an upgrade whose steps are killed at random', () => {
  it.each([1, 2, 3])(
    'takes a backup, one replica at a time, the switchover, and the rest when asked (seed %i)',
    (seed) => {
      const world = new World(seed).order('upgrade', next).run();
      expect(stepsOf(world)).toBe(
        'i-2 backup, i-2 stop, i-2 install, i-2 tables, i-3 stop, i-3 install, i-3 tables, i-2 primary, i-3 backup-after',
      );
      expect(world.report).toMatchObject({ state: 'kept', wayBack: { instance: 'i-1', open: true } });
      expect(stepsOf(world.order('finish').run())).toBe(
        'i-1 stop, i-1 install, i-1 tables, i-1 backup-after',
      );
      expect(world.report.state).toBe('finished');
    },
  );

  it('names the upgraded hosts that could not keep their old packages', () => {
    const world = kept();
    expect(upgradeSentence(world.report)).toContain('the way back is open: ');
    for (const host of world.hosts.slice(0, 2))
      host.file = JSON.stringify({ ...JSON.parse(host.file ?? ''), lacksOldPackages: true });
    expect(upgradeSentence(world.run().report)).toMatch(
      /open only for the writes.* packages i-2 could not keep/,
    );
  });

  it('takes no second closing backup after a failover', () => {
    const world = kept();
    stepsOf(world);
    world.promote(world.hosts[2]);
    expect(stepsOf(world.run())).toBe('i-3 primary');
  });

  it('names the problem of a host that has no step left', () => {
    const world = kept();
    world.hosts[2].applies = false;
    expect(world.run().report.hosts[2]?.activity).toBe('it does not replicate from the primary');
  });

  it('is rolled back from any point, and no old server opens upgraded data', () => {
    for (let turns = 0; turns < 120; turns += 5) {
      const world = new World(turns).order('upgrade', next).run(turns);
      while (world.report.wayBack?.open === false) world.run(1);
      world.order('rollback').run();
      expect([turns, world.report.state, ...versionsOf(world)]).toEqual([
        turns,
        'rolled-back',
        old,
        old,
        old,
      ]);
    }
  }, 60_000);

  it('leaves alone a server that is upgraded by hand after a rollback', () => {
    const world = kept().order('rollback').run();
    stepsOf(world);
    world.hosts[2].version = next;
    expect(stepsOf(world.run(50))).toBe('');
  });
});

describe('the gate', () => {
  it.each([
    ['a replica that does not apply', 2, { applies: false }],
    ['a lost host', 2, { isOff: true }],
    ['a host without the packages', 0, { fails: 'download' }],
    ['a failed backup', 1, { fails: 'backup' }],
    ['an agent that does not take the order', 2, { forgets: true }],
  ] as const)('stops no server beside %s', (_, at, change) => {
    const world = new World().order('upgrade', next);
    if ('forgets' in change)
      Object.defineProperty(world.hosts[at], 'notes', { get: () => ({}), set: () => undefined });
    else Object.assign(world.hosts[at], change);
    expect(stepsOf(world.run(100))).toBe('');
  });

  it('holds the others when a server does not start, which a rollback then mends', () => {
    const world = new World().order('upgrade', next);
    world.hosts[2].fails = next;
    expect(world.run().report.hosts[2]?.failure?.because).toBe('its server does not start with 11.8.2');
    expect(world.primary.id).toBe('i-1');
    expect(versionsOf(world.order('rollback').run())).toEqual([old, old, old]);
  });

  it('lets the old primary finish beside a lost host, because commits wait for it', () => {
    const world = kept();
    world.hosts[2].isOff = true;
    expect(world.run(50).hosts[0].version).toBe(old);
    expect(world.order('finish').run().hosts[0].version).toBe(next);
  });
});

describe('the old primary', () => {
  it('is passive below a newer series, and only then', () => {
    const passive = ({ hosts }: World) => hosts.flatMap(({ published }) => published['passive'] ?? []);
    expect(passive(kept())).toEqual(["it runs 10.11.6, an older series than the primary's 11.8.2"]);
    expect(passive(kept('10.11.9'))).toEqual([]);
  });

  it('is not reported as lost while the switchover has yet to repoint it', () => {
    const world = kept();
    world.hosts[0].applies = false;
    const { id, published } = world.run(20).primary;
    const stateAfter = (ms: number) => {
      const wall = Date.parse(by.writerEntry(2, id).at) + ms;
      const facts = { ...world.facts(world.primary), at: { ...by.now, wall } };
      const cluster = upgradeClusterOf(facts, 'mysql', { instance: id, services: { mysql: published } });
      return cluster && upgradeReport(savedOrder(facts, 'mysql'), cluster).state;
    };
    expect([stateAfter(5_000), stateAfter(30_000)]).toEqual(['running', 'kept']);
  });

  it('is no way back once it cannot apply, and no successor waits for its relay log', () => {
    const world = kept();
    const received = () => serverReport.decode(world.hosts[0].published).durability?.received?.gtids;
    world.hosts[0].applies = false;
    expect(upgradeSentence(world.run(20).report)).toContain('NO way back');
    expect(() => world.order('rollback')).toThrow('there is no way back');
    expect(received()).toBe('0-9-5');
    world.hosts[0].applies = true;
    world.run(20);
    expect(received()).toContain('0-9-9');
  });

  it('keeps the writes that an operator gave back to it, until a new order', () => {
    const world = kept();
    world.promote(world.hosts[0]);
    expect(world.run(50).primary.id).toBe('i-1');
    expect(world.order('upgrade').run(50).primary.id).toBe('i-2');
  });

  it('gives the copies of a rollback, although it is the primary', () => {
    const world = kept().order('rollback');
    const report = { givesCopies: true, replicatesFrom: 'a', lagSeconds: 0 };
    const peers = [old, next].map((version, i) => ({
      instance: `i-${i + 1}`,
      address: '',
      report: donorReportOf({ services: { mysql: { ...report, version } } }, 'mysql'),
    }));
    const upgrade = savedOrder(world.facts(world.primary), 'mysql');
    expect(
      decideSeed({
        writer: 'i-1',
        source: known('cut', by.now),
        dialect: 'mariadb',
        failures: 0,
        peers,
        upgrade,
      }),
    ).toMatchObject({ from: { instance: 'i-1' } });
  });

  it('hands over to a newer series when an instance refresh replaces it', () => {
    const upgraded = { server: { version: next } };
    const input = switchoverInput({ told: { 'i-2': upgraded, 'i-3': upgraded } });
    const list = by.members();
    const members = list.members.map((one) =>
      one.id === 'i-1' ? ({ ...one, lifecycle: 'leaving' } as const) : one,
    );
    expect(decideSwitchover(input).kind).toBe('refuse');
    expect(
      decideSwitchover({ ...input, facts: { ...input.facts, members: known({ ...list, members }, by.now) } })
        .kind,
    ).toBe('plan');
  });
});

describe('a request', () => {
  it.each([
    ['upgrade', '10.11.2', true, 'newer than 10.11.2'],
    ['upgrade', '12.0.1', true, 'from 10.11 to 12.0 is not supported'],
    ['upgrade', next, false, 'no backup target'],
    ['rollback', undefined, true, 'no upgrade is under way'],
  ] as const)('to %s to %s is refused', (goal, to, hasBackups, because) => {
    expect(() => new World().order(goal, to, hasBackups)).toThrow(because);
  });

  it('for another version is refused until the upgrade has ended', () => {
    expect(() => kept().order('upgrade', '11.8.3')).toThrow('has not ended');
  });

  it('for the running version changes nothing, and no host publishes an upgrade', () => {
    expect(kept(old).hosts.filter(({ published }) => 'upgrade' in published)).toEqual([]);
  });
});
