/** The three listeners: peers and load balancers, loopback, and the root-only socket. */

import { chmod, mkdir, rm } from 'node:fs/promises';
import type { Server } from 'node:http';
import { networkInterfaces } from 'node:os';
import { dirname } from 'node:path';
import { createHttp } from '../../host/http/node.ts';
import { spoolOf } from '../../host/jobs/folder.ts';
import { launchUnit } from '../../host/jobs/start.ts';
import type { ApiConfig } from '../../model/config.ts';
import type { RootRequest } from '../../model/root-replacement.ts';
import type { Alerts } from '../alerts/alerts.ts';
import type { serviceControlOf } from '../operations/service.ts';
import type { Upgrade } from '../operations/upgrade.ts';
import type { Reloads } from '../reloads.ts';
import type { RootReplacement } from '../root/replacement.ts';
import type { Copies } from './copies.ts';
import { jobRoutes, relayRoute } from './jobs.ts';
import { peerRoutes } from './peer-routes.ts';
import { type Control, controlRoutes, localRoutes } from './routes.ts';
import {
  close,
  controlRoute,
  json,
  listen,
  listenerFor,
  type Routes,
  withConcurrencyLimit,
} from './server.ts';
import type { OwnView, View } from './view-port.ts';

const split = (address: string): { host: string; port: number } => {
  const at = address.lastIndexOf(':');
  return { host: address.slice(0, at), port: Number(address.slice(at + 1)) };
};

/**
 * `auto` is this host's first IPv4 address that is not loopback: the listener answers a second after the
 * start and waits neither for metadata nor for a list of members. Without one it listens everywhere.
 */
export const peerAddress = (
  configured: string,
  interfaces = networkInterfaces(),
): { host: string; port: number } => {
  const { host, port } = split(configured);
  if (host !== 'auto') return { host, port };
  const own = Object.values(interfaces)
    .flatMap((list) => list ?? [])
    .find((i) => i.family === 'IPv4' && !i.internal && !i.address.startsWith('169.254.'));
  return { host: own?.address ?? '0.0.0.0', port };
};

/** `beforeShutdown` and `beforeStop` resolve to the reason why the host's shutdown, or its server's stop, may proceed. */
export interface SocketControl extends Control {
  readonly beforeShutdown: () => Promise<string>;
  readonly beforeStop: () => Promise<string>;
  readonly configuration: Reloads;
  readonly services: ReturnType<typeof serviceControlOf>;
  readonly alerts: Alerts;
  readonly upgrade: Upgrade;
  readonly root: RootReplacement;
}

const rootRequestOf = (query: URLSearchParams): RootRequest => ({
  discards: query.getAll('discard'),
  newConfiguration: query.has('new-configuration'),
  downtime: query.has('downtime'),
  degraded: query.has('degraded'),
  forced: query.has('force'),
});

const socketRoutes = (api: ApiConfig, view: View, control: SocketControl): Routes => {
  const { configuration, services, alerts, upgrade, root } = control;
  const { get, post } = controlRoutes(view, control);
  return {
    get: {
      ...get,
      '/configuration': () => json(200, configuration.inForce()),
      '/service': controlRoute((query) => services.report(query.get('name') ?? '')),
      '/notify': controlRoute(() => alerts.report(false)),
      '/upgrade': controlRoute(() => upgrade.report()),
      '/root/check': controlRoute((query) => root.check(rootRequestOf(query))),
    },
    post: {
      ...post,
      '/reload': controlRoute(() => configuration.reload()),
      '/end-backoff': controlRoute(() => configuration.endBackoff()),
      '/restart': controlRoute((query) => services.restart(query.get('name') ?? '')),
      '/cancel-restart': controlRoute((query) => services.cancelRestart(query.get('name') ?? '')),
      '/notify/test': controlRoute(() => alerts.report(true)),
      '/upgrade': controlRoute((query) => {
        const goal = (['finish', 'rollback'] as const).find((one) => one === query.get('goal')) ?? 'upgrade';
        const request = { goal, to: query.get('to') ?? undefined, backups: query.has('backups') } as const;
        return upgrade.ask(request, query.has('go'));
      }),
      '/root/prepare': controlRoute((query) => root.prepare(rootRequestOf(query))),
      '/root/cancel': controlRoute(() => root.cancel()),
      '/before-shutdown': controlRoute(async () => ({ because: await control.beforeShutdown() })),
      '/before-stop': controlRoute(async () => ({ because: await control.beforeStop() })),
      '/relay': relayRoute(view, createHttp(), split(api.peerListen).port),
    },
  };
};

export interface Listeners {
  close(): Promise<void>;
}

export const openPeerListener = async (
  api: ApiConfig,
  view: OwnView,
  onError: (e: unknown) => void,
  copies?: Copies,
  more?: Routes['get'],
): Promise<Listeners> => {
  const server = listenerFor({ get: { ...peerRoutes(view).get, ...more } }, onError, copies);
  await listen(server, peerAddress(api.peerListen));
  return { close: () => close(server) };
};

const openSocket = async (path: string, server: Server): Promise<Listeners> => {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  // A killed daemon may have left the socket. The lock proves that no other daemon is running.
  await rm(path, { force: true });
  const before = process.umask(0o177);
  try {
    await listen(server, { path });
  } finally {
    process.umask(before);
  }
  await chmod(path, 0o600);
  return { close: () => close(server) };
};

/** For the loopback listener, whose answers are large and take long to make. */
const localLimits = { connections: 256, requests: 32 };

/** Opens the listeners: on a host that is `alone`, none for peers. If an address is taken, closes those already opened and throws an OperatorError. */
export const openListeners = async (
  where: { readonly api: ApiConfig; readonly socket: string; readonly alone?: boolean },
  view: View,
  control: SocketControl,
  onError: (error: unknown) => void,
  copies?: Copies,
): Promise<Listeners> => {
  const opened: Listeners[] = [];
  const closeAll = async (): Promise<void> => {
    await Promise.all(opened.map((l) => l.close()));
  };
  try {
    opened.push(await openSocket(where.socket, listenerFor(socketRoutes(where.api, view, control), onError)));
    const get = withConcurrencyLimit(localLimits.requests, localRoutes(view).get);
    const local = listenerFor({ get }, onError, undefined, localLimits.connections);
    await listen(local, split(where.api.listen));
    opened.push({ close: () => close(local) });
    const jobs = jobRoutes(view, { path: spoolOf({ runtime: dirname(where.socket) }), launch: launchUnit });
    if (where.alone !== true) opened.push(await openPeerListener(where.api, view, onError, copies, jobs));
  } catch (error) {
    await closeAll();
    throw error;
  }
  return { close: closeAll };
};
