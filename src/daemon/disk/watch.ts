/**
 * Watches the disk and the commits of this host's server, and makes a primary give way to a host with a better disk (the disk rule
 * in docs/internals/protocol.md). It runs beside the cycles and saves nothing, because the agent's state may be on the same disk.
 */

import type { ServicePorts } from '../../engine/profile/profile.ts';
import { repeat } from '../../lib/poll.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer } from '../../model/peer.ts';
import type { ServiceReports } from '../../model/report.ts';
import type { ServerDisk } from '../../model/server-disk.ts';
import {
  type DiskInput,
  isFull,
  isNearlyFull,
  roomierHosts,
  whyPrimaryStays,
} from '../../operations/disk/decide.ts';
import { movableEpoch } from '../../operations/members/leaving.ts';
import { activeEpoch } from '../../protocol/record/epochs.ts';
import { diskReport } from '../../protocol/terms/disk-report.ts';
import type { ServerReport } from '../../protocol/terms/server-report.ts';
import type { RunningAgent } from '../agent.ts';
import type { SwitchoverRequester } from '../operations/switchover-requester.ts';
import { askPeers, observedDatabase, type Parts } from '../parts.ts';
import { CommitWatch } from './commits.ts';
import { DiskSensor, type SensorDeps } from './sensor.ts';
import { Throughput } from './throughput.ts';

export interface DiskWatchDeps extends Parts<'log' | 'wakeups' | 'peers'>, SensorDeps {
  readonly agent: Pick<RunningAgent, 'config' | 'facts' | 'status' | 'assembled'>;
  readonly service: Pick<ServicePorts, 'files' | 'processes' | 'sql'>;
  readonly requester: Pick<SwitchoverRequester, 'request'>;
}

interface Server {
  readonly service: string;
  readonly disk: ServerDisk;
  readonly facts: Facts;
  readonly isWritable: boolean;
  /** The option `disk_failover`, or its default. */
  readonly givesWay: boolean;
}

const everyMs = 1_000;
const peersMs = 700;
/** For how long another host's request for a test write counts after a pass has read it, ms. */
const requestMs = 3_000;
/** A failed statement frees what it has filled, so a disk must stay full, or nearly full, this long; ms. */
const lastsMs = 5_000;
/** A server that has found no room may sleep this long, although some was freed since, and need not say why; ms. */
const sleepsMs = 60_000;
/** How long a primary that has resigned waits for a successor, ms. Without one it then serves what it can. */
const resignedMs = 30_000;
/** How long it stays after that, ms. */
const againMs = 600_000;

/** A primary that has resigned is reported like a dead one, because its last pass may be older than its fence. */
const unknowable: readonly string[] = ['readOnly', 'executed', 'durability'] satisfies (keyof ServerReport)[];

export class DiskWatch {
  readonly #deps: DiskWatchDeps;
  readonly #sensor: DiskSensor;
  readonly #throughput: Throughput;
  readonly #commits: CommitWatch;
  #server: Server | undefined;
  /** ms since boot, as are the next two. */
  #fullSince: number | undefined;
  #fullAt = Number.NEGATIVE_INFINITY;
  #nearlyFullSince: number | undefined;
  #resignation: { readonly epoch: number; readonly mono: number; readonly because: string } | undefined;
  #announced = '';
  #lastMessage = '';

  constructor(deps: DiskWatchDeps) {
    this.#deps = deps;
    this.#sensor = new DiskSensor(deps);
    this.#throughput = new Throughput(deps.activity, deps.service.files);
    this.#commits = new CommitWatch(deps.clock, deps.service.sql);
  }

  get bytesPerSecond(): number | undefined {
    return this.#throughput.bytesPerSecond;
  }

  /** Why this server's commits hang; undefined if they do not, or if it is not the primary. */
  get hang(): string | undefined {
    const isResigned = this.#resigned() !== undefined;
    const waitsFor = this.#commits.hang;
    if (this.#server?.isWritable !== true && !isResigned) return undefined;
    if (this.#sensor.isStalled) return 'stalled';
    const wasFull = this.#deps.clock.now().mono - this.#fullAt < sleepsMs;
    return waitsFor === 'space' || (wasFull && (isResigned || waitsFor === 'log')) ? 'full' : waitsFor;
  }

  /** Why the guard must fence this epoch's server, and ask for no lease. */
  objection(epoch: number): string | undefined {
    const resigned = this.#resigned();
    return resigned?.epoch === epoch ? resigned.because : undefined;
  }

  /** Adds what is known now to the reports of the last pass. */
  amend(reports: ServiceReports): ServiceReports {
    if (this.#server === undefined) return reports;
    const { service, disk, isWritable, givesWay } = this.#server;
    const { room, isStalled, isTesting, isTested } = this.#sensor;
    const resigned = this.#resigned()?.epoch;
    const now = diskReport.write({
      diskPath: disk.paths[0],
      diskFreeBytes: room?.freeBytes,
      diskBytes: room?.totalBytes,
      diskBytesPerSecond: this.#throughput.bytesPerSecond,
      diskStalled: isStalled || undefined,
      asksDiskTests: (isWritable && givesWay && isTesting && resigned === undefined) || undefined,
      diskTested: isTested || undefined,
      commitsHang: this.hang,
      resigned,
    });
    const amended = (report: object): object => ({
      ...Object.fromEntries(
        Object.entries(report).filter(([name]) => resigned === undefined || !unknowable.includes(name)),
      ),
      ...now,
    });
    return Object.fromEntries(
      Object.entries(reports).map(([name, report]) => [name, name === service ? amended(report) : report]),
    );
  }

  run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    return repeat({ everyMs, isDelayed: true, clock, signal }, () =>
      this.look(signal).catch(
        (err: unknown) => signal.aborted || log.error({ err }, 'the disk was not checked'),
      ),
    );
  }

  async look(signal: AbortSignal): Promise<void> {
    const server = this.#find();
    this.#server = server;
    if (server === undefined) return;
    const { service, disk, facts, isWritable, givesWay } = server;
    const now = this.#deps.clock.now().mono;
    const isAsked = facts.peers.some(({ status }) => diskReport.anyAge(status, service).asksDiskTests);
    if (isWritable) void this.#commits.look(disk.waiting, signal);
    else this.#commits.forget();
    void this.#throughput.look(disk.paths[0] ?? '/', now);
    await this.#sensor.look(disk, isAsked && !isWritable && now - facts.at.mono < requestMs, signal);
    const { room } = this.#sensor;
    this.#fullSince = room && isFull(room) ? (this.#fullSince ?? now) : undefined;
    if (this.#fullSince !== undefined) this.#fullAt = now;
    this.#nearlyFullSince = room && isNearlyFull(room) ? (this.#nearlyFullSince ?? now) : undefined;
    if (isWritable && givesWay && this.#resigned() === undefined) await this.#giveWay(server, signal);
    await this.#announce(facts, signal);
  }

  #find(): Server | undefined {
    const { facts } = this.#deps.agent;
    const found = observedDatabase(this.#deps.agent);
    const disk = facts && found?.serverDisk?.(facts);
    if (facts === undefined || found === undefined || disk === undefined) return undefined;
    const guarded = found.serverToGuard(facts);
    return {
      service: found.name,
      disk,
      facts,
      isWritable: typeof guarded === 'object' && guarded.open,
      givesWay: disk.failover,
    };
  }

  /** Only a pass ends a resignation. While passes hang, the last one would report the server writable again. */
  #resigned() {
    const resignation = this.#resignation;
    const { facts } = this.#deps.agent;
    if (resignation === undefined || facts === undefined) return undefined;
    const isReplaced = (activeEpoch(facts)?.epoch ?? 0) > resignation.epoch;
    return isReplaced || facts.at.mono - resignation.mono >= resignedMs ? undefined : resignation;
  }

  async #giveWay({ service, facts }: Server, signal: AbortSignal): Promise<void> {
    const { clock, agent } = this.#deps;
    const epoch = movableEpoch(facts);
    const own = agent.status;
    const { room, isTesting } = this.#sensor;
    if (epoch === undefined || own === undefined || room === undefined) return;
    if (!isTesting && !isNearlyFull(room)) return;
    const input = { facts, own, service, room, answers: await this.#askPeers(facts, isTesting, signal) };
    const lasts = (since: number | undefined) => since !== undefined && clock.now().mono - since >= lastsMs;
    const isOutOfRoom = lasts(this.#fullSince) || (this.hang === 'full' && isNearlyFull(room));
    if (this.#sensor.isStalled) this.#resign(input, epoch, 'stalled');
    else if (isOutOfRoom) this.#resign(input, epoch, 'full');
    else if (lasts(this.#nearlyFullSince) && !isFull(room) && !this.#commits.isWaiting)
      this.#switchOver(epoch, roomierHosts(input));
  }

  #switchOver(epoch: number, successors: readonly string[]): void {
    const because = "the primary's disk is nearly full";
    if (successors.length === 0)
      this.#logOnce(`${because}, and no replica that may be promoted has much more room`);
    else void this.#deps.requester.request({ cause: 'disk', occasion: epoch, because, successors });
  }

  #resign(input: DiskInput, epoch: number, trouble: 'stalled' | 'full'): void {
    const { mono } = this.#deps.clock.now();
    const last = this.#resignation;
    const isRepeated = last?.epoch === epoch && mono - last.mono < againMs;
    const stays = isRepeated ? 'no successor came the last time' : whyPrimaryStays(input, trouble);
    const outcome = stays === undefined ? 'so it resigns' : `but it stays: ${stays}`;
    this.#logOnce(`the primary's disk is ${trouble}, ${outcome}`);
    if (stays === undefined) this.#resignation = { epoch, mono, because: `its disk is ${trouble}` };
  }

  /** Votes, alerts and the in-sync set follow from passes, so all agents run one when something has changed. */
  async #announce(facts: Facts, signal: AbortSignal): Promise<void> {
    const room = this.#fullSince === undefined ? undefined : 'no room';
    const news = [this.hang, this.#sensor.isStalled || undefined, room, this.#resigned()?.epoch].join('');
    if (news === this.#announced) return;
    this.#announced = news;
    this.#deps.wakeups.wake("the state of its server's disk or commits has changed");
    await this.#askPeers(facts, true, signal);
  }

  async #askPeers(facts: Facts, wake: boolean, signal: AbortSignal): Promise<readonly PeerAnswer[]> {
    return (await askPeers(this.#deps, facts, { wake }, { signal, deadlineMs: peersMs })) ?? [];
  }

  #logOnce(message: string): void {
    if (message !== this.#lastMessage) this.#deps.log.warn({}, message);
    this.#lastMessage = message;
  }
}
