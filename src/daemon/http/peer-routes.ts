/** The routes for peers and load balancers. Without the key, they reveal no details. */
import { maxLagSeconds, type Serving } from '../../model/verdict.ts';
import { peerStatusRoute } from './peer-status.ts';
import type { Answer, RouteRequest, Routes } from './server.ts';
import type { OwnView } from './view-port.ts';

const ready = (view: OwnView): Answer =>
  view.snapshot()?.converged === true
    ? { status: 200, body: 'ready\n' }
    : { status: 503, body: 'not ready\n' };

/** Wraps a route so that it answers 503 if the query names a different cluster or group. `standby` is a second group. */
const forOwnCluster =
  (view: OwnView, route: (view: OwnView, query: URLSearchParams, from?: string) => Promise<Answer>) =>
  ({ query, from }: RouteRequest): Answer | Promise<Answer> => {
    const other = (['cluster', 'group'] as const).find(
      (key) => query.has(key) && query.get(key) !== view.belongsTo?.()[key],
    );
    const isStandby = query.get('standby') === view.belongsTo?.().group;
    return other === undefined || isStandby
      ? route(view, query, from)
      : { status: 503, body: `not of that ${other}\n` };
  };

/** A router holds new connections at its first 503, so a busy primary keeps its 200 there. Under its lease no other can be one. */
const takesClients = async (view: OwnView, query: URLSearchParams): Promise<boolean> => {
  const { primary, silent, closed } = await view.serving();
  if (closed) return false;
  if (query.get('connections') !== 'new') return primary;
  return (primary || (silent === 'slow' && view.wasPrimary?.() === true)) && view.admits?.() !== false;
};

/** A primary whose commits hang keeps its 200: it still answers reads, and no other host could take its clients. */
const primary = async (view: OwnView, query: URLSearchParams, from?: string): Promise<Answer> => {
  const takes = await takesClients(view, query);
  const pooler = query.get('pooler');
  if (pooler !== null)
    view.heardPooler?.(`${from} ${pooler.slice(0, 21)}`, !takes && query.get('drained') === 'yes');
  return takes
    ? { status: 200, body: view.commitsHang?.() ? 'commits hang\n' : 'primary\n' }
    : { status: 503, body: 'not primary\n' };
};

/** Parses `?lag=` into seconds; undefined if it is invalid. A typo at a load balancer must not send readers to a stale replica. */
const lagLimit = (text: string): number | undefined => {
  const match = /^(\d+)(ms|s|m)?$/.exec(text);
  if (match === null) return undefined;
  return Number(match[1]) * ({ ms: 0.001, s: 1, m: 60 }[match[2] ?? 's'] ?? 1);
};

/** For a router's open connections: they may stay, their rows are known to be too old, or nobody can tell. */
const forOpenConnections = (serving: Serving, limit: number): Answer => {
  const { primary: isPrimary, lagSeconds, staleSeconds, halted, delayed, closed } = serving;
  const behind = isPrimary ? 0 : (lagSeconds ?? staleSeconds ?? (halted && Number.POSITIVE_INFINITY));
  if (closed || delayed || (behind ?? 0) > limit) return { status: 410, body: 'stale\n' };
  return behind === undefined ? { status: 503, body: 'not replica\n' } : { status: 200, body: 'current\n' };
};

const replica = async (view: OwnView, query: URLSearchParams): Promise<Answer> => {
  const asked = query.get('lag');
  const limit = asked === null ? maxLagSeconds : lagLimit(asked);
  if (limit === undefined) return { status: 400, body: 'lag is a duration like 500ms, 10s or 2m\n' };
  const serving = await view.serving();
  if (query.get('connections') === 'open') return forOpenConnections(serving, limit);
  const { replica: streams, lagSeconds, staleSeconds, interrupted, delayed, closed } = serving;
  const behind = streams ? lagSeconds : interrupted && staleSeconds;
  return !closed && !delayed && (behind ?? Number.POSITIVE_INFINITY) <= limit
    ? { status: 200, body: 'replica\n' }
    : { status: 503, body: 'not replica\n' };
};

export const peerRoutes = (view: OwnView): Routes => ({
  get: {
    '/health': () => ({ status: 200, body: view.snapshot() === undefined ? 'starting\n' : 'running\n' }),
    '/ready': () => ready(view),
    '/primary': forOwnCluster(view, primary),
    '/replica': forOwnCluster(view, replica),
    '/peer': peerStatusRoute(view),
  },
});
