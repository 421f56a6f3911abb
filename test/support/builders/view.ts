/** A daemon's view and control for listeners, and the questions a test asks them over a real socket. */
import { request } from 'node:http';
import type { Control } from '../../../src/daemon/http/routes.ts';
import type { Answer, Routes } from '../../../src/daemon/http/server.ts';
import type { View } from '../../../src/daemon/http/view-port.ts';
import { peerKeyOf } from '../../../src/daemon/wiring/open.ts';
import type { PeerStatus } from '../../../src/model/peer.ts';
import type { PauseRecord } from '../../../src/model/state.ts';
import { drillReport } from '../../../src/operations/drill/report.ts';
import { promotionReport } from '../../../src/operations/promotion/report.ts';
import { switchoverReport } from '../../../src/operations/switchover/report.ts';
import { parseBundle } from '../../../src/providers/secrets/parse.ts';
import { clusterPauseReport } from '../../../src/status/reports/cluster-pause.ts';
import { rebuildReport } from '../../../src/status/reports/rebuild.ts';
import { fakeStatus } from '../fakes/peers.ts';
import { overviewIn } from '../overview/states.ts';
import { snapshotOf } from './daemon.ts';

/** Every clear text in it: none may leave the host. */
export const passwords = ['mon-Pa55', 'peer-K3y', 'repl-Pa55'];
export const bundle = parseBundle(
  JSON.stringify({ monitor: 'mon-Pa55', peer: 'peer-K3y', replication: 'repl-Pa55' }),
  'orders/mysql',
  'v1',
);

export interface ToldView extends View {
  readonly woken: string[];
}

export const viewSample = (over: Partial<View> = {}): ToldView => {
  const woken: string[] = [];
  return {
    woken,
    snapshot: () => snapshotOf(),
    refused: () => undefined,
    image: () => undefined,
    ownStatus: (): PeerStatus => fakeStatus('i-0a', '10.77.0.11'),
    serving: async () => ({ primary: true, replica: false, because: 'it is open' }),
    overview: async () => ({
      schema: 'hostkeel/overview/1',
      ...overviewIn(),
      page: 'http://127.0.0.1:8700/',
    }),
    names: () => ({}),
    instanceOf: (name) => name,
    hasPeers: () => true,
    peerKey: () => peerKeyOf(bundle),
    wake: (because) => void woken.push(because),
    proved: () => undefined,
    metrics: () => [{ name: 'converged', help: 'x', type: 'gauge', values: [{ value: 1 }] }],
    ...over,
  };
};

export interface ToldControl extends Control {
  readonly calls: (readonly [string, (PauseRecord | string)?])[];
}

export const controlSample = (over: Partial<Control> = {}): ToldControl => {
  const calls: ToldControl['calls'] = [];
  return {
    calls,
    plan: async () => {
      calls.push(['plan']);
      return { stages: [] };
    },
    cycle: async () => {
      calls.push(['cycle']);
      return snapshotOf();
    },
    cycleOf: async (selection) => {
      calls.push(['cycleOf', JSON.stringify(selection)]);
      return snapshotOf().outcome;
    },
    pause: async (record) => void calls.push(['pause', record]),
    resume: async () => void calls.push(['resume']),
    drain: async (record) => void calls.push(['drain', record]),
    drained: () => true,
    remove: () => Promise.reject(new Error('no removal is expected')),
    switchover: {
      ask: async (target, go) => {
        calls.push(['switchover', `${target ?? 'any'} ${go ? 'go' : 'plan'}`]);
        return switchoverReport({ kind: 'refuse', reasons: [] });
      },
      progress: () => switchoverReport({ kind: 'refuse', reasons: [] }),
    },
    promotion: {
      ask: async (wish, go) => {
        calls.push(['promotion', `${JSON.stringify(wish)} ${go ? 'go' : 'plan'}`]);
        return promotionReport({ kind: 'refuse', reasons: [] });
      },
      progress: () => promotionReport({ kind: 'refuse', reasons: [] }),
    },
    rebuild: {
      ask: async (wish, go) => {
        calls.push(['rebuild', `${JSON.stringify(wish)} ${go ? 'go' : 'plan'}`]);
        return rebuildReport({ kind: 'refuse', reasons: [] }, { kept: [] });
      },
      progress: () => rebuildReport({ kind: 'refuse', reasons: [] }, { kept: [] }),
      forget: async (wish, go) => {
        calls.push(['rebuild-forget', `${JSON.stringify(wish)} ${go ? 'go' : 'plan'}`]);
        return rebuildReport(undefined, { kept: [], forgets: go });
      },
    },
    cluster: {
      pause: async (record) => {
        calls.push(['cluster-pause', record]);
        return clusterPauseReport(undefined, undefined);
      },
      resume: async (by) => {
        calls.push(['cluster-resume', by]);
        return clusterPauseReport(undefined, undefined);
      },
    },
    unblock: async (request) => {
      calls.push(['unblock', JSON.stringify(request)]);
      return { changed: true, sentence: 'it is done' };
    },
    drill: async (of) => {
      calls.push(['drill', JSON.stringify(of)]);
      return drillReport({ kind: 'refuse', reasons: [] });
    },
    retry: async (stage) => void calls.push(stage === undefined ? ['retry'] : ['retry', stage]),
    ...over,
  };
};

export interface Got {
  readonly status: number;
  readonly headers: { readonly [name: string]: string | readonly string[] | undefined };
  readonly body: string;
}

/** One request on a connection of its own. */
export const ask = (
  where: { readonly port: number; readonly host?: string } | { readonly socketPath: string },
  method: string,
  path: string,
  options: { readonly headers?: { readonly [name: string]: string }; readonly body?: string } = {},
): Promise<Got> =>
  new Promise((resolve, reject) => {
    const { headers = {}, body = '' } = options;
    const host = 'port' in where ? { host: '127.0.0.1', ...where } : where;
    const asking = request({ ...host, method, path, headers, agent: false }, (answer) => {
      let text = '';
      answer.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
      });
      answer.on('end', () =>
        resolve({ status: answer.statusCode ?? 0, headers: answer.headers, body: text }),
      );
    });
    asking.on('error', reject);
    asking.end(body);
  });

/** Calls one route of a table, without a listener. */
export const callRoute = async (
  routes: Routes,
  path: string,
  query = '',
  headers: { readonly [name: string]: string } = {},
  body = '',
): Promise<Answer> => {
  const route = routes.get[path] ?? routes.post?.[path];
  if (route === undefined) throw new Error(`no ${path}`);
  return route({ query: new URLSearchParams(query), header: (name) => headers[name], body });
};
