/** The three listeners: peers and load balancers, loopback, and the root-only socket. */

import { chmod, mkdir, rm } from 'node:fs/promises';
import type { Server } from 'node:http';
import { networkInterfaces } from 'node:os';
import { dirname } from 'node:path';
import { createHttp } from '../../host/http/node.ts';
import { spoolOf } from '../../host/jobs/folder.ts';
import { launchUnit } from '../../host/jobs/start.ts';
import type { ApiConfig } from '../../model/config.ts';
import type { InForce } from '../../model/in-force.ts';
import type { RootReport, RootRequest } from '../../model/root-replacement.ts';
import type { UpgradeReport, UpgradeRequest } from '../../model/upgrade.ts';
import type { NotifyReport } from '../../status/alerts/messages.ts';
import type { ServiceReport } from '../../status/reports/service.ts';
import type { Copies } from './copies.ts';
import { jobRoutes, relayRoute } from './jobs.ts';
import { peerRoutes } from './peer-routes.ts';
import { type Control, controlRoutes, localRoutes } from './routes.ts';
import {
  close,
  controlAnswer,
  json,
  listen,
  listenerFor,
  type RouteRequest,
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

interface ConfigurationControl {
  inForce(): InForce;
  /** Rejects with the reason if the files are refused. */
  reload(): Promise<void>;
  endBackoff(): Promise<void>;
}

/** The routes of the root-only socket with which `agent status` compares the configuration on disk, and `agent once` applies it. */
const configurationRoutes = (control: ConfigurationControl): Routes => ({
  get: { '/configuration': () => json(200, control.inForce()) },
  post: {
    '/reload': () => controlAnswer(() => control.reload()),
    '/end-backoff': () => controlAnswer(() => control.endBackoff()),
  },
});

export interface ServiceControl {
  report(name: string): Promise<ServiceReport>;
  /** Requests a restart unless it is refused, and does not wait for it. */
  restart(name: string): Promise<ServiceReport>;
  cancelRestart(name: string): Promise<ServiceReport>;
}

const serviceRoutes = (control: ServiceControl): Routes => {
  const route =
    (verb: keyof ServiceControl) =>
    ({ query }: RouteRequest) =>
      controlAnswer(() => control[verb](query.get('name') ?? ''));
  return {
    get: { '/service': route('report') },
    post: { '/restart': route('restart'), '/cancel-restart': route('cancelRestart') },
  };
};

export interface UpgradeControl {
  report(): Promise<UpgradeReport>;
  /** Plans the request. With `go` it also gives the order, and does not wait for it. */
  ask(request: UpgradeRequest, go: boolean): Promise<UpgradeReport>;
}

const upgradeRoutes = (control: UpgradeControl): Routes => ({
  get: { '/upgrade': () => controlAnswer(() => control.report()) },
  post: {
    '/upgrade': ({ query }) => {
      const goal = (['finish', 'rollback'] as const).find((one) => one === query.get('goal')) ?? 'upgrade';
      const request = { goal, to: query.get('to') ?? undefined, backups: query.has('backups') } as const;
      return controlAnswer(() => control.ask(request, query.has('go')));
    },
  },
});

export interface RootControl {
  check(request: RootRequest): Promise<RootReport>;
  prepare(request: RootRequest): Promise<RootReport>;
  cancel(): Promise<RootReport>;
}

const rootRoutes = (control: RootControl): Routes => {
  const route =
    (verb: keyof RootControl) =>
    ({ query }: RouteRequest) =>
      controlAnswer(() =>
        control[verb]({
          discards: query.getAll('discard'),
          newConfiguration: query.has('new-configuration'),
          downtime: query.has('downtime'),
          degraded: query.has('degraded'),
          forced: query.has('force'),
        }),
      );
  return {
    get: { '/root/check': route('check') },
    post: { '/root/prepare': route('prepare'), '/root/cancel': route('cancel') },
  };
};

/** `beforeShutdown` and `beforeStop` resolve to the reason why the host's shutdown, or its server's stop, may proceed. */
type SocketControl = Control & {
  readonly beforeShutdown?: () => Promise<string>;
  readonly beforeStop?: () => Promise<string>;
  readonly configuration?: ConfigurationControl;
  readonly services?: ServiceControl;
  readonly alerts?: { report(sendsTest: boolean): Promise<NotifyReport> };
  readonly upgrade?: UpgradeControl;
  readonly root?: RootControl;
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

const openSocket = async (
  { socket: path, api }: { readonly api: ApiConfig; readonly socket: string },
  view: View,
  control: SocketControl,
  onError: (e: unknown) => void,
): Promise<Server> => {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  // A killed daemon may have left the socket. The lock proves that no other daemon is running.
  await rm(path, { force: true });
  const { get, post } = controlRoutes(view, control);
  const shutdown = () => controlAnswer(async () => ({ because: await control.beforeShutdown?.() }));
  const stop = () => controlAnswer(async () => ({ because: await control.beforeStop?.() }));
  const services = control.services && serviceRoutes(control.services);
  const upgrade = control.upgrade && upgradeRoutes(control.upgrade);
  const root = control.root && rootRoutes(control.root);
  const notify = (sendsTest: boolean) => () => controlAnswer(async () => control.alerts?.report(sendsTest));
  const files = control.configuration && configurationRoutes(control.configuration);
  const server = listenerFor(
    {
      get: {
        ...get,
        ...files?.get,
        ...services?.get,
        '/notify': notify(false),
        ...upgrade?.get,
        ...root?.get,
      },
      post: {
        ...post,
        ...files?.post,
        ...services?.post,
        '/notify/test': notify(true),
        ...upgrade?.post,
        ...root?.post,
        '/before-shutdown': shutdown,
        '/before-stop': stop,
        '/relay': relayRoute(view, createHttp(), split(api.peerListen).port),
      },
    },
    onError,
  );
  const before = process.umask(0o177);
  try {
    await listen(server, { path });
  } finally {
    process.umask(before);
  }
  await chmod(path, 0o600);
  return server;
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
    const socket = await openSocket(where, view, control, onError);
    opened.push({ close: () => close(socket) });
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
