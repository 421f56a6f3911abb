/** The daemon from its start to its farewell, with a folder of its own and no services. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type DaemonDeps, runDaemon } from '../../../src/daemon/run.ts';
import { peerKeyOf } from '../../../src/daemon/wiring/open.ts';
import type { ServicePorts } from '../../../src/engine/profile/profile.ts';
import { RoleLoop } from '../../../src/engine/roles/loop.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { stateHolder } from '../../../src/host/state/holder.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import { emptyState } from '../../../src/model/state.ts';
import { RenewalsGranted } from '../../../src/protocol/lease/renewals-granted.ts';
import { OwnNews } from '../../../src/providers/peers/news.ts';
import { agentConfig, snapshotOf } from '../../support/builders/daemon.ts';
import { peerStatus } from '../../support/builders/mysql.ts';
import { ask } from '../../support/builders/view.ts';
import { guardedServer, guardIn } from '../../support/fakes/guard.ts';
import { FakeStateStore } from '../../support/fakes/machine.ts';
import { facts } from '../status/reports/sample.ts';

let folder = '';
let stop = new AbortController();
let running: Promise<void> | undefined;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-daemon-'));
  stop = new AbortController();
  running = undefined;
});
afterEach(async () => {
  stop.abort();
  await running?.catch(() => undefined);
  rmSync(folder, { recursive: true, force: true });
});

const setUp = (over: Partial<DaemonDeps> = {}) => {
  const said: string[] = [];
  const notified: string[] = [];
  let hangup = (): void => undefined;
  const counts = { cycles: 0, reloads: 0, deaf: 0 };
  const log = (level: string) => (_: object, message: string) => void said.push(`${level} ${message}`);
  const clock = systemClock();
  const agent: DaemonDeps['agent'] = {
    config: agentConfig(),
    assembled: undefined,
    facts: undefined,
    status: undefined,
    latest: undefined,
    peerStatus: undefined,
    digest: 'd1',
    loaded: { config: agentConfig(), sources: [], digest: 'd1' },
    plan: async () => ({ stages: [] }),
    run: async () => {
      counts.cycles += 1;
      return snapshotOf(undefined, { at: clock.now() });
    },
    reload: async () => {
      counts.reloads += 1;
    },
  };
  const deps: DaemonDeps = {
    savedState: { sweep: async () => undefined },
    clock,
    log: { debug: () => undefined, info: log('info'), warn: log('warn'), error: log('error') },
    notify: (lines) => void notified.push(...lines),
    paths: {
      root: folder,
      config: join(folder, 'agent.yaml'),
      state: folder,
      inbox: join(folder, 'inbox'),
      journal: join(folder, 'journal'),
      runtime: join(folder, 'run'),
    },
    watchdogMs: 0,
    measure: async () => ({ mounts: [] }),
    version: '1+abc',
    agent,
    state: stateHolder(new FakeStateStore(), emptyState),
    own: {},
    service: {} as ServicePorts,
    roles: () => undefined,
    departs: async () => false,
    remove: async () => ({ schema: 'hostkeel/remove/1', done: false, removals: [] }),
    notice: async () => undefined,
    launchImages: async () => [],
    keyOf: peerKeyOf,
    missingCloser: async () => undefined,
    peers: () => ({ ask: async () => [] }),
    proofs: new RenewalsGranted(clock.now().mono),
    news: new OwnNews(clock),
    roleLoop: new RoleLoop(clock),
    guard: () => guardIn({ clock, present: () => undefined }).guard,
    activity: {
      sectorsWritten: () => undefined,
      bytesMoved: () => undefined,
      blockedThreads: async () => [],
    },
    journal: async () => [],
    putMetrics: async () => undefined,
    sentence: () => 'converged',
    ended: async () => undefined,
    onHangup: (reload) => {
      hangup = reload;
      return () => {
        counts.deaf += 1;
      };
    },
    ...over,
  };
  const start = (): Promise<void> => {
    running = runDaemon(deps, stop.signal);
    return running;
  };
  return {
    said,
    notified,
    counts,
    agent,
    start,
    hangup: () => hangup(),
    socket: join(folder, 'run/agent.sock'),
  };
};

describe('a daemon', () => {
  it('answers, sends READY after its first cycle, and STOPPING at the end', async () => {
    const { start, socket, notified, counts } = setUp();
    const ended = start();
    await expect.poll(() => counts.cycles).toBe(1);
    expect((await ask({ socketPath: socket }, 'GET', '/ready')).status).toBe(200);
    stop.abort();
    await ended;
    const beats = /^(WATCHDOG|EXTEND_TIMEOUT_USEC)=/;
    expect(notified.filter((line) => !beats.test(line))).toEqual([
      'STATUS=converged',
      'READY=1',
      'STOPPING=1',
      'STATUS=stopping',
    ]);
    expect(counts.deaf).toBe(1);
    await expect(ask({ socketPath: socket }, 'GET', '/ready')).rejects.toThrow(/ENOENT|ECONNREFUSED/);
  });

  it('runs a cycle for whoever asks for one, and for a hook', async () => {
    const { start, socket, counts } = setUp();
    mkdirSync(join(folder, 'inbox'));
    void start();
    await expect.poll(() => counts.cycles).toBe(1);
    expect((await ask({ socketPath: socket }, 'POST', '/cycle')).status).toBe(200);
    expect(counts.cycles).toBe(2);
    writeFileSync(join(folder, 'inbox/1-1-a.json'), '{}');
    await expect.poll(() => counts.cycles).toBeGreaterThan(2);
  });

  it('gives each pass its lease, and no order that was not requested', async () => {
    const own: DaemonDeps['own'] = {};
    void setUp({ own }).start();
    expect(own.facts?.()).toStrictEqual({ lease: { kind: 'none', because: expect.any(String) } });
  });

  it('shows the lease as it is, not as the last cycle found it', async () => {
    const clock = systemClock();
    const { guard } = guardIn({ clock, present: () => ({ mono: 0, guarded: guardedServer() }) });
    guard.checkLease();
    await guard.renew();
    const held = { kind: 'held', epoch: 3, start: 'start-1', end: 1, because: 'proved' } as const;
    const { start, socket, agent, counts } = setUp({ guard: () => guard });
    Object.assign(agent, {
      run: async () => {
        counts.cycles += 1;
        return snapshotOf(undefined, { facts: { ...facts(), lease: held } });
      },
    });
    const lease = async () => {
      const { body } = await ask({ socketPath: socket }, 'GET', '/status');
      return JSON.parse(body).roles.lease;
    };
    void start();
    await expect.poll(() => counts.cycles).toBe(1);
    expect(await lease()).toMatchObject({ held: true, because: '2 of 3 voters know no higher epoch' });
  });

  it('calls hosts by their names in its log and in what systemd shows', async () => {
    const { start, agent, said, notified } = setUp({ sentence: () => 'waiting for i-0b' });
    Object.assign(agent, { facts: facts(), peerStatus: peerStatus('i-0a') });
    void start();
    await expect.poll(() => notified).toContain('STATUS=waiting for 10.77.0.12');
    expect(said).toContain('info waiting for 10.77.0.12');
  });

  it('does not start where its socket cannot be', async () => {
    writeFileSync(join(folder, 'run'), 'a file');
    const { start, counts } = setUp();
    await expect(start()).rejects.toThrow(/EEXIST|ENOTDIR/);
    expect(counts).toEqual({ cycles: 0, reloads: 0, deaf: 0 });
  });

  it('names the address that is taken, and leaves no socket behind', async () => {
    const holder = createServer();
    const port = await new Promise<number>((resolve) => {
      holder.listen(0, '127.0.0.1', () => resolve((holder.address() as { port: number }).port));
    });
    const { start, agent, socket } = setUp();
    const api = { listen: `127.0.0.1:${port}`, peerListen: '127.0.0.1:0' };
    Object.assign(agent, { config: agentConfig({ api }) });
    await expect(start()).rejects.toThrow(`listening on 127.0.0.1:${port}: EADDRINUSE`);
    await expect(ask({ socketPath: socket }, 'GET', '/health')).rejects.toThrow('ENOENT');
    holder.close();
  });

  it('reads its configuration again at SIGHUP and makes a cycle of it', async () => {
    const { start, hangup, said, notified, counts } = setUp();
    void start();
    await expect.poll(() => counts.cycles).toBe(1);
    hangup();
    await expect.poll(() => counts.cycles).toBe(2);
    expect(counts.reloads).toBe(1);
    expect(said).toContain('info the configuration was read again');
    expect(notified).toContain('STATUS=reading the configuration again');
  });

  it('goes on with the old one when the new one is refused', async () => {
    const { start, hangup, said, agent, counts, socket } = setUp();
    const { reload } = agent;
    const refuse = () =>
      Promise.reject(new OperatorError('config', 'agent.yaml:3:1: unknown key', 'correct it'));
    Object.assign(agent, { reload: refuse });
    void start();
    await expect.poll(() => counts.cycles).toBe(1);
    hangup();
    const refused =
      'error the new configuration is refused, the old one stays in force: agent.yaml:3:1: unknown key';
    await expect.poll(() => said).toContain(refused);
    expect(counts.cycles).toBe(1);
    // Whoever did not read the log sees it, too, until a good one comes.
    const seen = async () => JSON.parse((await ask({ socketPath: socket }, 'GET', '/status')).body);
    const metric = async () => (await ask({ socketPath: socket }, 'GET', '/metrics')).body;
    expect((await seen()).refusedConfiguration).toBe('agent.yaml:3:1: unknown key');
    expect(await metric()).toContain('hostkeel_configuration_refused 1\n');
    Object.assign(agent, { reload });
    hangup();
    await expect.poll(async () => (await seen()).refusedConfiguration).toBeUndefined();
    expect(await metric()).toContain('hostkeel_configuration_refused 0\n');
  });

  it('returns the error of a failed cycle to its requester', async () => {
    const { start, socket, agent, said } = setUp();
    const denied = new OperatorError('noperm', 'ssm is denied', 'allow it');
    Object.assign(agent, { run: () => Promise.reject(denied) });
    void start();
    await expect.poll(() => said).toContain('error cycle failed: ssm is denied');
    const { status, body } = await ask({ socketPath: socket }, 'POST', '/cycle');
    expect({ status, body: JSON.parse(body) }).toEqual({
      status: 503,
      body: { error: 'ssm is denied', remedy: 'allow it', exit: 'noperm' },
    });
  });

  it('feeds the watchdog while it waits', async () => {
    const { start, notified } = setUp({ watchdogMs: 1_500 });
    void start();
    await expect.poll(() => notified, { timeout: 5_000 }).toContain('WATCHDOG=1');
  });
});
