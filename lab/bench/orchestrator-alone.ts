/** Orchestrator without us: three real servers, three Orchestrators that promote by themselves, hooks that do nothing. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureMariadb } from '../apt.ts';
import { Lab } from '../orchestrator/lab/lab.ts';
import { sleep, until } from '../orchestrator/lab/wait.ts';

/** s since the master's mysqld was killed. */
export interface AloneRun {
  /** Last Post hook began. */
  readonly lastPost: number;
  /** A replica was open. */
  readonly open: number;
}

const lists = ['PostMasterFailoverProcesses', 'PostFailoverProcesses'] as const;

/** The stand-in keeps to the real program's order, not to its pace: only the program that ORCHESTRATOR_BIN names is timed. */
export const hasOrchestrator = (): boolean => (process.env['ORCHESTRATOR_BIN'] ?? '') !== '';

export const orchestratorName = (): string =>
  hasOrchestrator() ? 'the real Orchestrator' : 'the stand-in for Orchestrator';

const isOpen = async (lab: Lab, number: number): Promise<boolean> =>
  (await lab.database(number).replication())['read_only'] === false;

export const orchestratorAlone = async (): Promise<AloneRun> => {
  await ensureMariadb();
  await using lab = await Lab.open();
  const hooks = Object.fromEntries(lists.map((list) => [list, [`${join(lab.dir, 'hook')} ${list}`]]));
  for (const list of lists) await lab.behave(list, { sleep: 0 });
  await Promise.all([lab.startNodes(3, hooks), lab.startDatabases(3)]);
  await lab.discover(await lab.leader());
  await sleep(1_500);
  const lost = Date.now();
  await lab.database(1).kill();
  const open = await until('a replica is writable', 60, async () =>
    (await isOpen(lab, 2)) || (await isOpen(lab, 3)) ? Date.now() : undefined,
  );
  await lab.waitForHook('PostFailoverProcesses');
  // Their names begin with the time at which they ran, ns.
  const began = (await readdir(join(lab.dir, 'events'))).map((name) => Number.parseInt(name, 10) / 1e6);
  return { lastPost: (Math.max(...began) - lost) / 1000, open: (open - lost) / 1000 };
};
