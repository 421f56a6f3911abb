/** Incidents, each in a cluster of its own, with all the alerts that they must fire. */
import { agedBy } from '../builders/forecasts.ts';
import { ids } from '../builders/mysql.ts';
import { pulsarOverview } from '../overview/pulsar.ts';
import { states } from '../overview/states.ts';
import { agentView, day, type Readings } from './agent.ts';

/** Minutes. The hosts are healthy before an incident and after it. */
export const timeline = { begins: 3, ends: 66, quiet: 78 };

/** `dead`: its collector has died too, so nothing marks its series as stale. */
type Host = Readings | 'agent down' | 'dead' | 'stalled';

interface Incident {
  /** An alert's name without the prefix, then the host if it names one. */
  readonly fires: readonly string[];
  readonly host: (id: string, minute: number) => Host;
  readonly always?: Readings;
}

const onAll = (host: Host, ...fires: string[]): Incident => ({ fires, host: () => host });
const on = (only: string, host: Host, ...fires: string[]): Incident => ({
  fires,
  host: (id) => (id === only ? host : {}),
});
const movedTo = (to: string, claim: NonNullable<Readings['moved']>['claim']): Readings => ({
  moved: { to, at: timeline.begins * 60_000, claim },
});
const failure = { at: 0, because: 'access denied' };
const oneBroker = { overview: pulsarOverview({ 'i-2': { noBroker: true }, 'i-3': { noBroker: true } }) };

export const incidents: { readonly [cluster: string]: Incident } = {
  healthy: onAll({}),
  async: onAll({ cluster: states.async }),
  'small-pulsar': { ...onAll(oneBroker), always: oneBroker },
  'lost-ledgers': {
    fires: ['LedgersLost', 'CheckFailing i-1'],
    always: oneBroker,
    host: (id) => ({ ...oneBroker, lostLedgers: id === 'i-1' ? 31 : 0 }),
  },
  switchover: onAll(movedTo('i-2', { elected: 'switchover' })),
  failover: {
    fires: ['Failover', 'HostMissing'],
    host: (id) => (id === 'i-1' ? 'dead' : movedTo('i-2', { elected: 'failover' })),
  },
  // Shorter than the 5 minutes for which Prometheus repeats that the dead primary is writable.
  'no-successor': {
    fires: ['NoPrimary', 'ClusterDown'],
    host: (id, minute) =>
      minute > 3 ? {} : id === 'i-1' ? 'dead' : { cluster: states['dead-agent-of-primary'] },
  },
  'primary-not-scraped': on('i-1', 'dead', 'HostMissing'),
  'two-primaries': on('i-2', { writable: true }, 'TwoPrimaries', 'CheckFailing i-2'),
  'replica-stopped': onAll({ cluster: states['replication-stopped-on-one'] }, 'ClusterDegraded'),
  'replicas-paused': onAll(
    { cluster: states['paused-replicas'], paused: true },
    'ClusterDegraded',
    'RedundancyLost',
    'Paused',
  ),
  'replicas-stopped': onAll(
    { cluster: states['replication-stopped-on-all'] },
    'CommitsWaiting',
    'ClusterDown',
  ),
  'semi-sync-off': onAll(
    { cluster: states['waiting-switched-off'], semiSync: { active: false } },
    'DurabilityLost',
    'ClusterDegraded',
  ),
  'fallen-back': onAll(
    { cluster: states['semi-sync-fallen-back'], semiSync: { active: false, unacknowledged: 7 } },
    'DurabilityLost',
    'UnacknowledgedCommits',
    'ClusterDegraded',
  ),
  lag: {
    fires: ['ReplicaLagging i-2', 'ReplicaLagging i-3', 'ReplicaFarBehind i-3'],
    host: (id) => ({ lagSeconds: id === 'i-3' ? 901 : 31 }),
  },
  // The replica without a backlog would not be promoted.
  backlog: onAll(
    { cluster: { hosts: { 'i-2': { server: { applySeconds: 31 } }, 'i-3': { status: { paused: true } } } } },
    'FailoverSlow',
    'ClusterDegraded',
  ),
  'one-lags': on('i-3', { lagSeconds: 31 }, 'ReplicaLagging i-3'),
  'backup-failed': on('i-2', { backup: { failed: failure } }, 'BackupFailing'),
  'target-unreadable': onAll({ backup: { unseen: failure } }, 'BackupFailing'),
  'backup-old': onAll({ backup: { newest: { id: 'b', at: -4 * day } } }, 'BackupOld'),
  unverified: onAll({ verifiedAt: -11 * day }, 'BackupUnverified'),
  filling: {
    fires: ['DiskFilling i-1'],
    always: { freePercent: 40 },
    host: (id, minute) => ({ freePercent: id === 'i-1' ? 40 - Math.floor(minute / 5) : 39.9 }),
  },
  full: on('i-3', { freePercent: 9 }, 'DiskLow i-3', 'DiskFilling i-3'),
  'full-postgresql': on('i-3', { freePercent: 9, diskPasses: true }, 'DiskLow i-3', 'DiskFilling i-3'),
  'old-ids': on('i-1', { outlook: agedBy(6e8) }, 'TroubleAhead i-1', 'IdsRunningOut i-1'),
  'fast-sequence': {
    fires: ['IdsRunningOut i-1'],
    host: (_, minute) => ({ sequence: 0.2 + Math.floor(minute / 5) / 100 }),
  },
  'last-connections': on(
    'i-1',
    { outlook: { connections: { used: 96, limit: 100, largest: [] } } },
    'StopNear i-1',
  ),
  wraparound: on(
    'i-1',
    { outlook: agedBy(2.145e9) },
    'WritesRefused i-1',
    'IdsRunningOut i-1',
    'CheckFailing i-1',
  ),
  certificate: on('i-2', { certificate: [-300 * day, 13 * day] }, 'CertificateExpiring i-2'),
  expired: on(
    'i-2',
    { certificate: [-300 * day, -day] },
    'CertificateExpiring i-2',
    'CertificateLastDay i-2',
  ),
  'short-lived-certificate': onAll({ certificate: [0, day / 2] }),
  'agent-down': on('i-3', 'agent down', 'AgentDown i-3'),
  'agent-restart': { fires: [], host: (id, minute) => (id === 'i-1' && minute === 0 ? 'agent down' : {}) },
  'all-dead': onAll('dead', 'ClusterMissing'),
  stalled: on('i-2', 'stalled', 'AgentStalled i-2'),
  misconfigured: on(
    'i-2',
    { converged: false, refused: 'unknown key' },
    'NotConverged i-2',
    'ConfigurationRefused i-2',
  ),
};

type Scrape = readonly (readonly [selector: string, value: number])[];
const scrapes = new Map<string, Scrape>();

/** Each selector is left open, for the target's labels. */
const scrapeOf = (id: string, readings: Readings): Scrape => {
  const key = JSON.stringify([id, readings]);
  const scrape =
    scrapes.get(key) ??
    agentView(id, readings)
      .metrics()
      .flatMap(({ name, values }) =>
        values.map(({ labels = {}, value }) => {
          const pairs = Object.entries(labels).map(([label, text]) => `${label}="${text}",`);
          return [`hostkeel_${name}{${pairs.join('')}`, value] as const;
        }),
      );
  scrapes.set(key, scrape);
  return scrape;
};

const seriesOf = (cluster: string, id: string, { host, always = {} }: Incident) => {
  const { begins, ends, quiet } = timeline;
  const series = new Map<string, (number | string)[]>();
  for (let minute = 0; minute <= quiet; minute++) {
    const now = minute >= begins && minute < ends ? host(id, minute - begins) : always;
    if (now === 'dead') continue;
    for (const values of series.values())
      if (typeof values[minute - 1] === 'number') values[minute] = 'stale';
    const scrape = now === 'agent down' ? [] : scrapeOf(id, now === 'stalled' ? {} : now);
    for (const [selector, value] of [...scrape, ['up{', Number(now !== 'agent down')] as const]) {
      const values = series.get(selector) ?? Array(quiet + 1).fill('_');
      const isClock = selector === 'hostkeel_last_cycle_timestamp_seconds{';
      values[minute] = isClock ? (now === 'stalled' ? begins : minute) * 60 : value;
      series.set(selector, values);
    }
  }
  return [...series].map(([selector, values]) => ({
    series: `${selector}job="hostkeel",cluster="${cluster}",instance="${id}"}`,
    values: values.join(' '),
  }));
};

/** What the agents of all clusters serve, a sample a minute, as promtool's `input_series`. */
export const inputSeries = () =>
  Object.entries(incidents).flatMap(([cluster, incident]) =>
    ids.flatMap((id) => seriesOf(cluster, id, incident)),
  );
