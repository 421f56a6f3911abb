/** The processes of a run: tools, vitest, and the set-up beside them. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { canHide, hiding } from '../../../lab/hidden.ts';
import { type Count, countReport, type Report } from './report.ts';
import type { Need } from './suites.ts';

const folder = mkdtempSync(join(tmpdir(), 'hostkeel-test-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));

const whiteouts = join(folder, 'hidden');
mkdirSync(whiteouts);
export const hides: boolean = canHide(whiteouts);

/** Not spawnSync: other processes go on meanwhile. `label` begins each line of one that runs beside others. */
const succeeds = async ([command = '', ...args]: readonly string[], label?: string): Promise<boolean> => {
  const child =
    label === undefined
      ? spawn(command, args, { stdio: 'inherit' })
      : spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, NO_COLOR: '1' } });
  for (const input of [child.stdout, child.stderr])
    if (input !== null)
      createInterface({ input }).on('line', (line) => line === '' || console.log(`[${label}] ${line}`));
  return once(child, 'close').then(
    ([code]) => code === 0,
    () => false,
  );
};

export const runTools = async (argvs: readonly (readonly string[])[]): Promise<Count> => {
  const failures: string[] = [];
  for (const argv of argvs) if (!(await succeeds(argv))) failures.push(argv.slice(0, 3).join(' '));
  return { passed: argvs.length - failures.length, failed: failures.length, failures };
};

let reports = 0;

/** `label`: that of a scenario, which reports each test, and may skip none. */
export const runVitest = async (
  project: string,
  files: readonly string[],
  label?: string,
): Promise<Count> => {
  reports += 1;
  const report = join(folder, `report-${reports}.json`);
  const reporters = [label === undefined ? 'default' : 'verbose', 'json'].map((name) => `--reporter=${name}`);
  const argv = [
    'vitest',
    'run',
    `--project=${project}`,
    ...reporters,
    `--outputFile.json=${report}`,
    ...files,
  ];
  await succeeds(hides ? hiding(whiteouts, argv) : argv, label);
  try {
    const isStrict = label !== undefined || process.env['CI'] === 'true';
    return countReport(JSON.parse(readFileSync(report, 'utf8')) as Report, isStrict);
  } catch (error) {
    return { passed: 0, failed: 1, failures: [`${label ?? project}: no report: ${String(error)}`] };
  }
};

/**
 * Fetches or builds one thing with the processor time that the suites leave. One that fails here is tried again by the test
 * that needs it, which then says why.
 */
export const prepare = (need: Need): Promise<unknown> => {
  const node = [process.execPath, '--disable-warning=ExperimentalWarning'];
  return succeeds(
    ['nice', '-n', '5', ...node, join(import.meta.dirname, 'prepare.ts'), need],
    `set-up ${need}`,
  );
};
