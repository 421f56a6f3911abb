/** The real HAProxy with the agent's files, on loopback. Each member has the agent's real routes, and a server that says its address. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { peerRoutes } from '../../../src/daemon/http/peer-routes.ts';
import { close, listenerFor } from '../../../src/daemon/http/server.ts';
import type { OwnView } from '../../../src/daemon/http/view-port.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { Poolers } from '../../../src/host/sessions/poolers.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import { configText, placesOf, scriptText } from '../../../src/services/router/haproxy.ts';
import { optionsSchema } from '../../../src/services/router/options.ts';
import { poolerPlacesOf } from '../../../src/services/router/pooler/places.ts';
import { stateText } from '../../../src/services/router/pooler/script.ts';
import { portOf } from '../contract/serve.ts';

/** Each process has addresses of its own, so that the ports can be fixed. */
export const addressOf = (n: number): string =>
  `127.${100 + ((process.pid >> 8) % 100)}.${process.pid % 256}.${n}`;
/** PgBouncer does not run as root, and HAProxy has to be the same user. */
export const account = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
const ports = { server_port: 6306, agent_port: 6701 };

export const startMember = async (n: number, role: 'primary' | 'replica' | 'none', hasServer = true) => {
  const address = addressOf(n);
  const state = { role, group: 'orders', admits: true, lagSeconds: 0, closed: false, isHalted: false };
  const poolers = new Poolers(systemClock());
  const view: Partial<OwnView> = {
    serving: async () => ({
      primary: state.role === 'primary',
      replica: state.role === 'replica' && !state.isHalted,
      ...(state.isHalted
        ? { halted: 'stopped', staleSeconds: state.lagSeconds }
        : state.role !== 'none' && { lagSeconds: state.lagSeconds }),
      ...(state.closed && { closed: true }),
      because: '',
    }),
    admits: () => state.admits,
    heardPooler: (id, isDrained) => poolers.heard(id, isDrained),
    belongsTo: () => ({ cluster: 'orders', group: state.group }),
  };
  const agent = listenerFor(peerRoutes(view as OwnView), console.error);
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy()).write(address);
    socket.pipe(socket);
  });
  const startAgent = () => portOf(agent, address, ports.agent_port);
  const stopAgent = () => close(agent);
  const stopServer = () => void server.close();
  await Promise.all([startAgent(), hasServer && portOf(server, address, ports.server_port)]);
  onTestFinished(() => stopAgent().then(stopServer));
  return { address, state, poolers, startAgent, stopAgent, stopServer };
};

export type Member = Awaited<ReturnType<typeof startMember>>;

const clientOf = (host: string, port: number) => {
  const socket = connect(port, host).on('error', () => socket.destroy());
  onTestFinished(() => void socket.destroy());
  const ended = new Promise<string>((resolve) => socket.once('close', () => resolve('closed')));
  const next = () =>
    Promise.race([new Promise((resolve) => socket.once('data', resolve)), ended]).then(String);
  const echo = (text: string) => {
    socket.write(text);
    return next();
  };
  return { server: next(), ended, echo };
};

export const startRouter = async (members: readonly Member[], more: object = {}) => {
  await ensurePackages(['haproxy']);
  const host = addressOf(100);
  const runtime = folderInMemory('hostkeel-router-');
  const options = optionsSchema.parse({ group: 'orders', bind: host, ...ports, ...more });
  const input = { service: 'router', options, config: {} as AgentConfig };
  const at = (name: string): string => join(runtime, name);
  const pooler = { ...poolerPlacesOf(input, runtime), runtime };
  const places = { ...placesOf(input), runtime, pooler, script: at('lua'), members: at('members') };
  const list = (listed: readonly Pick<Member, 'address'>[], file = 'members'): void => {
    writeFileSync(at('draft'), listed.map(({ address }) => `${address}\n`).join(''));
    renameSync(at('draft'), at(file));
  };
  list(members);
  if (account) chownSync(runtime, account.uid, account.gid);
  writeFileSync(pooler.files.state, stateText);
  writeFileSync(places.script, scriptText(input));
  writeFileSync(at('cfg'), configText(input, places));
  const child = spawn('/usr/sbin/haproxy', ['-db', '-f', at('cfg')], {
    ...account,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = once(child, 'exit');
  const said = [] as string[];
  child.stderr.on('data', (text) => said.push(String(text)));
  onTestFinished(async ({ task }) => {
    child.kill('SIGKILL');
    await exited;
    rmSync(runtime, { recursive: true });
    if (task.result?.state === 'fail') console.error(said.join(''));
  });
  const get = (path: string) =>
    fetch(`http://${host}:${options.health_port}${path}`, { headers: { connection: 'close' } });
  const until = (wanted: object) =>
    vi.waitFor(async () => {
      const answer = await get('/ready');
      expect({ status: answer.status, ...((await answer.json()) as object) }).toMatchObject(wanted);
    }, 20_000);
  await until({});
  return {
    host,
    list,
    until,
    input,
    places,
    /** `count` includes those that were held earlier, and are still open. */
    untilHeld: (count = 1) =>
      vi.waitFor(
        async () =>
          expect(await (await get('/metrics')).text()).toContain(
            `haproxy_frontend_current_sessions{proxy="hold_primary"} ${count}`,
          ),
        20_000,
      ),
    /** As a reload does to the old worker. */
    retire: () => void child.kill('SIGUSR1'),
    writer: () => clientOf(host, options.primary_port),
    reader: () => clientOf(host, options.replica_port),
  };
};
