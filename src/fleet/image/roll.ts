/**
 * `fleet image`: gives each host of a group a new root volume from an image, and keeps its data (docs/patching.md). EC2 shows which
 * hosts are left, and a tag of the group which one has its turn. So a run keeps nothing, and the same command goes on with a roll.
 */
import { showDuration } from '../../lib/quantity.ts';
import { shellWord } from '../../lib/shell.ts';
import { OperatorError } from '../../model/errors.ts';
import { type Host, needHosts, parseSelection } from '../hosts.ts';
import type { Group, Image, Root } from '../port.ts';
import { type HostReadiness, lacksAt } from '../readiness/levels.ts';
import { rest } from '../remote/dispatch.ts';
import { nextStep } from '../rolling.ts';
import { askRoot, onHost } from './host-calls.ts';
import {
  groupObjections,
  imageObjections,
  type Objection,
  rootObjections,
  tagObjections,
} from './objections.ts';
import { interrupted, lacksOf, type RollContext, resumeTurn, takeTurn, waitFor } from './replacement.ts';
import { Stop, type StopOutcome } from './stop.ts';
import { turnOf } from './turn.ts';

export interface ImageRolled {
  /** `planned`: a dry run has found nothing against it. */
  readonly outcome: 'done' | 'planned' | StopOutcome;
  readonly image: string;
  /** What the group would launch. */
  readonly launches: string | undefined;
  readonly hosts: readonly { readonly instance: string; readonly host: string; readonly image: string }[];
  readonly switchovers: number;
  readonly reasons: readonly Objection[];
  /** The group's processes that stay suspended until a run has finished the present host's turn. */
  readonly suspended: readonly string[];
}

export interface ImageRequest {
  /** Default: that of the group's launch template. */
  readonly to: string | undefined;
  readonly isDryRun: boolean;
}

const groupOf = async ({ roots, group, fleet }: RollContext): Promise<Group> => {
  const found = await roots.group(group);
  if (found !== undefined) return found;
  throw new OperatorError(
    'failed',
    `there is no Auto Scaling group "${group}" in ${fleet.cloud.region}`,
    'check --region and --profile, and the spelling',
  );
};

const hostsOf = ({ fleet, group }: RollContext): Promise<readonly Host[]> =>
  needHosts(fleet.cloud, parseSelection([`asg=${group}`]));

const refuse = (objections: readonly Objection[]): void => {
  if (objections.length > 0) throw new Stop('refused', objections);
};

/**
 * Everything but whether a host can be spared is known for all hosts before the first. That is asked again at its turn, so this
 * only returns what the hosts would wait for now.
 */
const checkHosts = async (
  context: RollContext,
  image: Image & Root,
  hosts: readonly Host[],
): Promise<readonly Objection[]> => {
  const online = await waitFor(
    context,
    hosts.map(({ id }) => id),
    'online',
  );
  if (online.outcome !== 'ready') throw new Stop('held', lacksOf(online, 'online', context.again()));
  const found = await Promise.all(
    hosts.map(async ({ id, label }) => {
      const [root, { report, lasting, passing }] = await Promise.all([
        context.roots.rootOf(id),
        askRoot(context.fleet, id, ['check', ...context.hostOptions]),
        context.roots.rehearse(id, image.id),
      ]);
      const named = (objections: readonly Objection[]) => objections.map((one) => ({ ...one, host: label }));
      const tags = report === undefined ? [] : tagObjections(image, report.tags ?? {});
      return {
        lasting: named([...lasting, ...tags, ...rootObjections(image, root)]),
        silent: report === undefined ? named(passing) : [],
        waits: named(passing.filter(({ kind }) => kind !== 'primary')),
      };
    }),
  );
  if (context.fleet.signal.aborted) throw interrupted(context);
  refuse(found.flatMap(({ lasting }) => lasting));
  const silent = found.flatMap((one) => one.silent);
  if (silent.length > 0) throw new Stop('held', silent);
  return found.flatMap((one) => one.waits);
};

/** Waits until the group is whole and healthy, and nothing is paused. */
const passGate = async (context: RollContext): Promise<readonly HostReadiness[]> => {
  const group = await groupOf(context);
  refuse(groupObjections(group));
  const holds = (standings: readonly HostReadiness[]): readonly string[] => [
    ...(standings.length === group.desired
      ? []
      : [`${standings.length} hosts are there, and the group wants ${group.desired}`]),
    ...standings.flatMap(({ host, pause }) => (pause === undefined ? [] : [`${host.label} is ${pause}`])),
  ];
  const gate = await waitFor(context, [`asg=${group.name}`], 'healthy', { holds });
  if (gate.outcome === 'ready') return gate.standings;
  const lacks = gate.standings.flatMap((one) => lacksAt(one, 'healthy'));
  const checks = new Set(lacks.map(({ degraded }) => degraded));
  const accepting = [...checks].map((check) => ` --despite ${check}`).join('');
  const otherwise = checks.size === 0 || checks.has(undefined) ? '' : `; or accept that with${accepting}`;
  const remedy = `follow the remedies of agent status --group ${shellWord(group.name)}, and then: ${context.again()}${otherwise}`;
  throw new Stop('held', lacksOf(gate, 'healthy', remedy));
};

/** A host that joins or leaves changes who can be spared. */
const unsettledIn = ({ instances }: Group, remedy: string): readonly Objection[] =>
  instances
    .filter(({ state }) => state !== 'InService')
    .map(({ id, state }) => ({ host: id, because: `its state in the group is ${state}`, remedy }));

const switchOver = async (context: RollContext, { id, label }: Host): Promise<readonly Objection[]> => {
  context.say(`${label}: it is the primary, so the writes move first`);
  const { code, complaint } = await onHost(context.fleet, id, ['agent', 'switchover', '--yes']);
  const remedy = `agent switchover --group ${context.group}`;
  return code === 0 ? [] : [{ host: label, because: `the switchover has failed: ${complaint}`, remedy }];
};

const waitsOf = async ({ fleet, hostOptions }: RollContext, { id, label }: Host) =>
  (await askRoot(fleet, id, ['check', ...hostOptions])).passing.map((one) => ({ ...one, host: label }));

const rollHosts = async (
  context: RollContext,
  image: Image & Root,
  onSwitchover: () => void,
): Promise<void> => {
  const { fleet, say, timeoutMs, pauseMs } = context;
  const checked = new Set<string>();
  let deadline: number | undefined;
  let told = '';
  for (;;) {
    const left = (await hostsOf(context)).filter((host) => host.image !== image.id);
    if (left.length === 0) return;
    const unchecked = left.filter(({ id }) => !checked.has(id));
    if (unchecked.length > 0) await checkHosts(context, image, unchecked);
    for (const { id } of unchecked) checked.add(id);
    const [next] = nextStep(
      await passGate(context),
      left.map(({ id }) => id),
      1,
    );
    if (next === undefined) continue;
    const { host, rank, hasReplicas, role } = next;
    const began = performance.now();
    let waits = unsettledIn(await groupOf(context), context.again());
    if (waits.length === 0 && rank === 'primary' && hasReplicas) {
      waits = await switchOver(context, host);
      if (fleet.signal.aborted) throw interrupted(context);
      // Each attempt may stall the clients, so there is no second one.
      if (waits.length > 0) throw new Stop('held', waits);
      onSwitchover();
      continue;
    }
    // While a host has to be waited for, its group is not held and released again and again.
    if (waits.length === 0 && deadline !== undefined) waits = await waitsOf(context, host);
    if (waits.length === 0) {
      say(`${host.label} (${role}): gets ${image.id}; ${left.length} to go`);
      waits = await takeTurn(context, host, image.id);
    }
    if (waits.length === 0) {
      say(`${host.label}: healthy with ${image.id} after ${showDuration(performance.now() - began)}`);
      deadline = undefined;
      continue;
    }
    deadline ??= began + timeoutMs;
    if (performance.now() > deadline) throw new Stop('held', waits);
    const lines = waits.map((one) => `${one.host}: ${one.because}`);
    if (lines.join() !== told) for (const line of lines) say(line);
    told = lines.join();
    if (!(await rest(pauseMs, fleet.signal))) throw interrupted(context);
  }
};

export const rollImage = async (context: RollContext, request: ImageRequest): Promise<ImageRolled> => {
  const group = await groupOf(context);
  const to = request.to ?? group.image;
  if (to === undefined)
    throw new OperatorError(
      'usage',
      `the launch template of ${group.name} names no image`,
      'name one with --to',
    );
  let switchovers = 0;
  const run = async (): Promise<'done' | 'planned'> => {
    const image = await context.roots.image(to);
    const turn = turnOf(group);
    const objections = imageObjections(to, image, context.fleet.cloud.region);
    if (image === undefined) throw new Stop('refused', objections);
    // The image before may have no tags, and has worked on that host.
    const isWayBack = turn?.from === to;
    if (!isWayBack) refuse(objections);
    const left = async () => (await hostsOf(context)).filter((host) => host.image !== to);
    if (turn !== undefined && !request.isDryRun) {
      // A host whose image has failed cannot be asked, but the others run the same server.
      const others = (await left()).filter(({ id }) => id !== turn.host);
      if (to !== turn.to && !isWayBack && others.length > 0) await checkHosts(context, image, others);
      await resumeTurn(context, turn, to);
    }
    if (turn !== undefined && request.isDryRun)
      throw new Stop('held', [
        { host: turn.host, because: 'an earlier run has not finished its turn', remedy: context.again() },
      ]);
    const hosts = await left();
    if (hosts.length === 0) return 'done';
    refuse([...objections, ...groupObjections(group)]);
    if (!request.isDryRun) return rollHosts(context, image, () => (switchovers += 1)).then(() => 'done');
    const waits = [...(await checkHosts(context, image, hosts)), ...unsettledIn(group, context.again())];
    if (waits.length > 0) throw new Stop('held', waits);
    return 'planned';
  };
  const ended = await run().then(
    (outcome) => ({ outcome, reasons: [] }),
    (error: unknown) => {
      if (error instanceof Stop) return { outcome: error.outcome, reasons: error.reasons };
      throw error;
    },
  );
  const after = await groupOf(context);
  const hosts = (await hostsOf(context)).map(({ id, label, image = '' }) => ({
    instance: id,
    host: label,
    image,
  }));
  const suspended = turnOf(after)?.suspended ?? [];
  return { ...ended, image: to, launches: after.image, hosts, switchovers, suspended };
};
