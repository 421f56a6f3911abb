/** Real child processes keep the contract of systemd. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { systemClock } from '../../../src/host/clock/system.ts';
import { childUnits } from '../../../src/host/units/children.ts';
import { unitNameOf } from '../../../src/model/program.ts';
import { shell, store } from '../../support/children/programs.ts';
import { programs, runsPrograms } from './programs.ts';
import { unitNames, unitsContract } from './suite.ts';

const { well, fails, hangs, dies } = unitNames;
const sleeping = shell('', { argv: ['/bin/sleep', '1000'] });
const home = mkdtempSync(join(tmpdir(), 'hostkeel-children-'));
const units = childUnits({ home, clock: systemClock(), output: () => undefined, changed: () => undefined });

afterAll(async () => {
  await units.killAll();
  rmSync(home, { recursive: true });
});

unitsContract('children of this process', async () => {
  // CONT does no harm to a program that has had no time to set its trap.
  store(home, well, { ...sleeping, reloadSignal: 'SIGCONT' as 'SIGHUP' });
  store(home, fails, { ...sleeping, before: [['sh', '-c', 'echo it did not work; exit 3']] });
  store(home, hangs, { ...sleeping, before: [sleeping.argv] });
  store(home, dies, {
    ...sleeping,
    reloadSignal: 'SIGHUP',
    restart: { policy: 'always', backoffMs: 100, maxBackoffMs: 100 },
  });
  for (const [service, program] of Object.entries(programs))
    store(home, unitNameOf(service), { ...program, directory: home });
  return units;
}, [runsPrograms]);
