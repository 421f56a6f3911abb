/** The data directory: from empty to ours, from every interruption; what is not ours is never touched. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { Want } from '../../../../../src/model/want.ts';
import { datadirWants } from '../../../../../src/services/mysql/datadir/desired/datadir.ts';
import { inside } from '../../../../../src/services/mysql/datadir/desired/inside.ts';
import { parseInit, parseMarker } from '../../../../../src/services/mysql/datadir/marker.ts';
import { mariadb } from '../../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../../src/services/mysql/dialect/mysql.ts';
import type { DatadirState } from '../../../../../src/services/mysql/observed.ts';
import { datadir, emptyDatadir, facts, marker, serverOf } from '../../../../support/builders/mysql.ts';

const wants = (
  state: DatadirState,
  more: { adopt?: boolean; dialect?: typeof mysql; facts?: Partial<Facts> } = {},
): readonly Want[] =>
  datadirWants({
    stage: 'mysql',
    dialect: more.dialect ?? mariadb,
    datadir: '/data',
    adopt: more.adopt ?? false,
    cluster: 'orders',
    incarnation: 'inc-1',
    facts: facts('i-1', more.facts),
    state,
    seed: { kind: 'blank' },
    place: { port: 7077 },
  });

/** In one line each: what is done, or why it stops. */
const told = (list: readonly Want[]): readonly string[] =>
  list.map((want) => {
    if (want.kind === 'wait') return `wait until ${want.until}`;
    if (want.kind === 'refuse') return `refuse: ${want.because}`;
    return want.kind === 'do' ? want.step.id.replace('mysql/', '') : want.kind;
  });

const initOf = (phase: 'making' | 'moving') =>
  ({ kind: 'ok', value: { v: 1, phase, server: serverOf('i-1') } }) as const;

const making = [
  'file.write//data/.hostkeel-init.json',
  'directory.ensure//data/.hostkeel-init',
  'file.write//data/.hostkeel-init/init.sql',
  'command.run/initialise',
  'command.run/sync-scratch',
  'file.write//data/.hostkeel-init.json',
  'wait until the new system tables are found',
];

describe('a data directory', () => {
  it('that is empty gets its system tables in a scratch directory inside', () => {
    expect(told(wants(emptyDatadir()))).toEqual(making);
  });

  it('that is a mount point, or has what a package left, counts as empty', () => {
    const entries = ['lost+found', 'debian-10.11.flag', '.hostkeel-init.json'];
    expect(told(wants(emptyDatadir({ entries })))).toEqual(making);
  });

  it('is initialised as the server’s own user, outside of any shell', () => {
    const step = wants(emptyDatadir()).flatMap((w) =>
      w.kind === 'do' && w.step.kind === 'command.run' ? [w.step] : [],
    )[0];
    expect(step).toMatchObject({
      user: 'mysql',
      argv: expect.arrayContaining(['--datadir=/data/.hostkeel-init/data']),
    });
  });

  it('gets an identity that no other has: another host, another boot and another moment make another one', () => {
    const serverOn = (more: Partial<Facts>) => {
      const [first] = wants(emptyDatadir(), { facts: more });
      const text =
        first?.kind === 'do' && first.step.kind === 'file.write' ? first.step.content.join('') : '';
      const init = parseInit(text);
      return init.kind === 'ok' ? init.value.server : init.kind;
    };
    const { at, host, identity } = facts();
    const all = [
      {},
      { at: { ...at, wall: at.wall + 1 } },
      { at: { ...at, mono: at.mono + 1 } },
      { host: { ...host, bootId: 'later' } },
      { host: { ...host, machineId: 'another' } },
      { identity: facts('i-2', {}).identity },
    ].map(serverOn);
    expect(new Set(all).size).toBe(all.length);
    for (const server of all)
      expect(server).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-a[0-9a-f]{3}-[0-9a-f]{12}$/);
    expect(serverOn({ identity })).toBe(all[0]);
  });

  it('whose initialisation was interrupted starts over, and only the scratch directory is removed', () => {
    const state = emptyDatadir({
      entries: ['.hostkeel-init', '.hostkeel-init.json'],
      scratch: ['ibdata1'],
      init: initOf('making'),
    });
    const list = wants(state);
    expect(told(list)).toEqual(['command.run/rm-scratch', 'wait until the interrupted attempt is gone']);
    const removals = list.flatMap((w) =>
      w.kind === 'do' && w.step.kind === 'command.run' && w.step.argv[0] === '/bin/rm' ? [w.step.argv] : [],
    );
    expect(removals).toEqual([['/bin/rm', '-rf', '--', '/data/.hostkeel-init']]);
  });

  it('on a disk that cannot hold a new server is left alone: its programs would wait there for ever', () => {
    const mib = 1024 * 1024;
    const [refusal, ...more] = wants(emptyDatadir({ freeBytes: 255 * mib }));
    expect(more).toEqual([]);
    expect(refusal).toMatchObject({
      kind: 'refuse',
      exit: 'unavailable',
      because: 'the file system of /data has 255 MiB free, and a new server needs 256 MiB',
      remedy: 'free space on the file system of /data (df /data), or mount a larger one there',
    });
    expect(told(wants(emptyDatadir({ freeBytes: 256 * mib })))).toEqual(making);
  });

  it('is checked for free space after the leftovers of an interrupted initialisation are removed', () => {
    const state = emptyDatadir({ scratch: ['ibdata1'], init: initOf('making'), freeBytes: 0 });
    expect(told(wants(state))).toEqual([
      'command.run/rm-scratch',
      'wait until the interrupted attempt is gone',
    ]);
  });

  it('keeps the identity it was promised before the interruption', () => {
    const list = wants(emptyDatadir({ init: initOf('making') }));
    const first = list[0];
    const text = first?.kind === 'do' && first.step.kind === 'file.write' ? first.step.content.join('') : '';
    expect(parseInit(text)).toEqual(initOf('making'));
  });

  it('whose tables are complete gets them moved up, never over an existing entry', () => {
    const list = wants(
      emptyDatadir({
        entries: ['.hostkeel-init', 'mysql'],
        scratch: ['ibdata1', 'undo_001'],
        init: initOf('moving'),
      }),
    );
    expect(told(list)).toEqual(['command.run/move-up', 'wait until all entries are moved']);
    expect(list[0]).toMatchObject({
      step: {
        argv: inside('/data', '.hostkeel-init/data', [
          '/bin/mv',
          '--no-clobber',
          '--target-directory=/data',
          '--',
          'ibdata1',
          'undo_001',
        ]),
      },
    });
  });

  it('that somebody else wrote to meanwhile is left alone', () => {
    const state = emptyDatadir({ entries: ['mysql'], scratch: ['mysql'], init: initOf('moving') });
    expect(told(wants(state))).toEqual([
      'refuse: /data got mysql from another process while it was being initialised',
    ]);
  });

  it('gets its marker last, when nothing is left to move', () => {
    const list = wants(emptyDatadir({ entries: ['mysql'], scratch: [], init: initOf('moving') }));
    expect(told(list)).toEqual([
      'command.run/rm-scratch',
      'command.run/sync-datadir',
      'file.write//data/.hostkeel.json',
      'wait until the marker is found',
    ]);
    const write = list[2];
    const text = write?.kind === 'do' && write.step.kind === 'file.write' ? write.step.content.join('') : '';
    const { serverId: _none, ...value } = marker('i-1', { decided: false });
    expect(parseMarker(text)).toEqual({ kind: 'ok', value });
  });

  it('of MySQL has its identity in auto.cnf, which is written and not moved', () => {
    const state = emptyDatadir({ entries: ['mysql'], scratch: ['auto.cnf'], init: initOf('moving') });
    expect(told(wants(state, { dialect: mysql }))[0]).toBe('file.write//data/auto.cnf');
  });

  it('needs only its init record removed once the marker exists', () => {
    expect(wants(datadir())).toEqual([]);
    expect(told(wants(datadir({ init: initOf('moving') })))).toEqual([
      'file.remove//data/.hostkeel-init.json',
    ]);
  });
});

describe('a data directory of somebody else', () => {
  it('without marker is refused, naming the option that takes it over', () => {
    const [want] = wants(emptyDatadir({ entries: ['ibdata1', 'mysql'] }));
    expect(want).toMatchObject({
      kind: 'refuse',
      exit: 'refused',
      because: '/data holds data without a marker of this agent (ibdata1, mysql)',
      remedy:
        'move it out of /data; or let a new cluster begin with it: adopt: true in the options of the service (/usr/share/hostkeel/docs/mysql/adopting.md)',
    });
  });

  it('is taken over when the operator says so, and listens once its role is decided', () => {
    const list = wants(emptyDatadir({ entries: ['ibdata1'] }), { adopt: true });
    expect(told(list)).toEqual(['file.write//data/.hostkeel.json', 'wait until the marker is found']);
    const write = list[0];
    const text = write?.kind === 'do' && write.step.kind === 'file.write' ? write.step.content.join('') : '';
    expect(parseMarker(text)).toMatchObject({ value: { adopted: true, decided: false } });
  });

  it('keeps its own server_uuid when it is taken over', () => {
    const list = wants(emptyDatadir({ entries: ['auto.cnf'], autoUuid: serverOf('i-9') }), {
      adopt: true,
      dialect: mysql,
    });
    expect(told(list)[0]).toBe('file.write//data/.hostkeel.json');
    expect(JSON.stringify(list[0])).toContain(serverOf('i-9'));
  });

  it.each([
    [{ cluster: 'billing' }, '/data belongs to cluster billing/inc-1, this host to orders/inc-1'],
    [{ incarnation: 'inc-0' }, '/data belongs to cluster orders/inc-0, this host to orders/inc-1'],
    [{ dialect: 'mysql' as const }, '/data was made by mysql, but this host runs mariadb'],
  ])('with the marker %j is refused', (other, because) => {
    const state = datadir({ marker: { kind: 'ok', value: marker('i-1', other) } });
    expect(told(wants(state, { adopt: true }))).toEqual([`refuse: ${because}`]);
  });

  it('may hold an auto.cnf that MariaDB does not read', () => {
    expect(wants(datadir({ autoUuid: serverOf('i-2') }))).toEqual([]);
  });

  it('with a copied identity is refused', () => {
    const state = datadir({
      marker: { kind: 'ok', value: marker('i-1', { dialect: 'mysql' }) },
      autoUuid: serverOf('i-2'),
    });
    expect(told(wants(state, { dialect: mysql }))).toEqual([
      `refuse: /data/auto.cnf says server ${serverOf('i-2')}, the marker says ${serverOf('i-1')}`,
    ]);
  });

  it('with a marker that cannot be understood is refused', () => {
    const broken = { kind: 'broken', because: 'it is not JSON' } as const;
    expect(told(wants(datadir({ marker: broken })))).toEqual([
      'refuse: /data/.hostkeel.json cannot be parsed: it is not JSON',
    ]);
    expect(told(wants(emptyDatadir({ init: broken })))).toEqual([
      'refuse: /data/.hostkeel-init.json cannot be parsed: it is not JSON',
    ]);
  });
});

describe('a marker', () => {
  it('of a newer version, or with a field of another type, is not understood', () => {
    expect(parseMarker('{"v":2}')).toEqual({ kind: 'broken', because: 'it was written by a newer version' });
    expect(parseMarker('{"v":1}')).toEqual({
      kind: 'broken',
      because: 'a field is missing or has another type',
    });
    expect(parseMarker('nonsense')).toEqual({ kind: 'broken', because: 'it is not JSON' });
    expect(parseMarker(undefined)).toEqual({ kind: 'absent' });
  });
});
