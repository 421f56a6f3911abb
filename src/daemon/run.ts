/** The daemon from start to stop: lock, listeners, signals, loop, shutdown. Reads top to bottom. */

import { join } from 'node:path';
import { withNames } from '../cluster/members/names.ts';
import { type Snapshot, StatusBoard } from '../engine/cycle/snapshot.ts';
import type { OwnFacts } from '../engine/pass-deps.ts';
import type { ServicePorts } from '../engine/profile/profile.ts';
import type { RoleLoop } from '../engine/roles/loop.ts';
import type { Guard, GuardDeps } from '../guard/guard.ts';
import type { ProberDeps } from '../guard/write-probe.ts';
import { Wakeups } from '../host/clock/wakeups.ts';
import { isLocked } from '../host/lock/agent.ts';
import type { Poolers } from '../host/sessions/poolers.ts';
import type { DiskActivity } from '../host/volumes/port.ts';
import type { Paths } from '../model/config.ts';
import type { Outcome } from '../model/plan.ts';
import { epochsReport } from '../operations/history/epochs.ts';
import type { JournaledEvent } from '../operations/hooks/inbox/journal.ts';
import { InboxWatch } from '../operations/hooks/inbox/watch.ts';
import type { OwnNews } from '../providers/peers/news.ts';
import { besideHealth } from '../status/reports/sentence.ts';
import type { RunningAgent } from './agent.ts';
import { Alerts } from './alerts/alerts.ts';
import { BacklogWatch } from './backlog-watch.ts';
import { CloudWatchSender, type CloudWatchSenderDeps } from './cloudwatch.ts';
import type { DepartureDeps } from './departure.ts';
import { DiskWatch } from './disk/watch.ts';
import { Events, type EventsDeps } from './events/events.ts';
import { openListeners } from './http/listeners.ts';
import type { Control } from './http/routes.ts';
import { Loop, type LoopDeps } from './loop.ts';
import { type LoopParts, runLoops } from './loops.ts';
import { ChangeOver, type ChangeOverDeps } from './operations/change-over.ts';
import { ClusterPauses, type ClusterPausesDeps } from './operations/cluster-pause.ts';
import { controlOf } from './operations/control.ts';
import { copiesOf } from './operations/copies.ts';
import { drillOf } from './operations/drill.ts';
import { Inquirer } from './operations/inquiry.ts';
import { Notices, type NoticesDeps } from './operations/notices.ts';
import { beforeStop } from './operations/planned-stop.ts';
import { Promotion } from './operations/promotion.ts';
import { Rebuild, type RebuildDeps } from './operations/rebuild.ts';
import { serviceControlOf } from './operations/service.ts';
import { beforeShutdown } from './operations/shutdown.ts';
import { Switchover } from './operations/switchover.ts';
import { RestartSwitchover } from './operations/switchover-for-restart.ts';
import { TerminationSwitchover } from './operations/switchover-on-termination.ts';
import { SwitchoverRequester } from './operations/switchover-requester.ts';
import { unblockOf } from './operations/unblock.ts';
import { Upgrade } from './operations/upgrade.ts';
import type { Parts } from './parts.ts';
import { Reloads } from './reloads.ts';
import { hookIntakeOf, roleHooksOf } from './roles.ts';
import { ConfigurationWatch, type ConfigurationWatchDeps } from './rollout/watch.ts';
import { RootReplacement, type RootReplacementDeps } from './root/replacement.ts';
import { DataSize } from './status/data-size.ts';
import { ImageCheck, imageBuiltAt, imageCheckFile } from './status/image.ts';
import { type OverviewReaderDeps, overviewViewOf } from './status/overview.ts';
import type { ViewDeps } from './status/view.ts';
import { type Notify, Supervision } from './systemd/notify.ts';
import { keepTicking } from './systemd/ticks.ts';
import type { VolumeWatch } from './volumes/watch.ts';

/** Where each pass gets the daemon's own facts. It is created before the daemon, and stays empty without one. */
export interface OwnFactsSource {
  facts?: () => OwnFacts;
}

export interface DaemonDeps
  extends Parts<'clock' | 'log' | 'state'>,
    Pick<LoopParts, 'assemble' | 'answerProbe' | 'holdAnswers'>,
    Pick<ConfigurationWatchDeps, 'stored'>,
    Pick<CloudWatchSenderDeps, 'putMetrics'>,
    Pick<RootReplacementDeps, 'savedState'>,
    Pick<EventsDeps, 'repairs'> {
  readonly notify: Notify;
  readonly paths: Paths;
  readonly watchdogMs: number;
  /** The version of this program. Plans are made only for callers of the same version. */
  readonly version: string;
  readonly agent: RunningAgent;
  readonly own: OwnFactsSource;
  readonly service: ServicePorts;
  readonly poolers?: Poolers;
  readonly roles: ClusterPausesDeps['roles'];
  readonly departs: DepartureDeps['departs'];
  readonly notice: NoticesDeps['notice'];
  readonly launchImages: ChangeOverDeps['launchImages'];
  readonly keyOf: ViewDeps['keyOf'];
  readonly proofs: ViewDeps['proofs'];
  readonly news: OwnNews;
  readonly roleLoop: RoleLoop;
  readonly peers: OverviewReaderDeps['peers'];
  /** What is missing from the setup that fences this host's server after the agent exits. */
  readonly missingCloser: () => Promise<string | undefined>;
  readonly guard: (hooks: Pick<GuardDeps, 'wake' | 'leaseChanged'> & Pick<ProberDeps, 'resigned'>) => Guard;
  readonly activity: DiskActivity;
  readonly journal: () => Promise<readonly JournaledEvent[]>;
  readonly measure: RebuildDeps['measure'];
  readonly remove: Control['remove'];
  readonly volumes?: VolumeWatch;
  readonly sentence: (outcome: Outcome) => string;
  /** Called after each cycle. */
  readonly ended: LoopDeps['ended'];
  /** Registers a SIGHUP handler. Returns the function that removes it. */
  readonly onHangup: (reload: () => void) => () => void;
}

/** Why the service's first unfinished stage waits or failed. Its other stages wait for that one. */
const waitingOf = (snapshot: Snapshot | undefined, service: string, since: number): string | undefined =>
  snapshot === undefined || snapshot.at.mono < since
    ? undefined
    : snapshot.outcome.stages.find((s) => s.service === service && ['waiting', 'failed'].includes(s.result))
        ?.reason;

/** Builds the controls of the root-only socket, and feeds their orders into each pass. */
const controlsOf = (
  deps: DaemonDeps,
  board: StatusBoard,
  wakeups: Wakeups,
  guard: Guard,
  { notices, disk }: { readonly notices: Notices; readonly disk: () => DiskWatch },
): Control & { readonly switchover: Switchover } => {
  const { clock, log, agent, service, roles, state, version } = deps;
  const control = controlOf({ clock, board, wakeups, agent, state, version });
  const cycle = () => control.cycle();
  const common = { clock, log, wakeups, agent, cycle };
  const inquirer = new Inquirer(common);
  const switchover = new Switchover({ ...common, inquirer });
  const promotion = new Promotion({
    ...common,
    waiting: () => board.latest && epochsReport(board.latest.facts, board.latest.outcome).waiting,
  });
  const rebuild = new Rebuild({
    ...common,
    waiting: (service, since) => waitingOf(board.latest, service, since),
    retry: () => control.retry(undefined),
    measure: deps.measure,
  });
  const size = new DataSize({ clock, agent, measure: deps.measure });
  deps.own.facts = () => {
    const failedSwitchover = switchover.failed();
    const order = promotion.order();
    const rebuildOrder = rebuild.order();
    const dataBytes = size.read();
    const diskBytesPerSecond = disk().bytesPerSecond;
    const ordered = switchover.order();
    return {
      lease: guard.view,
      ...(notices.current && { notice: notices.current }),
      ...(failedSwitchover === undefined ? {} : { failedSwitchover }),
      ...(inquirer.current === undefined ? {} : { inquiry: inquirer.current }),
      ...(ordered === undefined ? {} : { switchover: ordered }),
      ...(order === undefined ? {} : { promotion: order }),
      ...(rebuildOrder === undefined ? {} : { rebuild: rebuildOrder }),
      ...(dataBytes === undefined ? {} : { dataBytes }),
      ...(diskBytesPerSecond === undefined ? {} : { diskBytesPerSecond }),
    };
  };
  const services = () => agent.assembled?.services ?? [];
  const cluster = new ClusterPauses({ clock, log, roles, services, control, cycle });
  const drill = drillOf({ agent, service, cycle });
  const unblock = unblockOf({ agent, cycle, log, wakeups }, service);
  return { ...control, switchover, promotion, rebuild, cluster, drill, unblock, remove: deps.remove };
};

/** Checks the fencing setup after each non-urgent cycle, so that a replica reports before a failover that it would get no lease. */
const checkFencingSetup = async (
  { board, agent }: Pick<ViewDeps, 'board' | 'agent'>,
  missing: () => Promise<string | undefined>,
): Promise<void> => {
  const { latest } = board;
  if (latest === undefined || latest.urgent) return;
  const mayLead =
    latest.facts.peers.length > 0 && agent.assembled?.services.some(({ guards }) => guards) === true;
  board.unfenced = mayLead ? await missing() : undefined;
};

/** Runs until the signal aborts. The caller holds the lock. Rejects only if the daemon could not start. */
export const runDaemon = async (deps: DaemonDeps, signal: AbortSignal): Promise<void> => {
  const { clock, log, agent, paths } = deps;
  const board = new StatusBoard(clock.now());
  const events: Events = new Events({ ...deps, alerts: () => alerts.log }, signal);
  const wakeups = new Wakeups(clock, () => deps.roleLoop.wake());
  const supervision = new Supervision(deps.notify, clock, deps.watchdogMs);
  const inbox: InboxWatch = new InboxWatch(
    paths.inbox,
    () => void takeHooks().then(() => wakeups.wake('a failover hook')),
  );
  const takeHooks = hookIntakeOf({ ...deps, inbox });
  const answers = () => agent.assembled?.collector.memory?.peers.newest(agent.facts?.peers ?? []).peers ?? [];
  const guard = deps.guard({
    wake: (because) => wakeups.wake(because),
    leaseChanged: () => supervision.leaseChanged(),
    resigned: (epoch) => disk.objection(epoch),
  });
  supervision.watch(
    () => guard.killAt,
    () => guard.mayLapse,
  );
  const configuration = new Reloads({ ...deps, events, board, supervision, wakeups, signal });
  const readAgain = (): void => configuration.hangup();
  // Register before anybody can see that the daemon runs: an unhandled SIGHUP would end it.
  const removeHangupHandler = deps.onHangup(readAgain);
  const imageCheck = new ImageCheck(join(paths.runtime, imageCheckFile), log);
  const image = () => imageCheck.read();
  const notices = new Notices({ ...deps, wakeups });
  const controls = controlsOf(deps, board, wakeups, guard, { notices, disk: () => disk });
  const requester = new SwitchoverRequester({ clock, log, switchover: controls.switchover });
  const upgrade = new Upgrade({ ...deps, wakeups, cycle: controls.cycle, requester });
  const disk: DiskWatch = new DiskWatch({ ...deps, wakeups, requester });
  const backlog = new BacklogWatch({ ...deps, answers });
  const announce = (summary: string): void => {
    log.info({}, summary);
    events.record({ kind: 'configuration', summary });
  };
  const configured = new ConfigurationWatch({
    ...deps,
    board,
    wakeups,
    reload: () => configuration.reload(),
    announce,
  });
  const changeOver = new ChangeOver({ ...deps, announce });
  const switchesTo = () => controls.switchover.target;
  const { view, overviews } = overviewViewOf({
    ...deps,
    board,
    wakeups,
    image,
    imageBuiltAt: imageBuiltAt(paths.root),
    guard,
    switchesTo,
    oldImage: () => changeOver.oldImage,
    notices,
    disk,
    backlog,
    configured,
  });
  const termination = new TerminationSwitchover({ clock, config: () => agent.config, requester });
  const alerts = new Alerts({ ...deps, board, overviews }, signal);
  const cloudWatch = new CloudWatchSender({ ...deps, board, view, overviews });
  const maintenance = new RestartSwitchover({
    ...deps,
    requester,
    due: () => configured.rollout?.dueRestart,
  });
  const root = new RootReplacement({
    ...deps,
    wakeups,
    files: deps.service.files,
    overview: () => overviews.read(),
    isLocked: (name) => isLocked(join(paths.runtime, `${name}.lock`)),
    cycle: controls.cycle,
  });
  const listeners = await openListeners(
    {
      api: agent.config.api,
      socket: join(paths.runtime, 'agent.sock'),
      alone: agent.config.cluster.provider === 'alone',
    },
    events.extend(alerts.extend(cloudWatch.extend(view))),
    {
      ...controls,
      configuration,
      alerts,
      upgrade,
      root,
      services: serviceControlOf({ ...deps, board, wakeups, cycle: controls.cycle }),
      beforeShutdown: () =>
        beforeShutdown({ ...controls, requester, clock, notices, wakeups, facts: () => agent.facts }),
      beforeStop: () => beforeStop({ clock, wakeups, facts: () => agent.facts }),
    },
    (error) => log.error({ err: error }, 'a request failed'),
    copiesOf({ agent, log, keys: () => view.peerKey()?.copyKeys() ?? [] }),
  );
  const cycles = new Loop({
    clock,
    log,
    board,
    wakeups,
    supervision,
    takeHooks,
    random: Math.random,
    present: () => ({ config: agent.config, cycle: agent }),
    sentence: (outcome) =>
      withNames(besideHealth(deps.sentence(outcome), overviews.cached()), overviews.names()),
    ended: (snapshot) => {
      imageCheck.logResult();
      void alerts.start();
      overviews.remember(snapshot.facts.peers);
      void overviews.units.read();
      checkFencingSetup({ board, agent }, deps.missingCloser).catch(() => undefined);
      termination.check(snapshot.facts);
      void maintenance.check(snapshot);
      void changeOver.check(snapshot.facts);
      root.tend();
      return deps.ended(snapshot);
    },
  });
  const ticks = (until: AbortSignal) => keepTicking(supervision, paths.runtime, readAgain, until);
  const parts = {
    ...deps,
    board,
    wakeups,
    cycles,
    roles: (until: AbortSignal) => deps.roleLoop.run(roleHooksOf({ log, board, wakeups }), until),
    answers,
    guard,
    ticks,
    upgrade,
    alerts,
    cloudWatch,
    events,
    notices,
    termination,
    disk,
    backlog,
    configured,
    serving: view.serving,
  };
  try {
    await runLoops(parts, signal, () => supervision.stopping());
  } finally {
    removeHangupHandler();
    inbox.close();
    await listeners.close();
  }
};
