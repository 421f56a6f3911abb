/** How fast a storm of hook events gets from the inbox to the journal, where each of them is durable. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { keepReserve } from '../../../src/operations/hooks/inbox/intake.ts';
import { cacheRoot, type Host, step } from '../../bed/index.ts';
import { agent } from '../../cluster/look.ts';
import { fillJournal, layStorm, moveBare, stormSize, takeAll } from '../journal-moves.ts';
import { pairwise } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import { spreadCells, spreadHead } from '../spread.ts';
import { tableOf } from '../table.ts';

interface Mover {
  readonly name: string;
  readonly full?: boolean;
  move(inbox: string, journal: string): Promise<void>;
}

const movers: readonly Mover[] = [
  { name: 'copy, fsync, rename, fsync of the directory, remove; nothing else', move: moveBare },
  { name: 'the journal, empty before', move: takeAll },
  { name: 'the journal, full before: the oldest go', full: true, move: takeAll },
];

/** s. Inbox and journal are new each time, on the disk that the checkout is on. */
const timed = async ({ move, full }: Mover, storm: string, scratch: string): Promise<number> => {
  const inbox = join(scratch, 'inbox');
  const journal = join(scratch, 'journal');
  cpSync(storm, inbox, { recursive: true });
  if (full === true) fillJournal(journal, Date.now());
  const started = performance.now();
  await move(inbox, journal);
  const seconds = (performance.now() - started) / 1000;
  for (const path of [inbox, journal]) rmSync(path, { recursive: true });
  return seconds;
};

/** Storms are long, and so each is many measurements in one. */
const stormsFor = ({ rounds }: Options): number => Math.ceil(rounds / 5);

const rateCells = (seconds: readonly number[]): readonly string[] =>
  spreadCells(
    seconds.map((s) => stormSize / s),
    0,
  );

const inProcess = async (options: Options): Promise<readonly Result[]> => {
  const scratch = mkdtempSync(join(cacheRoot(), 'bench-journal-'));
  try {
    const storm = join(scratch, 'storm');
    layStorm(storm, Date.now());
    // Made at a daemon's first turn, long before any storm.
    await keepReserve(storm);
    const times: number[][] = movers.map(() => []);
    for (let i = -1; i < stormsFor(options); i += 1) {
      for (const [n, mover] of movers.entries()) {
        const seconds = await timed(mover, storm, scratch);
        if (i >= 0) times[n]?.push(seconds);
      }
    }
    const base = times[0] ?? [];
    const rows = movers.map(({ name }, n) => {
      const own = times[n] ?? [];
      return [name, ...rateCells(own), pairwise(own, base).toFixed(2)];
    });
    const text = tableOf(['events a second', ...spreadHead, "of the first's time"], rows);
    return [{ text: `### In process\n\n${text}`, budgets: [] }];
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
};

const inbox = '/var/lib/hostkeel/inbox';
const journal = '/var/lib/hostkeel/journal';
const storms = 3;

const untilThere = async (there: () => number): Promise<void> => {
  const end = performance.now() + 120_000;
  while (there() < stormSize) {
    if (performance.now() > end)
      throw new Error(`not within 120 s: ${stormSize} events are in the journal; ${there()} are`);
    await sleep(20);
  }
};

/** s from the first event in the inbox to the last one in the journal, cycles between the turns included. */
const throughDaemon = async (host: Host): Promise<number> => {
  const kept = join(host.root, journal);
  const storm = join(host.root, 'root/storm');
  for (const path of [kept, storm]) rmSync(path, { recursive: true, force: true });
  layStorm(storm, Date.now());
  const there = (): number =>
    existsSync(kept) ? readdirSync(kept).filter((name) => !name.startsWith('.')).length : 0;
  const started = performance.now();
  await host.run(['find', '/root/storm', '-name', '*.json', '-exec', 'mv', '-t', inbox, '{}', '+']);
  await untilThere(there);
  return (performance.now() - started) / 1000;
};

const onHost = async (host: Host): Promise<readonly Result[]> => {
  // An inbox is watched from the cycle on that finds it.
  mkdirSync(join(host.root, inbox), { recursive: true });
  await agent(host, 'once');
  const times: number[] = [];
  for (let i = 0; i < storms; i += 1) {
    times.push(await step(`storm ${i + 1} of ${storms}`, () => throughDaemon(host)));
    // The cycle after it has nothing to take.
    await sleep(5_000);
  }
  const table = tableOf(['events a second', ...spreadHead], [['`agent run`', ...rateCells(times)]]);
  return [{ text: `### Through a daemon that runs its cycles between them\n\n${table}`, budgets: [] }];
};

export const journaling: Part = {
  name: 'journal',
  title: 'Journal',
  about: `Storms of ${stormSize} hook events, moved from the inbox to the journal one by one: parsed, checked, durable before they leave the inbox.`,
  here: inProcess,
  alone: onHost,
};
