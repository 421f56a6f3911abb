/** A host with a database, a cache and an application that needs both: well, and in forced states. */
import type { ServiceRecord, ServiceRecords } from '../../../src/model/footprint.ts';
import type { Overview } from '../../../src/model/overview.ts';
import type { StageResult } from '../../../src/model/plan.ts';
import { unknown } from '../../../src/model/reading.ts';
import type { UnitState } from '../../../src/model/units.ts';
import type { Verdict } from '../../../src/model/verdict.ts';
import { overviewOf } from '../../../src/status/overview/index.ts';
import * as by from '../builders/mysql.ts';
import { inputIn, type State } from './states.ts';

interface Forced {
  readonly unit?: Partial<UnitState> | 'unread';
  readonly stage?: Partial<StageResult>;
  readonly check?: Partial<Verdict>;
}

type Around = State & { readonly records?: ServiceRecords };

const now = by.now.wall;
const names = ['db', 'cache', 'web'];

const unitOf = (name: string, forced: Partial<UnitState> = {}): UnitState => ({
  name: `hostkeel-${name}.service`,
  load: 'loaded',
  active: 'active',
  sub: 'running',
  enabled: 'enabled',
  needsDaemonReload: false,
  invocation: 'a',
  startedAt: now - 7_500_000,
  result: 'success',
  restarts: 0,
  ...forced,
});

const stageOf = (name: string, forced: Partial<StageResult> = {}): StageResult => ({
  name,
  service: name,
  required: true,
  result: 'completed',
  reason: '',
  exit: 'ok',
  durationMs: 0,
  done: [],
  waitingFor: [],
  pending: [],
  ...forced,
});

const verdictOf = (service: string, forced: Partial<Verdict> = {}): Verdict => ({
  service,
  check: 'tcp',
  level: 'listen',
  outcome: 'pass',
  expected: 'a connection',
  found: 'a connection',
  because: '',
  doesNotProve: '',
  durationMs: 0,
  ...forced,
});

/** `alone`: otherwise the services run beside MySQL. */
export const servicesIn = (
  forced: { readonly [name: string]: Forced },
  state: Around = {},
  alone = true,
): Overview => {
  const input = inputIn({
    ...state,
    details: {
      stages: names.map((name) => stageOf(name, forced[name]?.stage)),
      verdicts: names.map((name) => verdictOf(name, forced[name]?.check)),
    },
  });
  const services = names.map((name) => {
    const unit = forced[name]?.unit;
    const dependsOn = name === 'web' ? ['db', 'cache'] : [];
    const seen = { name, profile: 'service', dependsOn, unit: unitOf(name).name };
    if (unit === 'unread') return seen;
    const excerpt = 'its journal ends: Error: listen EADDRINUSE :::8080';
    return { ...seen, state: unitOf(name, unit), ...(unit?.restarts && { excerpt }) };
  });
  return overviewOf({
    ...input,
    own: alone ? { ...input.own, cluster: 'local' } : input.own,
    profiles: { ...(alone ? {} : input.profiles), ...Object.fromEntries(names.map((n) => [n, 'service'])) },
    records: state.records ?? {},
    here: { services, now, alone, foreground: false },
  });
};

const off = { active: 'inactive', sub: 'dead' } as const;
const looping = { active: 'activating', sub: 'auto-restart', restarts: 4, result: 'exit-code' } as const;
const refused = { outcome: 'fail', found: 'no connection', because: 'the connection was refused' } as const;

const waits = (reason: string, ...waitingFor: string[]): Forced => ({
  unit: { ...off, load: 'not-found' },
  stage: { result: 'waiting', reason, waitingFor, waitingSince: now - 12_400 },
  check: refused,
});

const held = waits('waits until agent resume: paused by root', 'a person');
const heldByPause: Forced = { ...held, stage: { ...held.stage, remedy: 'agent resume' } };

const left = (record: Partial<ServiceRecord>): Around => {
  const queue = { dependsOn: [], units: [], files: [], folders: [], data: [], found: [], ...record };
  return { records: { queue } };
};

export const serviceOverviews = (): readonly (readonly [string, Overview])[] => [
  ['healthy', servicesIn({})],
  ['stopped-since-the-cycle', servicesIn({ cache: { unit: off } })],
  ['between-restarts', servicesIn({ web: { unit: looping } })],
  ['just-restarted', servicesIn({ web: { unit: { restarts: 4, startedAt: now - 2_100 } } })],
  ['check-fails', servicesIn({ web: { check: refused } })],
  ['unread', servicesIn({ db: { unit: 'unread' } })],
  ['down', servicesIn({ db: { unit: off }, cache: { unit: off }, web: { unit: looping } })],
  [
    'no-secret',
    servicesIn(
      { db: waits('waits until the secret is there', 'the secret'), web: waits('waits for db', 'stage db') },
      { facts: { secrets: unknown('the credentials file /etc/hostkeel/secrets.json does not exist yet') } },
    ),
  ],
  ['stopped-in-a-pause', servicesIn({ web: heldByPause })],
  [
    'dependency-failed',
    servicesIn({
      db: {
        unit: { active: 'failed', sub: 'failed', result: 'exit-code' },
        stage: { result: 'failed', reason: 'it did not start', remedy: 'journalctl -u hostkeel-db.service' },
        check: refused,
      },
      web: { unit: off, stage: { result: 'skipped', reason: 'stage db failed' }, check: refused },
    }),
  ],
  ['left', servicesIn({}, left({ units: ['hostkeel-queue.service'] }))],
  ['data-kept', servicesIn({}, left({ data: [{ path: '/var/lib/hostkeel-queue' }] }))],
  ['in-a-cluster', servicesIn({ web: { unit: looping } }, {}, false)],
];
