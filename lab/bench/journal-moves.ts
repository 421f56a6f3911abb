/** Ways to move a storm of hook events from an inbox to a journal. */
import { constants, mkdirSync, writeFileSync } from 'node:fs';
import { open, readdir, readFile, rename, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { makeEvent } from '../../src/operations/hooks/events/event.ts';
import { journalLimits } from '../../src/operations/hooks/events/retention.ts';
import { answerHook } from '../../src/operations/hooks/inbox/answer.ts';
import { takeEvents } from '../../src/operations/hooks/inbox/intake.ts';
import { randomFrom, stormHooks } from '../../test/support/hook/storm.ts';

export const stormSize = 1_000;

/** Stores the events of a thousand hooks, the same in each run but for their names; `at`: ms, for these. */
export const layStorm = (inbox: string, at: number): void => {
  mkdirSync(inbox, { recursive: true });
  for (const [i, { argv, env }] of stormHooks(stormSize, randomFrom(1)).entries()) {
    const own = { at: at + i, pid: i + 1, random: i.toString(16), inbox, veto: join(inbox, 'none') };
    const { kept } = answerHook({ argv, env, ...own });
    if (kept !== 'stored') throw new Error(`event ${i} of the storm was not stored in ${inbox}`);
  }
};

/** As many events as a journal keeps, finished ten days ago: each new one pushes an old one out. */
export const fillJournal = (journal: string, now: number): void => {
  mkdirSync(journal, { recursive: true });
  for (let i = 0; i < journalLimits.count; i += 1) {
    const at = now - 10 * 86_400_000 + i;
    const event = makeEvent('detection', {}, at, 1);
    writeFileSync(join(journal, `${at}-1-${i.toString(16)}.json`), JSON.stringify(event));
  }
};

const isEvent = (name: string): boolean => !name.startsWith('.') && name.endsWith('.json');

/** As the daemon does it, turn after turn. */
export const takeAll = async (inbox: string, journal: string): Promise<void> => {
  while ((await takeEvents({ inbox, journal }, Date.now())).length > 0);
  const left = (await readdir(inbox)).filter(isEvent);
  if (left.length > 0) throw new Error(`${left.length} events stayed in ${inbox}`);
};

const synced = async (path: string, flags: number, content?: Buffer): Promise<void> => {
  const handle = await open(path, flags, 0o600);
  try {
    if (content !== undefined) await handle.writeFile(content);
    await handle.sync();
  } finally {
    await handle.close();
  }
};

/** The least that loses nothing: copied, synchronised, renamed, the directory synchronised, then removed; unread. */
export const moveBare = async (inbox: string, journal: string): Promise<void> => {
  mkdirSync(journal, { recursive: true });
  for (const name of (await readdir(inbox)).filter(isEvent)) {
    const temporary = join(journal, `.${name}.tmp`);
    const content = await readFile(join(inbox, name));
    await synced(temporary, constants.O_WRONLY | constants.O_CREAT, content);
    await rename(temporary, join(journal, name));
    await synced(journal, constants.O_RDONLY | constants.O_DIRECTORY);
    await unlink(join(inbox, name));
  }
};
