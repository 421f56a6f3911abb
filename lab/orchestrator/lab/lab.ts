/** A laboratory: namespace, databases, Orchestrators and hooks of one scenario, gone when it is closed. */
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureMariadb } from '../../apt.ts';
import { Mariadb } from './mariadb.ts';
import { type Namespace, openNamespace } from './namespace.ts';
import { type Config, Orchestrator, programUnderTest } from './orchestrator.ts';
import { sleep, until } from './wait.ts';

/** One run of a hook: its arguments (the first is the list's name) and its ORC_ variables. */
export interface HookRun {
  readonly hook: string;
  readonly args: readonly string[];
  readonly env: { readonly [name: string]: string };
}

export interface RaftStatus {
  readonly State: string;
  readonly Healthy: boolean;
  readonly IsPartOfQuorum: boolean;
  readonly Leader: string;
  readonly LeaderURI: string;
  readonly Peers: readonly string[];
}

export class Lab implements AsyncDisposable {
  readonly dir: string;
  readonly namespace: Namespace;
  readonly program: string;
  readonly nodes: Orchestrator[] = [];
  readonly databases: Mariadb[] = [];

  constructor(dir: string, namespace: Namespace, program: string) {
    this.dir = dir;
    this.namespace = namespace;
    this.program = program;
  }

  static async open(): Promise<Lab> {
    const { path } = await programUnderTest();
    const dir = await mkdtemp(join(tmpdir(), 'hostkeel-lab-'));
    for (const name of ['events', 'behaviour']) await mkdir(join(dir, name));
    await copyFile(join(import.meta.dirname, 'recorder.sh'), join(dir, 'hook'));
    return new Lab(dir, await openNamespace(dir), path);
  }

  node(number: number): Orchestrator {
    const found = this.nodes.find((n) => n.number === number);
    if (found) return found;
    const made = new Orchestrator(number, this.dir, this.namespace, this.program);
    this.nodes.push(made);
    return made;
  }

  database(number: number): Mariadb {
    const found = this.databases.find((d) => d.number === number);
    if (!found) throw new Error(`the laboratory has no database ${number}`);
    return found;
  }

  /** Configures and starts nodes 1..count with all of them in RaftNodes. */
  async startNodes(count: number, changes: Config = {}): Promise<void> {
    const members = Array.from({ length: count }, (_, i) => `127.0.0.${i + 1}`);
    for (let number = 1; number <= count; number += 1) {
      await this.node(number).configure({ RaftNodes: members, ...changes });
    }
    await Promise.all(this.nodes.map((node) => node.start()));
  }

  async status(node: Orchestrator): Promise<RaftStatus | undefined> {
    return node.json<RaftStatus>('raft-status');
  }

  /** Waits until one of the nodes leads and all of them know it. */
  async leader(
    nodes: readonly Orchestrator[] = this.nodes.filter((n) => n.up),
    seconds = 20,
  ): Promise<Orchestrator> {
    return until('one raft leader that all nodes know', seconds, async () => {
      const seen = await Promise.all(nodes.map((n) => this.status(n)));
      const names = new Set(seen.map((s) => s?.Leader ?? ''));
      const uris = new Set(seen.map((s) => s?.LeaderURI ?? ''));
      const [name = ''] = names;
      const leading = nodes.filter((_, i) => seen[i]?.State === 'Leader');
      if (names.size !== 1 || name === '' || leading.length !== 1) return undefined;
      const scheme = leading[0]?.authority === undefined ? 'http' : 'https';
      return uris.size === 1 && uris.has(`${scheme}://${leading[0]?.host}:3000`) ? leading[0] : undefined;
    });
  }

  /** Starts databases 1..count; `masterOf` tells whom each follows (by number), default: all follow the first. */
  async startDatabases(count = 3, options: readonly string[] = [], chain = false): Promise<void> {
    await ensureMariadb();
    for (let number = 1; number <= count; number += 1) {
      this.databases.push(new Mariadb(number, this.dir, this.namespace, options));
    }
    await Promise.all(this.databases.map((d) => d.start()));
    const first = this.database(1);
    await first.run(
      'create database if not exists app',
      'create table app.t (id int primary key)',
      'insert into app.t values (1)',
    );
    for (const database of this.databases.slice(1)) {
      await database.follow(chain ? this.database(database.number - 1) : first);
    }
  }

  /** Makes the leader discover the master and waits until it sees all databases valid, twice the polling after. */
  async discover(leader: Orchestrator): Promise<void> {
    await leader.api('discover/127.0.0.1/3306');
    const wanted = this.databases.length;
    await until(`${wanted} servers in cluster main`, 20, async () => {
      const members =
        await leader.json<{ IsLastCheckValid: boolean; ReplicationDepth: number }[]>('cluster/main');
      const ready =
        Array.isArray(members) && members.length === wanted && members.every((m) => m.IsLastCheckValid);
      return ready && members.filter((m) => m.ReplicationDepth === 0).length === 1;
    });
    await sleep(1500);
  }

  /** What a hook does from now on. */
  async behave(hook: string, how: { exit?: number; sleep?: number }): Promise<void> {
    await writeFile(
      join(this.dir, 'behaviour', hook),
      `exit_with=${how.exit ?? 0} sleep_for=${how.sleep ?? 0.3}\n`,
    );
  }

  /** The hooks that ran so far, in the order they began. */
  async hookRuns(): Promise<readonly HookRun[]> {
    const names = (await readdir(join(this.dir, 'events'))).filter((n) => !n.startsWith('.')).sort();
    return Promise.all(
      names.map(async (name) => parseRun(await readFile(join(this.dir, 'events', name), 'utf8'))),
    );
  }

  async waitForHook(hook: string, times = 1, seconds = 90): Promise<readonly HookRun[]> {
    return until(`${hook} ran ${times}×`, seconds, async () => {
      const runs = await this.hookRuns();
      return runs.filter((r) => r.hook === hook).length >= times ? runs : undefined;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.nodes.map((n) => n.kill()), ...this.databases.map((d) => d.kill())]);
    await this.namespace.close();
    if (process.env['HOSTKEEL_KEEP_LABS']) console.error(`laboratory kept: ${this.dir}`);
    else await rm(this.dir, { recursive: true, force: true });
  }
}

const parseRun = (text: string): HookRun => {
  const [words = '', variables = ''] = text.split('\0\0');
  const args = words.split('\0');
  const env: { [name: string]: string } = {};
  for (const line of variables.split('\0')) {
    const at = line.indexOf('=');
    if (line.startsWith('ORC_')) env[line.slice(0, at)] = line.slice(at + 1);
  }
  return { hook: args[0] ?? '', args, env };
};
