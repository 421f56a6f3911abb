/** Observes a described service: its unit, its checks, what it waits for, and its tasks. */

import type { BaseFacts, Check, ServicePorts } from '../../engine/profile/profile.ts';
import type { CallContext } from '../../model/call.ts';
import { unitNameOf } from '../../model/program.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Verdict } from '../../model/verdict.ts';
import { defineCheck, timed, unitStateVerdict } from '../common/check-verdict.ts';
import { attempt, unitOf } from '../common/observe.ts';
import { serviceFolders, unitPlaces } from '../common/places.ts';
import { hasPreviousVersion } from '../common/previous-files.ts';
import { type Checked, readinessChecks, runChecks } from './checks/index.ts';
import { observeTasks } from './observe-tasks.ts';
import type { Observed } from './observed.ts';
import type { Options } from './options.ts';
import { environmentOf, type Input, offered, runsAs, unitIn } from './places.ts';

const top = '/sys/fs/cgroup';
const controls = [
  { key: 'memory', controller: 'memory', v2: 'memory.max', v1: 'memory.limit_in_bytes' },
  { key: 'cpus', controller: 'cpu', v2: 'cpu.max', v1: 'cpu.cfs_quota_us' },
] as const;

/** No limit reads as `max`, -1, or nearly 2^63. */
const isLimit = (text = ''): boolean => /^\d{1,18}\b/.test(text);

/**
 * Asks the kernel whether a unit has its limits. systemd accepts them also where it cannot set them.
 * Undefined for a unit without processes, which has no cgroup. `agent up` warns at its start.
 */
const limitsWarning = async (
  { service, options: { limits }, config }: Input,
  unit: string,
  { files, processes }: ServicePorts,
  ctx: CallContext,
): Promise<Verdict['warning']> => {
  if (limits === undefined || config.foreground !== undefined) return undefined;
  const { stdout } = await processes.run(
    ['systemctl', 'show', '--value', '--property=ControlGroup', '--', unit],
    {},
    ctx,
  );
  const group = stdout.trim();
  if (!group.startsWith('/')) return undefined;
  const lacking = [];
  for (const { key, controller, v1, v2 } of controls.filter(({ key }) => limits[key] !== undefined)) {
    const text =
      (await files.text(`${top}${group}/${v2}`)) ?? (await files.text(`${top}/${controller}${group}/${v1}`));
    if (!isLimit(text)) lacking.push({ key, controller });
  }
  if (lacking.length === 0) return undefined;
  return {
    kind: 'limits',
    because: `the kernel does not enforce ${lacking.map(({ key }) => `limits.${key}`).join(' and ')} of ${service}`,
    remedy: `give this host writable cgroups for ${lacking.map(({ controller }) => controller).join(' and ')}; or limit its container, and delete limits`,
  };
};

const checked = (input: Input, { secrets, publishedBefore }: BaseFacts): Omit<Checked, 'checks'> => ({
  service: input.service,
  config: input.config,
  environment: environmentOf(offered(input, publishedBefore), lastKnown(secrets)?.value),
  ...runsAs(input),
});

/** A user's group need not have the user's name: that of `nobody` is `nogroup`. */
const groupsOf = async ({ options }: Input, { files }: ServicePorts): Promise<Observed['groups']> => {
  const owned = [...Object.values(options.files), ...options.directories];
  const users = [options.user, ...owned.map((one) => ('owner' in one ? one.owner : undefined))];
  if (users.every((user) => user === undefined)) return {};
  const rows = async (path: string) =>
    ((await files.text(path).catch(() => '')) ?? '').split('\n').map((line) => line.split(':'));
  const [accounts, groups] = await Promise.all([rows('/etc/passwd'), rows('/etc/group')]);
  return Object.fromEntries(
    accounts.flatMap(([user = '', , , id]) => {
      const group = users.includes(user) ? groups.find((row) => row[2] === id)?.[0] : undefined;
      return group === undefined ? [] : [[user, group]];
    }),
  );
};

/**
 * A service that was never ready still has its environment file among the untried changes, without a previous version. Under
 * `agent up` nothing is rolled back, because a person who changes the file expects what it says to run.
 */
const hasPreviousFiles = async (
  { service, config }: Input,
  { state }: BaseFacts,
  { files }: ServicePorts,
): Promise<boolean> =>
  config.foreground === undefined &&
  hasPreviousVersion(unitPlaces(service).environmentPath, service, state, files);

const runsFormerProgram = async (
  { service, options }: Input,
  { at, state }: BaseFacts,
  { units }: ServicePorts,
  ctx: CallContext,
): Promise<boolean> => {
  const name = unitNameOf(service);
  if (options.command !== undefined || state.loaded[name] === undefined) return false;
  const active = lastKnown(await attempt(at, () => unitOf(units, name, ctx)))?.value.active;
  return active === 'active' || active === 'activating';
};

/** Finds a former name that this host still has. `agent up` keeps no record of its services, so there the data folder decides. */
const oldNameOf = async (
  { service, config }: Input,
  { state }: BaseFacts,
  { files }: ServicePorts,
): Promise<string | undefined> => {
  for (const name of config.services[service]?.formerly ?? []) {
    const isThere =
      config.foreground === undefined
        ? Object.hasOwn(state.services ?? {}, name)
        : await files.exists(serviceFolders(name, config).data).catch(() => true);
    if (isThere) return name;
  }
  return undefined;
};

export const observe = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Observed> => {
  const { checks, wait_for } = input.options;
  const name = unitIn(input);
  const common = checked(input, base);
  const own = async () => {
    const seen =
      name === undefined ? undefined : await attempt(base.at, () => unitOf(ports.units, name, ctx));
    const unit = seen && lastKnown(seen)?.value;
    // Checks of a service that does not run would only cost their time limits.
    const asked = name === undefined || unit?.active === 'active' ? readinessChecks(checks) : [];
    return { unit, readiness: await runChecks({ ...common, unit: name, checks: asked }, base, ports, ctx) };
  };
  const [{ unit, readiness }, waitedFor, groups, tasks, hasPrevious, formerRuns] = await Promise.all([
    own(),
    // The service's own user and folders may not exist yet.
    runChecks({ ...common, user: undefined, directory: undefined, checks: wait_for }, base, ports, ctx),
    groupsOf(input, ports),
    observeTasks(input, base, ports.files),
    hasPreviousFiles(input, base, ports),
    runsFormerProgram(input, base, ports, ctx),
  ]);
  const oldName = await oldNameOf(input, base, ports);
  return { unit, readiness, waitedFor, groups, tasks, hasPrevious, formerRuns, oldName };
};

const running = defineCheck('process', 'process', 'active', 'that it answers');

const tasksRead = defineCheck('tasks', 'process', 'that all files of SQL tasks count', 'that they have run');

/** Warns of a SQL task that ignores some files of its folder. */
const flatTaskVerdicts = async (input: Input, base: BaseFacts, { files }: ServicePorts) => {
  const hasSql = input.options.tasks.some(({ sql }) => sql !== undefined);
  if (!hasSql || base.state.stages[input.service]?.result !== 'completed') return [];
  const contents = (await observeTasks(input, base, files)).files.map((one) => lastKnown(one)?.value);
  const at = contents.findIndex((one) => one?.kind === 'sql' && one.unfit !== undefined);
  const content = contents[at];
  if (content?.kind !== 'sql' || content.unfit === undefined) return [];
  const found = `the task ${input.options.tasks[at]?.name} runs only the .sql files directly in its folder`;
  const { because, remedy } = content.unfit;
  return [
    {
      ...tasksRead('pass', found, because),
      warning: { kind: 'limits' as const, because: `${found}: ${because}`, remedy },
    },
  ];
};

export const check: Check<Options> = async (input, base, ports, ctx) => {
  const unit = unitIn(input);
  const manager = input.config.foreground === undefined ? 'systemd' : 'agent up';
  const verdicts = await Promise.all([
    timed(input.service, async () => {
      if (unit === undefined) return [];
      const seen = await attempt(base.at, () => unitOf(ports.units, unit, ctx));
      const runs = lastKnown(seen)?.value.sub === 'running';
      const warning = runs && (await limitsWarning(input, unit, ports, ctx).catch(() => undefined));
      return [{ ...unitStateVerdict(running, seen, manager), ...(warning && { warning }) }];
    }),
    runChecks({ ...checked(input, base), unit, checks: input.options.checks }, base, ports, ctx),
    timed(input.service, () => flatTaskVerdicts(input, base, ports)),
  ]);
  return verdicts.flat();
};
