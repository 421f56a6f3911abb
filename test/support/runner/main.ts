/** `npm test [-- SUITE…]`: runs the suites one after another, with their times, and one closing sum. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Count, countReport, type Report, slowestFiles } from './report.ts';
import { type Suite, suites } from './suites.ts';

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

const chosen = (names: readonly string[]): readonly Suite[] => {
  const unknown = names.filter((n) => !suites.some((s) => s.name === n));
  if (unknown.length > 0) {
    console.error(`no suite ${unknown.join(', ')}; there are: ${suites.map((s) => s.name).join(', ')}`);
    process.exit(64);
  }
  return suites.filter((s) => (names.length === 0 ? !s.onlyNamed : names.includes(s.name)));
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

const main = (): void => {
  const lines: string[] = [];
  const failures: string[] = [];
  let passed = 0;
  let failed = 0;
  const names = process.argv.slice(2);
  for (const suite of chosen(names)) {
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
    const over = seconds > suite.minutes * 60 ? '  over its budget' : '';
    lines.push(
      `${suite.name.padEnd(12)} ${String(count.passed).padStart(5)} passed ${String(count.failed).padStart(4)} failed ${seconds.toFixed(1).padStart(8)} s, processors ${String(busy).padStart(3)} % busy${over}`,
    );
  }
  const left = names.length > 0 ? [] : suites.filter(({ onlyNamed }) => onlyNamed);
  lines.push(
    ...left.map(({ name, minutes }) => `${name.padEnd(12)} not run, ${minutes} min: npm test -- ${name}`),
  );
  if (failures.length > 0) console.log(`\n${failures.join('\n')}`);
  console.log(`\n${lines.join('\n')}\n\n${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
};

main();
