/** How a crashed lossless primary starts: not yet, with a rollback, or as usual. i-2 has logged 0-2-12, and its successor has 0-2-9. */

import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { Crash, Observed, SemiSyncState } from '../../../../../src/services/mysql/observed.ts';
import { decideCrash, patienceMs, publishCrash } from '../../../../../src/services/mysql/rejoin/crash.ts';
import { recoveryWants, rollbackStages } from '../../../../../src/services/mysql/rejoin/rollback.ts';
import {
  type RoleContext,
  roleContextOf,
} from '../../../../../src/services/mysql/replication/desired/context.ts';
import { fetchWants } from '../../../../../src/services/mysql/replication/desired/leaving.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { contentOf, inputOf, statementsOf, stepOf } from '../../../../support/builders/mysql-stages.ts';
import { failedOver, lossless, opened, returning } from '../../../../support/builders/rejoin.ts';

const input = inputOf();
const log = '/var/lib/mysql/binlog.000007';
const tailFrom = (first: number) => ({
  executed: '0-2-12',
  transactions: [8, 9, 10, 11, 12]
    .filter((n) => n >= first)
    .map((n) => ({ gtid: `0-2-${n}`, offset: n * 100 })),
});

const crashed = (crash: Partial<Crash> = {}, more: Partial<Observed> = {}): Observed => ({
  ...by.observed('i-2', { unit: by.unit({ active: 'activating', sub: 'start-pre' }) }),
  server: unknown('mariadb.service is activating'),
  restartHeld: true,
  crash: { log, contactSince: by.now.mono, tail: tailFrom(8), ...crash },
  ...more,
});
const longAgo = { contactSince: by.now.mono - patienceMs };

const unfenced = { 'mysql.fenced': {} };
const replaced = (more: Parameters<typeof returning>[0] = {}): Facts =>
  returning({ ...more, state: { ...more.state, notes: { ...unfenced, ...more.state?.notes } } });

const kindOf = (facts: Facts, observed = crashed()) => decideCrash(input, facts, observed)?.kind ?? 'start';
const wantsOf = (facts: Facts, observed: Observed) =>
  rollbackStages(input, facts, observed).flatMap(({ wants }) => wants);
const stepsOf = (facts: Facts, observed: Observed) =>
  wantsOf(facts, observed).flatMap((want) => (want.kind === 'do' ? [want.step.kind] : []));

describe('before a successor is active', () => {
  const formed = (defaults: number) =>
    by.record({
      writers: [by.writerEntry(1, 'i-2', { ...lossless, origin: { defaults, adopted: false } })],
      opened: [opened(1)],
    });
  const record = formed(6);
  const witness: JsonObject = {
    readOnly: true,
    durability: {
      wanted: 'lossless',
      capable: true,
      commits: 'async',
      acknowledges: false,
      stalled: false,
      witness: { epoch: 1, voters: 1 },
    },
  };
  const election = { elects: 'first', hasSeenPrimary: true } as const;
  const lost = (facts: Partial<Facts> = {}, third = witness) =>
    replaced({ record, told: { 'i-1': witness, 'i-3': third }, facts: { election, ...facts } });
  const noStore = { roles: unknown('SSM is unreachable', known(record, by.now)) };
  const alone = { peers: ['i-1', 'i-3'].map(by.silent) };

  it('it waits for the election, but not for long', () => {
    expect([kindOf(lost()), kindOf(lost(), crashed(longAgo))]).toEqual(['wait', 'start']);
    expect([stepsOf(lost(), crashed()), stepsOf(lost(), crashed(longAgo))]).toEqual([[], ['file.remove']]);
  });

  it.each<[string, Facts]>([
    ['a successor would have no replica', lost({}, {})],
    ['the role store is unreachable', lost(noStore)],
    ['failover is forbidden', lost({ election: { ...election, forbidden: 'recoveries are disabled' } })],
    ['the agents do not elect', replaced({ record, told: { 'i-1': witness, 'i-3': witness } })],
  ])('it starts at once if %s', (_, facts) => expect(kindOf(facts)).toBe('start'));

  it('it does not start on an answer from before the crash, as when its peers time out one after the other', () => {
    const heard = (ago: number) =>
      lost({ peers: [by.silent('i-1'), { ...by.peer('i-3', {}, witness), heardAt: by.now.mono - ago }] });
    expect([kindOf(heard(1)), kindOf(heard(0))]).toEqual(['wait', 'start']);
    expect(publishCrash(input, heard(1), crashed())).not.toHaveProperty('givesWay', true);
  });

  it('its agent tells the others for as long as it waits', () => {
    const told = (observed: Observed) => publishCrash(input, lost(), observed);
    expect(told(crashed())).toMatchObject({ givesWay: true });
    expect(told(crashed(longAgo))).not.toHaveProperty('givesWay', true);
  });

  it('it waits for an election in a cluster of any age, unless the option says otherwise', () => {
    const older = lost({ roles: known(formed(5), by.now) });
    const chosen = decideCrash(inputOf({ crash_failover: false }), older, crashed());
    expect([kindOf(older), chosen]).toEqual(['wait', undefined]);
  });

  it('it waits without a limit only while neither the store nor a majority answers', () => {
    const late = crashed(longAgo);
    expect([kindOf(lost({ ...alone, ...noStore }), late), kindOf(lost(alone), late)]).toEqual([
      'wait',
      'start',
    ]);
  });

  it('a pause lets systemd restart it', () => {
    const pause = { by: 'anna', reason: 'disks', since: by.now.wall };
    const facts = lost();
    const wants = wantsOf({ ...facts, state: { ...facts.state, pause } }, crashed());
    expect(wants).toMatchObject([{ step: { kind: 'file.remove', evenPaused: true, evenFull: true } }]);
  });
});

describe('after a failover', () => {
  it('it saves what the successor lacks, gets a new identity, and only then rolls back, once in each boot', () => {
    const saving = wantsOf(replaced(), crashed());
    expect(stepOf(saving, 'save')).toMatchObject({
      argv: expect.arrayContaining(['3', '--start-position=0-2-9', '--stop-position=0-2-12']),
    });
    const { notes } = stepOf(saving, 'saved') as unknown as { notes: Record<string, JsonObject> };
    expect(notes['mysql.rollback']).toMatchObject({ log, offset: 1_000 });
    const server = String(notes['mysql.rollback']?.['server']);
    expect(stepsOf(replaced({ state: { notes } }), crashed())).toEqual(['store.create']);

    const serverIds = [...failedOver().serverIds, { serverId: 9, holder: { instance: 'i-2', server } }];
    const allocated = replaced({ state: { notes }, record: failedOver({ serverIds }) });
    const marker = JSON.parse(contentOf(wantsOf(allocated, crashed()), '.hostkeel.json'));
    expect(marker).toMatchObject({ server, serverId: 9, former: by.serverOf('i-2') });
    expect(recoveryWants(input, allocated, crashed())).toMatchObject([{ kind: 'wait' }]);

    const renamed = crashed(
      {},
      { datadir: known(by.datadir({ marker: { kind: 'ok', value: marker } }), by.now) },
    );
    expect(wantsOf(allocated, renamed)).toEqual([]);
    expect(contentOf(recoveryWants(input, allocated, renamed), 'mysql-recovery')).toContain(
      '--init-rpl-role=SLAVE',
    );

    const tried = stepOf(recoveryWants(input, allocated, renamed), 'rollback') as unknown as {
      notes: typeof notes;
    };
    const started = replaced({ state: { notes: tried.notes } });
    const rebooted = { ...started, host: { ...started.host, bootId: 'after a power loss' } };
    expect([kindOf(started, renamed), kindOf(rebooted, renamed)]).toEqual(['start', 'roll back']);
  });

  it('it forgets a rollback once the server answers, whoever has started it', () => {
    const notes = { 'mysql.rollback': { server: by.serverOf('i-2'), log, offset: 1_000 } };
    const wants = wantsOf(replaced({ state: { notes } }), by.observed('i-2'));
    expect(wants).toHaveLength(1);
    expect(stepOf(wants, 'over')).toHaveProperty('notes', { 'mysql.rollback': {} });
  });

  it('it waits for its log, a lagging replica and the role store however long that takes', () => {
    expect(kindOf(replaced(), { ...crashed(), crash: { log, ...longAgo } })).toBe('wait');
    const lags = replaced({ told: { 'i-3': { executed: '0-2-8' } } });
    const noStore = replaced({
      facts: { roles: unknown('SSM is unreachable', known(failedOver(), by.now)) },
    });
    expect([lags, noStore].map((facts) => kindOf(facts, crashed(longAgo)))).toEqual(['wait', 'wait']);
  });

  it('it waits briefly for a successor that is not writable, and for a replica that is down', () => {
    for (const told of [{ 'i-1': { readOnly: true } }, { 'i-3': { executed: null } }])
      expect([kindOf(replaced({ told })), kindOf(replaced({ told }), crashed(longAgo))]).toEqual([
        'wait',
        'start',
      ]);
  });

  it('as a successor, it fetches from where its shortened log ends', () => {
    const observed = by.observed('i-2', { datadir: by.marked('i-2', { former: by.serverOf('i-9') }) });
    const context = roleContextOf(input, replaced(), observed) as RoleContext;
    const from = { instance: 'i-3', address: '10.0.0.3' };
    expect(statementsOf(fetchWants(context, { kind: 'fetch', from, because: '' }), 'fetch')).toContain(
      'SET GLOBAL gtid_slave_pos = @logged',
    );
  });

  it.each<[string, Facts, Observed]>([
    [
      'the successor was not proved',
      replaced({ record: failedOver({ opened: [opened(1), opened(2)] }) }),
      crashed(),
    ],
    ['it had lost its clients, so that only root can have written', returning(), crashed()],
    ['the successor has lost data', replaced({ told: { 'i-1': { executed: '0-1-20,0-2-8' } } }), crashed()],
    ['the successor lacks nothing', replaced({ told: { 'i-1': { executed: '0-1-20,0-2-12' } } }), crashed()],
    ['one of the transactions is DDL, or in an earlier log', replaced(), crashed({ tail: tailFrom(11) })],
    ['it may have changed more than it has logged', replaced(), crashed({ tail: { unlogged: 'app' } })],
    ['its log is unreadable', replaced(), crashed({ tail: { unreadable: 'it is encrypted' } })],
  ])('it starts as usual if %s', (_, facts, observed) => expect(kindOf(facts, observed)).toBe('start'));
});

it("only a lossless primary holds systemd's restart back", () => {
  const running = (semiSyncSource: boolean, held: Partial<Observed>): Observed => ({
    ...by.observed('i-2', {
      server: by.server('i-2', { semiSyncSource, semiSync: { waitsForever: true } as SemiSyncState }),
    }),
    ...held,
  });
  const cases = [true, false].flatMap((waits) => [running(waits, {}), running(waits, { restartHeld: true })]);
  expect(cases.map((observed) => stepsOf(replaced(), observed))).toEqual([
    ['file.write'],
    [],
    [],
    ['file.remove'],
  ]);
});
