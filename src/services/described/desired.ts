/** The stage of a described service: software, then what it waits for, files, tasks, its unit, and its checks. Pure. */

import type { Facts } from '../../model/facts.ts';
import { unitNameOf } from '../../model/program.ts';
import { lastKnown } from '../../model/reading.ts';
import { withDoubts } from '../../model/secret.ts';
import type { Verdict } from '../../model/verdict.ts';
import type { DesiredStage, Want } from '../../model/want.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { ownStage, runningUnit } from '../common/desired-stage.ts';
import { waitFor } from '../common/wants.ts';
import { readinessChecks } from './checks/index.ts';
import { filesOf, prerequisiteWants } from './desired-files.ts';
import { renameWants } from './desired-rename.ts';
import { replacedUnits, restartOf, runningWants } from './desired-running.ts';
import { runnerFile, taskWants } from './desired-tasks.ts';
import type { Observed } from './observed.ts';
import { type Input, secretKeysOf, unitIn } from './places.ts';

/**
 * Waits for missing keys of the secret. It is a barrier because an operator has to act: it never times out, and no file is
 * rolled back.
 */
const forSecret = (input: Input, facts: Facts): Want | undefined => {
  const bundle = lastKnown(facts.secrets)?.value;
  const keys = secretKeysOf(input).filter((key) => !Object.hasOwn(bundle?.credentials ?? {}, key));
  const offers = (input.offers ?? []).filter(({ environment }) => environment(bundle) === undefined);
  const missing = [
    ...keys.map((key) => `key "${key}"`),
    ...offers.map(({ service }) => `the key of ${service}`),
  ];
  if (missing.length === 0) return undefined;
  const { secrets } = facts;
  if (bundle === undefined && secrets.kind === 'unknown' && secrets.invalid === true)
    return {
      kind: 'refuse',
      exit: 'config',
      because: secrets.because,
      remedy: secrets.remedy ?? 'correct the secret',
    };
  const unread = secrets.kind === 'unknown' ? secrets.because : 'it was not read';
  const because = bundle === undefined ? unread : withDoubts(`add it to ${bundle.name}`, bundle);
  return waitFor('barrier', `the secret has ${missing.join(' and ')}`, ['the secret'], because);
};

/** A replicated database is up before its primary has set up the logins. Until then a running program keeps its previous URL. */
const forLogins = ({ offers = [] }: Input, { published }: Facts): Want | undefined =>
  offers.flatMap(({ service }): readonly Want[] => {
    const users = serviceReport.own({ published }, service).pendingLogins;
    if (users.length === 0) return [];
    const until = `${users.join(' and ')} can log in to ${service}`;
    const because = `its primary sets that up: see agent check ${service}, here and there`;
    return [{ ...waitFor('barrier', until, [service], because), idle: true }];
  })[0];

const untilPassed = (until: string, whom: string, verdicts: readonly Verdict[]): readonly Want[] => {
  const open = verdicts.filter(({ outcome }) => outcome !== 'pass');
  const because = open.map(
    ({ check, expected, found, because }) => `${check}: expected ${expected}, found ${found} (${because})`,
  );
  return open.length === 0 ? [] : [waitFor('local', until, [whom], because.join('; '))];
};

/** Whether this pass leaves the unit as it is. After a roll back it runs with its previous files. */
const staysUp = (
  { service }: Input,
  { state }: Facts,
  { unit }: Observed,
  running: readonly Want[],
): boolean =>
  running.every(
    (want) =>
      want.kind !== 'unit' ||
      (unit?.active === 'active' &&
        (state.loaded[want.name]?.cold === want.cold || state.rejected?.[service] !== undefined)),
  );

/** Whether a program that runs only once has failed. It then waits for nothing. */
const hasFailedForGood = ({ state }: Facts, { unit }: Observed, running: readonly Want[]): boolean =>
  unit?.active === 'failed' &&
  running.some((want) => want.kind === 'unit' && want.once && state.loaded[want.name]?.cold === want.cold);

/** Without checks, a program that never restarts holds its dependents for this long, ms. Else they would race its failure. */
const firstMomentsMs = 250;

const untilSurvived = (
  input: Input,
  { at }: Facts,
  { unit }: Observed,
  isSettled: boolean,
): readonly Want[] => {
  const { service, options, config } = input;
  if (restartOf(input).policy !== 'never' || readinessChecks(options.checks).length > 0) return [];
  const isYoung = unit?.sub === 'running' && Math.abs(at.wall - (unit.startedAt ?? 0)) < firstMomentsMs;
  if (isSettled && !isYoung) return [];
  return Object.values(config.services).some(({ dependsOn }) => dependsOn.includes(service))
    ? [waitFor('local', `it has run for ${firstMomentsMs} ms`, [unitNameOf(service)], 'it has no checks')]
    : [];
};

/** The unit of a command that the service no longer has. */
const formerProgram = ({ service }: Input, { formerRuns }: Observed): readonly Want[] => {
  const rule = { restart: 'free', restartBecause: '' } as const;
  const unit = runningUnit(unitNameOf(service), [], rule, `${service} has no command any more`);
  return formerRuns ? [{ ...unit, running: false }] : [];
};

const wantsOf = (input: Input, facts: Facts, observed: Observed): readonly Want[] => {
  if (observed.oldName !== undefined) return renameWants(input, facts, observed.oldName);
  const { service, options } = input;
  const ground = prerequisiteWants(input, observed.groups);
  const missing = forSecret(input, facts) ?? forLogins(input, facts);
  if (missing !== undefined) return [...ground, missing];
  const secrets = lastKnown(facts.secrets)?.value;
  const files = filesOf(input, secrets, observed.groups);
  const tasks = taskWants(input, facts, observed.tasks);
  // A roll back would start the service although its task has failed.
  const hasPrevious = observed.hasPrevious && tasks.length === 0;
  const running = runningWants(input, { secrets, reads: files, hasPrevious, bootId: facts.host.bootId });
  const isSettled = tasks.length === 0 && staysUp(input, facts, observed, running);
  const onlyWaits = running.length === 0 && options.tasks.length === 0;
  const startsNothing = isSettled || (tasks.length === 0 && hasFailedForGood(facts, observed, running));
  const whom = unitIn(input) ?? service;
  // What was seen before a start or a task says nothing about the service after it.
  const unchecked =
    readinessChecks(options.checks).length === 0
      ? []
      : [waitFor('local', 'its checks pass', [whom], 'they have not run since it started')];
  return [
    ...ground,
    ...formerProgram(input, observed),
    ...(startsNothing && !onlyWaits
      ? []
      : untilPassed('all of wait_for answers', service, observed.waitedFor)),
    ...files,
    ...(options.tasks.length === 0 ? [] : [runnerFile(input)]),
    ...tasks,
    ...replacedUnits(input),
    ...running,
    ...untilSurvived(input, facts, observed, isSettled),
    ...(isSettled ? untilPassed('its checks pass', whom, observed.readiness) : unchecked),
  ];
};

export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { unit } = input.options;
  if (unit === undefined || input.config.foreground === undefined)
    return [ownStage(input, [], wantsOf(input, facts, observed))];
  const because = `${input.service} is the systemd unit ${unit}, and agent up runs without systemd`;
  const remedy = `give it a command in place of unit, or leave it out with --disable ${input.service}`;
  return [ownStage(input, [], [{ kind: 'refuse', exit: 'config', because, remedy }])];
};
