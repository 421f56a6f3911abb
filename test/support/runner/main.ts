/** `npm test` and `npm run check`: runs what the arguments ask for (choice.ts), and ends with the times and one sum. */
import { offerForks } from '../../../lab/aws/forks.ts';
import { alone, sweepLeftovers } from '../../../lab/bed/sweep.ts';
import {
  catalogPath,
  fileOf,
  isLong,
  queueSeconds,
  readCatalog,
  type Scenario,
  setUp,
  withRun,
  writeCatalog,
} from './catalog.ts';
import { changedSince, changedSuites, headCommit } from './changed.ts';
import { type Choice, choiceOf, usage } from './choice.ts';
import { hides, prepare, runTools, runVitest } from './processes.ts';
import { runQueue } from './queue.ts';
import { type Count, inShort } from './report.ts';
import { lastRelease, sinceRelease } from './since-release.ts';
import { budgetMinutes, defaultScenarios, type Need, suites } from './suites.ts';

interface Ended extends Count {
  readonly name: string;
  readonly seconds: number;
}

const timed = async (name: string, work: () => Promise<Count>): Promise<Ended> => {
  const began = Date.now();
  return { ...(await work()), name, seconds: Math.ceil((Date.now() - began) / 1_000) };
};

/** Undefined if more than the catalog differs from it. */
const cleanCommit = (): string | undefined =>
  changedSince('HEAD').every((file) => file === catalogPath) ? headCommit() : undefined;

const runScenario = async ({ name, about }: Scenario, records: boolean): Promise<Ended> => {
  console.log(`── ${name}: ${about}`);
  const before = records ? cleanCommit() : undefined;
  const label = name.slice(name.indexOf('/') + 1);
  const ended = await timed(name, () => runVitest(name.split('/')[0] ?? '', [fileOf(name)], label));
  const hasPassed = ended.failed === 0;
  console.log(`── ${name} has ${hasPassed ? 'passed' : 'FAILED'} after ${ended.seconds} s`);
  if (!records) return ended;
  const commit = cleanCommit() === before ? before : undefined;
  if (commit === undefined) console.log('   the catalog names no commit for it: the checkout has changes');
  writeCatalog(withRun(readCatalog(), { name, hasPassed, seconds: ended.seconds, commit, at: new Date() }));
  return ended;
};

/** Any scenario may start an emulator of AWS. Long ones build their images themselves. */
const needsOf = ({ name }: Scenario): readonly Need[] => defaultScenarios.get(name) ?? ['aws'];

const runAll = async (choice: Choice): Promise<{ ended: readonly Ended[]; left: readonly Scenario[] }> => {
  const { scenarios, records, minutes } = choice;
  const needs = new Set([...choice.suites.flatMap((suite) => suite.needs), ...scenarios.flatMap(needsOf)]);
  const prepared = new Map([...needs].map((need) => [need, prepare(need)]));
  const aws = prepared.get('aws');
  if (aws !== undefined) prepared.set('aws', aws.then(offerForks).catch(console.error));
  const ended: Ended[] = [];
  for (const { name, about, needs: own, tools, files = [] } of choice.suites) {
    console.log(`\n── ${name}: ${about}`);
    const ready = Promise.all(own.map((need) => prepared.get(need)));
    ended.push(await timed(name, () => ready.then(() => (tools ? runTools(tools) : runVitest(name, files)))));
  }
  if (scenarios.length === 0) return { ended, left: [] };
  console.log(`\n${scenarios.length} to run, in about ${Math.ceil(queueSeconds(scenarios) / 60)} min`);
  const nothing = { passed: 0, failed: 0, failures: [] };
  ended.push(await timed(setUp, () => Promise.all(prepared.values()).then(() => nothing)));
  if (records && choice.suites === suites && ended.every(({ failed }) => failed === 0)) {
    const before = Object.fromEntries(ended.map(({ name, seconds }) => [name, seconds]));
    writeCatalog({ ...readCatalog(), before });
  }
  const run = async (scenario: Scenario) => void ended.push(await runScenario(scenario, records));
  const left = await runQueue(scenarios, run, minutes);
  // A scenario that timed out has left its hosts running.
  if (process.getuid?.() === 0) await alone(sweepLeftovers);
  return { ended, left };
};

const lineOf = ({ name, passed, failed, seconds }: Ended): string =>
  `${String(passed).padStart(5)} passed ${String(failed).padStart(3)} failed ${String(seconds).padStart(5)} s  ${name}`;

const main = async (choice: Choice): Promise<void> => {
  const began = Date.now();
  const { ended, left } = await runAll(choice);
  const failures = ended.flatMap((one) => one.failures);
  const passed = ended.reduce((sum, one) => sum + one.passed, 0);
  const failed = ended.reduce((sum, one) => sum + one.failed, 0);
  const long = readCatalog().scenarios.filter(isLong).length;
  const lines = [
    ...ended.map(lineOf),
    ...left.map(({ name }) => `not begun within ${choice.minutes} min: ${name}`),
    ...(hides
      ? []
      : ["without root, tests saw this machine's programs also where they did not ask for them"]),
    `${((Date.now() - began) / 60_000).toFixed(1)} min in all`,
    ...(choice.suites === suites
      ? [`its budget is ${budgetMinutes} min; not run: ${long} long scenarios (npm test -- due --minutes 30)`]
      : []),
  ];
  if (failures.length > 0) console.log(`\n${failures.join('\n')}\n\n${failures.map(inShort).join('\n')}`);
  console.log(`\n${lines.join('\n')}\n\n${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
};

const stateOf = (scenario: Scenario): string => {
  const { passed, failed } = scenario;
  if (failed !== undefined) return `FAILED on ${failed}`;
  if (!isLong(scenario)) return 'in the default run';
  return passed === undefined
    ? 'has not passed yet'
    : `passed on ${passed.commit}, ${passed.at.slice(0, 10)}`;
};

/** Also brings the stored catalog up to date with the files. */
const list = (): void => {
  const catalog = readCatalog();
  writeCatalog(catalog);
  for (const scenario of catalog.scenarios) {
    const { name, seconds, about } = scenario;
    console.log(
      `${name} (${seconds === undefined ? '' : `${seconds} s, `}${stateOf(scenario)})\n    ${about}`,
    );
  }
  console.log(`\n${sinceRelease(catalog.scenarios, lastRelease())}`);
};

const args = process.argv.slice(2);
if (args.join() === 'list') list();
else if (['help', '--help', '-h'].includes(args.join())) console.log(usage);
else if (args[0] === 'changed') await main({ suites: changedSuites(args[1]), scenarios: [], records: false });
else {
  const choice = choiceOf(args, readCatalog().scenarios);
  if (typeof choice === 'string') {
    console.error(choice);
    process.exitCode = 64;
  } else await main(choice);
}
