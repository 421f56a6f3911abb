/** The daemon's real view and checks over given readings of a MySQL host. Times in records count from 1970, as promtool's clock does. */

import type { RunningAgent } from '../../../src/daemon/agent.ts';
import type { View } from '../../../src/daemon/http/view-port.ts';
import { viewOf } from '../../../src/daemon/status/view.ts';
import { StatusBoard } from '../../../src/engine/cycle/snapshot.ts';
import type { ServicePorts } from '../../../src/engine/profile/profile.ts';
import { Wakeups } from '../../../src/host/clock/wakeups.ts';
import type { BackupJobStatus } from '../../../src/model/backup-status.ts';
import type { Overview } from '../../../src/model/overview.ts';
import { known } from '../../../src/model/reading.ts';
import type { ClaimEntry } from '../../../src/model/roles.ts';
import { RenewalsGranted } from '../../../src/protocol/lease/renewals-granted.ts';
import { trackWritability } from '../../../src/protocol/terms/writability.ts';
import { defineCheck } from '../../../src/services/common/check-verdict.ts';
import type { RecordedRole } from '../../../src/services/common/replication/recorded-role.ts';
import { backupAgeVerdict } from '../../../src/services/common/verdict-backup.ts';
import { verificationVerdict } from '../../../src/services/common/verdict-verification.ts';
import type { SemiSyncState, ServerState } from '../../../src/services/mysql/observed.ts';
import type { TlsState } from '../../../src/services/mysql/tls/state.ts';
import { tlsVerdicts } from '../../../src/services/mysql/tls/verdict.ts';
import { diskVerdict, lagVerdict, readOnlyVerdict } from '../../../src/services/mysql/verdicts.ts';
import type { Outlook } from '../../../src/services/postgresql/forecast/outlook.ts';
import { lostMeasure } from '../../../src/services/pulsar/bookkeeper/copies/verdict.ts';
import { overviewSamples } from '../../../src/status/overview/health.ts';
import { snapshotOf } from '../builders/daemon.ts';
import { outlookVerdictsOf, sequenceVerdictAt } from '../builders/forecasts.ts';
import * as by from '../builders/mysql.ts';
import { viewSample } from '../builders/view.ts';
import { FakeClock } from '../fakes/clock.ts';
import { durabilityCheck } from '../overview/durability.ts';
import { overviewIn, type State } from '../overview/states.ts';

export const day = 86_400_000;

/** What differs from a healthy host. */
export interface Readings {
  readonly cluster?: State;
  /** Of a cluster without MySQL. */
  readonly overview?: Overview;
  readonly lostLedgers?: number;
  readonly writable?: boolean;
  /** A second epoch, and when it was activated. */
  readonly moved?: { readonly to: string; readonly at: number; readonly claim: Partial<ClaimEntry> };
  readonly semiSync?: Partial<SemiSyncState>;
  readonly lagSeconds?: number;
  readonly freePercent?: number;
  /** The check `disk` passes however little is free, as PostgreSQL's does. */
  readonly diskPasses?: true;
  readonly backup?: Partial<BackupJobStatus>;
  readonly verifiedAt?: number;
  readonly certificate?: readonly [from: number, until: number];
  readonly outlook?: Partial<Outlook>;
  /** The used share of a sequence. */
  readonly sequence?: number;
  readonly converged?: boolean;
  readonly refused?: string;
  readonly paused?: true;
}

const mysqlOf = (self: string, readings: Readings) => {
  const {
    moved,
    lagSeconds = 0,
    freePercent = 50,
    verifiedAt = -day,
    certificate = [-300 * day, 60 * day],
  } = readings;
  const isPrimary = self === (moved?.to ?? 'i-1');
  const readOnly = !(readings.writable ?? isPrimary);
  const role = { kind: isPrimary ? 'writer' : 'replica', epoch: 1 } as RecordedRole;
  const server = known({ ...by.server(self), readOnly, replication: { lagSeconds } } as ServerState, by.now);
  const job = { v: 1, since: -100 * day, at: 0 } as const;
  const tls = { own: { serves: ['a'], leaves: true }, written: { certificate: { valid: certificate } } };
  const verdicts = [
    readOnlyVerdict(server, role),
    lagVerdict(server, role),
    {
      ...diskVerdict(known({ freeBytes: freePercent, totalBytes: 100 }, by.now), '/data'),
      ...(readings.diskPasses && { outcome: 'pass' as const }),
    },
    backupAgeVerdict({ ...job, newest: { id: 'b', at: -day / 24 }, ...readings.backup }, day, 0),
    verificationVerdict({
      look: { ...job, proved: { id: 'b', at: verifiedAt } },
      verify: 7 * day,
      began: 0,
      now: 0,
    }),
    ...tlsVerdicts(tls as unknown as TlsState, 0),
    ...outlookVerdictsOf({ isWritable: isPrimary, ...readings.outlook }),
    ...(isPrimary ? [sequenceVerdictAt(readings.sequence ?? 0)] : []),
    ...(isPrimary ? [durabilityCheck({ ...readings.cluster, self: 'i-1' }, readings.semiSync)] : []),
  ];
  // The list keeps an instance that was replaced.
  const replaced = { id: 'i-0', lifecycle: 'gone', because: 'terminated', tags: {} } as const;
  const members = known({ ...by.members(), members: [replaced, ...by.members().members] }, by.now);
  const record = by.record({
    writers: [by.writerEntry(1, 'i-1'), ...(moved ? [by.writerEntry(2, moved.to, moved.claim)] : [])],
    opened: [
      by.openedEntry(1),
      ...(moved ? [{ ...by.openedEntry(2), at: new Date(moved.at).toISOString() }] : []),
    ],
  });
  return {
    verdicts: verdicts.map((verdict) => ({ ...verdict, service: 'mysql', durationMs: 0 })),
    facts: by.facts(self, {
      members,
      roles: known(record, by.now),
      writability: trackWritability({}, [['mysql', { readOnly }]], 0),
    }),
  };
};

const copiesVerdict = ({ lostLedgers = 0 }: Readings) => ({
  ...defineCheck('copies', 'quorum', '', '')(lostLedgers > 0 ? 'fail' : 'pass', '', ''),
  service: 'bookkeeper',
  durationMs: 0,
  measure: { ...lostMeasure, value: lostLedgers },
});

export const agentView = (self: string, readings: Readings = {}): View => {
  const { facts, verdicts } = readings.overview
    ? { facts: by.facts(self), verdicts: [copiesVerdict(readings)] }
    : mysqlOf(self, readings);
  const { converged = true, paused, refused } = readings;
  const clock = new FakeClock();
  const board = new StatusBoard(clock.now());
  const state = { ...facts.state, ...(paused && { pause: { reason: 'maintenance', by: 'ada', since: 0 } }) };
  board.post(snapshotOf(undefined, { facts: { ...facts, state }, verdicts, converged }));
  board.refused = refused;
  const own = viewOf({
    clock,
    board,
    wakeups: new Wakeups(clock),
    agent: { facts } as RunningAgent,
    service: {} as ServicePorts,
    keyOf: () => undefined,
    proofs: new RenewalsGranted(0),
  });
  const overview = readings.overview ?? overviewIn({ ...readings.cluster, self });
  return viewSample({ metrics: () => [...own.metrics(), ...overviewSamples(overview)] });
};
