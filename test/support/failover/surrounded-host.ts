/**
 * The primary's host with what surrounds its agent: configuration files, tags, the runtime directory, the fencing unit. Files
 * are loaded, services bound and leases kept by the agent's own code; the clock goes on in steps.
 */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { onTestFinished } from 'vitest';
import { loadConfig } from '../../../src/config/load.ts';
import { selectServices } from '../../../src/config/services.ts';
import { Agent, type Assembled, type PublishFacts } from '../../../src/daemon/agent.ts';
import { guardOf } from '../../../src/daemon/wiring/guard.ts';
import type { Opened } from '../../../src/daemon/wiring/open.ts';
import { objectionTo } from '../../../src/daemon/wiring/reload-refusal.ts';
import type { Cycle } from '../../../src/engine/cycle/cycle.ts';
import { Governor } from '../../../src/engine/cycle/governor.ts';
import { bindServices } from '../../../src/engine/profile/bind.ts';
import { tmpfsLease } from '../../../src/guard/lease-file/tmpfs.ts';
import { stateHolder } from '../../../src/host/state/holder.ts';
import { messageOf } from '../../../src/lib/message.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { emptyState } from '../../../src/model/state.ts';
import type { Want } from '../../../src/model/want.ts';
import { RenewalsGranted } from '../../../src/protocol/lease/renewals-granted.ts';
import { unrenewed } from '../../../src/protocol/lease/terms.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { profiles } from '../../../src/services/index.ts';
import * as by from '../builders/mysql.ts';
import { living, stateWith } from '../builders/mysql-stages.ts';
import { FakeProcesses, FakeStateStore } from '../fakes/machine.ts';
import { FakePeers, fakeStatus } from '../fakes/peers.ts';
import { FakeRoles } from '../fakes/roles.ts';
import { SteppedClock } from '../fakes/stepped-clock.ts';
import { agentUnit, closingUnit, packaged, watched } from './closing-units.ts';
import { runGuard } from './run-guard.ts';
import { WritingServer } from './writing-server.ts';

const main = '/etc/hostkeel/agent.yaml';
const yaml = `cluster: { name: orders, provider: aws-asg, expected: 3 }
secrets: { provider: aws-secrets-manager, credentials: orders/mysql }
roles: { provider: ssm, path: /hostkeel }
services:
  mysql:
    profile: mysql
`;
const stepMs = 200;
/** Between two passes at rest; news brings the next one at once. */
const passMs = 5_000;

type Loaded = Awaited<ReturnType<typeof loadConfig>>;

const absent = (): Error => Object.assign(new Error('ENOENT'), { code: 'ENOENT' });

export class SurroundedHost {
  readonly clock = new SteppedClock();
  readonly server = new WritingServer(this.clock);
  /** What its agent remembers of the leases that it helped to prolong. */
  readonly proofs = new RenewalsGranted(this.clock.now().mono);
  /** The configuration's files, by path. */
  readonly files = new Map([[main, yaml]]);
  readonly runtime = mkdtempSync(join(tmpdir(), 'hostkeel-run-'));
  /** Of the agent that is started next. */
  environment: { readonly [name: string]: string } = watched;
  tags: { readonly [name: string]: string } = {};
  /** All that a person can read of it. */
  readonly said: string[] = [];
  readonly #peers = new FakePeers();
  readonly #roles = new FakeRoles();
  readonly #state = new FakeStateStore();
  #agent: { readonly agent: Agent<Loaded, Assembled>; readonly stop: () => void } | undefined;
  #closesAt: number | undefined;
  #isWoken = true;
  /** It has read no record since its boot. */
  #isBlind = false;
  #passedAt = 0;

  constructor() {
    const opening = { epoch: 1, start: this.server.start, phase: 'open' };
    this.#state.saved = stateWith({ notes: { 'mysql.opening': opening } });
    for (const id of ['i-2', 'i-3']) {
      const address = by.addressOf(id);
      this.#peers.up.set(address, fakeStatus(id, address, { incarnation: 'inc-1', acknowledged: 1 }));
    }
    for (const unit of [closingUnit, agentUnit]) this.server.units.put(unit).runs(unit, packaged(unit));
    onTestFinished(() => {
      this.#agent?.stop();
      rmSync(this.runtime, { recursive: true });
    });
  }

  edit(from: string | RegExp, to: string): void {
    this.files.set(main, (this.files.get(main) ?? '').replace(from, to));
  }

  loseState(): void {
    this.#state.saved = emptyState;
  }

  /** Power returns while no peer answers: nothing is left in memory, and the server is made writable by hand. */
  async bootOpened(): Promise<void> {
    rmSync(this.runtime, { recursive: true });
    mkdirSync(this.runtime);
    this.#isBlind = true;
    this.server.restart(true);
    await this.startAgent();
  }

  /** No peer answers it any more. */
  cutOff(): void {
    this.#peers.up.clear();
    this.#roles.reading = { get: 'unavailable', list: 'unavailable' };
  }

  #facts(name: string): Facts {
    const at = this.clock.now();
    const { identity, roles, members, ...rest } = living('i-1');
    if (identity.kind !== 'known' || roles.kind !== 'known' || members.kind !== 'known') throw new Error();
    return {
      ...rest,
      at,
      state: this.#state.saved,
      identity: known({ ...identity.value, tags: this.tags }, at),
      members: known(members.value, at),
      // Another cluster's record is another one.
      roles: known(name === 'orders' ? roles.value : by.record({ voters: [] }), at),
      ...(this.#isBlind ? { roles: unknown('cut off'), peers: [] } : {}),
    };
  }

  async #assemble(loaded: Loaded, see: PublishFacts): Promise<Assembled> {
    const { server } = this;
    const { identity, host } = this.#facts('orders');
    if (identity.kind !== 'known') throw new Error('it does not know itself');
    const config = loaded.resolve(identity.value, host);
    const services = bindServices(config, profiles, selectServices(config, this.tags));
    const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };
    const pass = async () => {
      const base = this.#facts(config.cluster.name);
      const seen = services.map(async (s) => [s.name, await s.observe(base, server.ports, ctx)] as const);
      const facts = { ...base, observed: Object.fromEntries(await Promise.all(seen)) };
      see(facts, assembled);
      const wants = services.flatMap((s) => s.desired(facts)).flatMap((stage) => stage.wants);
      this.#tell(wants);
      await this.#close(wants);
    };
    const assembled = {
      config,
      services,
      governor: new Governor([], { intervalMs: 0, tickets: false }),
      cycle: { run: pass, look: pass } as unknown as Cycle,
      collector: { latest: this.#facts(config.cluster.name) },
      ports: { peers: this.#peers, store: () => this.#roles, decode: decodeRecord, service: server.ports },
    };
    return assembled;
  }

  /** What a pass refuses or waits for. */
  #tell(wants: readonly Want[]): void {
    for (const want of wants) {
      if (want.kind !== 'wait' && want.kind !== 'refuse') continue;
      if (!this.said.includes(want.because)) this.said.push(want.because);
    }
  }

  /** All that a pass does here. */
  async #close(wants: readonly Want[]): Promise<void> {
    for (const want of wants) {
      if (want.kind !== 'do' || want.step.kind !== 'server.close') continue;
      const { socket, closing } = want.step;
      await this.server.ports.sql.query(
        { socket },
        closing.flat().map((s) => [s]),
        {} as never,
      );
      this.said.push(want.step.because);
    }
  }

  /** With the configuration as it is now; one that is refused starts no agent. */
  async startAgent(): Promise<void> {
    const load = () =>
      loadConfig(main, profiles, {
        read: async (path) => {
          const text = this.files.get(path);
          if (text === undefined) throw absent();
          return text;
        },
        list: async (folder) => {
          const found = [...this.files.keys()].filter((path) => path.startsWith(`${folder}/`));
          return found.map((path) => path.slice(folder.length + 1));
        },
      });
    const saved = () => this.#state.saved;
    try {
      const agent = new Agent(
        {
          load,
          saved,
          objection: objectionTo,
          assemble: (loaded: Loaded, see) => this.#assemble(loaded, see),
        },
        await load(),
      );
      this.#guard(agent);
      this.#isWoken = true;
    } catch (error) {
      this.said.push(messageOf(error));
    }
  }

  #guard(agent: Agent<Loaded, Assembled>): void {
    const say = (_: object, message: string): void => void this.said.push(message);
    const { ports } = this.server;
    const opened = {
      adapters: { clock: this.clock, ...ports, processes: this.#systemctl() },
      state: stateHolder(this.#state, this.#state.saved),
      agent,
      proofs: this.proofs,
    } as unknown as Opened;
    const log = { debug: say, info: say, warn: say, error: say };
    const stop = new AbortController();
    const wake = (): void => {
      this.#isWoken = true;
    };
    const guardWith = guardOf(opened, log, { runtime: this.runtime, environment: this.environment });
    void runGuard(guardWith({ wake, leaseChanged: () => undefined }), stop.signal);
    this.#agent = { agent, stop: () => stop.abort() };
  }

  #systemctl(): FakeProcesses {
    const processes = new FakeProcesses();
    const { run } = processes;
    processes.run = (argv) => {
      if (argv.includes('--signal=KILL')) this.server.open = false;
      return run.call(processes, argv);
    };
    return processes;
  }

  /** The agent's exit starts the fencing unit, if the agent's unit still says so and the fencing unit is intact. */
  stopAgent(): void {
    this.#agent?.stop();
    this.#agent = undefined;
    const { units } = this.server;
    const isClosed =
      this.environment === watched &&
      isDeepStrictEqual(units.commandsOf(agentUnit), packaged(agentUnit)) &&
      isDeepStrictEqual(units.commandsOf(closingUnit), packaged(closingUnit));
    this.#closesAt = isClosed ? this.#leaseEnd() : undefined;
  }

  #leaseEnd(): number | undefined {
    return tmpfsLease(this.runtime).read()?.end;
  }

  /** hostkeel-close.service does nothing where an agent renewed the lease meanwhile. */
  #closeAfterLease(): void {
    if (this.#closesAt === undefined || this.clock.now().mono < this.#closesAt) return;
    if (this.#leaseEnd() === this.#closesAt) {
      this.server.open = false;
      this.said.push(unrenewed(this.clock.now().mono - this.#closesAt));
    }
    this.#closesAt = undefined;
  }

  async reload(): Promise<void> {
    const signal = new AbortController().signal;
    await this.#agent?.agent.reload(signal).catch((error: unknown) => this.said.push(messageOf(error)));
    this.#isWoken = true;
  }

  /** Returns the last instant at which its server was writable, ms from now. `isStuck`: its agent ends no pass meanwhile. */
  async run(ms: number, isStuck = false): Promise<number> {
    const began = this.clock.now().mono;
    let last = 0;
    while (this.clock.now().mono < began + ms) {
      const { mono } = this.clock.now();
      if (isStuck) await this.#agent?.agent.assembly(new AbortController().signal);
      else if (this.#agent !== undefined && (this.#isWoken || mono - this.#passedAt >= passMs)) {
        this.#isWoken = false;
        this.#passedAt = mono;
        await this.#agent.agent.run(new AbortController().signal);
      }
      await this.clock.step(stepMs);
      this.#closeAfterLease();
      if (this.server.open) last = this.clock.now().mono - began;
    }
    return last;
  }
}
