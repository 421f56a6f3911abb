/**
 * One host of a lab: the profile's own wants, carried out on a real server without systemd. What the engine does with
 * them is the engine's to test; here every statement and every command is the profile's, and meets a real server.
 */

import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ownStatus } from '../../../src/daemon/status/own-status.ts';
import { withEffect } from '../../../src/engine/apply/effects.ts';
import { type BoundService, binder } from '../../../src/engine/profile/bind.ts';
import type { BaseFacts, ServicePorts } from '../../../src/engine/profile/profile.ts';
import { type FencePorts, fenceServer } from '../../../src/guard/fence/server.ts';
import { sqlFence } from '../../../src/guard/fence/sql.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { runChild } from '../../../src/host/processes/child.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { sessionCloser } from '../../../src/host/sessions/close.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import type { SeenRecovery } from '../../../src/model/arbiter.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import { orderMs, orderPath } from '../../../src/model/cutover-order.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { MemberList } from '../../../src/model/membership.ts';
import type { PeerStatus } from '../../../src/model/peer.ts';
import { runtimeDirectory } from '../../../src/model/places.ts';
import { known } from '../../../src/model/reading.ts';
import type { SecretBundle } from '../../../src/model/secret.ts';
import { type AgentState, emptyState } from '../../../src/model/state.ts';
import type { Step } from '../../../src/model/step.ts';
import type { Want } from '../../../src/model/want.ts';
import type { Orders } from '../../../src/moving-in/order.ts';
import { digest } from '../../../src/protocol/record/digest.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { activeEpoch } from '../../../src/protocol/record/epochs.ts';
import { waitFor } from '../../../src/services/common/wants.ts';
import { dialects } from '../../../src/services/mysql/dialect/index.ts';
import { mysqlProfile } from '../../../src/services/mysql/index.ts';
import { recoveryFile, recoveryVariable } from '../../../src/services/mysql/rejoin/restart-script.ts';
import { readMemberTls } from '../../../src/tls/member-files.ts';
import { initialise } from './initialised.ts';
import { claimedOf, leaseOf } from './lease.ts';
import { labPorts, replaceFile } from './ports.ts';
import { ServerProcess } from './process.ts';
import type { Programs } from './programs.ts';
import { tlsFolder } from './tls-folder.ts';

export interface World {
  members: MemberList;
  /** What an Orchestrator would list, newest first. Absent: there is none. */
  recoveries?: readonly SeenRecovery[];
  readonly store: Map<string, string>;
  /** What each agent published last. */
  readonly published: Map<string, PeerStatus>;
  readonly bundle: () => SecretBundle;
}

/** Thrown where a test wants the agent to die. */
class Killed extends Error {}

const clock = systemClock();
export const sqlPort = mysql2Sql(clock);

export class LabHost {
  readonly id: string;
  readonly address: string;
  readonly dir: string;
  readonly socket: string;
  readonly datadir: string;
  readonly process: ServerProcess;
  service: BoundService;
  config: AgentConfig;
  readonly tls: ReturnType<typeof tlsFolder>;
  state: AgentState = emptyState;
  /** Ids of the steps carried out so far. */
  steps: string[] = [];
  /** Its agent dies once before each step; the next one begins again. */
  mortal = false;
  /** Ids of the steps before which it died. */
  readonly deaths: string[] = [];
  /** What its daemon would order and know. */
  daemon: Partial<Pick<Facts, 'rebuild' | 'lease' | 'secrets'>> = {};
  readonly ladder: FencePorts = {
    clock,
    fence: sqlFence(sqlPort),
    kill: () => this.process.stop('SIGKILL'),
  };
  #cold = '';
  #claimed: Facts['claimed'];
  readonly #world: World;
  readonly #programs: Programs;
  readonly #ports: ServicePorts;

  constructor(
    id: string,
    address: string,
    dir: string,
    config: AgentConfig,
    world: World,
    programs: Programs,
  ) {
    this.id = id;
    this.address = address;
    this.dir = dir;
    this.socket = join(dir, 's.sock');
    this.datadir = join(dir, 'data');
    this.config = config;
    this.#world = world;
    this.#programs = programs;
    mkdirSync(dir, { recursive: true });
    const unit = `${programs.dialect}.service`;
    this.process = new ServerProcess(
      unit,
      [...programs.server(join(dir, 'etc/server.cnf')), `--tmpdir=${dir}`],
      join(dir, 'server.log'),
    );
    this.service = binder(mysqlProfile).bind('mysql', config);
    this.tls = tlsFolder(dir);
    const { binary } = dialects[programs.dialect];
    const ports = labPorts(join(dir, 'state'), this.tls.sql(sqlPort), this.process, binary);
    const exists = (path: string) => ports.files.exists(this.#real(path));
    const files = this.tls.files(ports.files);
    const read = (path: string) => files.read(path === orderPath('mysql') ? this.#real(path) : path);
    this.#ports = { ...ports, files: { ...files, exists, read } };
  }

  /** The hosts of a lab share this machine's /run. */
  #real(path: string): string {
    return path.startsWith(runtimeDirectory) ? join(this.dir, path) : path;
  }

  /** As the unit does: the options of `recoveryFile` apply to one start. */
  #start(): void {
    const file = this.#real(recoveryFile);
    const line = existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
    rmSync(file, { force: true });
    this.process.start(line === undefined ? [] : [line.slice(`${recoveryVariable}=`.length)]);
  }

  /** Where `agent cutover` would leave its orders, for the newest epoch. */
  get orders(): Orders {
    const path = this.#real(orderPath('mysql'));
    return {
      leave: async (content) => {
        const { epoch } = activeEpoch(this.base()) ?? {};
        replaceFile(path, JSON.stringify({ v: 1, epoch, until: Date.now() + orderMs, ...content }));
      },
      withdraw: async () => rmSync(path, { force: true }),
    };
  }

  /** As a reload of its agent with these options changed. */
  configure(options: JsonObject): void {
    const services = Object.entries(this.config.services).map(([name, one]) => [
      name,
      { ...one, options: { ...one.options, ...options } },
    ]);
    this.config = { ...this.config, services: Object.fromEntries(services) };
    this.service = binder(mysqlProfile).bind('mysql', this.config);
  }

  base(): BaseFacts {
    const at = clock.now();
    const { members, store, published } = this.#world;
    const entries = [...store].map(([key, value]) => ({ key, value }));
    return {
      at,
      host: {
        machineId: this.id,
        bootId: 'b',
        hostname: this.id,
        memoryBytes: 128 * 1024 ** 2,
        cpus: 1,
        distribution: { id: 'debian', version: '12' },
      },
      identity: known({ instance: this.id, address: this.address, hostname: this.id, tags: {} }, at),
      members: known(members, at),
      stability: { digest: digest(members), stableForMs: 3_600_000 },
      peersAsked: at.mono,
      peers: members.members.flatMap((m) => {
        const status = published.get(m.id);
        if (m.id === this.id || m.address === undefined) return [];
        return [
          {
            instance: m.id,
            address: m.address,
            ...(status === undefined ? { because: 'down' } : { status }),
          },
        ];
      }),
      secrets: known(this.#world.bundle(), at),
      roles: known(decodeRecord(entries), at),
      state: this.state,
      lease: leaseOf(this.state, at),
      ...this.daemon,
    };
  }

  async look(): Promise<Facts> {
    const base = this.base();
    const ctx = { signal: new AbortController().signal, deadlineMs: 5_000 };
    const observed = await this.service.observe(base, this.#ports, ctx);
    const { recoveries } = this.#world;
    const view = recoveries && { asked: base.at, leader: '', recoveries, servers: [] };
    this.#claimed = claimedOf(this.#claimed, base);
    const facts = {
      ...base,
      ...(view === undefined ? {} : { arbiter: known(view, base.at) }),
      ...(this.#claimed === undefined ? {} : { claimed: this.#claimed }),
      observed: { mysql: observed },
    };
    return { ...facts, published: { mysql: this.service.publish(facts) } };
  }

  /** What its programs log in to the servers with. */
  clientTls() {
    return readMemberTls(this.#ports.files);
  }

  check() {
    const ctx = { signal: new AbortController().signal, deadlineMs: 5_000 };
    return this.service.check(this.base(), this.#ports, ctx);
  }

  serving() {
    const ctx = { signal: new AbortController().signal, deadlineMs: 5_000 };
    return this.service.probeRole(this.base(), this.#ports, ctx);
  }

  /** As if what is noted of whom it follows had been seen so much earlier. */
  ageNotes(ms: number): void {
    const key = 'mysql.astray';
    const { since, ...rest } = (this.state.notes[key] ?? {}) as JsonObject;
    if (typeof since !== 'number') throw new Error('nothing is noted');
    this.state = { ...this.state, notes: { ...this.state.notes, [key]: { ...rest, since: since - ms } } };
  }

  query(statement: string) {
    const ctx = { signal: new AbortController().signal, deadlineMs: 10_000 };
    return sqlPort.query({ socket: this.socket }, [[statement]], ctx);
  }

  /** One pass: both stages, the second only when the first came to its end. Answers why it stopped, if it did. */
  async pass(): Promise<Want | undefined> {
    try {
      return await this.#pass();
    } catch (error) {
      if (!(error instanceof Killed)) throw error;
      return waitFor('local', 'its next agent begins', [this.id], `one died before ${error.message}`);
    }
  }

  async #pass(): Promise<Want | undefined> {
    const facts = await this.look();
    const status = ownStatus(facts, this.config, [this.service]);
    if (status !== undefined) this.#world.published.set(this.id, status);
    for (const stage of this.service.desired(facts).filter(({ name }) => name !== 'mysql/hold')) {
      for (const want of stage.wants) {
        // On loopback no replica connects from its recorded address, so a lost voter never leaves the set.
        if (want.kind === 'wait' && stage.name === 'mysql/in-sync') break;
        if (want.kind === 'wait' || want.kind === 'refuse') return want;
        const restarts = want.kind === 'unit' && want.restart === 'governed' && this.#cold !== want.cold;
        await this.#bring(want);
        if (want.kind === 'do' && want.step.kind === 'server.close' && !this.process.running)
          return waitFor(
            'local',
            'the killed server is observed',
            [this.id],
            'the engine would not start it yet',
          );
        if (restarts)
          return waitFor('local', 'its server has started', [this.id], 'systemd would wait for that');
      }
    }
    return undefined;
  }

  /** A stage that the engine runs beside a role that waits. */
  async passOf(name: string): Promise<void> {
    const stage = this.service.desired(await this.look()).find((one) => one.name === name);
    for (const want of stage?.wants ?? []) await this.#bring(want);
  }

  async #bring(want: Want): Promise<void> {
    if (want.kind === 'file') return this.#config(want.path, reveal(want.content));
    if (want.kind === 'directory' && want.path.startsWith(this.dir))
      mkdirSync(want.path, { recursive: true });
    if (want.kind === 'absent' && this.tls.real(want.path) !== want.path)
      rmSync(this.tls.real(want.path), { force: true });
    if (
      want.kind === 'unit' &&
      ((this.#cold !== want.cold && want.restart !== 'held') || !this.process.running)
    ) {
      this.#count(`unit.start/${want.cold}`);
      await this.process.stop();
      this.#start();
      this.#cold = want.cold;
    }
    if (want.kind === 'do') await this.#do(want.step);
  }

  /** The settings are the profile's; only where they stand is the lab's. The unit's text is systemd's to read. */
  #config(path: string, content: string): void {
    if (path.endsWith('hostkeel.cnf')) replaceFile(join(this.dir, 'etc/server.cnf'), this.tls.real(content));
    const real = this.tls.real(path);
    if (real === path || (existsSync(real) && readFileSync(real, 'utf8') === content)) return;
    this.#count(`file.write/${path}`);
    replaceFile(real, content);
  }

  #count(id: string): void {
    if (this.mortal && !this.deaths.includes(id)) {
      this.deaths.push(id);
      throw new Killed(id);
    }
    this.steps.push(id);
  }

  async #do(step: Step): Promise<void> {
    this.#count(step.id);
    const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };
    switch (step.kind) {
      case 'sql.run':
      case 'server.activate':
        await this.#ports.sql.query(step.target, step.statements, ctx);
        return;
      case 'unit.stop':
        return this.process.stop();
      case 'server.close':
        await fenceServer(step, this.ladder, step.withinMs);
        return;
      case 'sessions.close':
        return sessionCloser(this.#ports.sql, this.ladder.clock)(step, ctx.signal);
      case 'command.run': {
        const argv = this.#programs.translate(step.argv);
        if (step.id.endsWith('/initialise')) return initialise(argv);
        const result = await runChild(argv, ctx);
        if (result.code !== 0) throw new Error(`${step.argv.join(' ')}: ${result.stderr}${result.stdout}`);
        return;
      }
      case 'file.write':
        replaceFile(this.#real(step.path), reveal(step.content));
        return;
      case 'file.remove':
        rmSync(this.#real(step.path), { force: true });
        return;
      case 'directory.ensure':
        mkdirSync(step.path, { recursive: true });
        return;
      case 'store.create':
        if (!this.#world.store.has(step.key)) this.#world.store.set(step.key, step.value);
        return;
      case 'state.note':
        this.state = { ...this.state, ...step.patch, notes: { ...this.state.notes, ...step.notes } };
        if (step.effect) this.state = withEffect(step.effect, { at: Date.now(), result: 'done' })(this.state);
        return;
      default:
        throw new Error(`the lab does not know ${step.kind}`);
    }
  }
}
