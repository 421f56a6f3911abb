/** One host's turn in the roll of an image: from the hold on its group until the cluster is healthy again, or the host has gone back. */
import { findHosts, type Host, parseSelection } from '../hosts.ts';
import type { Fleet, Roots, RootTask } from '../port.ts';
import type { Level } from '../readiness/levels.ts';
import { type FleetWaitRequest, type Round, type Waited, wait } from '../readiness/wait.ts';
import { missingOf } from '../readiness/wait-text.ts';
import { rest } from '../remote/dispatch.ts';
import { askRoot, onHost } from './host-calls.ts';
import type { Objection } from './objections.ts';
import { Stop } from './stop.ts';
import { replacingProcesses, shortDigest, type Turn, turnTag } from './turn.ts';

export interface RollContext {
  readonly fleet: Fleet;
  readonly roots: Roots;
  readonly group: string;
  /** The limit of each wait, and the first pause between its rounds. */
  readonly timeoutMs: number;
  readonly pauseMs: number;
  /** For `agent root`. */
  readonly hostOptions: readonly string[];
  /** Checks that may be degraded, as `service/check`. */
  readonly accepted: readonly string[];
  /** A host may return with another configuration than it had. */
  readonly acceptsConfiguration: boolean;
  /** The command line that goes on with this roll, or with one to that image. */
  readonly again: (image?: string) => string;
  readonly say: (line: string) => void;
  readonly waiting: (level: Level) => (round: Round) => void;
}

export const interrupted = ({ again }: RollContext): Stop =>
  new Stop('interrupted', [{ because: 'the roll was interrupted', remedy: again() }]);

/** Waits for the hosts that `words` select. */
export const waitFor = async (
  context: RollContext,
  words: readonly string[],
  level: Level,
  more: Partial<FleetWaitRequest> = {},
): Promise<Waited> => {
  const { fleet, timeoutMs, pauseMs, accepted } = context;
  const request = {
    accepted,
    selection: parseSelection(words),
    level,
    expect: new Map(),
    units: new Map(),
    timeoutMs,
    pauseMs,
  };
  const waited = await wait(fleet, { ...request, ...more }, context.waiting(level));
  if (waited.outcome === 'interrupted') throw interrupted(context);
  return waited;
};

export const lacksOf = (
  { standings, missing }: Round,
  level: Level,
  remedy: string,
): readonly Objection[] => [
  ...missing.map((because) => ({ because, remedy })),
  ...standings.flatMap((one) =>
    missingOf(one, level).map((because) => ({ host: one.host.label, because, remedy })),
  ),
];

const hostOf = async ({ fleet }: RollContext, id: string): Promise<Host | undefined> =>
  (await findHosts(fleet.cloud, parseSelection([id]))).hosts[0];

const note = ({ roots, group }: RollContext, turn: Turn | undefined): Promise<void> =>
  roots.tagGroup(group, turnTag, turn && JSON.stringify(turn));

/** The tag comes first, so that no process stays suspended without it. */
const hold = async (context: RollContext, turn: Turn): Promise<Turn> => {
  const before = (await context.roots.group(context.group))?.suspended ?? [];
  const suspended = replacingProcesses.filter(
    (name) => turn.suspended.includes(name) || !before.includes(name),
  );
  await note(context, { ...turn, suspended });
  await context.roots.suspend(context.group, suspended);
  return { ...turn, suspended };
};

/** `unfinished`: the next run has to look at this host again. */
const release = async (context: RollContext, turn: Turn, unfinished?: 'unfinished'): Promise<void> => {
  await context.roots.resume(context.group, turn.suspended);
  await note(context, unfinished && { ...turn, suspended: [] });
};

const endedStates = ['succeeded', 'failed', 'failed-detached'];

/** Waits until EC2 does nothing to the host, and shows the image that it has. `created`: a task that EC2 may not list yet. */
const untilTaskEnds = async (context: RollContext, id: string, created?: string) => {
  const { fleet, roots, timeoutMs, pauseMs } = context;
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const task: RootTask | undefined = await roots.newestTask(id);
    const host = await hostOf(context, id);
    const isListed = created === undefined || task?.id === created;
    const isShown = task?.state !== 'succeeded' || task.image === undefined || task.image === host?.image;
    if (host === undefined || (isListed && isShown && endedStates.includes(task?.state ?? 'succeeded')))
      return { host, task };
    if (performance.now() > deadline)
      throw new Stop('held', [
        {
          host: host.label,
          because: `EC2's task ${created ?? task?.id} has not ended`,
          remedy: context.again(),
        },
      ]);
    if (!(await rest(pauseMs, fleet.signal))) throw interrupted(context);
  }
};

/** Asks EC2 for the new root volume of a prepared host. If EC2 refuses, the host and the group go on as before. */
const replaceRoot = async (context: RollContext, turn: Turn): Promise<string> => {
  try {
    return await context.roots.replace(turn.host, turn.to);
  } catch (error) {
    // The answer may have been lost.
    const task = await context.roots.newestTask(turn.host);
    if (task?.image === turn.to && !endedStates.includes(task.state)) return task.id;
    await askRoot(context.fleet, turn.host, ['cancel']);
    const isUntouched = (await hostOf(context, turn.host))?.image === turn.from;
    await release(context, turn, isUntouched ? undefined : 'unfinished');
    throw error;
  }
};

/** Gives a host that does not work another image. It serves nobody, so it is enough that the others run. */
const replaceBroken = async (context: RollContext, before: Turn, to: string): Promise<void> => {
  const { fleet, roots, group } = context;
  const members = (await roots.group(group))?.instances ?? [];
  const others = members.map(({ id }) => id).filter((id) => id !== before.host);
  const rest = others.length === 0 ? undefined : await waitFor(context, others, 'active');
  if (rest !== undefined && rest.outcome !== 'ready') {
    await release(context, before, 'unfinished');
    throw new Stop('failed', lacksOf(rest, 'active', context.again(to)));
  }
  const turn = await hold(context, { ...before, to });
  // An agent that does not run has promised nothing since it saved its state, or returns without one.
  const { lasting } = await askRoot(fleet, turn.host, ['prepare', '--force', ...context.hostOptions]);
  if (lasting.length > 0) {
    await release(context, { ...turn, to: before.to }, 'unfinished');
    throw new Stop('refused', lasting);
  }
  await finishTurn(context, turn, await replaceRoot(context, turn));
};

const goBack = async (context: RollContext, turn: Turn, host: Host, waited: Waited): Promise<never> => {
  const reasons = lacksOf(waited, 'active', `correct ${host.image}, and roll the new image out`);
  context.say(`${host.label}: does not come up with ${host.image}, and goes back to ${turn.from}`);
  if (
    waited.standings.some(({ lacks }) =>
      lacks.every(({ level }) => level !== 'online' && level !== 'running'),
    )
  ) {
    // Its log goes with the root volume.
    const log = await onHost(context.fleet, host.id, [
      'journalctl',
      '-u',
      'hostkeel',
      '-n',
      '20',
      '-o',
      'cat',
    ]);
    for (const line of log.stdout.split('\n').filter(Boolean)) context.say(`${host.label} | ${line}`);
  }
  await replaceBroken(context, turn, turn.from);
  const because = `did not come up with ${host.image}, and runs ${turn.from} again`;
  throw new Stop('failed', [{ host: host.label, because, remedy: reasons[0]?.remedy ?? '' }, ...reasons]);
};

const otherConfiguration = ({ again }: RollContext, { label }: Host): Objection => ({
  host: label,
  because: 'it has returned with another configuration, which is that of the user data and the new image',
  remedy: `see whether agent config show on that host is as you want it, and go on with: ${again()} --new-configuration`,
});

/** Sees a turn through that has begun, also in another run. Returns once the cluster is healthy, whichever image the host has. */
export const finishTurn = async (context: RollContext, turn: Turn, created?: string): Promise<void> => {
  const { fleet, group, again } = context;
  const { host, task } = await untilTaskEnds(context, turn.host, created);
  if (host === undefined || task?.state === 'failed-detached') {
    await release(context, turn);
    const because =
      host === undefined ? 'it is gone' : `EC2's task ${task?.id} has left it without a root volume`;
    const remedy = `once the group has replaced the host: ${again()}`;
    throw new Stop('failed', [{ host: host?.label ?? turn.host, because, remedy }]);
  }
  const hasNewImage = host.image !== turn.from;
  const up = await waitFor(context, [host.id], 'active');
  if (up.outcome !== 'ready' && hasNewImage) return goBack(context, turn, host, up);
  // A host that has kept its root volume or its state is still prepared.
  const back = up.outcome === 'ready' ? await askRoot(fleet, host.id, ['cancel']) : undefined;
  const whole = back === undefined ? up : await waitFor(context, [`asg=${group}`], 'healthy');
  if (whole.outcome !== 'ready') {
    await release(context, turn, hasNewImage ? 'unfinished' : undefined);
    const remedy = hasNewImage ? `${again()}, or back: ${again(turn.from)}` : again();
    throw new Stop('failed', lacksOf(whole, 'healthy', remedy));
  }
  const configuration = shortDigest(back?.report?.configuration ?? turn.configuration);
  const differs = hasNewImage && configuration !== turn.configuration && !context.acceptsConfiguration;
  await release(context, turn, differs ? 'unfinished' : undefined);
  if (differs) throw new Stop('failed', [otherConfiguration(context, host)]);
  if (created !== undefined && task?.state === 'failed')
    throw new Stop('failed', [
      {
        host: host.label,
        because: `EC2's task ${created} has failed, and the host runs as before`,
        remedy: again(),
      },
    ]);
};

/** Goes on with the turn of an earlier run. If its image has failed and this run has another, the host gets that one at once. */
export const resumeTurn = async (context: RollContext, turn: Turn, to: string): Promise<void> => {
  const { host } = await untilTaskEnds(context, turn.host);
  context.say(`${host?.label ?? turn.host}: an earlier run has not finished its turn`);
  if (host === undefined) return release(context, turn);
  const isGivenUp = host.image !== turn.from && host.image !== to;
  if (!isGivenUp) return finishTurn(context, turn);
  const brief = { timeoutMs: Math.min(context.timeoutMs, 60_000) };
  const isWell = (await waitFor(context, [host.id], 'healthy', brief)).outcome === 'ready';
  // The roll comes to a healthy host as to any other.
  return isWell ? release(context, turn) : replaceBroken(context, turn, to);
};

/** Returns what the host waits for, if the cluster cannot spare it after all. */
export const takeTurn = async (
  context: RollContext,
  host: Host,
  to: string,
): Promise<readonly Objection[]> => {
  const { fleet, hostOptions, say } = context;
  const named = (objections: readonly Objection[]) => objections.map((one) => ({ ...one, host: host.label }));
  const begun = { host: host.id, from: host.image ?? '', to, configuration: '', suspended: [] };
  const held = await hold(context, begun);
  const { report, lasting, passing } = await askRoot(fleet, host.id, ['prepare', ...hostOptions]);
  // The next run undoes a preparation that may be under way.
  if (fleet.signal.aborted) throw interrupted(context);
  if (report === undefined || report.obstacles.length > 0) {
    if (report === undefined) await askRoot(fleet, host.id, ['cancel']);
    await release(context, held);
    if (lasting.length > 0) throw new Stop('refused', named(lasting));
    return named(passing);
  }
  const turn = { ...held, configuration: shortDigest(report.configuration) };
  await note(context, turn);
  const task = await replaceRoot(context, turn);
  say(`${host.label}: EC2 replaces its root volume (${task})`);
  await finishTurn(context, turn, task);
  return [];
};
