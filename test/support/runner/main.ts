/** `npm test [-- quick | all | SUITE… [--variations]]`: runs the suites one after another, with their times, and one closing sum. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Choice, choiceOf } from './choice.ts';
import { type Count, countReport, type Report, slowestFiles } from './report.ts';
import type { Need, Suite } from './suites.ts';

const strict = process.env['CI'] === 'true';

const runTool = (argvs: readonly (readonly string[])[]): Count => {
  const failures = argvs.flatMap(([command = '', ...args]) =>
    spawnSync(command, args, { stdio: 'inherit' }).status === 0 ? [] : [[command, ...args].join(' ')],
  );
  return { passed: argvs.length - failures.length, failed: failures.length, failures };
};

const runVitest = (suite: Suite): Count => {
  const folder = mkdtempSync(join(tmpdir(), 'hostkeel-report-'));
  const file = join(folder, 'report.json');
  spawnSync(
    'vitest',
    ['run', '--project', suite.name, '--reporter=default', '--reporter=json', `--outputFile.json=${file}`],
    { stdio: 'inherit' },
  );
  try {
    const report = JSON.parse(readFileSync(file, 'utf8')) as Report;
    console.log(`longest: ${slowestFiles(report, 12).join(', ')}`);
    return countReport(report, strict);
  } catch (error) {
    return { passed: 0, failed: 1, failures: [`no report: ${String(error)}`] };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

/**
 * All at once: they wait for the network and the disk in turn, and no test stands still for them. One that fails here is
 * tried again by the test that needs it, which then says why.
 */
const prepare = async (needs: readonly Need[]): Promise<string> => {
  console.log(`\n── set-up: ${needs.join(', ')}, where the cache lacks them`);
  const started = Date.now();
  const program = join(import.meta.dirname, 'prepare.ts');
  const argv = ['--disable-warning=ExperimentalWarning', program];
  await Promise.all(
    needs.map((need) => {
      // Through a pipe each says whole lines; on a terminal all would rewrite the same one.
      const child = spawn(process.execPath, [...argv, need], { stdio: ['ignore', 'inherit', 'pipe'] });
      child.stderr.pipe(process.stderr, { end: false });
      return once(child, 'close');
    }),
  );
  return `${'set-up'.padEnd(37)} ${((Date.now() - started) / 1000).toFixed(1).padStart(8)} s`;
};

/** Of all processors since they started, ms: where suites leave time over, more files could run side by side. */
const processors = () => {
  const { idle, all } = cpus()
    .map(({ times }) => times)
    .reduce(
      (sum, { user, nice, sys, irq, idle }) => ({
        idle: sum.idle + idle,
        all: sum.all + user + nice + sys + irq + idle,
      }),
      { idle: 0, all: 0 },
    );
  return { busy: all - idle, all };
};

const main = async (choice: Choice): Promise<void> => {
  const lines: string[] = [];
  const failures: string[] = [];
  let passed = 0;
  let failed = 0;
  process.env['HOSTKEEL_VARIATIONS'] = choice.variations ? '1' : '0';
  const needs = [...new Set(choice.suites.flatMap((suite) => suite.needs ?? []))];
  const firstInNeed = choice.suites.find((suite) => suite.needs !== undefined);
  for (const suite of choice.suites) {
    if (suite === firstInNeed) lines.push(await prepare(needs));
    console.log(`\n── ${suite.name}: ${suite.about} (budget ${suite.minutes} min)`);
    const started = Date.now();
    const before = processors();
    const count = suite.tool ? runTool(suite.tool) : runVitest(suite);
    const seconds = (Date.now() - started) / 1000;
    const after = processors();
    const busy = Math.round((100 * (after.busy - before.busy)) / Math.max(1, after.all - before.all));
    passed += count.passed;
    failed += count.failed;
    failures.push(...count.failures.map((failure) => `${suite.name}: ${failure}`));
    const over = !choice.variations && seconds > suite.minutes * 60 ? '  over its budget' : '';
    lines.push(
      `${suite.name.padEnd(12)} ${String(count.passed).padStart(5)} passed ${String(count.failed).padStart(4)} failed ${seconds.toFixed(1).padStart(8)} s, processors ${String(busy).padStart(3)} % busy${over}`,
    );
  }
  lines.push(...choice.left);
  if (failures.length > 0) console.log(`\n${failures.join('\n')}`);
  console.log(`\n${lines.join('\n')}\n\n${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
};

const choice = choiceOf(process.argv.slice(2));
if (typeof choice === 'string') {
  console.error(choice);
  process.exit(64);
}
await main(choice);
