/**
 * Decides how a crashed lossless primary starts: not yet, with a rollback of what its successor lacks, or as usual, which commits
 * all that it has logged (the rejoin rule in docs/internals/protocol.md). Pure.
 */

import type { LogTail } from '../../../binlog/tail.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import { effectOf } from '../../../model/state.ts';
import { isStarting } from '../../../model/units.ts';
import { activationOf, highestClaim } from '../../../protocol/record/epochs.ts';
import { isProved, type Succession, successionOf } from '../../../protocol/record/handovers.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { isUnattached } from '../../common/replication/notes.ts';
import type { Marker } from '../datadir/marker.ts';
import { dialects } from '../dialect/index.ts';
import { selectErrant } from '../gtid/select.ts';
import { rollbackNote } from '../notes.ts';
import { type Crash, markerOf, type Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { fencedEpoch, gtidsOf } from '../replication/durability.ts';
import type { Errant } from '../replication/errant.ts';
import { primaryFollows } from '../source/dialect.ts';
import { expectsSuccessor, isCutOff, otherVoters } from './failover-outlook.ts';
import { beyondSuccessor, primaryGtidsOf, saveEffect } from './unacknowledged.ts';

type Input = Pick<ProfileInput<MysqlOptions>, 'service' | 'options'>;

/** The transactions that are to be rolled back. */
export interface Tail extends Succession {
  readonly errant: readonly Errant[];
  /** What the server has logged. */
  readonly executed: string;
  readonly primaryHas: string;
  readonly log: string;
  /** Where the first of them begins. */
  readonly offset: number;
}

export type CrashDecision =
  /** `isUndecided`: it is not known yet whether it waits for a successor. */
  | {
      readonly kind: 'wait';
      readonly until: string;
      readonly isReplaced: boolean;
      readonly isUndecided?: true;
    }
  /** They have yet to be saved, and the data to get its new identity. */
  | { readonly kind: 'prepare'; readonly marker: Marker; readonly tail: Tail }
  | { readonly kind: 'roll back'; readonly marker: Marker; readonly log: string; readonly offset: number };

/** How long a server that could start waits for a failover that does not advance, ms. Beside Orchestrator, the agents may elect only after 11 s. */
export const patienceMs = 20_000;

interface Seen {
  readonly service: string;
  readonly facts: Facts;
  readonly observed: Observed;
  readonly record: RoleRecord;
  readonly marker: Marker;
  readonly crash: Crash;
}

const briefly = ({ facts, crash }: Seen, until: string, isReplaced = true): CrashDecision | undefined =>
  facts.at.mono - crash.contactSince < patienceMs ? { kind: 'wait', until, isReplaced } : undefined;

/** Undefined unless the errant transactions are exactly the log's last ones, and each can be rolled back. */
const tailOf = (
  seen: Seen,
  succession: Succession,
  logged: LogTail,
  primaryHas: string,
): Tail | undefined => {
  const { executed, transactions } = logged;
  const dialect = dialects[seen.observed.dialect];
  const { errant = [], isOwn } = beyondSuccessor(dialect, seen.record, succession, executed, primaryHas);
  if (!isOwn || errant.length === 0) return undefined;
  const kept = transactions.findLastIndex(({ gtid }) => gtidsOf(dialect).contains(primaryHas, gtid));
  const [first, ...rest] = transactions.slice(kept + 1);
  const { count } = selectErrant(dialect.name, errant, executed, primaryHas);
  if (first === undefined || rest.length + 1 !== count) return undefined;
  return { ...succession, errant, executed, primaryHas, log: seen.crash.log, offset: first.offset };
};

/** MariaDB also rolls back acknowledged commits that it had not flushed, and fetches them again. Two others must have those. */
const copiesOf = ({ service, facts }: Seen, { next }: Succession): 'two' | 'coming' | 'too few' => {
  const all = otherVoters(facts).flatMap((status) => serverReport.fresh(status, service).executed ?? []);
  const whole = all.filter((executed) => gtidsOf(dialects.mariadb).contains(executed, next.baseGtid));
  if (whole.length >= 2) return 'two';
  return all.length >= 2 ? 'coming' : 'too few';
};

const patiently = (until: string): CrashDecision => ({ kind: 'wait', until, isReplaced: true });

const afterFailover = (seen: Seen, succession: Succession): CrashDecision | undefined => {
  const { service, facts, observed, record, marker, crash } = seen;
  const hasFailed = effectOf(facts.state, saveEffect(marker, succession))?.result === 'failed';
  if (!isProved(record, succession) || primaryFollows(service, facts) || hasFailed) return undefined;
  if (crash.tail === undefined) return patiently('its binary log is read');
  if (!('executed' in crash.tail)) return undefined;
  const primaryHas = primaryGtidsOf(service, facts, dialects[observed.dialect], succession);
  if (primaryHas === undefined) return briefly(seen, 'the new primary reports its transactions');
  const tail = tailOf(seen, succession, crash.tail, primaryHas);
  if (tail === undefined) return undefined;
  const copies = observed.dialect === 'mariadb' ? copiesOf(seen, succession) : 'two';
  const caughtUp = 'a replica has all that the new primary began with';
  if (copies === 'too few') return briefly(seen, caughtUp);
  // A copy of the data would wait for these two as well.
  if (copies === 'coming') return patiently(caughtUp);
  return facts.roles.kind === 'known'
    ? { kind: 'prepare', marker, tail }
    : patiently('the role store is read');
};

/** Undefined if the server runs, or may start as usual. */
export const decideCrash = (input: Input, facts: Facts, observed: Observed): CrashDecision | undefined => {
  const { service } = input;
  const { crash } = observed;
  const marker = markerOf(observed);
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (crash === undefined || marker === undefined || record === undefined || top === undefined)
    return undefined;
  const { server, log, offset, triedIn } = rollbackNote(service).read(facts.state);
  if (server === marker.server && log === crash.log && offset !== undefined && triedIn !== facts.host.bootId)
    return { kind: 'roll back', marker, log, offset };
  const held = record.writers.findLast(
    ({ epoch, holder }) => holder.server === marker.server && activationOf(record, epoch) !== undefined,
  );
  // Once it was fenced and has lost its clients, only root can have written, and got an OK without a replica.
  if (held?.lossless === undefined || fencedEpoch(facts, service) === held.epoch) return undefined;
  const seen = { service, facts, observed, record, marker, crash };
  const succession = successionOf(record, held.holder);
  if (isCutOff(facts)) return { kind: 'wait', until: 'a majority of the voters answers', isReplaced: false };
  if (succession !== undefined) return afterFailover(seen, succession);
  if (expectsSuccessor(input, facts, held, top)) return briefly(seen, 'a replica has taken over', false);
  // A kept answer may be from a host that was cut off just before the crash. It is renewed or dropped within seconds.
  const isEarly = facts.peers.some(({ heardAt }) => heardAt !== undefined && heardAt < crash.contactSince);
  return isEarly
    ? {
        kind: 'wait',
        until: 'the other agents have answered since the crash',
        isReplaced: false,
        isUndecided: true,
      }
    : undefined;
};

/** Tells the other agents that they need not wait for this server to come back. */
export const publishCrash = (input: Input, facts: Facts, observed: Observed): Published => {
  const decision = decideCrash(input, facts, observed);
  return decision?.kind === 'wait' && !decision.isUndecided ? serverReport.write({ givesWay: true }) : {};
};

/** From the failover until the server answers again. */
export const isRollingBack = (input: Input, facts: Facts, observed: Observed): boolean => {
  const decision = decideCrash(input, facts, observed);
  if (decision !== undefined) return decision.kind !== 'wait' || decision.isReplaced;
  const recovers = observed.unit.kind === 'known' && isStarting(observed.unit.value);
  return recovers && markerOf(observed)?.former !== undefined && isUnattached(facts, input.service);
};
