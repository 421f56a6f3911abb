/** Turns observations of the server into health verdicts: expected, found, why, and what a pass does not prove. Pure. */

import { isAtLeast } from '../../lib/version.ts';
import { freeRatioMeasure, lowFreeRatio } from '../../model/disk-space.ts';
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import { maxLagSeconds } from '../../model/verdict.ts';
import { describeStandstill } from '../../operations/backlog/standstill.ts';
import { type CheckVerdict, defineCheck, unitStateVerdict } from '../common/check-verdict.ts';
import type { RecordedRole } from '../common/replication/recorded-role.ts';
import { lagMeasure, withCrash } from '../common/verdicts.ts';
import { type BypassRules, evaluateBypass, whereToWrite, withSql } from './contents/bypass.ts';
import { bootDropIn } from './desired/boot-files.ts';
import type { Dialect } from './dialect/dialect.ts';
import type { DatadirState, ReplicationState, ServerState } from './observed.ts';
import { describeOverride } from './settings/overrides.ts';

export const processVerdict = (unit: Reading<UnitState>, name: string): CheckVerdict => {
  const say = defineCheck('process', 'process', `${name} is active`, 'that it accepts connections');
  return withCrash(unitStateVerdict(say, unit), unit);
};

/** The result of a login over the network. `refused`: a server answered and rejected the login. */
export type Login =
  | { readonly kind: 'in' }
  | { readonly kind: 'refused' | 'silent'; readonly because: string }
  | { readonly kind: 'untried'; readonly because: string };

export const listenVerdict = (login: Login, role: RecordedRole, port: number): CheckVerdict => {
  const say = defineCheck('listen', 'listen', `a server answers on port ${port}`, 'that a login succeeds');
  if (login.kind === 'untried') return say('unknown', 'not tried', login.because);
  if (login.kind !== 'silent') return say('pass', 'it answers', 'a connection was made');
  if (role.kind === 'undecided') {
    const closed = say('degraded', 'no answer', `a blank server has networking off: ${role.because}`);
    return { ...closed, remedy: 'agent status --watch # it listens once it has a role' };
  }
  return say('fail', 'no answer', login.because);
};

export const loginVerdict = (login: Login): CheckVerdict => {
  const say = defineCheck('login', 'self', 'the account monitor logs in', 'that data can be read or written');
  if (login.kind === 'untried') return say('unknown', 'not tried', login.because);
  if (login.kind === 'in') return say('pass', 'logged in', 'over the network, with the present secret');
  return login.kind === 'silent'
    ? say('unknown', 'no answer', login.because)
    : say('fail', 'refused', login.because);
};

const threads = (r: ReplicationState): string => `from ${r.host}: receiver ${r.io}, applier ${r.sql}`;

const withoutTls =
  'from 11.4 on MariaDB demands TLS of its source, and older ones have none by default: give every server ssl_cert and ssl_key, ' +
  'or run here STOP SLAVE; CHANGE MASTER TO MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE';

const replicationProblem = ({ error }: ReplicationState, version: string): string =>
  /MariaDB/.test(version) && isAtLeast(version, 11, 4) && /\b(SSL|TLS)\b/.test(error)
    ? `${error}; ${withoutTls}`
    : error || 'a replication thread is not running';

export const replicationVerdict = (server: Reading<ServerState>, role: RecordedRole): CheckVerdict => {
  const expected =
    role.kind === 'replica'
      ? `it replicates from ${role.address ?? 'the primary'}`
      : 'the primary does not replicate';
  const say = defineCheck('replication', 'member', expected, 'that it has applied everything');
  if (role.kind === 'unknown' || role.kind === 'undecided') return say('unknown', 'no role', role.because);
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  const { replication } = server.value;
  if (role.kind === 'writer') {
    return replication === undefined
      ? say('pass', 'no replication', `it holds epoch ${role.epoch}`)
      : say('fail', threads(replication), `it holds epoch ${role.epoch}`);
  }
  if (replication === undefined)
    return say('fail', 'no replication', `another server holds epoch ${role.epoch}`);
  const found = threads(replication);
  if (role.address !== undefined && replication.host !== role.address) {
    return say('fail', found, `epoch ${role.epoch} is held by ${role.address}`);
  }
  if (replication.io === 'running' && replication.sql === 'running')
    return say('pass', found, 'both threads run');
  const connecting = replication.io === 'connecting' && replication.sql === 'running';
  return say(connecting ? 'degraded' : 'fail', found, replicationProblem(replication, server.value.version));
};

export const lagVerdict = (
  server: Reading<ServerState>,
  role: RecordedRole,
  service = 'mysql',
): CheckVerdict => {
  const say = defineCheck(
    'lag',
    'member',
    `at most ${maxLagSeconds} s`,
    'that the primary has sent everything',
  );
  if (role.kind === 'writer') return say('pass', 'the primary', `it holds epoch ${role.epoch}`);
  if (role.kind !== 'replica') return say('unknown', 'no role', role.because);
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  const lag = server.value.replication?.lagSeconds;
  if (lag === undefined) return say('unknown', 'not reported', 'replication does not run');
  const measure = lagMeasure(lag);
  const standstill = server.value.replication?.standstill;
  if (standstill !== undefined) {
    const { because, remedy } = describeStandstill(standstill.cause, service);
    return { ...say('degraded', `${lag} s`, `${because}: ${remedy}`), measure };
  }
  return { ...say(lag <= maxLagSeconds ? 'pass' : 'degraded', `${lag} s`, 'the server says so'), measure };
};

export const maxBehind = 1_000;

export const gapVerdict = (
  server: Reading<ServerState>,
  role: RecordedRole,
  primaryGtids: string | undefined,
  dialect: Pick<Dialect, 'behind'>,
): CheckVerdict => {
  const say = defineCheck(
    'gtid-gap',
    'member',
    `at most ${maxBehind} transactions behind`,
    "anything about commits since the primary's last report",
  );
  if (role.kind === 'writer') return say('pass', 'the primary', `it holds epoch ${role.epoch}`);
  if (role.kind !== 'replica') return say('unknown', 'no role', role.because);
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  if (primaryGtids === undefined)
    return say('unknown', 'nothing to compare with', "the primary's agent did not answer");
  const behind = dialect.behind(server.value.executed, primaryGtids);
  if (behind === undefined) return say('unknown', 'unreadable', 'a set of GTIDs cannot be read');
  return say(
    behind <= maxBehind ? 'pass' : 'degraded',
    `${behind} behind`,
    "compared with the primary's last report",
  );
};

export const errantVerdict = (
  server: Reading<ServerState>,
  role: RecordedRole,
  primaryGtids: string | undefined,
  dialect: Pick<Dialect, 'errant'>,
  /** `primaryGtids` was read from the server while it was writable in this epoch. */
  isWritable = false,
): CheckVerdict => {
  const say = defineCheck(
    'errant',
    'member',
    'no transaction that the primary lacks',
    'that the data is the same',
  );
  if (role.kind === 'writer') return say('pass', 'the primary', `it holds epoch ${role.epoch}`);
  if (role.kind !== 'replica') return say('unknown', 'no role', role.because);
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  if (primaryGtids === undefined)
    return say('unknown', 'nothing to compare with', "the primary's agent did not answer");
  const errant = dialect.errant(server.value.executed, primaryGtids);
  if (errant === undefined) return say('unknown', 'unreadable', 'a set of GTIDs cannot be read');
  if (errant.length === 0) return say('pass', 'none', "compared with the primary's last report");
  const found = errant.join(', ');
  if (server.value.replication?.io !== 'running' || server.value.replication.sql !== 'running')
    return say('fail', found, 'the primary does not have it, and replication does not run');
  // A transaction just received may be newer than the primary's status. But a writable primary has all that others wrote.
  return isWritable
    ? say('fail', found, 'the primary does not have it, and it originated elsewhere')
    : say('unknown', found, 'it may have come from the primary since its last report');
};

export const readOnlyVerdict = (
  server: Reading<ServerState>,
  role: RecordedRole,
  rules?: BypassRules,
): CheckVerdict => {
  // Scripts compare `expected` and `found` in the JSON of `agent check`, so these values are fixed.
  const expected = role.kind === 'writer' ? 'open' : 'closed (read_only)';
  const say = defineCheck('read-only', 'write', expected, 'that a commit succeeds');
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  const { readOnly, superReadOnly } = server.value;
  const found = !readOnly ? 'open' : superReadOnly === false ? 'read_only without super_read_only' : 'closed';
  if (role.kind === 'unknown') return say('unknown', found, role.because);
  const bypass = evaluateBypass(server.value, rules);
  if (role.kind === 'writer') {
    const because = [`it holds epoch ${role.epoch}`, ...(bypass === undefined ? [] : [bypass.because])];
    return say(readOnly ? 'fail' : 'pass', found, because.join('; '));
  }
  if (!readOnly)
    return say(
      'fail',
      found,
      role.kind === 'replica' ? `another server holds epoch ${role.epoch}` : role.because,
    );
  const whole = superReadOnly !== false && bypass?.counts !== true;
  const verdict = say(whole ? 'pass' : 'degraded', found, bypass?.because ?? 'the record says so');
  return withSql(verdict, bypass?.revoke === undefined ? [] : [bypass.revoke], whereToWrite(server.value));
};

export const settingsVerdict = (server: Reading<ServerState>): CheckVerdict => {
  const say = defineCheck('settings', 'self', "the agent's settings", 'that the other settings are suitable');
  if (server.kind === 'unknown') return say('unknown', 'not seen', server.because);
  const { settings } = server.value;
  if (settings === undefined) return say('unknown', 'not seen', "the server's variables could not be read");
  const { overrides, overruling, isPending } = settings;
  const found = [
    ...overrides.map(describeOverride),
    ...(overruling === undefined ? [] : [`${overruling} changes how the server is started`]),
  ];
  const remedies = [
    ...new Set(overrides.map(({ remedy }) => remedy)),
    ...(overruling === undefined
      ? []
      : [
          `the next start may be refused, or come up writable: rename it to sort before ${bootDropIn}, or use MYSQLD_OPTS`,
        ]),
  ];
  if (found.length > 0) return say('degraded', found.join('; '), remedies.join('; '));
  return isPending
    ? say('pass', 'a restart is pending', "the restart applies the agent's changes")
    : say('pass', 'the same', 'the server was asked');
};

export const minFreeShare = lowFreeRatio.warning;

/** Messages about whom binary logs are kept for, and whom they are no longer kept for. */
export interface LogHoldMessages {
  readonly held: readonly string[];
  readonly dropped: readonly string[];
}

export const diskVerdict = (
  space: Reading<Pick<DatadirState, 'freeBytes' | 'totalBytes' | 'kept'>>,
  datadir: string,
  { held, dropped }: LogHoldMessages = { held: [], dropped: [] },
): CheckVerdict => {
  const say = defineCheck(
    'disk',
    'self',
    `${minFreeShare * 100} % free below ${datadir}`,
    'that the space will last',
  );
  if (space.kind === 'unknown') return say('unknown', 'not seen', space.because);
  const { freeBytes, totalBytes, kept } = space.value;
  const share = totalBytes === 0 ? 0 : freeBytes / totalBytes;
  const found = `${(share * 100).toFixed(1)} % free`;
  const outcome = share >= minFreeShare ? 'pass' : share >= lowFreeRatio.critical ? 'degraded' : 'fail';
  const because = ['a full disk stops every write', ...dropped];
  const measure = freeRatioMeasure(share);
  if (outcome === 'pass') return { ...say(outcome, found, because.join('; ')), measure };
  const room = [
    'while the server runs, PURGE BINARY LOGS removes old binary logs, and binlog_expire_logs_seconds in settings does so after a time',
    ...(kept === undefined ? [] : ['agent rebuild --forget removes the data that a rebuild has kept']),
  ];
  return { ...say(outcome, found, [...because, ...held, ...room].join('; ')), measure };
};
