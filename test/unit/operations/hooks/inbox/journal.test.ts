/** The inbox is written by another user: nothing in it may harm, and nothing in it may be lost. */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type JournaledEvent,
  makeEvent,
  maxValue,
  parseEvent,
} from '../../../../../src/operations/hooks/events/event.ts';
import {
  collectInbox,
  maxPerRound,
  readJournal,
  rotateJournal,
} from '../../../../../src/operations/hooks/inbox/journal.ts';

let top = '';
const inbox = (): string => join(top, 'inbox');
const journal = (): string => join(top, 'journal');
const name = '10-7-aa.json';

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'hostkeel-journal-'));
  mkdirSync(inbox());
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const event = (at: number, phase = 'detection') => makeEvent(phase, { ORC_FAILED_HOST: 'a' }, at, 7);
const put = (file: string, content = JSON.stringify(event(10))): void =>
  writeFileSync(join(inbox(), file), content);
const collect = (at = Date.now()): Promise<readonly JournaledEvent[]> => collectInbox(inbox(), journal(), at);
const idsOf = (events: readonly JournaledEvent[]): readonly string[] => events.map((e) => e.id);

describe('the journal', () => {
  it('is empty when there is no inbox and no journal yet', async () => {
    rmSync(inbox(), { recursive: true });
    expect(await collect()).toEqual([]);
    expect(await readJournal(journal())).toEqual([]);
    expect(existsSync(journal())).toBe(false);
  });

  it('takes events from the inbox, oldest first, and keeps them for root alone', async () => {
    put('20-7-bb.json', JSON.stringify(event(20)));
    put('100-7-aa.json', JSON.stringify(event(100)));
    put(name);
    const collected = await collect();
    expect(idsOf(collected)).toEqual([name, '20-7-bb.json', '100-7-aa.json']);
    expect(readdirSync(inbox())).toEqual([]);
    expect(await readJournal(journal())).toEqual(collected);
  });

  it('journals once, as it was first, what comes twice', async () => {
    put(name);
    expect(await collect()).toHaveLength(1);
    put(name, JSON.stringify(event(10, 'pre')));
    expect(await collect()).toEqual([]);
    expect(readdirSync(inbox())).toEqual([]);
    expect(await readJournal(journal())).toMatchObject([{ id: name, phase: 'detection' }]);
  });

  it('is not written when the event cannot be: it stays, and keeps no other back', async () => {
    put(name);
    put('20-7-bb.json');
    mkdirSync(journal());
    mkdirSync(join(journal(), `.${name}.tmp`));
    expect(idsOf(await collect())).toEqual(['20-7-bb.json']);
    expect(readdirSync(inbox())).toEqual([name]);
    await expect(collect()).rejects.toThrow('EISDIR');
    rmSync(join(journal(), `.${name}.tmp`), { recursive: true });
    expect(idsOf(await collect())).toEqual([name]);
  });

  it('takes only so many at once that nothing else has to wait', async () => {
    for (let i = 0; i < maxPerRound + 2; i += 1) put(`${1_000 + i}-7-aa.json`);
    expect(await collect()).toHaveLength(maxPerRound);
    expect(idsOf(await collect())).toEqual([
      `${1_000 + maxPerRound}-7-aa.json`,
      `${1_001 + maxPerRound}-7-aa.json`,
    ]);
  });

  it('leaves alone what has no name of an event', async () => {
    const others = [
      '.reserve-00',
      'x',
      '10-7-aa.json.bak',
      '1234567890123456-7-aa.json',
      '..10-7-aa.json.tmp',
    ];
    for (const other of others) put(other);
    expect(await collect()).toEqual([]);
    expect(readdirSync(inbox()).toSorted()).toEqual(others.toSorted());
  });
});

describe('what a killed hook left', () => {
  const leave = (seconds: number, content: string): void => {
    put(`.${name}.tmp`, content);
    utimesSync(join(inbox(), `.${name}.tmp`), 1_000 - seconds, 1_000 - seconds);
  };

  it('is left alone as long as the hook may still write it', async () => {
    leave(59, '{"v":1');
    expect(await collect(1_000_000)).toEqual([]);
    expect(readdirSync(inbox())).toEqual([`.${name}.tmp`]);
  });

  it.each([
    ['whole', JSON.stringify(event(10)), 'detection'],
    ['half', '{"v":1', 'unknown'],
  ])('is an event after a minute: %s', async (_what, content, phase) => {
    leave(61, content);
    expect(await collect(1_000_000)).toMatchObject([{ id: name, phase }]);
    expect(readdirSync(inbox())).toEqual([]);
  });
});

describe('a file that somebody laid into the inbox', () => {
  const secret = (): string => join(top, 'secret');
  beforeEach(() => writeFileSync(secret(), '{"phase":"pre","values":{"A":"secret"},"invalid":[]}'));

  it.each<readonly [string, () => void]>([
    ['ELOOP', () => symlinkSync(secret(), join(inbox(), name))],
    ['it has other names', () => linkSync(secret(), join(inbox(), name))],
    ['it is not a regular file', () => execFileSync('mkfifo', [join(inbox(), name)])],
    ['it has 5000000 bytes, more than 458752', () => put(name, ' '.repeat(5_000_000))],
    [
      'it belongs to the user 65534',
      () => {
        put(name);
        chownSync(join(inbox(), name), 65_534, 65_534);
      },
    ],
  ])('is an event that says: %s', async (why, lay) => {
    lay();
    const [found] = await collect();
    expect(found).toMatchObject({ id: name, phase: 'unknown', values: {} });
    expect(found?.invalid.join()).toContain(`the file could not be read: ${why}`);
    expect(readdirSync(inbox())).toEqual([]);
    expect(readFileSync(secret(), 'utf8')).toContain('secret');
  });

  it('may be a directory, which is renamed with its contents', async () => {
    mkdirSync(join(inbox(), name));
    put(`${name}/kept`);
    expect((await collect())[0]?.invalid.join()).toContain('it is not a regular file');
    expect(readdirSync(inbox())).toEqual([`.refused-${name}`]);
    expect(readdirSync(join(inbox(), `.refused-${name}`))).toEqual(['kept']);
    expect(await collect()).toEqual([]);
  });

  it("is taken when it is the inbox's owner's", async () => {
    chmodSync(inbox(), 0o700);
    chownSync(inbox(), 65_534, 0);
    put(name);
    chownSync(join(inbox(), name), 65_534, 65_534);
    expect(await collect()).toMatchObject([{ id: name, phase: 'detection', invalid: expect.any(Array) }]);
  });
});

describe('a content that is no event', () => {
  it('is one that says so', () => {
    const id = name;
    const none = { v: 1, id, phase: 'unknown', at: 10, pid: 7, values: {} };
    expect(parseEvent(id, 'not json')).toEqual({ ...none, invalid: ['the file is not JSON'] });
    expect(parseEvent(id, '')).toEqual({ ...none, invalid: ['the file is not JSON'] });
    expect(parseEvent(id, 'null')).toEqual({ ...none, invalid: ['the file is not an object'] });
    expect(parseEvent(id, '[]')).toEqual({ ...none, invalid: ['the file is not an object'] });
    const untold = ['values is not a map of texts'];
    expect(parseEvent(id, '{"phase":"pre","values":{"A":1}}')).toEqual({
      ...none,
      phase: 'pre',
      invalid: untold,
    });
  });

  it('keeps to the same bounds as an environment', () => {
    const values = { A: 'x'.repeat(maxValue + 1), 'a b': 'x', COMMAND: '\u001b[2J' };
    const invalid = [
      `${'y'.repeat(1_000)}`,
      '\u001b]0;x\u0007',
      7,
      ...Array.from({ length: 500 }, () => 'z'),
    ];
    const found = parseEvent(name, JSON.stringify({ phase: 'pre', values, invalid, veto: '\u009bx' }));
    expect(Object.keys(found.values)).toEqual(['A', 'COMMAND']);
    expect(found.values['A']).toHaveLength(maxValue);
    expect(found.invalid).toEqual([
      'y'.repeat(300),
      '?]0;x?',
      '7',
      'z',
      `A was cut from ${maxValue + 1} characters`,
      'COMMAND holds control characters or bytes that are not UTF-8',
      '1 more ORC_ values were left out',
    ]);
    expect(found.veto).toBe('?x');
  });

  it('cannot make itself older, or of another process, than its name says', () => {
    expect(parseEvent(name, '{"at":99,"pid":99,"id":"x","values":{}}')).toMatchObject({
      at: 10,
      pid: 7,
      id: name,
    });
  });
});

describe('the rotation', () => {
  const day = 86_400_000;
  const ago = (days: number): number => 1_700_000_000_000 - days * day;

  it('removes what is too old and leaves the rest, with what is no event', async () => {
    for (const days of [91, 92, 1]) put(`${ago(days)}-7-aa.json`);
    await collect();
    writeFileSync(join(journal(), 'README'), '');
    await rotateJournal(journal(), ago(0), { count: 10, ageMs: 90 * day, fewest: 0 });
    expect(readdirSync(journal()).toSorted()).toEqual([`${ago(1)}-7-aa.json`, 'README']);
  });

  it('removes what is too many', async () => {
    for (const days of [3, 2, 1]) put(`${ago(days)}-7-aa.json`);
    await collect();
    await rotateJournal(journal(), ago(0), { count: 2, ageMs: 90 * day, fewest: 0 });
    expect(readdirSync(journal())).toEqual([`${ago(1)}-7-aa.json`]);
  });

  it('reads nothing when there is nothing to remove, nor needs a journal', async () => {
    await rotateJournal(journal(), ago(0), { count: 2, ageMs: day, fewest: 0 });
    put(`${ago(0.5)}-7-aa.json`);
    await collect();
    rmSync(join(journal(), `${ago(0.5)}-7-aa.json`));
    mkdirSync(join(journal(), `${ago(0.5)}-7-aa.json`));
    await rotateJournal(journal(), ago(0), { count: 2, ageMs: day, fewest: 0 });
  });
});
