/**
 * Data that is given up, on a real disk: however often the agent dies or a step fails, all of it is in one place or the other, and
 * in the end either where it was, or kept as a whole beside an empty data directory.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { diskFiles } from '../../../../../src/host/files/disk.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { Step } from '../../../../../src/model/step.ts';
import type { Want } from '../../../../../src/model/want.ts';
import { encodeMarker, isKept, keptFolder, names } from '../../../../../src/services/mysql/datadir/marker.ts';
import { observeDatadir } from '../../../../../src/services/mysql/datadir/observe-datadir.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { stagesOf, stateWith, told } from '../../../../support/builders/mysql-stages.ts';
import { cluster, errant, order } from '../../../../support/builders/rebuild.ts';
import { ownFolder } from '../../../../support/engine/folder.ts';

const old = ['aria_log.00000001', 'binlog.000001', 'binlog.index', 'ibdata1', 'mysql', 'orders'];

let datadir: string;
let runs: boolean;
let notes: { readonly [key: string]: JsonObject };

beforeEach(async () => {
  datadir = await ownFolder();
  for (const name of old.slice(0, 4)) writeFileSync(join(datadir, name), name);
  for (const name of old.slice(4)) mkdirSync(join(datadir, name));
  writeFileSync(join(datadir, 'orders/t.ibd'), 'rows');
  writeFileSync(join(datadir, names.marker), encodeMarker(by.marker('i-2')));
  runs = true;
  notes = { 'mysql.following': { epoch: 1 } };
});

const look = async (): Promise<Observed> => ({
  ...errant(),
  unit: known(by.unit({ active: runs ? 'active' : 'inactive' }), by.now),
  datadir: known(await observeDatadir(diskFiles({ root: '/', state: datadir }), datadir), by.now),
  server: runs ? known(by.server('i-2', { blank: false, executed: '0-2-10' }), by.now) : unknown('inactive'),
});

const wantsOf = async (rebuild: Facts['rebuild']): Promise<readonly Want[]> => {
  const facts = cluster({ state: stateWith({ notes }), ...(rebuild === undefined ? {} : { rebuild }) });
  return stagesOf(facts, await look(), { datadir })[0].wants;
};

const run = (argv: readonly string[]): void => {
  // What runs in a unit of its own is over at once here.
  const [program = '', ...rest] = argv.slice(argv[0] === '/usr/bin/systemd-run' ? argv.indexOf('--') + 1 : 0);
  if (program !== '/bin/sync') execFileSync(program, rest);
};

const act = (step: Step): void => {
  switch (step.kind) {
    case 'unit.stop':
      runs = false;
      return;
    case 'state.note':
      Object.assign(notes, step.notes);
      return;
    case 'file.write':
      writeFileSync(step.path, step.content.join(''));
      return;
    case 'file.remove':
      rmSync(step.path);
      return;
    case 'directory.ensure':
      mkdirSync(step.path, { recursive: true });
      return;
    case 'command.run':
      run(step.argv);
      return;
    default:
      throw new Error(`${step.id} has no place here`);
  }
};

const isOurs = ({ id }: Step): boolean => !/initialise|making|init\.sql|hostkeel-init$/.test(id);

/** Passes until the new server would be made, or the old one would start; `steps`: after so many the agent dies. */
const pass = async (
  rebuild: Facts['rebuild'],
  steps = Number.POSITIVE_INFINITY,
): Promise<'died' | 'over'> => {
  let left = steps;
  for (let passes = 0; passes < 20; passes += 1) {
    const all = (await wantsOf(rebuild)).flatMap((want) => (want.kind === 'do' ? [want.step] : []));
    const ends = all.findIndex((step) => !isOurs(step));
    const mine = ends < 0 ? all : all.slice(0, Math.max(0, ends - 1));
    for (const step of mine) {
      if (left === 0) return 'died';
      act(step);
      left -= 1;
    }
    if (mine.length === 0) return 'over';
  }
  throw new Error('it never ends');
};

const kept = (): readonly string[] => {
  try {
    return readdirSync(join(datadir, keptFolder)).filter(isKept);
  } catch {
    return [];
  }
};

const contentOf = (folder: string): readonly string[] => readdirSync(folder).toSorted();

describe('data that is moved aside', () => {
  it('waits until the others know of it, and until its server is down', async () => {
    const { toldSince: _, ...early } = order() as Extract<Facts['rebuild'], { kind: 'go' }>;
    expect(told(await wantsOf(early))).toEqual([
      "wait until the other agents can read this host's new status",
    ]);
    expect(told(await wantsOf(order({ toldSince: by.now.mono })))).toEqual([
      "wait until the other agents can read this host's new status",
    ]);
    await pass(order(), 3);
    expect(told(await wantsOf(order()))).toEqual([
      'mysql/unit.stop/mariadb.service',
      'wait until mariadb.service has stopped',
    ]);
  });

  it('is kept as a whole, and leaves a directory that counts as empty', async () => {
    expect(await pass(order())).toBe('over');
    const [name = '', ...more] = kept();
    expect(more).toEqual([]);
    const place = join(datadir, keptFolder, name);
    expect(contentOf(place)).toEqual([names.marker, ...old].toSorted());
    expect(readFileSync(join(place, 'orders/t.ibd'), 'utf8')).toBe('rows');
    expect(contentOf(datadir)).toEqual([names.init, keptFolder].toSorted());
    expect(notes).toMatchObject({ 'mysql.following': {}, 'mysql.rebuild': { of: by.serverOf('i-2') } });
    // The order ends with the agent that had it; the disk says the rest.
    expect(told(await wantsOf(undefined))).toContainEqual('mysql/command.run/copy');
  });

  it('is deleted before new data arrives, if it is to be discarded', async () => {
    expect(await pass(order({ discards: true }))).toBe('over');
    expect(kept()).toEqual([]);
    expect(contentOf(datadir)).toEqual([names.init, keptFolder].toSorted());
  });

  it('keeps one directory when the operator changes between keeping and discarding', async () => {
    await pass(order(), 4);
    expect(await pass(order({ discards: true }), 2)).toBe('died');
    expect(kept()).toHaveLength(1);
    expect(await pass(order({ discards: true }))).toBe('over');
    expect(kept()).toEqual([]);
  });

  it('of another server than the one that was asked for is not touched', async () => {
    const wanted = told(await wantsOf(order({ server: by.serverOf('i-3') })));
    expect(wanted).toContain('unit mariadb.service');
  });

  it.each(Array.from({ length: 12 }, (_, steps) => steps))(
    'is in one place or the other when the agent dies after %i steps',
    async (steps) => {
      await pass(order(), steps);
      // The next agent knows of no order.
      expect(await pass(undefined)).toBe('over');
      const isBack = contentOf(datadir).includes(names.marker);
      const place = isBack ? datadir : join(datadir, keptFolder, kept()[0] ?? 'none');
      expect(contentOf(place)).toEqual(expect.arrayContaining([names.marker, ...old]));
      expect(contentOf(datadir)).not.toContain(isBack ? names.init : 'ibdata1');
      if (isBack) expect(kept()).toEqual([]);
      // Asked again, it goes through.
      if (isBack) await pass(order());
      expect(contentOf(join(datadir, keptFolder, kept()[0] ?? 'none'))).toEqual(
        [names.marker, ...old].toSorted(),
      );
    },
  );

  it('is the server’s again by the commands of the manual', async () => {
    await pass(order());
    const [name = 'none'] = kept();
    writeFileSync(join(datadir, names.marker), 'of the new server');
    writeFileSync(join(datadir, 'ibdata1'), 'new');
    const [, chapter = ''] = readFileSync('docs/mysql/operations.md', 'utf8').split(
      '### Back to the old data\n',
    );
    const commands = (chapter.split('\n### ')[0] ?? '')
      .split('\n')
      .filter((line) => line.startsWith('    ') && !line.includes('systemctl'))
      .map((line) => line.replaceAll('/var/lib/mysql', datadir).replaceAll(/hostkeel-\d+T\d+Z/g, name));
    expect(commands).toHaveLength(5);
    execFileSync('/bin/sh', ['-ec', commands.join('\n')]);
    expect(contentOf(datadir)).toEqual([names.marker, keptFolder, ...old].toSorted());
    expect(readFileSync(join(datadir, 'ibdata1'), 'utf8')).toBe('ibdata1');
    expect(kept()).toEqual([]);
    expect(told(await wantsOf(undefined))).toContain('unit mariadb.service');
  });

  it('is moved only while no server runs, whoever has started one', async () => {
    await pass(order(), 6);
    runs = true;
    expect(told(await wantsOf(undefined))[0]).toBe('mysql/unit.stop/mariadb.service');
  });
});
