/** The routes of the loopback listener and the root-only socket. They show details, but no secrets. */

import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { arbiterActions, type Unblocked, type UnblockRequest } from '../../model/arbiter.ts';
import { withoutCluster } from '../../model/errors.ts';
import type { RemovalRequest } from '../../model/footprint.ts';
import type { PauseRecord } from '../../model/state.ts';
import type { DrillReport } from '../../operations/drill/report.ts';
import { epochsReport } from '../../operations/history/epochs.ts';
import { explainReport } from '../../status/reports/explain.ts';
import { metricsText } from '../../status/reports/metrics.ts';
import { peersReport } from '../../status/reports/peers.ts';
import { planReport } from '../../status/reports/plan.ts';
import type { RemovalReport } from '../../status/reports/removal.ts';
import { statusReport } from '../../status/reports/status.ts';
import type { ClusterPauses } from '../operations/cluster-pause.ts';
import type { CycleControl } from '../operations/control.ts';
import type { DrillRequest } from '../operations/drill.ts';
import type { Promotion } from '../operations/promotion.ts';
import type { Rebuild, RebuildRequest } from '../operations/rebuild.ts';
import type { Switchover } from '../operations/switchover.ts';
import { copyKeyRoute } from './copy-key.ts';
import { type PageParts, pageRoutes } from './page.ts';
import { peerRoutes } from './peer-routes.ts';
import { localStatusRoute } from './peer-status.ts';
import { type Answer, controlAnswer, controlRoute, json, type Route, type Routes } from './server.ts';
import type { View } from './view-port.ts';

export interface Control extends CycleControl {
  readonly switchover: Pick<Switchover, 'ask' | 'progress'>;
  readonly promotion: Pick<Promotion, 'ask' | 'progress'>;
  readonly rebuild: Pick<Rebuild, 'ask' | 'progress' | 'forget'>;
  readonly cluster: Pick<ClusterPauses, 'pause' | 'resume'>;
  drill(of: DrillRequest): Promise<DrillReport>;
  unblock(request: UnblockRequest): Promise<Unblocked>;
  remove(request: RemovalRequest): Promise<RemovalReport>;
}

const isSet = (query: URLSearchParams, flag: string): boolean => query.get(flag) === 'yes';

const parseRebuildRequest = (query: URLSearchParams): RebuildRequest => ({
  discards: isSet(query, 'discard'),
  anyway: isSet(query, 'anyway'),
  ...(isSet(query, 'copy') && { copies: true }),
});

const parseRemovalRequest = (body: string): RemovalRequest | undefined => {
  const value = parseJson(body);
  if (!isFields(value)) return undefined;
  const { service, confirmed, dependencies, data, go } = value;
  if (typeof service !== 'string' || !Array.isArray(confirmed)) return undefined;
  const flags = { dependencies: dependencies === true, data: data === true, go: go === true };
  return { service, confirmed: confirmed.filter((name) => typeof name === 'string'), ...flags };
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

const onceKnown = (report: unknown): Answer =>
  report === undefined ? json(503, { error: 'the first cycle has not finished yet' }) : json(200, report);

const detailed = (view: View, make: (snapshot: Snapshot) => unknown): Answer => {
  const snapshot = view.snapshot();
  return onceKnown(snapshot && make(snapshot));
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

/** Reports a cycle. The stages come from its last pass; `changed` covers all its passes. */
const cycleReport = (snapshot: Snapshot, view: View) => ({
  ...statusReport(snapshot, view.refused(), view.image()),
  changed: snapshot.outcome.changed,
});

/** The root-only socket: all loopback routes, plus those that change state. */
export const controlRoutes = (view: View, control: Control): Routes => {
  const ofCluster = (command: string, order: (query: URLSearchParams) => unknown): Route =>
    controlRoute((query) => {
      if (!view.hasPeers()) throw withoutCluster(command);
      return order(query);
    });
  /** For a drain and a pause of the cluster, which must have an end time. */
  const bounded =
    (
      command: string,
      what: string,
      order: (record: PauseRecord & { readonly until: number }) => unknown,
    ): Route =>
    (ask) => {
      const record = parsePause(ask.body);
      const { until } = record ?? {};
      if (record === undefined || until === undefined)
        return json(400, { error: `${what} is {reason, by, since, until}` });
      return ofCluster(command, () => order({ ...record, until }))(ask);
    };
  /** Operators name hosts as well as instances. */
  const instanceIn = (query: URLSearchParams, key: string): string | undefined => {
    const name = query.get(key) ?? undefined;
    return name && view.instanceOf(name);
  };
  return {
    get: {
      ...localRoutes(view).get,
      '/names': () => json(200, view.names()),
      '/keys': async () => onceKnown(await view.keys?.()),
      '/events': async () => onceKnown(await view.events?.()),
      '/drained': () => json(200, { drained: control.drained() }),
      '/switchover': controlRoute(() => control.switchover.progress()),
      '/promotion': controlRoute(() => control.promotion.progress()),
      '/rebuild': controlRoute(() => control.rebuild.progress()),
    },
    post: {
      ...copyKeyRoute(() => view.peerKey()),
      '/rebuild': ofCluster('rebuild', (query) =>
        control.rebuild.ask(parseRebuildRequest(query), isSet(query, 'go')),
      ),
      '/rebuild-forget': ofCluster('rebuild', (query) =>
        control.rebuild.forget(parseRebuildRequest(query), isSet(query, 'go')),
      ),
      '/switchover': ofCluster('switchover', (query) =>
        control.switchover.ask(instanceIn(query, 'to'), isSet(query, 'go'), isSet(query, 'force')),
      ),
      '/promotion': ofCluster('promote', (query) => {
        const target = instanceIn(query, 'to');
        const givesUp = isSet(query, 'give-up') ? 'all' : [];
        return control.promotion.ask(
          { givesUp, ...(target !== undefined && { target }) },
          isSet(query, 'go'),
        );
      }),
      '/drill': ofCluster('drill', (query) =>
        control.drill({
          graceful: isSet(query, 'graceful'),
          ...(isSet(query, 'live') && { live: true }),
          lose: instanceIn(query, 'lose'),
          to: instanceIn(query, 'to'),
        }),
      ),
      '/plan': controlRoute(async (query) => {
        const of = { version: query.get('version') ?? '', digest: query.get('digest') ?? '' };
        return planReport(await control.plan(of, AbortSignal.timeout(planMs)));
      }),
      '/cycle': controlRoute(async () => cycleReport(await control.cycle(), view)),
      '/cycle-of': controlRoute((query) =>
        control.cycleOf({ only: query.getAll('only'), from: query.getAll('from') }),
      ),
      '/pause': ({ body }) => {
        const record = parsePause(body);
        if (record === undefined) return json(400, { error: 'a pause is {reason, by, since, until?}' });
        return controlAnswer(() => control.pause(record));
      },
      '/drain': bounded('drain', 'a drain', (record) => control.drain(record)),
      '/cluster-pause': bounded('pause --cluster', 'a pause of the cluster', (record) =>
        control.cluster.pause(record),
      ),
      '/cluster-resume': ofCluster('resume --cluster', (query) =>
        control.cluster.resume(query.get('by') ?? 'somebody'),
      ),
      '/unblock': ({ query }) => {
        const action = arbiterActions.find((one) => one === query.get('action'));
        if (action === undefined)
          return json(400, { error: `the action is one of ${arbiterActions.join(', ')}` });
        const subject = query.get('subject') ?? '';
        return controlAnswer(() =>
          control.unblock({
            action,
            subject: action === 'end-downtime' ? view.instanceOf(subject) : subject,
          }),
        );
      },
      '/remove': ({ body }) => {
        const request = parseRemovalRequest(body);
        if (request === undefined) return json(400, { error: 'a removal is {service, confirmed, …}' });
        return controlAnswer(() => control.remove(request));
      },
      '/resume': controlRoute(() => control.resume()),
      '/retry': controlRoute((query) => control.retry(query.get('stage') ?? undefined)),
    },
  };
};
