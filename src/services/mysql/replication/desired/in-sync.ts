/** The part of MySQL and MariaDB in the in-sync set: what a replica reports, and the primary's locks. Pure. */

import type { BaseFacts } from '../../../../engine/profile/profile.ts';
import type { Facts } from '../../../../model/facts.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Published } from '../../../../model/report.ts';
import type { Text } from '../../../../model/secret.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { lastActivated, sameHolder } from '../../../../protocol/record/epochs.ts';
import { isReader } from '../../../../protocol/record/readers.ts';
import { knownVoters } from '../../../../protocol/record/voters/listed.ts';
import { decideRole } from '../../../../protocol/role/decide.ts';
import {
  inSyncDecision,
  inSyncStages,
  inSyncWants,
  type Primary,
  publishInSync,
} from '../../../common/replication/in-sync.ts';
import { isSeenClosed } from '../../../common/replication/record-stage.ts';
import { accountsIn } from '../../accounts/wanted.ts';
import { evenPaused, sql } from '../../desired/steps.ts';
import { when } from '../../dialect/conditional.ts';
import type { Lock, Lockout, Observed, ServerState } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { disconnectSql, lockSql, unlockSql } from '../lockout.ts';
import { whyPassive } from '../passive.ts';
import { type RoleContext, roleContextOf } from './context.ts';
import { replicasToFill } from './primary.ts';
import { serverViewOf } from './role-input.ts';

/** A server starts without acknowledging. A receiver keeps the setting with which it started. */
const isMute = (observed: Observed): boolean => {
  if (observed.server.kind === 'unknown') return isSeenClosed(serverViewOf(observed));
  const { semiSync, replication } = observed.server.value;
  const receives = replication !== undefined && replication.io !== 'stopped';
  return semiSync === undefined || !(semiSync.replica || (receives && semiSync.acknowledges));
};

export const publishServerInSync = (input: Input, observed: Observed, facts: Facts): Published => {
  const server = observed.server.kind === 'known' ? observed.server.value : undefined;
  const replica = server?.readOnly
    ? {
        passive: whyPassive(input, facts, server),
        isOutdated: !isReader(input.config, facts),
        streams: server.replication?.io === 'running',
        lagSeconds: server.replication?.lagSeconds,
        room: lastKnown(observed.datadir)?.value,
      }
    : undefined;
  return publishInSync(input, facts, { mute: isMute(observed), unit: observed.unit, replica });
};

/** The names with which a replica may log in. */
export const replicationUsers = ({ secrets }: BaseFacts, { accounts }: ServerState): readonly string[] => {
  const bundle = lastKnown(secrets)?.value;
  const all = [...accounts, ...(bundle === undefined ? [] : accountsIn(bundle))];
  return [...new Set(all.filter(({ purpose }) => purpose === 'replication').map(({ username }) => username))];
};

const isSame = (a: Lock) => (b: Lock) => a.user === b.user && a.address === b.address;

const locksAt = ({ facts, present }: RoleContext, address: string): readonly Lock[] =>
  replicationUsers(facts, present.server).map((user) => ({ user, address }));

const primaryOf = (context: RoleContext, { locks, connections, position }: Lockout): Primary => {
  const voters = knownVoters(context.facts);
  const sendsTo = connections.filter(({ isSender }) => isSender).map(({ address }) => address);
  // A lock proves nothing where replicas connect from other addresses than the record has.
  const isDirect = voters.some(({ address }) => sendsTo.includes(address));
  const shutOut = voters
    .filter(({ address }) => isDirect && !connections.some((one) => one.address === address))
    .filter(({ address }) => locksAt(context, address).every((lock) => locks.some(isSame(lock))))
    .map(({ instance }) => instance);
  return { role: context.present.role, state: { shutOut, sendsTo, position } };
};

/** Undefined between a successor's claim and the end of this server's epoch: the locks stay as they are. */
const addressesToLock = (context: RoleContext, primary: Primary): readonly string[] | undefined => {
  const { facts, present } = context;
  const record = lastKnown(facts.roles)?.value;
  const opened = record && lastActivated(record);
  if (opened === undefined) return record && [];
  const isOver = present.role.durability?.released.includes(opened.epoch) === true;
  if (opened.lossless === undefined || !sameHolder(opened.holder, present.role.self) || isOver) return [];
  return inSyncDecision(facts, primary)?.toLock.map(({ address }) => address);
};

const unlogged = ({ present: { server } }: RoleContext, statements: readonly Text[]): readonly Text[] => [
  ['SET SESSION sql_log_bin = 0, lock_wait_timeout = 1'],
  ...(server.superReadOnly ? [['SET GLOBAL super_read_only = 0']] : []),
  ...statements,
  ...(server.superReadOnly
    ? when('@@global.read_only', 'SET GLOBAL super_read_only = 1').map((one) => [one])
    : []),
];

const lockWants = (context: RoleContext, lockout: Lockout, primary: Primary): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const addresses = addressesToLock(context, primary);
  if (addresses === undefined) return [];
  const missing = addresses
    .flatMap((address) => locksAt(context, address))
    .filter((lock) => !lockout.locks.some(isSame(lock)));
  const obsolete = lockout.locks.filter(({ address }) => !addresses.includes(address));
  const users = replicationUsers(context.facts, present.server);
  const connected = lockout.connections.filter(
    ({ address, user, isSender }) => addresses.includes(address) && (isSender || users.includes(user)),
  );
  const statements = [
    ...obsolete.map(unlockSql),
    ...missing.map((lock) => lockSql(dialect.name, lock)),
    ...connected.flatMap(disconnectSql),
  ];
  if (statements.length === 0) return [];
  // Restoring super_read_only could undo an activation in the same pass.
  if (
    present.server.superReadOnly &&
    decideRole(present.role).kind === 'open' &&
    replicasToFill(context).length === 0
  )
    return [];
  const because =
    addresses.length === 0
      ? 'no replica has to be kept out'
      : `${addresses.join(', ')} may not acknowledge, and has not confirmed that`;
  return [evenPaused(sql(stage, 'locks', input.options.socket, unlogged(context, statements), because))];
};

export const serverInSyncStages = (
  input: Input,
  facts: Facts,
  observed: Observed,
): readonly DesiredStage[] => {
  const context = roleContextOf(input, facts, observed);
  const { lockout } = observed;
  const { service } = input;
  if (typeof context === 'string' || lockout === undefined)
    return inSyncStages(service, inSyncWants(input, facts, undefined));
  const primary = primaryOf(context, lockout);
  const stage = `${service}/lockout`;
  return [
    ...inSyncStages(service, inSyncWants(input, facts, primary)),
    ...inSyncStages(service, lockWants({ ...context, stage }, lockout, primary), stage),
  ];
};
