/**
 * A thousand hooks, doubled, out of order, with garbage among them, while the journaling process is killed again and
 * again: in the end the journal holds what a quiet sequence of the same hooks leaves. Fifty of the hooks are processes
 * of the built bundle; the rest call its module, so that the storm is dense.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { compileCache } from '../../lab/bed/paths.ts';
import { folderInMemory } from '../../lab/in-memory.ts';
import { makeEvent } from '../../src/operations/hooks/events/event.ts';
import { journalLimits } from '../../src/operations/hooks/events/retention.ts';
import { answerHook } from '../../src/operations/hooks/inbox/answer.ts';
import { takeEvents } from '../../src/operations/hooks/inbox/intake.ts';
import { readJournal } from '../../src/operations/hooks/inbox/journal.ts';
import { type Hook, installedHook } from '../support/hook/hook.ts';
import { type Garbage, garbage, randomFrom, type StormHook, stormHooks } from '../support/hook/storm.ts';

const seed = Number(process.env['HOSTKEEL_STORM_SEED'] ?? Date.now() % 1_000_000);
const random = randomFrom(seed);
const calls = 1_000;
const processes = 50;
const day = 86_400_000;

const top = folderInMemory('hostkeel-storm-');
let hook: Hook;
beforeAll(async () => {
  hook = await installedHook();
}, 300_000);
afterAll(() => {
  hook.remove();
  rmSync(top, { recursive: true, force: true });
});

const nameShape = /(\d+)-(\d+)-([0-9a-f]+)\.json/;

interface Called extends StormHook {
  /** Of its file. */
  readonly name: string;
}

/** The same event whenever it is called with the same name. */
const callInside = ({ argv, env, name }: Called, inbox: string): void => {
  const [, at, pid, hex = ''] = nameShape.exec(name) ?? [];
  const own = { at: Number(at), pid: Number(pid), random: hex, inbox, veto: join(hook.directory, 'none') };
  expect(answerHook({ argv, env, ...own })).toMatchObject({ code: 0, kept: 'stored' });
};

const callProcess = async (planned: StormHook, inbox: string): Promise<Called> => {
  const { code, stdout } = await hook.run([...planned.argv, '--inbox', inbox], {
    ...planned.env,
    HOSTKEEL_HOOK_TIMEOUT: '30',
  });
  expect(code).toBe(0);
  return { ...planned, name: nameShape.exec(stdout)?.[0] ?? stdout };
};

const eventsIn = (inbox: string): readonly string[] =>
  readdirSync(inbox).filter((name) => nameShape.test(name) && /^\.?\d.*\.(json|tmp)$/.test(name));

/** Starts it again whenever it is dead, and kills it at some moment of its work, until it is told to let it live. */
class Journaling {
  kills = 0;
  killsAtWork = 0;
  readonly #argv: readonly string[];
  readonly #inbox: string;
  #child: ChildProcess | undefined;

  constructor(inbox: string, journal: string) {
    this.#inbox = inbox;
    this.#argv = [join(import.meta.dirname, '../support/hook/journaling.ts'), inbox, journal];
  }

  async start(): Promise<ChildProcess> {
    const child = spawn(process.execPath, this.#argv, {
      env: { ...process.env, ...compileCache() },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#child = child;
    return child;
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null)
      throw new Error('the journaling process ended by itself');
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  }

  /** Before its first turn is over, or soon after. */
  async harass(until: () => boolean): Promise<void> {
    while (!until()) {
      const child = await this.start();
      const up = child.stdout === null ? undefined : once(child.stdout, 'data');
      await (random() < 0.5 ? up : sleep(60 + random() * 120));
      await sleep(random() * 80);
      this.kills += 1;
      if (eventsIn(this.#inbox).length > 0) this.killsAtWork += 1;
      await this.kill();
    }
  }
}

/** Finished long ago, as many as the journal holds: the storm has to push them out. */
const seedJournal = (journal: string, now: number): void => {
  mkdirSync(journal);
  for (let i = 0; i < journalLimits.count; i += 1) {
    const at = now - 10 * day + i;
    writeFileSync(
      join(journal, `${at}-1-${i.toString(16)}.json`),
      JSON.stringify(makeEvent('detection', {}, at, 1)),
    );
  }
};

const storm = async (
  hooks: readonly StormHook[],
  lying: readonly Garbage[],
  inbox: string,
  base: number,
  isEnough: () => boolean,
) => {
  const called: Called[] = [];
  const twice: (() => void)[] = [];
  for (const [i, planned] of hooks.entries()) {
    // Names neither in the order of the calls nor in that of their phases.
    const name = `${base + Math.floor(random() * 5_000)}-${i + 1}-${i.toString(16)}.json`;
    const one = i % (calls / processes) === 0 ? await callProcess(planned, inbox) : { ...planned, name };
    if (one.name === name) callInside(one, inbox);
    called.push(one);
    if (random() < 0.1) twice.push(() => callInside(one, inbox));
    if (random() < 0.05)
      twice.splice(0).forEach((again) => {
        again();
      });
    lying[i / 10]?.lay(inbox);
    await sleep(random() * 4);
  }
  twice.forEach((again) => {
    again();
  });
  // Where programs start slowly, fewer were killed by now: some of it comes once more until it is enough.
  while (!isEnough()) {
    const one = called[Math.floor(random() * called.length)];
    if (one !== undefined) callInside(one, inbox);
    await sleep(2);
  }
  return called;
};

/** The same, one after the other, with nobody killed. */
const quiet = async (
  called: readonly Called[],
  lying: readonly Garbage[],
  inbox: string,
  journal: string,
) => {
  mkdirSync(inbox);
  for (const one of called) callInside(one, inbox);
  for (const piece of lying) piece.lay(inbox);
  while ((await takeEvents({ inbox, journal }, Date.now())).length > 0);
  return readJournal(journal);
};

it(`a storm of hooks ends like a quiet sequence of them (HOSTKEEL_STORM_SEED=${seed})`, async () => {
  const base = Date.now();
  const inbox = join(top, 'inbox');
  const journal = join(top, 'journal');
  mkdirSync(inbox);
  seedJournal(journal, base);
  const lying = garbage(calls / 10, base);
  const journaling = new Journaling(inbox, journal);
  let over = false;
  const harassed = journaling.harass(() => over);
  const isEnough = () => journaling.kills >= 15 && journaling.killsAtWork >= 5;
  const called = await storm(stormHooks(calls, random), lying, inbox, base, isEnough).finally(() => {
    over = true;
  });
  await harassed;
  await journaling.start();
  await expect.poll(() => eventsIn(inbox), { timeout: 15_000 }).toEqual([]);
  // The oldest go once the newest are safe.
  await expect
    .poll(() => readdirSync(journal).length, { timeout: 15_000 })
    .toBeLessThanOrEqual(journalLimits.count);
  await journaling.kill();

  const left = (await readJournal(journal)).filter((event) => event.at >= base);
  const wanted = await quiet(called, lying, join(top, 'quiet'), join(top, 'journal-2'));
  expect(left.length).toBe(calls + lying.filter((piece) => piece.id !== undefined).length);
  // What could not be opened is named with its path.
  expect(JSON.stringify(left)).toBe(JSON.stringify(wanted).replaceAll(join(top, 'quiet'), inbox));
  expect(readdirSync(journal).filter((name) => name.startsWith('.'))).toEqual([]);
  expect(readdirSync(inbox).filter((name) => !/^\.(reserve|refused)-|\.bak$/.test(name))).toEqual([]);
}, 120_000);
