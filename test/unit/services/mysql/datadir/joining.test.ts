/** A new member of a living cluster begins with the newest backup, or says why it does not. */
import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../../../../src/host/processes/port.ts';
import type { CopyProgress, JoiningBackup } from '../../../../../src/model/copy.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, type Reading, unknown } from '../../../../../src/model/reading.ts';
import { orBackup, whyCannotCatchUp } from '../../../../../src/services/mysql/datadir/desired/joining.ts';
import type { Seed } from '../../../../../src/services/mysql/datadir/desired/seed.ts';
import type { InitRecord } from '../../../../../src/services/mysql/datadir/marker.ts';
import { mariadb } from '../../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../../src/services/mysql/dialect/mysql.ts';
import { mysqlProfile } from '../../../../../src/services/mysql/index.ts';
import type { CopyState, LogReach, PrimaryLogs } from '../../../../../src/services/mysql/observed.ts';
import { optionsSchema } from '../../../../../src/services/mysql/options.ts';
import { observeNewerSeries } from '../../../../../src/services/mysql/upgrade/observe.ts';
import * as by from '../../../../support/builders/mysql.ts';

const day = 86_400_000;
const week = 7 * 86_400;
const copied: Seed = { kind: 'copy', from: { instance: 'i-2', address: '10.0.0.2' }, because: 'cut' };
const withBackup = optionsSchema.parse({ backup: { target: '/backups' } });

const seedOf = (
  source: Reading<PrimaryLogs>,
  {
    options = withBackup,
    notes = {},
    seed = copied,
  }: { options?: typeof withBackup; notes?: Record<string, JsonObject>; seed?: Seed } = {},
): string => {
  const facts = by.facts('i-1', { state: { ...by.facts('i-1').state, notes } });
  return orBackup({ service: 'mysql', options }, facts, { ...by.observed('i-1'), source }, seed).kind;
};

describe('where binary logs are gone, a new member', () => {
  const cut = known<PrimaryLogs>('cut', by.now);

  it('begins with a backup before it asks anybody for a copy', () => {
    expect(seedOf(cut)).toBe('backup');
    expect(seedOf(known('long' as const, by.now))).toBe('backup');
  });

  it('gets a copy if there are no backups, a backup has failed, or it is being rebuilt', () => {
    expect(seedOf(cut, { options: optionsSchema.parse({}) })).toBe('copy');
    expect(seedOf(cut, { notes: { 'mysql.copy': { without: 'another key' } } })).toBe('copy');
    expect(seedOf(cut, { notes: { 'mysql.rebuild': { of: 'old', at: 1 } } })).toBe('copy');
  });

  it('retries a backup, with backoff, while no server provides a copy', () => {
    const nobody: Seed = {
      kind: 'wait',
      until: 'another server can provide a copy',
      for: ['i-2'],
      because: 'cut',
    };
    const again = (tries: number, ms: number, seed: Seed = nobody) => {
      const tried = by.now.wall - ms;
      return seedOf(cut, { seed, notes: { 'mysql.copy': { without: '503', tries, tried } } });
    };
    expect([again(1, 4_999), again(1, 5_000), again(2, 5_000), again(2, 10_000)]).toEqual([
      'wait',
      'backup',
      'wait',
      'backup',
    ]);
    expect([again(99, 599_999), again(99, 600_000)]).toEqual(['wait', 'backup']);
    expect(again(1, 5_000, copied)).toBe('copy');
  });

  it('uses no backup if the logs are complete, or that is unknown', () => {
    expect(seedOf(known('whole', by.now))).toBe('copy');
    expect(seedOf(unknown('no route'))).toBe('copy');
  });
});

it.each([
  ['mariadbd  Ver 11.8.9-MariaDB-0+deb13u1 for debian-linux-gnu', 'backup'],
  ['mariadbd  Ver 10.11.18-MariaDB-0+deb12u1 for debian-linux-gnu', 'blank'],
  ['', 'blank'],
])('beside 10.11 with complete logs, a host with "%s" begins: %s', async (stdout, kind) => {
  const facts = by.facts('i-1', { peers: [by.peer('i-2', { services: { mysql: { version: '10.11.6' } } })] });
  const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };
  const series = await observeNewerSeries(
    'mysql',
    facts,
    { run: async () => ({ stdout }) as RunResult },
    mariadb.binary,
    ctx,
  );
  const observed = { ...by.observed('i-1'), source: known('whole' as const, by.now), ...series };
  expect(orBackup({ service: 'mysql', options: withBackup }, facts, observed, { kind: 'blank' }).kind).toBe(
    kind,
  );
});

describe('a replica can catch up from a backup', () => {
  const now = by.now.wall;
  const backup = (position: string, more: Partial<JoiningBackup> = {}): JoiningBackup => ({
    position,
    before: '',
    made: now - day,
    began: now,
    spareBytes: 2_048,
    ...more,
  });
  const reach = (gone: string, executed: string, expiry = week, logBytes = 1_024): LogReach => ({
    gone,
    executed,
    expiry,
    logBytes,
  });

  it.each<[string, string, string, string | undefined]>([
    ['0-1-50', '0-1-50', '0-1-90', undefined],
    ['0-1-50', '', '0-1-50', undefined],
    ['0-1-50', '0-2-51,0-1-40', '0-1-50,0-2-90', 'the primary has purged the binary logs that follow it'],
    // A server wrote it that was lost, and another one went on without it.
    ['0-1-50', '0-1-40', '0-1-49,0-2-90', 'it has 0-1-50, which the primary lacks'],
    ['0-1-50', '0-1-40,1-1-7', '0-1-90,1-1-7', 'the primary has purged the binary logs that follow it'],
    [
      'half a position',
      '',
      '0-1-50',
      'its position half a position cannot be compared with that of the primary',
    ],
  ])('of MariaDB at %s, whose logs begin behind "%s" and end with %s: %s', (position, gone, has, because) => {
    expect(whyCannotCatchUp(mariadb, backup(position), reach(gone, has))).toBe(because);
  });

  it('of MySQL by the same rule', () => {
    const a = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
    const b = '4e11fa47-71ca-11e1-9e33-c80aa9429562';
    const at = (position: string, gone: string, has: string) =>
      whyCannotCatchUp(mysql, backup(position), reach(gone, has));
    expect(at(`${a}:1-50`, `${a}:1-50`, `${a}:1-90`)).toBeUndefined();
    expect(at(`${a}:1-50`, `${a}:1-51`, `${a}:1-90`)).toContain('purged the binary logs that follow it');
    expect(at(`${a}:1-50,${b}:1-2`, `${a}:1-9`, `${a}:1-90`)).toContain('which the primary lacks');
  });

  it('not when its server had what the primary lacks, though the last transaction is shared', () => {
    const errant = backup('0-1-50', { before: '0-1-49,0-3-20' });
    expect(whyCannotCatchUp(mariadb, errant, reach('', '0-1-90'))).toBe(
      'it has 0-3-20, which the primary lacks',
    );
  });

  it('not when the primary changed while it was made: no server could replicate from this member later', () => {
    const at = (position: string, before: string, has: string) =>
      whyCannotCatchUp(mariadb, backup(position, { before }), reach('', has));
    const moved = 'the primary changed while the backup was made';
    expect(at('0-2-600', '0-1-500', '0-1-550,0-2-700')).toBe(moved);
    expect(at('0-1-600', '0-1-500', '0-2-520,0-1-700')).toBe(moved);
    // Before it, or behind it: the logs tell of that.
    expect(at('0-2-600', '0-1-550,0-2-560', '0-1-550,0-2-700')).toBeUndefined();
    expect(at('0-2-600', '0-1-500', '0-1-650,0-2-700')).toBeUndefined();
  });

  it('while a day is left for the restore, counted from its beginning', () => {
    const aged = (days: number, expiry?: number) =>
      whyCannotCatchUp(mariadb, backup('0-1-50', { made: now - days * day }), reach('', '0-1-90', expiry));
    expect([aged(1), aged(1, 2 * 86_400), aged(1.5, 0)]).toEqual([undefined, undefined, undefined]);
    expect(aged(1.1, 2 * 86_400)).toBe(
      'it is too old: binary logs expire after 2d, and a day is reserved for the restore',
    );
  });

  it('while a copy would not be quicker than the logs since', () => {
    const old = backup('0-1-50', { made: now - 2 * day });
    expect(whyCannotCatchUp(mariadb, old, reach('', '0-1-90'))).toBe(
      'it is 2d old, and a new member needs a backup from the last 1d12h: agent backup now',
    );
  });

  it('where the logs since have room twice, as relay logs and as its own', () => {
    expect(whyCannotCatchUp(mariadb, backup('0-1-50'), reach('', '0-1-90', week, 1_025))).toBe(
      'there is no room for the binary logs of the primary beside its data (twice 1 KiB): give this host a larger disk',
    );
  });
});

describe('its data directory', () => {
  const joining = {
    position: '0-1-50',
    before: '',
    made: by.now.wall - day,
    began: by.now.wall,
    spareBytes: 2_048,
  };
  const fine = known<LogReach>({ gone: '0-1-9', executed: '0-1-90', expiry: week, logBytes: 1 }, by.now);
  const gone = known<LogReach>({ gone: '0-1-60', executed: '0-1-90', expiry: week, logBytes: 1 }, by.now);
  const progress = (more: Partial<CopyProgress> = {}): CopyProgress => ({
    v: 1,
    phase: 'receiving',
    from: 'backup b',
    bytes: 1,
    total: 2,
    bytesPerSecond: 0,
    joining,
    ...more,
  });

  const watched = (ms: number): JsonObject => ({ executed: '0-1-90', watchedSince: by.now.wall - ms });

  interface Case {
    readonly init?: Omit<InitRecord, 'v' | 'server'>;
    readonly copy?: CopyState;
    readonly reach?: Reading<LogReach>;
    readonly notes?: Record<string, JsonObject>;
    /** What the writer's agent says of its server. */
    readonly writer?: JsonObject;
  }

  /** The host is i-1, and i-2 writes. */
  const told = ({ init, copy, reach, notes = {}, writer = watched(2 * day) }: Case): readonly string[] => {
    const roles = known(
      by.record({ writers: [by.writerEntry(1, 'i-2')], opened: [by.openedEntry(1)] }),
      by.now,
    );
    const { state } = by.facts('i-1');
    const replica = { givesCopies: true, replicatesFrom: '10.0.0.2', lagSeconds: 0 };
    const peers = [by.peer('i-2', {}, writer), by.peer('i-3', {}, replica)];
    const datadir = by.emptyDatadir({
      ...(init && { init: { kind: 'ok', value: { v: 1, server: by.serverOf('i-1'), ...init } } }),
      ...(copy && { scratch: ['ibdata1'] }),
    });
    const observed = {
      ...by.observed('i-1', { server: 'mariadb.service is inactive', datadir }),
      ...(copy === undefined ? { source: known('cut' as const, by.now) } : { copy: known(copy, by.now) }),
      ...(reach && { reach }),
    };
    const input = { service: 'mysql', options: withBackup, config: by.config() };
    const facts = by.facts('i-1', { roles, peers, state: { ...state, notes } });
    const wants =
      mysqlProfile.desired(input, facts, observed).find(({ name }) => name === 'mysql')?.wants ?? [];
    return wants.flatMap((want) => {
      if (want.kind === 'wait') return [`wait until ${want.until}: ${want.because}`];
      if (want.kind !== 'do') return [];
      const { step } = want;
      if (step.kind === 'command.run') return [step.argv.slice(step.argv.indexOf('--') + 1).join(' ')];
      if (step.kind === 'unit.stop') return [`stop ${step.unit}`];
      if (step.kind === 'state.note')
        return [`note ${JSON.stringify(step.notes?.['mysql.copy'] ?? step.notes)}`];
      return step.kind === 'file.write' && step.path.endsWith('.hostkeel-init.json')
        ? [`write ${JSON.stringify(JSON.parse(String(step.content[0])))}`]
        : [];
    });
  };

  const init = { phase: 'joining' } as const;
  const dropped = (because: string, stops = false) => [
    `note {"without":"${because}","tries":1,"tried":${by.now.wall}}`,
    ...(stops ? ['stop hostkeel-take-mysql.service'] : []),
    '/var/lib/mysql/.hostkeel-init',
    'wait until the backup is gone: the next pass checks the result',
  ];

  it('is filled with the newest backup by a unit of its own', () => {
    const wants = told({});
    expect(wants).toContain('/usr/bin/agent restore --join --into /var/lib/mysql/.hostkeel-init');
    // An earlier agent does not know this phase, and touches nothing: it would take the data up without a comparison.
    expect(wants[0]).toContain('"phase":"joining"');
  });

  it('shows how far it is, and is the server’s once the primary’s logs still go on from there', () => {
    const running = { runs: true, progress: progress() };
    const done = { runs: false, progress: progress({ phase: 'done' }) };
    expect(told({ init, copy: running, reach: fine })).toEqual([
      'wait until the copy from backup b is complete: 1 B of 2 B',
    ]);
    expect(told({ init, copy: running, reach: unknown('it is silent') })).toHaveLength(1);
    const preparing = progress({ phase: 'preparing', movedAt: by.now.wall - day });
    expect(told({ init, copy: { runs: true, progress: preparing }, reach: fine })).toHaveLength(1);
    const moved = told({ init, copy: done, reach: fine });
    expect(moved[0]).toBe(`note ${JSON.stringify({ 'mysql.joined': { server: by.serverOf('i-1') } })}`);
    expect(moved[1]).toContain('"phase":"moving"');
    expect(moved[1]).not.toMatch(/joining|restored/);
    expect(told({ init, copy: done, reach: unknown('it is silent') })).toEqual([
      'wait until the primary reports whether its binary logs continue from the backup: it is silent',
    ]);
  });

  it.each<[string, CopyState, Reading<LogReach>, readonly string[]]>([
    [
      'the logs go meanwhile',
      { runs: true, progress: progress() },
      gone,
      dropped('backup b: the primary has purged the binary logs that follow it', true),
    ],
    [
      'they are gone at the end',
      { runs: false, progress: progress({ phase: 'done' }) },
      gone,
      dropped('backup b: the primary has purged the binary logs that follow it'),
    ],
    [
      'it fails',
      { runs: false, progress: progress({ phase: 'failed', because: 'another key' }) },
      fine,
      dropped('another key'),
    ],
    [
      'there is none',
      { runs: false, progress: progress({ phase: 'none', because: 'no backup' }) },
      fine,
      dropped('no backup'),
    ],
    [
      'the host was off meanwhile',
      { runs: false, progress: progress() },
      fine,
      dropped('the transfer was interrupted'),
    ],
    [
      'nothing comes any more',
      { runs: true, progress: progress({ movedAt: by.now.wall - 600_000 }) },
      fine,
      dropped('backup b: no progress for 10m', true),
    ],
    ['it died before a word', { runs: false }, fine, dropped('the transfer was interrupted')],
  ])('gives the backup up when %s', (_, copy, reach, wants) => {
    expect(told({ init, copy, reach })).toEqual(wants);
  });

  it.each<[string, JsonObject, string]>([
    [
      'the writer may have got older data since, though it has passed the backup again',
      watched(day + 59_000),
      'backup b: the agent of i-2 has watched its server without a break only since 2025-12-31 00:09:01 UTC, and the backup started before that',
    ],
  ])('gives the backup up when %s', (_, writer, because) => {
    const done = { runs: false, progress: progress({ phase: 'done' }) };
    expect(told({ init, copy: done, reach: fine, writer })).toEqual(dropped(because));
    const running = { runs: true, progress: progress() };
    expect(told({ init, copy: running, reach: fine, writer })).toEqual(dropped(because, true));
  });

  it('waits with a whole backup for the agent of the primary', () => {
    const done = { runs: false, progress: progress({ phase: 'done' }) };
    expect(told({ init, copy: done, reach: fine, writer: { executed: null } })).toEqual([
      'wait until the primary reports whether its binary logs continue from the backup: the agent of i-2 reports no status for its server',
    ]);
  });

  it('gets a copy of a replica then, at once, and says why; the next data directory may try a backup again', () => {
    const notes = { 'mysql.copy': { without: 'another key' } };
    const wants = told({ init, notes });
    expect(wants.join('\n')).toContain('/usr/bin/agent take-copy /var/lib/mysql/.hostkeel-init i-3');
    expect(wants[0]).not.toContain('joining');
    expect(wants.at(-1)).toMatch(
      /^wait until the copy from i-3 is complete: .*; not from a backup: another key$/,
    );
    const copying = { phase: 'copying' } as const;
    const failed = told({ init: copying, notes, copy: { runs: false } });
    expect(failed[0]).toContain('{"without":"another key","count":1,');
    const done = told({
      init: copying,
      notes,
      copy: { runs: false, progress: progress({ phase: 'done', from: 'i-3' }) },
    });
    expect(done).toContain('note {}');
  });
});
