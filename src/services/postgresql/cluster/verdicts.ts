/** The checks of a member's role, and its answer to load balancers. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { windowAt } from '../../../model/maintenance.ts';
import type { Reading } from '../../../model/reading.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Serving } from '../../../model/verdict.ts';
import { maxLagSeconds } from '../../../model/verdict.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { defineCheck } from '../../common/check-verdict.ts';
import { delayOf } from '../../common/replication/delay.ts';
import type { Recorded, RecordedRole } from '../../common/replication/recorded-role.ts';
import { recordedRole } from '../../common/replication/recorded-role.ts';
import { lagMeasure } from '../../common/verdicts.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { slotsVerdict } from '../slots/verdict.ts';
import type { BasicState, PrimaryAnswer, ServerState } from './observed.ts';
import { divergence, isFurther } from './position.ts';
import { obstacleOf } from './rejoin.ts';
import { holderReport, inProtocol, isStandbyCluster, memberOf } from './reports.ts';

type Decided = Extract<RecordedRole, { readonly epoch: number }>;

export const servingOf = (server: BasicState, role: RecordedRole): Serving => {
  const nothing = (because: string): Serving => ({ primary: false, replica: false, because });
  const { readOnly, source, lagSeconds } = inProtocol(server);
  if (role.kind === 'writer')
    return readOnly
      ? nothing(`it holds epoch ${role.epoch} but is read-only`)
      : {
          primary: true,
          replica: false,
          because: `it holds epoch ${role.epoch} and ${server.leads === undefined ? 'is writable' : 'follows its source'}`,
          ...(server.isFull && { full: true }),
        };
  if (!readOnly) return nothing('this server is writable, and holds no active epoch');
  if (server.isReplayPaused)
    return { ...nothing('its replay is paused'), halted: 'stopped', receives: server.streams };
  if (role.kind !== 'replica') return { ...nothing(role.because), interrupted: true };
  if (lagSeconds === undefined || source !== (role.address ?? source))
    return { ...nothing('it does not stream from the primary'), receives: false, interrupted: true };
  return {
    primary: false,
    replica: true,
    lagSeconds,
    because: `it replicates from ${source}, ${lagSeconds} s behind`,
    ...(server.isFull && { full: true }),
  };
};

interface Checked {
  readonly server: ServerState;
  readonly role: Decided;
  readonly isLossless: boolean;
  readonly errant: readonly string[] | undefined;
  /** The agent rewinds or copies it without a person. */
  readonly rejoins: boolean;
  readonly answer: Reading<PrimaryAnswer> | undefined;
}

type Finding = Parameters<ReturnType<typeof defineCheck>>;

const replication = ({ server, role, answer }: Checked): Finding => {
  if (role.kind === 'writer') return ['pass', 'the primary', `it holds epoch ${role.epoch}`];
  const { replica, because } = servingOf(server, role);
  const found = server.source === undefined ? 'no replication' : `from ${server.source}`;
  if (server.isReplayPaused)
    return ['fail', found, `${because}: agent sql -e 'SELECT pg_catalog.pg_wal_replay_resume()'`];
  return replica
    ? ['pass', found, server.streams ? 'it streams' : 'it connects once it has replayed its delayed WAL']
    : ['fail', found, answer?.kind === 'unknown' ? answer.because : because];
};

const lag = ({ server: { lagSeconds }, role }: Checked): Finding => {
  if (role.kind === 'writer') return ['pass', 'the primary', `it holds epoch ${role.epoch}`];
  return lagSeconds === undefined
    ? ['unknown', 'not reported', 'replication does not run']
    : [lagSeconds <= maxLagSeconds ? 'pass' : 'degraded', `${lagSeconds} s`, 'the server says so'];
};

const errantWal = ({ role, errant, rejoins }: Checked): Finding => {
  if (role.kind === 'writer') return ['pass', 'the primary', `it holds epoch ${role.epoch}`];
  if (errant === undefined) return ['unknown', 'nothing to compare with', 'no writable primary answers'];
  if (rejoins)
    return ['pass', 'nothing that a replica has acknowledged', 'the agent rewinds or replaces this data'];
  return errant.length === 0
    ? ['pass', 'none', "compared with the primary's last report"]
    : ['fail', errant.join(', '), 'the primary does not have it: agent rebuild --yes gives it up'];
};

const readOnly = ({ server, role }: Checked): Finding => [
  inProtocol(server).readOnly === (role.kind === 'replica') ? 'pass' : 'fail',
  server.readOnly ? 'closed' : 'open',
  `${role.kind === 'writer' ? 'it' : 'another server'} holds epoch ${role.epoch}`,
];

const durability = ({ server, role, isLossless }: Checked): Finding => {
  if (role.kind === 'replica') return ['pass', 'a replica', `another server holds epoch ${role.epoch}`];
  if (server.leads !== undefined) return ['pass', 'a standby', 'it takes no commit'];
  if (!isLossless) return ['pass', 'async', 'a failover can lose the last commits'];
  if (server.readOnly) return ['unknown', 'read-only', 'it takes no commit'];
  if (server.standbyNames === '')
    return ['fail', 'commits do not wait', 'synchronous_standby_names was changed: the agent restores it'];
  if (!server.commitsWait)
    return ['fail', 'commits do not wait', 'synchronous_commit was changed: the agent restores it'];
  const found = `acknowledging replicas: ${server.acknowledgers}`;
  if (server.acknowledgers === 0 || server.isStalled) return ['fail', found, 'commits wait'];
  return server.exempt.length === 0
    ? ['pass', found, 'the server says so']
    : [
        'degraded',
        `synchronous_commit is lowered for ${server.exempt.join(', ')}`,
        'a failover can lose their last commits: RESET it by ALTER ROLE or ALTER DATABASE',
      ];
};

const checks = [
  [
    replication,
    defineCheck(
      'replication',
      'member',
      'a replica streams from the primary',
      'that it has applied everything',
    ),
  ],
  [lag, defineCheck('lag', 'member', `at most ${maxLagSeconds} s`, 'that the primary has sent everything')],
  [errantWal, defineCheck('errant', 'member', 'no WAL that the primary lacks', 'that the data is the same')],
  [
    readOnly,
    defineCheck('read-only', 'write', 'only the recorded primary is writable', 'that a commit succeeds'),
  ],
  [
    durability,
    defineCheck(
      'durability',
      'write',
      'commits as configured',
      'that no session has lowered synchronous_commit',
    ),
  ],
] as const;

export const tablespaceProblem = ({ tablespaces }: ServerState) =>
  tablespaces.length === 0
    ? undefined
    : {
        because: `a cluster cannot copy tablespaces to its members: ${tablespaces.join(', ')}`,
        remedy:
          'move their tables and indexes to pg_default (ALTER TABLE ALL IN TABLESPACE …), then DROP TABLESPACE',
      };

/** Only warns: a limit that is still high harms nothing, and must not hold up the restarts that lower it. */
const settingsVerdict = ({ service, options }: Input, server: ServerState, now: number): CheckVerdict => {
  const { raised, readOnly: isStandby } = server;
  const say = defineCheck(
    'settings',
    'self',
    'the configured limits',
    'that the other settings are suitable',
  );
  const unfit = isStandby ? undefined : tablespaceProblem(server);
  if (unfit !== undefined)
    return { ...say('pass', unfit.because, unfit.remedy), warning: { kind: 'limits', ...unfit } };
  if (raised.length === 0) return say('pass', 'the same', 'the server was asked');
  const because = `higher than configured: ${raised.join(', ')}`;
  const remedy = `the primary must lower it first, by a restart that interrupts writes: agent restart ${service}`;
  const window = options.maintenance_window && windowAt(options.maintenance_window, now);
  return {
    ...say('pass', because, remedy),
    unapplied: window && window.opens > now ? 'scheduled' : 'waiting',
    ...(!isStandby && { warning: { kind: 'limits', because, remedy } }),
  };
};

export const withLateLogin = (verdict: CheckVerdict): CheckVerdict =>
  verdict.check === 'login' && verdict.outcome === 'fail'
    ? {
        ...verdict,
        outcome: 'unknown',
        because: `a new password reaches the delayed replica late: ${verdict.because}`,
      }
    : verdict;

export const roleOf = ({ service, config }: Input, base: BaseFacts, server: string | undefined): Recorded => {
  const instance = lastKnown(base.identity)?.value.instance;
  return recordedRole(
    base,
    service,
    config.cluster.name,
    instance === undefined || server === undefined ? undefined : { instance, server },
  );
};

export const memberVerdicts = (
  input: Input,
  base: BaseFacts,
  observed: Observed,
): readonly CheckVerdict[] => {
  const { role, primaryExecuted = '', isOpen } = roleOf(input, base, memberOf(observed)?.server);
  const reading = observed.cluster?.server;
  if (!('epoch' in role)) return checks.map(([, say]) => say('unknown', 'no role', role.because));
  if (reading?.kind !== 'known')
    return checks.map(([, say]) => say('unknown', 'not seen', reading?.because ?? ''));
  const { lagSeconds } = reading.value;
  const delay = delayOf(input, base, reading.value.delaySeconds) ?? 0;
  const server = { ...reading.value, lagSeconds: lagSeconds && Math.max(0, lagSeconds - delay) };
  const member = memberOf(observed);
  const primary = holderReport(input, base);
  const obstacle =
    member && primary?.admitsReplicas ? obstacleOf(input, base, { member, server }, primary) : undefined;
  const hasMoreOfSource = isStandbyCluster(base) && isFurther(server.executed, primaryExecuted);
  const checked = {
    rejoins: obstacle !== undefined && obstacle.kind !== 'errant',
    server,
    role,
    isLossless: activeEpoch(base)?.lossless !== undefined,
    errant: isOpen ? (hasMoreOfSource ? [] : divergence(server.executed, primaryExecuted)) : undefined,
    answer: observed.cluster?.primary,
  };
  return [
    ...checks.map(([find, say]) => ({
      ...say(...find(checked)),
      ...(find === lag && server.lagSeconds !== undefined && { measure: lagMeasure(server.lagSeconds) }),
    })),
    settingsVerdict(input, server, base.at.wall),
    slotsVerdict({ input, facts: base, observed, server }),
  ];
};
