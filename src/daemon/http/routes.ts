/** The routes of the loopback listener and the root-only socket. They show details, but no secrets. */

import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import type { DrillReport } from '../../failover/drill/report.ts';
import { epochsReport } from '../../failover/history/epochs.ts';
import type { PromotionReport } from '../../failover/promotion/report.ts';
import type { SwitchoverReport } from '../../failover/switchover/report.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { arbiterActions, type Unblocked, type UnblockRequest } from '../../model/arbiter.ts';
import type { RemovalRequest } from '../../model/footprint.ts';
import type { Outcome, Plan } from '../../model/plan.ts';
import type { PromotionRequest } from '../../model/promotion.ts';
import type { Selection } from '../../model/selection.ts';
import type { DrainRecord, PauseRecord } from '../../model/state.ts';
import type { ClusterPauseReport } from '../../status/reports/cluster-pause.ts';
import { explainReport } from '../../status/reports/explain.ts';
import { metricsText } from '../../status/reports/metrics.ts';
import { peersReport } from '../../status/reports/peers.ts';
import { planReport } from '../../status/reports/plan.ts';
import type { RebuildReport } from '../../status/reports/rebuild.ts';
import type { RemovalReport } from '../../status/reports/removal.ts';
import { statusReport } from '../../status/reports/status.ts';
import { copyKeyRoute } from './copy-key.ts';
import { type PageParts, pageRoutes } from './page.ts';
import { peerRoutes } from './peer-routes.ts';
import { localStatusRoute } from './peer-status.ts';
import { type Answer, controlAnswer, json, type RouteRequest, type Routes } from './server.ts';
import type { View } from './view-port.ts';

export interface RebuildRequest {
  /** Delete the old data instead of keeping it. */
  readonly discards: boolean;
  /** Rebuild even if the server is healthy. */
  readonly anyway: boolean;
  /** Copy the primary's data, even if its logs or a replica could supply it. */
  readonly copies?: boolean;
}

export interface RebuildControl {
  /** With `go`, starts the rebuild unless it is refused. Does not wait for it to finish. */
  ask(request: RebuildRequest, go: boolean): Promise<RebuildReport>;
  /** Progress of the last rebuild that was started. */
  progress(): RebuildReport;
  /** With `go`, removes the old data that earlier rebuilds kept. */
  forget(request: RebuildRequest, go: boolean): Promise<RebuildReport>;
}

const parseRebuildRequest = (query: URLSearchParams): RebuildRequest => ({
  discards: query.get('discard') === 'yes',
  anyway: query.get('anyway') === 'yes',
  ...(query.get('copy') === 'yes' && { copies: true }),
});

/** The program version and configuration digest for which a plan is requested. */
export interface PlanRequest {
  readonly version: string;
  readonly digest: string;
}

/** A switchover that an operator requests. */
export interface SwitchoverControl {
  /** With `go`, starts the switchover unless it is refused. Does not wait for it to finish. */
  ask(target: string | undefined, go: boolean, force?: boolean): Promise<SwitchoverReport>;
  /** Progress of the last switchover that was started. */
  progress(): SwitchoverReport;
}

/** Pauses or resumes the whole cluster for an operator. Returns the state that is seen afterwards. */
export interface ClusterPauseControl {
  pause(record: PauseRecord & { readonly until: number }): Promise<ClusterPauseReport>;
  resume(by: string): Promise<ClusterPauseReport>;
}

/** Which failover to simulate. */
export interface DrillRequest {
  readonly lose?: string;
  readonly to?: string;
  readonly graceful: boolean;
  /** Include in the report how to connect to this host's server. */
  readonly live?: true;
}

/** A promotion of this host that an operator requests. */
export interface PromotionControl {
  /** With `go`, starts the promotion unless it is refused. Does not wait for it to finish. */
  ask(request: PromotionRequest, go: boolean): Promise<PromotionReport>;
  /** Progress of the last promotion that was started. */
  progress(): PromotionReport;
}

type Remove = (request: RemovalRequest) => Promise<RemovalReport>;

const parseRemovalRequest = (body: string): RemovalRequest | undefined => {
  const value = parseJson(body);
  if (!isFields(value)) return undefined;
  const { service, confirmed, dependencies, data, go } = value;
  if (typeof service !== 'string' || !Array.isArray(confirmed)) return undefined;
  const flags = { dependencies: dependencies === true, data: data === true, go: go === true };
  return { service, confirmed: confirmed.filter((name) => typeof name === 'string'), ...flags };
};

const removalRoute = (remove: Remove | undefined): Routes['get'] =>
  remove === undefined
    ? {}
    : {
        '/remove': async ({ body }) => {
          const request = parseRemovalRequest(body);
          if (request === undefined) return json(400, { error: 'a removal is {service, confirmed, …}' });
          return controlAnswer(() => remove(request));
        },
      };

export interface Control {
  readonly switchover: SwitchoverControl;
  readonly promotion: PromotionControl;
  readonly rebuild: RebuildControl;
  drill(of: DrillRequest): Promise<DrillReport>;
  unblock(request: UnblockRequest): Promise<Unblocked>;
  readonly cluster: ClusterPauseControl;
  plan(of: PlanRequest, signal: AbortSignal): Promise<Plan>;
  cycle(): Promise<Snapshot>;
  cycleOf(selection: Selection): Promise<Outcome>;
  pause(record: PauseRecord): Promise<void>;
  resume(): Promise<void>;
  /** Starts a drain. A record that expires now cancels the current one. */
  drain(record: DrainRecord): Promise<void>;
  /** Whether the last cycle found that no other host needs anything from this one. */
  drained(): boolean;
  retry(stage: string | undefined): Promise<void>;
  readonly remove?: Remove | undefined;
}

const parsePromotionRequest = (query: URLSearchParams): PromotionRequest => {
  const target = query.get('to');
  const givesUp = query.get('give-up') === 'yes' ? 'all' : [];
  return target === null ? { givesUp } : { givesUp, target };
};

/** Parses a pause record; undefined if the body is invalid. Only these fields may get into the state. */
const parsePause = (body: string): PauseRecord | undefined => {
  const value = parseJson(body);
  if (!isFields(value)) return undefined;
  const { reason, by, since, until } = value;
  if (typeof reason !== 'string' || typeof by !== 'string' || typeof since !== 'number') return undefined;
  if (until === undefined) return { reason, by, since };
  return typeof until === 'number' ? { reason, by, since, until } : undefined;
};

const detailed = (view: View, make: (snapshot: Snapshot) => unknown): Answer => {
  const snapshot = view.snapshot();
  return snapshot === undefined
    ? json(503, { error: 'the first cycle has not finished yet' })
    : json(200, make(snapshot));
};

const reportRoutes = (view: View): Routes['get'] => ({
  '/peer': localStatusRoute(view),
  '/status': () => detailed(view, (snapshot) => statusReport(snapshot, view.refused(), view.image())),
  '/peers': () => detailed(view, (s) => peersReport(s.facts)),
  '/epochs': () => detailed(view, (s) => epochsReport(view.newestFacts?.() ?? s.facts, s.outcome)),
  '/explain': () => detailed(view, explainReport),
});

export const localRoutes = (view: View, page?: PageParts): Routes => ({
  get: {
    ...peerRoutes(view).get,
    ...pageRoutes(view, page),
    ...reportRoutes(view),
    '/overview': async () => json(200, await view.overview()),
    '/metrics': () => ({ status: 200, type: 'text/plain; version=0.0.4', body: metricsText(view.metrics()) }),
  },
});

/** Timeout for all readings of one plan, ms. */
const planMs = 12_000;

/** Routes for pauses and drains. A drain and a pause of the cluster must have an end time. */
const pauseRoutes = (control: Control): Routes['get'] => {
  const bounded =
    (what: string, order: (record: PauseRecord & { readonly until: number }) => Promise<unknown>) =>
    async ({ body }: RouteRequest): Promise<Answer> => {
      const record = parsePause(body);
      const { until } = record ?? {};
      if (record === undefined || until === undefined)
        return json(400, { error: `${what} is {reason, by, since, until}` });
      return controlAnswer(() => order({ ...record, until }));
    };
  return {
    '/pause': async ({ body }) => {
      const record = parsePause(body);
      if (record === undefined) return json(400, { error: 'a pause is {reason, by, since, until?}' });
      return controlAnswer(() => control.pause(record));
    },
    '/drain': bounded('a drain', (record) => control.drain(record)),
    '/cluster-pause': bounded('a pause of the cluster', (record) => control.cluster.pause(record)),
  };
};

const unblockRoute = (control: Control): Routes['get'] => ({
  '/unblock': async ({ query }) => {
    const action = arbiterActions.find((one) => one === query.get('action'));
    if (action === undefined)
      return json(400, { error: `the action is one of ${arbiterActions.join(', ')}` });
    return controlAnswer(() => control.unblock({ action, subject: query.get('subject') ?? '' }));
  },
});

/** Reports a cycle. The stages come from its last pass; `changed` covers all its passes. */
const cycleReport = (snapshot: Snapshot, view: View) => ({
  ...statusReport(snapshot, view.refused(), view.image()),
  changed: snapshot.outcome.changed,
});

/** The root-only socket: all loopback routes, plus those that change state. */
export const controlRoutes = (view: View, control: Control): Routes => ({
  get: {
    ...localRoutes(view).get,
    '/names': () => json(200, view.names()),
    '/keys': async () => {
      const report = await view.keys?.();
      return report ? json(200, report) : json(503, { error: 'the first cycle has not finished yet' });
    },
    '/events': async () => {
      const known = await view.events?.();
      return known ? json(200, known) : json(503, { error: 'the first cycle has not finished yet' });
    },
    '/drained': () => json(200, { drained: control.drained() }),
    '/switchover': () => controlAnswer(async () => control.switchover.progress()),
    '/promotion': () => controlAnswer(async () => control.promotion.progress()),
    '/rebuild': () => controlAnswer(async () => control.rebuild.progress()),
  },
  post: {
    ...copyKeyRoute(() => view.peerKey()),
    '/rebuild': ({ query }) =>
      controlAnswer(() => control.rebuild.ask(parseRebuildRequest(query), query.get('go') === 'yes')),
    '/rebuild-forget': ({ query }) =>
      controlAnswer(() => control.rebuild.forget(parseRebuildRequest(query), query.get('go') === 'yes')),
    '/switchover': ({ query }) =>
      controlAnswer(() =>
        control.switchover.ask(
          query.get('to') ?? undefined,
          query.get('go') === 'yes',
          query.get('force') === 'yes',
        ),
      ),
    '/promotion': ({ query }) =>
      controlAnswer(() => control.promotion.ask(parsePromotionRequest(query), query.get('go') === 'yes')),
    '/drill': ({ query }) => {
      const lose = query.get('lose');
      const to = query.get('to');
      return controlAnswer(() =>
        control.drill({
          graceful: query.get('graceful') === 'yes',
          ...(query.get('live') === 'yes' ? { live: true } : {}),
          ...(lose === null ? {} : { lose }),
          ...(to === null ? {} : { to }),
        }),
      );
    },
    '/plan': async ({ query }) => {
      const of = { version: query.get('version') ?? '', digest: query.get('digest') ?? '' };
      return controlAnswer(async () => planReport(await control.plan(of, AbortSignal.timeout(planMs))));
    },
    '/cycle': () => controlAnswer(async () => cycleReport(await control.cycle(), view)),
    '/cycle-of': ({ query }) =>
      controlAnswer(() => control.cycleOf({ only: query.getAll('only'), from: query.getAll('from') })),
    ...pauseRoutes(control),
    ...unblockRoute(control),
    ...removalRoute(control.remove),
    '/cluster-resume': ({ query }) =>
      controlAnswer(() => control.cluster.resume(query.get('by') ?? 'somebody')),
    '/resume': () => controlAnswer(() => control.resume()),
    '/retry': ({ query }) => controlAnswer(() => control.retry(query.get('stage') ?? undefined)),
  },
});
