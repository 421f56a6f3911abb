/** One host of a lab: the profiles' own wants carried out on real servers. */

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ownStatus } from '../../../src/daemon/status/own-status.ts';
import { bindServices } from '../../../src/engine/profile/bind.ts';
import type { BaseFacts, ServicePorts } from '../../../src/engine/profile/profile.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { diskFiles } from '../../../src/host/files/disk.ts';
import { createHttp } from '../../../src/host/http/node.ts';
import { runChild } from '../../../src/host/processes/child.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { tcpLines } from '../../../src/host/tcp/tcp.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { MemberList } from '../../../src/model/membership.ts';
import type { PeerStatus } from '../../../src/model/peer.ts';
import { known } from '../../../src/model/reading.ts';
import { Secret, type SecretBundle } from '../../../src/model/secret.ts';
import { type AgentState, emptyState } from '../../../src/model/state.ts';
import type { Step } from '../../../src/model/step.ts';
import type { Verdict } from '../../../src/model/verdict.ts';
import type { DesiredStage, Want } from '../../../src/model/want.ts';
import { digest } from '../../../src/protocol/record/digest.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { profiles } from '../../../src/services/index.ts';
import { noProcesses } from '../fakes/processes.ts';
import type { ServerProcess } from '../mysql/process.ts';
import { frugal } from './frugal.ts';
import { LabService } from './service.ts';

export interface World {
  members: MemberList;
  readonly store: Map<string, string>;
  /** What each agent told last. */
  readonly published: Map<string, PeerStatus>;
}

const clock = systemClock();
const ctx = () => ({ signal: new AbortController().signal, deadlineMs: 5_000 });
const peerKey = { username: 'peer', password: new Secret('lab/peer', '1', 'p-key') };

export class LabHost {
  readonly id: string;
  readonly address: string;
  readonly dir: string;
  config: AgentConfig;
  readonly services: readonly LabService[];
  /** Governed restarts are carried out; else they stay pending. */
  mayRestart = false;
  /** Its agent waits 10 s for every answer over TCP: for tests that are not about slow servers. */
  isPatient = false;
  /** How far its agent's calendar is ahead of that of the servers, ms. */
  aheadMs = 0;
  /** What its agent remembers. */
  state: AgentState = emptyState;
  /** What its secret has. */
  credentials: SecretBundle['credentials'] = { peer: peerKey };
  readonly steps: string[] = [];
  readonly #world: World;
  readonly #ports: ServicePorts;

  /** Runs each service of `config`. */
  constructor(id: string, address: string, dir: string, config: AgentConfig, world: World) {
    this.id = id;
    this.address = address;
    this.dir = dir;
    this.config = config;
    this.#world = world;
    mkdirSync(dir, { recursive: true });
    const placed = (path: string): string => this.#placed(path);
    this.services = bindServices(config, profiles, Object.keys(config.services)).map(
      (bound) => new LabService(bound, placed, join(dir, `${bound.name}.log`)),
    );
    const unexpected = (): never => {
      throw new Error('a profile only reads');
    };
    const lines = tcpLines();
    this.#ports = {
      files: diskFiles({ root: '/', state: join(dir, 'state') }),
      lines: {
        ask: (question, call) => lines.ask(question, this.isPatient ? { ...call, deadlineMs: 10_000 } : call),
      },
      http: createHttp(),
      processes: noProcesses,
      sql: { query: unexpected },
      units: {
        states: async (names) => names.flatMap((name) => this.services.flatMap((s) => s.stateOf(name) ?? [])),
        journal: async (unit, lines) =>
          this.services.find((s) => s.stateOf(unit) !== undefined)?.journal(lines) ?? [],
        lastLogged: async (unit, search) =>
          this.services.find((s) => s.stateOf(unit) !== undefined)?.lastLogged(search),
        commands: unexpected,
        start: unexpected,
        stop: unexpected,
        restart: unexpected,
        reload: unexpected,
        enable: unexpected,
        disable: unexpected,
        daemonReload: unexpected,
      },
    };
  }

  service(name: string): LabService {
    const found = this.services.find((s) => s.bound.name === name);
    if (found === undefined) throw new Error(`${this.id} does not run ${name}`);
    return found;
  }

  /** Its agent finds other options for a service, and restarts with them. */
  configure(name: string, options: JsonObject): void {
    const { services } = this.config;
    const before = services[name];
    if (before === undefined) throw new Error(`${this.id} does not run ${name}`);
    const changed = { ...before, options: { ...before.options, ...options } };
    this.config = { ...this.config, services: { ...services, [name]: changed } };
    for (const bound of bindServices(this.config, profiles, Object.keys(services)))
      this.service(bound.name).bound = bound;
  }

  /** Of its first service. */
  get process(): ServerProcess | undefined {
    return this.services[0]?.process;
  }

  /** Its first service, as it was configured last. */
  start(): void {
    this.services[0]?.start();
  }

  base(): BaseFacts {
    const now = clock.now();
    const at = { ...now, wall: now.wall + this.aheadMs };
    const { members, store, published } = this.#world;
    const zone = members.members.find(({ id }) => id === this.id)?.zone;
    const distribution = { id: 'debian', version: '12' };
    return {
      at,
      host: {
        machineId: this.id,
        bootId: 'b',
        hostname: this.id,
        memoryBytes: 512 * 1024 ** 2,
        cpus: 1,
        distribution,
      },
      identity: known(
        { instance: this.id, address: this.address, hostname: this.id, tags: {}, ...(zone && { zone }) },
        at,
      ),
      members: known(members, at),
      stability: { digest: digest(members), stableForMs: 3_600_000 },
      peers: members.members.flatMap((m) => {
        const status = published.get(m.id);
        if (m.id === this.id || m.address === undefined || m.lifecycle === 'gone') return [];
        const told = status === undefined ? { because: 'down' } : { status };
        return [{ instance: m.id, address: m.address, ...told }];
      }),
      secrets: known({ name: 'lab', version: '1', credentials: this.credentials }, at),
      roles: known(decodeRecord([...store].map(([key, value]) => ({ key, value }))), at),
      state: this.state,
    };
  }

  async look(): Promise<Facts> {
    const base = this.base();
    const seen = this.services.map(
      async ({ bound }) => [bound.name, await bound.observe(base, this.#ports, ctx())] as const,
    );
    const facts = { ...base, observed: Object.fromEntries(await Promise.all(seen)) };
    const status = ownStatus(
      facts,
      this.config,
      this.services.map(({ bound }) => bound),
    );
    if (status !== undefined) this.#world.published.set(this.id, status);
    return { ...facts, published: status?.services ?? {} };
  }

  /** Of one service; of all without a name. */
  async check(name?: string): Promise<readonly Verdict[]> {
    const asked = this.services.filter(({ bound }) => name === undefined || bound.name === name);
    const verdicts = asked.map(({ bound }) => bound.check(this.base(), this.#ports, ctx()));
    return (await Promise.all(verdicts)).flat();
  }

  /** What its services say of the whole cluster. */
  async checkCluster(): Promise<readonly Verdict[]> {
    const verdicts = this.services.map(({ bound }) => bound.cluster(this.base(), this.#ports, ctx()));
    return (await Promise.all(verdicts)).flat();
  }

  /** One pass. Answers what its services stopped at, if they did. */
  async pass(): Promise<readonly Want[]> {
    const facts = await this.look();
    const stops: Want[] = [];
    for (const service of this.services) {
      for (const stage of service.bound.desired(facts)) stops.push(...(await this.#carryOut(service, stage)));
    }
    return stops;
  }

  async #carryOut(service: LabService, { prerequisites, wants }: DesiredStage): Promise<readonly Want[]> {
    if (prerequisites.length > 0) throw new Error(JSON.stringify(prerequisites));
    const stop = wants.findIndex((want) => want.kind === 'wait' || want.kind === 'refuse');
    const before = stop < 0 ? wants : wants.slice(0, stop);
    for (const want of before) await this.#bring(service, want);
    return wants.slice(before.length, before.length + 1);
  }

  #placed(path: string): string {
    return path.startsWith(this.dir) ? path : join(this.dir, 'root', path);
  }

  #write(path: string, content: string): void {
    const placed = this.#placed(path);
    if (existsSync(placed) && readFileSync(placed, 'utf8') === content) return;
    mkdirSync(dirname(placed), { recursive: true });
    writeFileSync(placed, content);
  }

  async #bring(service: LabService, want: Want): Promise<void> {
    if (want.kind === 'directory') mkdirSync(this.#placed(want.path), { recursive: true });
    if (want.kind === 'file') this.#write(want.path, reveal(want.content));
    if (want.kind === 'absent') rmSync(this.#placed(want.path), { force: true });
    if (want.kind === 'do') await this.#do(want.step);
    if (want.kind === 'unit') await service.bring(want, this.mayRestart, (step) => this.#do(step));
  }

  async #do(step: Step): Promise<void> {
    this.steps.push(step.id);
    switch (step.kind) {
      case 'file.write':
        return this.#write(step.path, reveal(step.content));
      case 'state.note':
        this.state = { ...this.state, notes: { ...this.state.notes, ...step.notes } };
        return;
      case 'store.create':
        if (!this.#world.store.has(step.key)) this.#world.store.set(step.key, step.value);
        return;
      case 'command.run': {
        const limits = { ...ctx(), deadlineMs: step.timeoutMs };
        const { code, stdout, stderr } = await runChild(frugal(step.argv), limits);
        if (code !== 0) throw new Error(`${step.id}: ${stdout.slice(-2000)}${stderr.slice(-2000)}`);
        return;
      }
      case 'api.call': {
        const { status, body } = await this.#ports.http.request(step, {
          ...ctx(),
          deadlineMs: step.timeoutMs,
        });
        if (status >= 300 && !step.accept.some((one) => one.status === status))
          throw new Error(`${step.id}: HTTP ${status}: ${body}`);
        return;
      }
      default:
        throw new Error(`the lab does not know ${step.kind}`);
    }
  }
}
