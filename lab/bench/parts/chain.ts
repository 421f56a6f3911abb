/** `agent up` with ever longer chains of services, each of which depends on the one before. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureBuild } from '../../build.ts';
import { median } from '../measure.ts';
import type { Options, Part, Result } from '../part.ts';
import { tableOf } from '../table.ts';

const lengths = [1, 50, 100, 200, 400];
const maxRounds = 5;

/** The last program is essential and ends at once, so the run starts all and then stops all. */
const chainOf = (length: number): string => {
  const services = Array.from({ length }, (_, at) => {
    const options = at === length - 1 ? { command: 'true', essential: true } : { command: 'sleep 600' };
    return [`s${at}`, { profile: 'service', depends_on: at === 0 ? [] : [`s${at - 1}`], options }];
  });
  return JSON.stringify({ services: Object.fromEntries(services) });
};

const processorMs = (folder: string, length: number): number => {
  rmSync(join(folder, '.hostkeel'), { recursive: true, force: true });
  writeFileSync(join(folder, 'hostkeel.yaml'), chainOf(length));
  const script = 'TIMEFORMAT="%U %S"; { time ./agent up --log-level silent; } 2>&1';
  const said = execFileSync('bash', ['-c', script], { cwd: folder, encoding: 'utf8', timeout: 300_000 });
  return said.split(' ').reduce((sum, seconds) => sum + 1_000 * Number(seconds), 0);
};

const measure = async ({ rounds }: Options): Promise<readonly Result[]> => {
  const folder = mkdtempSync(join(tmpdir(), 'hostkeel-chain-'));
  try {
    cpSync(await ensureBuild(), folder, { recursive: true });
    cpSync(process.execPath, join(folder, 'node'), { dereference: true });
    const runs = Array.from({ length: Math.min(rounds, maxRounds) }, () =>
      lengths.map((n) => processorMs(folder, n)),
    );
    const total = (length: number): number =>
      median(runs.map((run) => run[lengths.indexOf(length)] ?? Number.NaN));
    const each = (length: number): number => (total(length) - total(1)) / (length - 1);
    const rows = lengths.map((n) => [String(n), total(n).toFixed(0), n === 1 ? '' : each(n).toFixed(1)]);
    const what = 'a service in a chain of 200 against one in a chain of 50';
    return [
      {
        text: tableOf(['services', 'CPU, ms', 'for each further one, ms'], rows),
        budgets: [{ what, measured: each(200) / each(50), allowed: 1.3, unit: '×' }],
      },
    ];
  } finally {
    rmSync(folder, { recursive: true });
  }
};

export const chain: Part = {
  name: 'chain',
  title: 'A chain of services under `agent up`',
  about:
    'Each service depends on the one before. The time is that of starting all and stopping all, with the programs; medians.',
  here: measure,
};
