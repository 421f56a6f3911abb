/** The loopback listener in this process, with the page as it is built and a cluster that the test changes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setInterval } from 'node:timers/promises';
import { buildPage } from '../../../packaging/page.ts';
import type { TopReport } from '../../../src/activity/top-report.ts';
import type { Screens } from '../../../src/daemon/http/activity-feed.ts';
import { localRoutes } from '../../../src/daemon/http/routes.ts';
import { close, listen, listenerFor } from '../../../src/daemon/http/server.ts';
import type { Facts } from '../../../src/model/facts.ts';
import type { Overview } from '../../../src/model/overview.ts';
import { known } from '../../../src/model/reading.ts';
import { emptyState } from '../../../src/model/state.ts';
import type { EpochReport } from '../../../src/operations/history/epochs.ts';
import { at, facts } from '../../unit/status/reports/sample.ts';
import { snapshotOf } from '../builders/daemon.ts';
import { openedEntry, record, writerEntry } from '../builders/mysql.ts';
import { viewSample } from '../builders/view.ts';
import { ledBy } from './samples.ts';

export interface Served {
  readonly port: number;
  readonly url: string;
  show(overview: Overview, epochs?: readonly EpochReport[]): void;
  /** What `agent top` reports from now on, or how it fails. */
  showActivity(screen: TopReport | Error): void;
  /** Requests are taken and never answered, until the next `show`. */
  hang(): void;
  /** Nobody listens, until `start`. */
  stop(): Promise<void>;
  start(): Promise<void>;
  end(): Promise<void>;
}

/** Of a host whose record and notes tell of these epochs. */
const factsWith = (epochs: readonly EpochReport[]): Facts => {
  const writers = epochs.map(({ epoch, holder, reason, recoveryUid, takeover = false, claimedAt }) => ({
    ...writerEntry(epoch, holder),
    reason,
    recoveryUid,
    takeover,
    at: claimedAt,
  }));
  const opened = epochs.flatMap((e) => (e.opened ? [{ ...openedEntry(e.epoch), ...e.opened }] : []));
  const noted = epochs.map((e) => [e.epoch, Object.fromEntries(e.effects.map((done) => [done.name, done]))]);
  return facts({
    roles: known(record({ writers, opened }), at),
    state: { ...emptyState, effects: { incarnation: 'abc', epochs: Object.fromEntries(noted) } },
  });
};

export const servePage = async (): Promise<Served> => {
  const folder = mkdtempSync(join(tmpdir(), 'hostkeel-page-'));
  const file = join(folder, 'page.html');
  writeFileSync(file, (await buildPage()).html);
  let shown = { overview: ledBy(2), epochs: [] as readonly EpochReport[], hangs: false };
  const view = viewSample({
    overview: async () =>
      shown.hangs
        ? new Promise<never>(() => undefined)
        : { schema: 'hostkeel/overview/1', ...shown.overview, page: '' },
    snapshot: () => snapshotOf(undefined, { facts: factsWith(shown.epochs) }),
  });
  let screen: TopReport | Error | undefined;
  const screens: Screens = async function* (_, signal) {
    for await (const _ of setInterval(100, undefined, { signal })) {
      if (screen instanceof Error) throw screen;
      if (screen !== undefined) yield screen;
    }
  };
  const server = listenerFor(localRoutes(view, { file, screens }), (error) => console.error(error));
  await listen(server, { host: '127.0.0.1', port: 0 });
  const { port } = server.address() as AddressInfo;
  return {
    port,
    url: `http://127.0.0.1:${port}/`,
    show: (overview, epochs = []) => {
      shown = { overview, epochs, hangs: false };
    },
    showActivity: (next) => {
      screen = next;
    },
    hang: () => {
      shown = { ...shown, hangs: true };
    },
    stop: () => close(server),
    start: () => listen(server, { host: '127.0.0.1', port }),
    end: async () => {
      await close(server);
      rmSync(folder, { recursive: true, force: true });
    },
  };
};
