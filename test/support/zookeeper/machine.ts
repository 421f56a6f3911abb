/** A host of a `World`: its disks, its server, and what the profile wants of them. */

import type { GovernorStatus } from '../../../src/model/peer.ts';
import type { Published } from '../../../src/model/report.ts';
import { type AgentState, emptyState } from '../../../src/model/state.ts';
import type { Step } from '../../../src/model/step.ts';
import type { FileWant, UnitWant, Want } from '../../../src/model/want.ts';
import type { Server } from './election.ts';

/** What goes with the data. */
export interface Volume {
  readonly marker?: string;
  readonly myid?: string;
  /** Empty data is the beginning. */
  readonly begins?: boolean;
  /** The last write on it; absent while there is no data. */
  readonly log?: number;
}

/** What an agent tells the others. */
export interface Word {
  readonly zookeeper: Published;
  readonly governor: GovernorStatus;
}

export interface Deps {
  readonly create: (key: string, value: string) => void;
  /** Asked when it wants to restart; answers whether it is its turn. */
  readonly turn: () => boolean;
}

export class Machine {
  readonly number: number;
  /** How many servers its configuration asks for. */
  readonly expected: number;
  volume: Volume;
  /** On the root disk, with the fingerprint of what it says. */
  settings = { text: '', print: '' };
  /** With which fingerprint its server was started; undefined while that does not run. */
  loaded: string | undefined;
  /** Undefined until it has read its settings. */
  server: Server | undefined;
  state: AgentState = emptyState;
  life: 'on' | 'off' | 'gone' = 'on';
  told: Word | undefined;
  /** What its agent waits for, or refuses. */
  stop: Want | undefined;
  starts = 0;

  constructor(number: number, expected: number, volume: Volume = {}) {
    this.number = number;
    this.expected = expected;
    this.volume = volume;
  }

  get id(): string {
    return `i-${this.number}`;
  }

  get address(): string {
    return `10.0.0.${this.number}`;
  }

  /** What is on the disks stays. */
  cut(life: 'off' | 'gone'): void {
    this.#end();
    this.life = life;
    this.told = undefined;
  }

  /** Another root disk: only the data is as before. */
  reinstall(): void {
    this.cut('off');
    Object.assign(this, { settings: { text: '', print: '' }, state: emptyState, life: 'on' });
  }

  #end(): void {
    this.loaded = undefined;
    this.server = undefined;
  }

  /** Also by systemd, after a crash. */
  start(): void {
    this.#end();
    this.starts += 1;
    this.loaded = this.settings.print;
  }

  /** A moment after its start. */
  read(): void {
    if (this.loaded === undefined || this.server !== undefined) return;
    const { myid, log, begins, ...volume } = this.volume;
    const peers = [...this.settings.text.matchAll(/^server\.(\d+)=([\d.]+):/gm)];
    this.server = {
      slot: Number(myid),
      address: this.address,
      peers: new Map(peers.map(([, slot, address = '']) => [Number(slot), address])),
      log: log ?? (begins === true ? 0 : undefined),
      leader: undefined,
    };
    this.volume = { ...volume, myid: String(myid), ...(log === undefined ? {} : { log }) };
  }

  /** Each write is on disk before it is acknowledged. */
  sync(): void {
    const log = this.server?.log;
    if (log !== undefined) this.volume = { ...this.volume, log };
  }

  /** Answers the unit if it waits for a turn. */
  bring(wants: readonly Want[], deps: Deps): readonly string[] {
    const files = wants.filter((want): want is FileWant => want.kind === 'file');
    const text = files.find(({ path }) => path.endsWith('.conf'))?.content.join('');
    const unit = wants.find((want): want is UnitWant => want.kind === 'unit');
    if (text !== undefined) this.settings = { text, print: unit?.cold ?? this.settings.print };
    for (const want of wants) if (want.kind === 'do') this.#do(want.step, deps);
    return unit === undefined ? [] : this.#run(unit, deps);
  }

  #do(step: Step, deps: Deps): void {
    if (step.kind === 'store.create') deps.create(step.key, step.value);
    if (step.kind === 'unit.start') this.start();
    if (step.kind === 'state.note')
      this.state = { ...this.state, notes: { ...this.state.notes, ...step.notes } };
    if (step.kind !== 'file.write') return;
    const content = step.content.join('');
    if (step.path.endsWith('/myid')) this.volume = { ...this.volume, myid: content.trim() };
    else if (step.path.endsWith('/initialize')) this.volume = { ...this.volume, begins: true };
    else this.volume = { ...this.volume, marker: content };
  }

  #run(want: UnitWant, deps: Deps): readonly string[] {
    if (!want.running) this.#end();
    else if (this.loaded === undefined) this.start();
    else if (this.loaded !== want.cold) return this.#restart(want, want, deps);
    else if (want.again !== undefined) return this.#restart(want, want.again, deps);
    return [];
  }

  #restart(
    { name }: UnitWant,
    rule: Pick<UnitWant, 'restart' | 'beforeRestart'>,
    deps: Deps,
  ): readonly string[] {
    const isFree = rule.restart === 'free';
    if (isFree || (rule.restart === 'governed' && deps.turn())) {
      for (const step of rule.beforeRestart ?? []) this.#do(step, deps);
      this.start();
    }
    return rule.restart === 'governed' ? [name] : [];
  }
}
