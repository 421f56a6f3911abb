/** What each listener answers. The peer listener has no details and no secrets; loopback has both but secrets. */
import { epochAsked } from '../../failover/lease/proofs-given.ts';
import type { PeerStatus } from '../../model/peer.ts';
import type { Plan } from '../../model/plan.ts';
import type { PromotionWish } from '../../model/promotion.ts';
import type { DrainRecord, PauseRecord } from '../../model/state.ts';
import { maxLagSeconds, type Serving } from '../../model/verdict.ts';
import type { ClusterPauseReport } from '../../report/cluster-pause.ts';
import type { DrillReport } from '../../report/drill.ts';
import { epochsReport } from '../../report/epochs.ts';
import { explainReport } from '../../report/explain.ts';
import type { ImageReport } from '../../report/image.ts';
import { metricsText } from '../../report/metrics.ts';
import { peersReport } from '../../report/peers.ts';
import { planReport } from '../../report/plan.ts';
import type { PromotionReport } from '../../report/promotion.ts';
import { statusReport } from '../../report/status.ts';
import type { SwitchoverReport } from '../../report/switchover.ts';
import type { Snapshot } from '../snapshot.ts';
import { type CopyKey, copyKeyRoute } from './copy-key.ts';
import { done } from './done.ts';
import { lagLimit, pauseOf, wishOf } from './orders.ts';
import { type RebuildControl, rebuildRoutes } from './rebuild.ts';
import { type Answer, type Ask, json, type Routes } from './server.ts';

export interface PeerKey extends CopyKey {
  readonly header: string;
  readonly wakeHeader: string;
  readonly nonceShape: RegExp;
  sign(body: string, nonce: string): string;
  isWake(nonce: string, signature: string): boolean;
}

/** What the listeners ask of the daemon. */
export interface View {
  snapshot(): Snapshot | undefined;
  /** Why the newest configuration is not the one in force. */
  refused(): string | undefined;
  /** How this host differs from its image since its start. */
  image(): ImageReport | undefined;
  ownStatus(): PeerStatus | undefined;
  /** Never older than 0.5 s. */
  serving(): Promise<Serving>;
  /** Signs answers to peers and knows a true wake; undefined while the key is not there. */
  peerKey(): PeerKey | undefined;
  wake(because: string): void;
  /** A writer who asks to prolong its lease in this epoch hears now of no higher one. */
  proved(epoch: number): void;
  metrics(): Parameters<typeof metricsText>[0];
}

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

const health = (view: View): Answer => {
  const snapshot = view.snapshot();
  return { status: 200, body: snapshot === undefined ? 'starting\n' : 'running\n' };
};

const ready = (view: View): Answer =>
  view.snapshot()?.converged === true
    ? { status: 200, body: 'ready\n' }
    : { status: 503, body: 'not ready\n' };

const primary = async (view: View): Promise<Answer> =>
  (await view.serving()).primary
    ? { status: 200, body: 'primary\n' }
    : { status: 503, body: 'not primary\n' };

const replica = async (view: View, query: URLSearchParams): Promise<Answer> => {
  const asked = query.get('lag');
  const limit = asked === null ? maxLagSeconds : lagLimit(asked);
  if (limit === undefined) return { status: 400, body: 'lag is a duration like 500ms, 10s or 2m\n' };
  const { replica: streams, lagSeconds = Number.POSITIVE_INFINITY } = await view.serving();
  return streams && lagSeconds <= limit
    ? { status: 200, body: 'replica\n' }
    : { status: 503, body: 'not replica\n' };
};

const peer = (view: View, ask: Ask): Answer => {
  const key = view.peerKey();
  if (key === undefined) return { status: 503, body: 'this agent has no key yet\n' };
  const nonce = ask.query.get('nonce') ?? '';
  if (!key.nonceShape.test(nonce)) return { status: 400, body: 'a nonce of 32 hex digits is needed\n' };
  const wake = ask.header(key.wakeHeader);
  if (wake !== undefined && key.isWake(nonce, wake)) view.wake('a peer has news');
  const status = view.ownStatus();
  if (status === undefined)
    return { status: 503, body: 'this agent has not read yet who it is and who may write\n' };
  const epoch = epochAsked(ask.query.get('lease'));
  if (epoch !== undefined && epoch >= status.acknowledged) view.proved(epoch);
  const body = `${JSON.stringify(status)}\n`;
  return { status: 200, type: 'application/json', headers: { [key.header]: key.sign(body, nonce) }, body };
};

export const peerRoutes = (view: View): Routes => ({
  get: {
    '/health': () => health(view),
    '/ready': () => ready(view),
    '/primary': () => primary(view),
    '/replica': ({ query }) => replica(view, query),
    '/peer': (ask) => peer(view, ask),
  },
});

const detailed = (view: View, make: (snapshot: Snapshot) => unknown): Answer => {
  const snapshot = view.snapshot();
  return snapshot === undefined
    ? json(503, { error: 'the first cycle is not over yet' })
    : json(200, make(snapshot));
};

export const localRoutes = (view: View): Routes => ({
  get: {
    ...peerRoutes(view).get,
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
