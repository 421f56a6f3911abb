/** One service of a lab's host: its process is started as the rendered unit says, without systemd. */
import { readFileSync } from 'node:fs';
import type { BoundService } from '../../../src/engine/profile/bind.ts';
import type { LogSearch } from '../../../src/host/units/port.ts';
import type { Step } from '../../../src/model/step.ts';
import type { UnitState } from '../../../src/model/units.ts';
import type { UnitWant } from '../../../src/model/want.ts';
import { unitPlaces } from '../../../src/services/common/places.ts';
import { ServerProcess } from '../mysql/process.ts';
import { frugal } from './frugal.ts';

export class LabService {
  /** Another one once its host is reconfigured. */
  bound: BoundService;
  readonly places: ReturnType<typeof unitPlaces>;
  process: ServerProcess | undefined;
  starts = 0;
  /** It waits for a turn to restart. */
  awaitsTurn = false;
  /** Why its restart, which is due, may not even ask for a turn. */
  heldBecause: string | undefined;
  /** Its next governed restart is carried out, whatever its host may. */
  hasTurn = false;
  /** Its further units, which end by themselves. */
  readonly #others = new Map<string, ServerProcess>();
  /** Fingerprint of what the running server loaded. */
  #cold = '';
  #startedAt = 0;
  #crash: Pick<UnitState, 'restarts' | 'startedAt'> | undefined;
  readonly #placed: (path: string) => string;
  readonly #log: string;

  /** `placed`: where a path of the host is on this machine. */
  constructor(bound: BoundService, placed: (path: string) => string, log: string) {
    this.bound = bound;
    this.places = unitPlaces(bound.profile);
    this.#placed = placed;
    this.#log = log;
  }

  /** Undefined where it is nobody's unit. */
  stateOf(name: string): UnitState | undefined {
    const isMain = name === this.places.unitName;
    const process = isMain ? this.process : this.#others.get(name);
    if (!isMain && process === undefined) return undefined;
    const { invocation, ...seen } = process?.state ?? new ServerProcess(name, [], '').state;
    const state = {
      ...seen,
      ...(isMain && process?.running === true && { startedAt: this.#startedAt }),
      ...(isMain && this.#crash),
      invocation: isMain && this.starts > 0 ? `start-${this.starts}` : invocation,
    };
    return process?.failed === true ? { ...state, active: 'failed', result: 'exit-code' } : state;
  }

  /** The last lines that it wrote. */
  journal(lines: number): readonly string[] {
    return this.process === undefined ? [] : readFileSync(this.#log, 'utf8').split('\n').slice(-lines);
  }

  /** A line of a stack trace has the time of the line that began it. */
  lastLogged({ text, since, until }: LogSearch): number | undefined {
    const log = this.process === undefined ? '' : readFileSync(this.#log, 'utf8');
    if (!log.includes(text)) return undefined;
    return log
      .split(/^(?=\d{4}-\d\d-\d\dT)/m)
      .filter((event) => event.includes(text))
      .map((event) => Date.parse(event.slice(0, event.indexOf(' ')).replace(',', '.')))
      .findLast((at) => at >= since && at <= until);
  }

  /** Files without which systemd would not start it; a lab does. */
  get conditions(): readonly string[] {
    const unit = readFileSync(this.#placed(this.places.unitPath), 'utf8');
    return [...unit.matchAll(/^ConditionPathExists=(.*)$/gm)].map(([, path = '']) => path);
  }

  async kill(): Promise<void> {
    await Promise.all([this.process, ...this.#others.values()].map((one) => one?.stop('SIGKILL')));
  }

  async #bringOther({ name, running }: UnitWant): Promise<void> {
    const present = this.#others.get(name);
    if (!running) await present?.stop();
    if (!running || present?.running === true) return;
    const made = new ServerProcess(name, this.#commandOf(`/etc/systemd/system/${name}`), this.#log);
    this.#others.set(name, made);
    made.start();
  }

  /** `run` carries out the steps before a governed restart. */
  async bring(want: UnitWant, mayRestart: boolean, run?: (step: Step) => Promise<void>): Promise<void> {
    if (want.name !== this.places.unitName) return this.#bringOther(want);
    if (!want.running) {
      await this.#stop();
      return;
    }
    const isRunning = this.process?.running === true;
    const isAgain = want.again?.canWait === true && want.again.restart === 'governed';
    const isOld = isRunning && (want.cold !== this.#cold || isAgain);
    const may = want.restart === 'free' || mayRestart || (this.hasTurn && want.restart === 'governed');
    this.awaitsTurn = isOld && !may && want.restart === 'governed';
    this.heldBecause = isOld && !may && want.restart === 'held' ? want.restartBecause : undefined;
    this.hasTurn = false;
    if (isRunning && !(isOld && may)) return;
    if (isRunning && want.restart === 'governed')
      for (const step of want.beforeRestart ?? []) await run?.(step);
    await this.#stop();
    this.start(want.cold);
  }

  /** As systemd does it, with the shortest timeout of the units: a bookie without ZooKeeper does not end by itself. */
  async #stop(): Promise<void> {
    const { process } = this;
    const timer = setTimeout(() => void process?.stop('SIGKILL'), 30_000);
    await process?.stop();
    clearTimeout(timer);
  }

  /** No shell, the flags from its environment file. */
  #commandOf(unitPath: string): readonly string[] {
    const environment = readFileSync(this.#placed(this.places.environmentPath), 'utf8');
    const flags = /^JVM_FLAGS=(.*)$/m.exec(environment)?.[1] ?? '';
    const unit = readFileSync(this.#placed(unitPath), 'utf8');
    const command = /^ExecStart=(.*)$/m.exec(unit)?.[1] ?? '';
    const placed = command.replaceAll('=/var/log/', `=${this.#placed('/var/log/')}`);
    return frugal(placed.replace('$JVM_FLAGS', flags).split(' '));
  }

  start(cold: string = this.#cold): void {
    const { unitName, unitPath } = this.places;
    this.process = new ServerProcess(unitName, this.#commandOf(unitPath), this.#log);
    this.process.start();
    this.#cold = cold;
    this.#startedAt = Date.now();
    this.starts += 1;
    this.#crash = undefined;
  }

  /** As systemd does, which counts such starts. */
  startAfterCrash(): void {
    const restarts = (this.#crash?.restarts ?? 0) + 1;
    this.start();
    this.#crash = { restarts, startedAt: Date.now() };
  }
}
