/** What a page is shown besides the forced states: a history of failovers, other shapes of clusters, and hostile text. */

import { sessionsReport } from '../../../src/activity/sessions-report.ts';
import type { TopReport } from '../../../src/activity/top-report.ts';
import type { Overview, OverviewMember } from '../../../src/model/overview.ts';
import type { EpochReport } from '../../../src/operations/history/epochs.ts';

export const now = Date.parse('2026-03-14T03:12:00Z');

export const memberOf = (n: number, over: Partial<OverviewMember> = {}): OverviewMember => ({
  instance: `i-0${n}`,
  name: `orders-${n}`,
  address: `10.0.${n}.1${n}`,
  zone: `eu-west-1${'abc'[(n - 1) % 3]}`,
  self: n === 1,
  parts: [],
  state: 'running',
  health: 'pass',
  ...over,
});

const partsOf = (n: number, role: string): OverviewMember['parts'] => [
  { service: 'mysql', role, version: '8.4.6' },
  { service: 'orchestrator', role: n === 3 ? 'raft leader' : 'raft follower' },
];

/** Three members, of which this one writes. */
export const ledBy = (primary: number): Overview => ({
  cluster: 'orders',
  outcome: 'pass',
  sentence: `orders-${primary} takes the writes and 2 of 2 replicas stream. Its loss would be survived.`,
  at: now,
  epoch: 3,
  survives: true,
  problems: [],
  members: [1, 2, 3].map((n) =>
    memberOf(
      n,
      n === primary
        ? { parts: partsOf(n, 'primary'), state: 'writable', primary: true, lease: 'held' }
        : {
            parts: partsOf(n, 'replica'),
            state: 'streaming',
            follows: `i-0${primary}`,
            streams: true,
            lagSeconds: n === 3 ? 0.2 : 0,
          },
    ),
  ),
});

/** Pulsar: the first `voters` hosts run ZooKeeper. */
export const pulsarOf = (hosts: number, voters: number): Overview => ({
  cluster: 'events',
  outcome: 'pass',
  sentence: `${hosts} bookies and ${hosts} brokers serve. The loss of any one host would be survived.`,
  at: now,
  problems: [],
  members: Array.from({ length: hosts }, (_, index) => {
    const n = index + 1;
    const voter = { service: 'zookeeper', role: `zookeeper ${n === 2 ? 'leader' : 'follower'}` };
    return memberOf(n, {
      name: `events-${n}`,
      parts: [
        ...(n <= voters ? [{ ...voter, version: '3.9.3' }] : []),
        { service: 'bookkeeper', role: 'bookie', version: '4.17.1' },
        { service: 'broker', role: 'broker', version: '4.0.4' },
      ],
      ...(n <= voters && n !== 2 ? { follows: 'i-02' } : {}),
    });
  }),
});

const iso = (at: number): string => new Date(at).toISOString();
export const done = (name: string, at: number) => ({ name, at, result: 'done' as const });

export const epochOf = (epoch: number, holder: number, at: number, over: Partial<EpochReport> = {}) => ({
  epoch,
  holder: `i-0${holder}`,
  reason: 'first epoch',
  recoveryUid: null,
  claimedAt: iso(at),
  effects: [],
  ...over,
});

export const openedAt = (at: number, previousClosed: 'none' | 'ack' | 'lease') => ({
  opened: { previousClosed, at: iso(at) },
});

const day = 86_400_000;
const lost = now - 540_000;

/** orders-1 began, handed over to orders-3, and that one lost its power. */
export const history: readonly EpochReport[] = [
  epochOf(1, 1, now - 30 * day, openedAt(now - 30 * day + 900, 'none')),
  epochOf(2, 3, now - 2 * day, {
    reason: 'takeover from 10.0.1.11',
    takeover: true,
    ...openedAt(now - 2 * day + 700, 'ack'),
    effects: [done('acknowledged by a majority', now - 2 * day + 400), done('open', now - 2 * day + 1_000)],
  }),
  epochOf(3, 2, lost + 1_800, {
    reason: 'DeadMaster',
    recoveryUid: `${lost}000000:5f3a`,
    ...openedAt(lost + 9_600, 'lease'),
    effects: [done('acknowledged by a majority', lost + 2_400), done('open', lost + 10_100)],
  }),
];

/** Markup that would run, load or restyle something, and a word too long for any line. It names its field. */
export const hostile = (field: string): string =>
  `</script><img src=/${field} onerror=alert(1)>"'&amp;<style>*{display:none}</style>${'W'.repeat(60)}`;

export const hostileFields = [
  ...['cluster', 'sentence', 'doing', 'because', 'remedy', 'name', 'address', 'zone', 'state', 'note'],
  ...['service', 'role', 'version', 'follows', 'reason', 'holder', 'effect', 'detail'],
];

export const hostileOverview: Overview = {
  cluster: hostile('cluster'),
  outcome: 'degraded',
  sentence: hostile('sentence'),
  doing: hostile('doing'),
  at: now,
  problems: [{ severity: 'degraded', because: hostile('because'), remedy: hostile('remedy') }],
  members: [
    memberOf(1, {
      instance: hostile('instance'),
      name: hostile('name'),
      address: hostile('address'),
      zone: hostile('zone'),
      state: hostile('state'),
      note: hostile('note'),
      follows: hostile('follows'),
      parts: [{ service: hostile('service'), role: hostile('role'), version: hostile('version') }],
    }),
  ],
};

export const hostileHistory: readonly EpochReport[] = [
  epochOf(2, 1, now, {
    holder: hostile('holder'),
    reason: hostile('reason'),
    effects: [{ name: hostile('effect'), at: now, result: 'failed', detail: hostile('detail') }],
  }),
];

/** A screen of `agent top`, on which a session of that user blocks a migration. */
export const blockedBy = (user: string): TopReport => {
  const client = { kind: 'client', user, database: 'shop', client: '10.0.1.17', blockedBy: [] } as const;
  const sessions = [
    { ...client, id: '41', state: 'idle in transaction', stateMs: 95_000, transactionMs: 96_000 },
    {
      ...client,
      id: '57',
      state: 'active',
      stateMs: 12_000,
      wait: { kind: 'lock', on: 'table shop.orders' },
      blockedBy: ['41'],
      statement: 'ALTER TABLE orders ADD gift INT',
    },
  ] as const;
  const mib = 1_024 ** 2;
  return {
    ...sessionsReport(
      { server: 'mariadb', maxConnections: 400, sessions },
      { host: 'orders-2', hasStatements: true, isWhole: false },
    ),
    schema: 'hostkeel/top/1',
    at: 0,
    load: {
      perSecond: 1_204,
      cacheHitRatio: 0.997,
      diskReadBytesPerSecond: mib,
      diskWrittenBytesPerSecond: 7 * mib,
      diskBusyRatio: 0.12,
      diskFreeBytes: 61_440 * mib,
      diskTotalBytes: 102_400 * mib,
    },
    replicas: ['orders-1', 'orders-3'].map((name) => ({ name, state: 'streaming', lagSeconds: 0 })),
  };
};
