/** The agent's memory: what is refused, what is kept, and when it is written. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { decodeState } from '../../../src/host/state/decode.ts';
import { fileStateStore } from '../../../src/host/state/file.ts';
import { stateHolder } from '../../../src/host/state/holder.ts';
import { emptyState } from '../../../src/model/state.ts';
import { fullState } from '../../contract/state/suite.ts';
import { ownFolder } from '../../support/engine/folder.ts';
import { FakeStateStore } from '../../support/fakes/machine.ts';

describe('state.json', () => {
  let path: string;
  beforeEach(async () => {
    path = join(await ownFolder(), 'state.json');
  });

  it('is readable by its owner alone', async () => {
    await fileStateStore(path).save(emptyState);
    expect((await stat(path)).mode & 0o7777).toBe(0o600);
  });

  it('of a newer agent is refused and left as it is', async () => {
    await writeFile(path, '{"v":2,"future":true}');
    await expect(fileStateStore(path).load()).rejects.toMatchObject({
      exit: 'refused',
      message: `${path} has format version 2, and this agent knows version 1`,
    });
    expect(await readFile(path, 'utf8')).toBe('{"v":2,"future":true}');
  });

  it('that is broken is refused, with a copy and the way out', async () => {
    await writeFile(path, '{"v":1,');
    await expect(fileStateStore(path).load()).rejects.toMatchObject({
      exit: 'refused',
      message: `${path} cannot be used: it is not a JSON object`,
      remedy: expect.stringContaining(`a copy is kept as ${path}.broken; remove ${path}`),
    });
    expect(await readFile(`${path}.broken`, 'utf8')).toBe('{"v":1,');
  });

  it('that a disk has torn counts as lost for the daemon, unlike one that somebody has edited', async () => {
    const warnings: string[] = [];
    const store = fileStateStore(path, (because) => warnings.push(because));
    await writeFile(path, '\0\0');
    expect([await store.load(), warnings]).toEqual([emptyState, [expect.stringContaining(`${path}.broken`)]]);
    await writeFile(path, '{"v":1}');
    await expect(store.load()).rejects.toMatchObject({ exit: 'refused' });
  });
});

describe('decoding', () => {
  const changed = (patch: object): string => JSON.stringify({ ...fullState, ...patch });

  const waiting = { result: 'waiting', reason: '', at: 1, failures: 0, changed: [] };

  it('takes what the agent writes', () => {
    const units = { u: { cold: 'c', hot: 'h', started: true, restarts: 1 } };
    const tried = { ...fullState, stages: { a: { ...waiting, trial: { since: 1, units } } } };
    expect(decodeState(JSON.stringify(tried))).toEqual({ kind: 'state', state: tried });
    expect(decodeState(JSON.stringify(fullState))).toEqual({ kind: 'state', state: fullState });
  });

  it('keeps what a later version added to the state', () => {
    const added = { ...fullState, added: { by: 'a later version' } };
    expect(decodeState(JSON.stringify(added))).toEqual({ kind: 'state', state: added });
  });

  it.each([
    ['loaded', { loaded: { a: { cold: 'c' } } }],
    ['stages', { stages: { a: { result: 'fine' } } }],
    ['notes', { notes: [] }],
    ['members', { members: { kind: 'known' } }],
    ['acknowledged', { acknowledged: {} }],
    ['closed', { closed: { incarnation: 'x', epochs: ['1'] } }],
    ['recordRead', { recordRead: 1 }],
    ['voters', { voters: { incarnation: 'x', entry: { number: 1, members: [{ instance: 'i-1' }] } } }],
    ['effects', { effects: { incarnation: 'x', epochs: { 2: { a: { at: 1, result: 'maybe' } } } } }],
    ['pause', { pause: {} }],
    ['drain', { drain: { since: 1 } }],
    ['stages', { stages: { a: { ...waiting, trial: { since: 1 } } } }],
    ['stages', { stages: { a: { ...waiting, trial: { since: 1, units: { u: { cold: 'c' } } } } } }],
  ])('names %s when it is not as written', (name, patch) => {
    const because = `${name} has an invalid format`;
    expect(decodeState(changed(patch))).toEqual({ kind: 'broken', because });
  });
});

describe('the holder', () => {
  it('saves what differs and nothing else', async () => {
    const store = new FakeStateStore();
    const holder = stateHolder(store, emptyState);
    await holder.update((state) => ({ ...state }));
    expect(store.saves).toBe(0);
    await holder.update((state) => ({ ...state, notes: { a: { n: 1 } } }));
    expect([store.saves, store.saved.notes]).toEqual([1, { a: { n: 1 } }]);
  });

  it('lets changes that come during one save share the next, never two saves at once', async () => {
    const store = new FakeStateStore();
    let running = 0;
    const { save } = store;
    store.save = async (state) => {
      running += 1;
      expect(running).toBe(1);
      await new Promise((resolve) => setTimeout(resolve, 5));
      await save.call(store, state);
      running -= 1;
    };
    const holder = stateHolder(store, emptyState);
    const note = (n: number) =>
      holder.update((state) => ({ ...state, notes: { ...state.notes, [`n${n}`]: { n } } }));
    await Promise.all([1, 2, 3, 4].map(note));
    expect([store.saves, Object.keys(store.saved.notes)]).toEqual([2, ['n1', 'n2', 'n3', 'n4']]);
  });

  it('rejects an update that could not be saved, and saves it with the next one', async () => {
    const store = new FakeStateStore();
    store.full = true;
    const holder = stateHolder(store, emptyState);
    await expect(holder.update((state) => ({ ...state, notes: { a: {} } }))).rejects.toThrow(
      'the disk is full',
    );
    store.full = false;
    await holder.update((state) => ({ ...state, notes: { ...state.notes, b: {} } }));
    expect(Object.keys(store.saved.notes)).toEqual(['a', 'b']);
  });
});
