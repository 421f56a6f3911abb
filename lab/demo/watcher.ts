/** Polls all hosts from outside, in parallel. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from '../bed/index.ts';
import { sql } from '../cluster/sql.ts';
import { streamsFrom } from '../cluster/standing.ts';
import { driverOf, writableQuery } from '../database/index.ts';
import { agentScript, type HostView, notThere, parseProbe, probeScript } from './view.ts';

/** `user:password` of Orchestrator's API in base64, from the file that only root may read; undefined while there is none. */
const apiLogin = async (host: Host): Promise<string | undefined> => {
  const file = '/usr/local/orchestrator/conf/orchestrator.conf.json';
  const { code, stdout } = await host.exec(['cat', file]);
  if (code !== 0) return undefined;
  const { HTTPAuthUser, HTTPAuthPassword } = JSON.parse(stdout) as Record<string, string>;
  return Buffer.from(`${HTTPAuthUser}:${HTTPAuthPassword}`).toString('base64');
};

const serverOf = async (host: Host): Promise<Pick<HostView, 'server' | 'follows'>> => {
  if (await sql(host, writableQuery(driverOf(host)))) return { server: 'writer', follows: '' };
  const follows = (await streamsFrom(host)) ?? '';
  return { server: follows === '' ? 'closed' : 'replica', follows };
};

const viewWithoutRaft = async (host: Host): Promise<HostView> => ({
  ...parseProbe(host, await host.run(['sh', '-c', agentScript], { timeoutMs: 10_000 })),
  ...(await serverOf(host).catch(() => undefined)),
  raft: undefined,
});

/** Sees what can be seen: a host that cannot be entered yet is a view too. */
export class Watcher {
  #login: string | undefined;
  readonly #hosts: readonly Host[];

  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
  }

  look(): Promise<readonly HostView[]> {
    return Promise.all(this.#hosts.map((host) => this.#lookAt(host)));
  }

  async #lookAt(host: Host): Promise<HostView> {
    if (host.leaderPid() === undefined) return notThere(host, 'off');
    try {
      if (driverOf(host).name === 'postgresql') return await viewWithoutRaft(host);
      this.#login ??= await apiLogin(host);
      const input = `${this.#login ?? ''}\n`;
      const { code, stdout } = await host.exec(['bash', '-c', probeScript], { input, timeoutMs: 10_000 });
      return code === 0 ? parseProbe(host, stdout) : notThere(host, 'booting');
    } catch {
      return notThere(host, 'booting');
    }
  }
}

export interface Watch {
  look(): Promise<readonly HostView[]>;
  /** Called with each snapshot and the ms since `since`. */
  onLook(views: readonly HostView[], elapsedMs: number): void;
  isSo(views: readonly HostView[]): boolean;
  /** Says what is still wrong, for the error. */
  because(views: readonly HostView[]): readonly string[];
  /** performance.now() of the start. */
  readonly since: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Polls until `isSo` holds, and returns the ms that it took. Rejects on abort, and at the timeout with what is missing. */
export const watchUntil = async (watch: Watch): Promise<number> => {
  for (;;) {
    watch.signal.throwIfAborted();
    const views = await watch.look();
    const elapsed = performance.now() - watch.since;
    watch.onLook(views, elapsed);
    if (watch.isSo(views)) return elapsed;
    if (elapsed > watch.timeoutMs) {
      const words = watch.because(views).join('; ');
      throw new Error(`not within ${watch.timeoutMs / 1000} s: ${words}`);
    }
    await sleep(300, undefined, { signal: watch.signal });
  }
};
