/** Three listeners: each has its own routes, the socket is root's alone, and all close together. */

import { chmodSync, existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type Listeners,
  openListeners,
  openPeerListener,
  peerAddress,
  type SocketControl,
} from '../../../../src/daemon/http/listeners.ts';
import type { Control } from '../../../../src/daemon/http/routes.ts';
import { ask, controlSample, viewSample } from '../../../support/builders/view.ts';

let folder = '';
const open: { close(): unknown }[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-listeners-'));
});
afterEach(async () => {
  for (const one of open.splice(0)) await one.close();
  rmSync(folder, { recursive: true, force: true });
});

const held = (): Promise<{ readonly server: Server; readonly port: number }> =>
  new Promise((resolve) => {
    const server = createServer();
    server.listen(0, '127.0.0.1', () => resolve({ server, port: (server.address() as AddressInfo).port }));
  });

/** Ports that were free a moment ago. */
const freePorts = async (): Promise<readonly [number, number]> => {
  const a = await held();
  const b = await held();
  a.server.close();
  b.server.close();
  return [a.port, b.port];
};

const opened = async (over: { local?: number; peer?: number } = {}) => {
  const [local, peer] = await freePorts();
  const ports = { local: over.local ?? local, peer: over.peer ?? peer };
  const socket = join(folder, 'run/agent.sock');
  const api = { listen: `127.0.0.1:${ports.local}`, peerListen: `127.0.0.1:${ports.peer}` };
  const view = viewSample();
  const start = async (): Promise<Listeners> => {
    const listeners = await openListeners(
      { api, socket },
      view,
      controlSample() as Control as SocketControl,
      () => undefined,
    );
    open.push(listeners);
    return listeners;
  };
  return { ...ports, socket, start };
};

describe('the listeners', () => {
  it('each serve their own routes', async () => {
    const { local, peer, socket, start } = await opened();
    await start();
    const status = async (...where: Parameters<typeof ask>): Promise<number> => (await ask(...where)).status;
    const where = { socketPath: socket };
    expect(await status({ port: peer }, 'GET', '/health')).toBe(200);
    expect(await status({ port: peer }, 'GET', '/status')).toBe(404);
    expect(await status({ port: peer }, 'POST', '/pause')).toBe(404);
    expect(await status({ port: local }, 'GET', '/status')).toBe(200);
    expect(await status({ port: local }, 'GET', '/metrics')).toBe(200);
    expect(await status({ port: local }, 'POST', '/resume')).toBe(404);
    expect(await status(where, 'GET', '/status')).toBe(200);
    expect(await status(where, 'POST', '/resume')).toBe(200);
    expect(await status(where, 'POST', '/pause', { body: 'x' })).toBe(400);
  });

  it('let nobody but the owner use the socket', async () => {
    const { socket, start } = await opened();
    const before = process.umask(0);
    try {
      await start();
      expect(process.umask()).toBe(0);
    } finally {
      process.umask(before);
    }
    expect(statSync(socket).mode & 0o777).toBe(0o600);
  });

  it('take the place of a socket that a killed daemon left', async () => {
    const { socket, start } = await opened();
    await (await start()).close();
    writeFileSync(socket, '');
    chmodSync(socket, 0o644);
    await start();
    expect((await ask({ socketPath: socket }, 'GET', '/health')).status).toBe(200);
  });

  it('close all that was opened when one address is taken', async () => {
    const holder = await held();
    open.push(holder.server);
    const { local, socket, start } = await opened({ peer: holder.port });
    await expect(start()).rejects.toThrow(`listening on 127.0.0.1:${holder.port}: EADDRINUSE`);
    await expect(ask({ port: local }, 'GET', '/health')).rejects.toThrow('ECONNREFUSED');
    expect(existsSync(socket)).toBe(false);
  });

  it('may be the one for peers alone', async () => {
    const { local, peer } = await opened();
    const api = { listen: `127.0.0.1:${local}`, peerListen: `127.0.0.1:${peer}` };
    open.push(await openPeerListener(api, viewSample(), () => undefined));
    expect((await ask({ port: peer }, 'GET', '/health')).body).toBe('running\n');
    await expect(ask({ port: local }, 'GET', '/health')).rejects.toThrow('ECONNREFUSED');
  });

  it('refuse an invalid path without logging it', async () => {
    const errors: unknown[] = [];
    const { local, peer } = await opened();
    const api = { listen: `127.0.0.1:${local}`, peerListen: `127.0.0.1:${peer}` };
    open.push(await openPeerListener(api, viewSample(), (e) => errors.push(e)));
    expect(await ask({ port: peer }, 'GET', '//')).toMatchObject({ status: 400, body: 'invalid path\n' });
    expect(errors).toEqual([]);
  });
});

describe('the address for peers', () => {
  const card = (address: string, over: Partial<NetworkInterfaceInfo> = {}): NetworkInterfaceInfo =>
    ({
      address,
      family: 'IPv4',
      internal: false,
      netmask: '',
      mac: '',
      cidr: null,
      ...over,
    }) as NetworkInterfaceInfo;

  it('is the configured one, whatever interfaces the machine has', () => {
    expect(peerAddress('10.0.0.7:8701', {})).toEqual({ host: '10.0.0.7', port: 8701 });
  });

  it.each([
    [
      'the first IPv4 that is not loopback',
      [card('127.0.0.1', { internal: true }), card('10.0.0.5'), card('10.0.0.6')],
      '10.0.0.5',
    ],
    ['no link-local one', [card('169.254.7.7'), card('10.0.0.5')], '10.0.0.5'],
    [
      'no IPv6',
      [card('fd00::1', { family: 'IPv6', scopeid: 0 } as Partial<NetworkInterfaceInfo>), card('10.0.0.5')],
      '10.0.0.5',
    ],
    ['every address where there is none', [card('127.0.0.1', { internal: true })], '0.0.0.0'],
  ])('auto is %s', (_name, cards, host) => {
    expect(
      peerAddress('auto:8701', { lo: cards.slice(0, 1), eth0: cards.slice(1), none: undefined }),
    ).toEqual({
      host,
      port: 8701,
    });
  });
});
