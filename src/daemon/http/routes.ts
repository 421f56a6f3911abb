/** What loopback and the root-only socket answer: details, and no secrets. */
import type { Plan } from '../../model/plan.ts';
import type { PromotionWish } from '../../model/promotion.ts';
import type { DrainRecord, PauseRecord } from '../../model/state.ts';
import type { ClusterPauseReport } from '../../report/cluster-pause.ts';
import type { DrillReport } from '../../report/drill.ts';
import { epochsReport } from '../../report/epochs.ts';
import { explainReport } from '../../report/explain.ts';
import { metricsText } from '../../report/metrics.ts';
import { peersReport } from '../../report/peers.ts';
import { planReport } from '../../report/plan.ts';
import type { PromotionReport } from '../../report/promotion.ts';
import { statusReport } from '../../report/status.ts';
import type { SwitchoverReport } from '../../report/switchover.ts';
import type { Snapshot } from '../snapshot.ts';
import { copyKeyRoute } from './copy-key.ts';
import { done } from './done.ts';
import { pauseOf, wishOf } from './orders.ts';
import { pageRoutes } from './page.ts';
import { peerRoutes } from './peer-routes.ts';
import { notForSites } from './rebinding.ts';
import { type RebuildControl, rebuildRoutes } from './rebuild.ts';
import { type Answer, type Ask, json, type Routes } from './server.ts';
import type { View } from './view-port.ts';

/** Which program and which configuration a plan is wanted of. */
export interface PlanOf {
  readonly version: string;
  readonly digest: string;
}

/** A move of the writes that a person asks for. */
export interface SwitchoverControl {
  /** `go`: begins it when nothing speaks against it, and does not wait for its end. */
  ask(target: string | undefined, go: boolean): Promise<SwitchoverReport>;
  /** The last one that was begun. */
  progress(): SwitchoverReport;
}

/** A pause of the whole cluster that a person asks for, or ends; answers what is seen of it afterwards. */
export interface ClusterPauseControl {
  pause(record: PauseRecord & { readonly until: number }): Promise<ClusterPauseReport>;
  resume(by: string): Promise<ClusterPauseReport>;
}

/** Which failover is rehearsed. */
export interface DrillOf {
  readonly lose?: string;
  readonly to?: string;
  readonly graceful: boolean;
}

/** This host's own promotion, for which a person asks. */
export interface PromotionControl {
  /** `go`: begins it when nothing speaks against it, and does not wait for its end. */
  ask(wish: PromotionWish, go: boolean): Promise<PromotionReport>;
  /** The last one that was begun. */
  progress(): PromotionReport;
}

export interface Control {
  readonly switchover: SwitchoverControl;
  readonly promotion: PromotionControl;
  readonly rebuild: RebuildControl;
  drill(of: DrillOf): Promise<DrillReport>;
  readonly cluster: ClusterPauseControl;
  plan(of: PlanOf, signal: AbortSignal): Promise<Plan>;
  cycle(): Promise<Snapshot>;
  pause(record: PauseRecord): Promise<void>;
  resume(): Promise<void>;
  /** One whose end is now ends the last one. */
  drain(record: DrainRecord): Promise<void>;
  /** Nobody needed anything of this host when it was last looked at. */
  drained(): boolean;
  retry(stage: string | undefined): Promise<void>;
}

const detailed = (view: View, make: (snapshot: Snapshot) => unknown): Answer => {
  const snapshot = view.snapshot();
  return snapshot === undefined
    ? json(503, { error: 'the first cycle is not over yet' })
    : json(200, make(snapshot));
};

/** `pageFile`: where the page is, when not beside the program. */
export const localRoutes = (view: View, pageFile?: string): Routes => ({
  get: {
    ...peerRoutes(view).get,
    // The other paths answer at any name: users reach them so.
    ...notForSites({
      ...pageRoutes(view, pageFile),
      '/overview': async () => json(200, await view.overview()),
    }),
    '/status': () => detailed(view, (snapshot) => statusReport(snapshot, view.refused(), view.image())),
    '/peers': () => detailed(view, (s) => peersReport(s.facts)),
    '/epochs': () => detailed(view, (s) => epochsReport(s.facts, s.outcome)),
    '/explain': () => detailed(view, explainReport),
    '/metrics': () => ({ status: 200, type: 'text/plain; version=0.0.4', body: metricsText(view.metrics()) }),
  },
});

/** For all readings of one plan, ms. */
const planMs = 12_000;

/** What holds for a time, and what has to say until when. */
const pauseRoutes = (control: Control): Routes['get'] => {
  const bounded =
    (what: string, order: (record: PauseRecord & { readonly until: number }) => Promise<unknown>) =>
    async ({ body }: Ask): Promise<Answer> => {
      const record = pauseOf(body);
      const { until } = record ?? {};
      if (record === undefined || until === undefined)
        return json(400, { error: `${what} is {reason, by, since, until}` });
      return done(async () => (await order({ ...record, until })) ?? {});
    };
  return {
    '/pause': async ({ body }) => {
      const record = pauseOf(body);
      if (record === undefined) return json(400, { error: 'a pause is {reason, by, since, until?}' });
      return done(async () => (await control.pause(record)) ?? {});
    },
    '/drain': bounded('a drain', (record) => control.drain(record)),
    '/cluster-pause': bounded('a pause of the cluster', (record) => control.cluster.pause(record)),
  };
};

/** The root-only socket: everything of loopback, and what changes state. */
export const controlRoutes = (view: View, control: Control): Routes => ({
  get: {
    ...localRoutes(view).get,
    '/names': () => json(200, view.names()),
    '/drained': () => json(200, { drained: control.drained() }),
    '/switchover': () => done(async () => control.switchover.progress()),
    '/promotion': () => done(async () => control.promotion.progress()),
    ...rebuildRoutes(control.rebuild).get,
  },
  post: {
    ...copyKeyRoute(() => view.peerKey()),
    ...rebuildRoutes(control.rebuild).post,
    '/switchover': ({ query }) =>
      done(() => control.switchover.ask(query.get('to') ?? undefined, query.get('go') === 'yes')),
    '/promotion': ({ query }) => done(() => control.promotion.ask(wishOf(query), query.get('go') === 'yes')),
    '/drill': ({ query }) => {
      const [lose, to] = [query.get('lose'), query.get('to')];
      return done(() =>
        control.drill({
          graceful: query.get('graceful') === 'yes',
          ...(lose === null ? {} : { lose }),
          ...(to === null ? {} : { to }),
        }),
      );
    },
    '/plan': async ({ query }) => {
      const of = { version: query.get('version') ?? '', digest: query.get('digest') ?? '' };
      return done(async () => planReport(await control.plan(of, AbortSignal.timeout(planMs))));
    },
    '/cycle': () => done(async () => statusReport(await control.cycle(), view.refused(), view.image())),
    ...pauseRoutes(control),
    '/cluster-resume': ({ query }) => done(() => control.cluster.resume(query.get('by') ?? 'somebody')),
    '/resume': () =>
      done(async () => {
        await control.resume();
        return {};
      }),
    '/retry': ({ query }) =>
      done(async () => {
        await control.retry(query.get('stage') ?? undefined);
        return {};
      }),
  },
});
