/** The wants of the primary: it becomes writable, and then keeps its accounts and its durability as they should be. Pure. */

import { ledgerSql } from '../../../../model/drill-ledger.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { Voter } from '../../../../model/roles.ts';
import { secretTag, type Text } from '../../../../model/secret.ts';
import type { Want } from '../../../../model/want.ts';
import { nameOfVoter } from '../../../../protocol/record/digest.ts';
import { activationOf, beganWithData, highestClaim } from '../../../../protocol/record/epochs.ts';
import { originOf } from '../../../../protocol/terms/origin.ts';
import { freshServer } from '../../../../protocol/terms/server-report.ts';
import type { RoleDecision } from '../../../../protocol/terms/types.ts';
import { activate, noteActivation } from '../../../common/replication/activation.ts';
import { accountRules } from '../../accounts/rules.ts';
import { userStatements } from '../../accounts/statements.ts';
import { outdatedAccounts } from '../../accounts/wanted.ts';
import { schedulerNote } from '../../contents/desired/events.ts';
import { refuseIfFenced } from '../../contents/desired/steps.ts';
import { notAfter, note, sql, waitFor } from '../../desired/steps.ts';
import { fencedNote, localLoginNote } from '../../notes.ts';
import { isStalled } from '../durability.ts';
import { probeStatements } from '../probe.ts';
import { identityStatements, originStatements } from './accounts.ts';
import { isLossless } from './acknowledging.ts';
import type { RoleContext } from './context.ts';
import { fenceWant } from './fence.ts';
import { lostAckWants } from './lost-ack.ts';
import { primaryWaitingWants, wouldStall } from './waiting.ts';

type ActivationDecision = Extract<RoleDecision, { kind: 'open' }>;

/** How long a pass waits for its own commits on a lossless primary, ms. */
const commitMs = 5_000;

/** Clients return to a primary that stays, so they must be disconnected again the next time. */
const unfence = ({ stage, input, facts }: RoleContext): readonly Want[] => {
  const fenced = fencedNote(input.service);
  return fenced.read(facts.state).epoch === undefined
    ? []
    : [note(stage, 'unfenced', { notes: fenced.clear() }, 'it takes clients again')];
};

/** The agent's own replicated statements that are due; undefined until the secret is read. */
const ownStatements = (context: RoleContext): readonly Text[] | undefined => {
  const { input, facts, dialect, present } = context;
  if (present.server.standby ?? present.server.leads) return [];
  const bundle = lastKnown(facts.secrets)?.value;
  const { cluster, incarnation } = present.role;
  return (
    bundle && [
      ...originStatements(present.server, originOf(lastKnown(facts.roles)?.value)),
      ...identityStatements(dialect, present.server, bundle, cluster, incarnation, accountRules(context)),
      ...probeStatements(input.options, present.server),
      ...(present.server.staleLedger ? ledgerSql.drop : []),
    ]
  );
};

/** No replica can log in and acknowledge before the accounts exist. So they are written before any commit waits. */
const beforeWaiting = (context: RoleContext): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const { identity, semiSyncSource, superReadOnly } = present.server;
  const statements = ownStatements(context) ?? [];
  if (!isLossless(context) || semiSyncSource || identity !== undefined || statements.length === 0) return [];
  const asRoot = (on: 0 | 1): readonly Text[] =>
    superReadOnly === undefined ? [] : [[`SET GLOBAL super_read_only = ${on}`]];
  const because = 'replicas need the accounts before a commit can be acknowledged';
  return [
    sql(stage, 'accounts', input.options.socket, [...asRoot(0), ...statements, ...asRoot(1)], because),
    waitFor('local', 'the accounts are seen', [dialect.unit], because),
  ];
};

/**
 * The other voters, if each is empty or needs a copy, and so none can acknowledge. A copy of a server whose commits wait would never
 * end, so a lossless primary stays read-only meanwhile.
 */
export const replicasToFill = (context: RoleContext): readonly string[] => {
  const { role } = context.present;
  if (!isLossless(context) || role.voters.kind !== 'agreed') return [];
  const others = role.voters.entry.members.filter(({ instance }) => instance !== role.self.instance);
  const hasUnloggedData = beganWithData(lastKnown(role.roles)?.value);
  // To give up lossless commits, the primary has to be writable.
  const staysLossless = role.durability?.report?.wanted === 'lossless';
  const lacksData = ({ instance }: Voter): boolean => {
    const { dialect, server, blank, readOnly, needsCopy, rebuilds } = freshServer(role, instance);
    const isEmpty = dialect !== undefined && (server === undefined || (blank === true && hasUnloggedData));
    return isEmpty || (staysLossless && (needsCopy || (rebuilds && readOnly === undefined)));
  };
  return others.every(lacksData) ? others.map(nameOfVoter) : [];
};

/** Whether this server is the activated primary, and stays read-only for those voters. */
export const awaitsReplica = (context: RoleContext): boolean => {
  const { role, server, marker } = context.present;
  const record = lastKnown(role.roles)?.value;
  const top = record && highestClaim(record);
  const isPrimary = record && top?.holder.server === marker.server && activationOf(record, top.epoch);
  return (
    Boolean(isPrimary) &&
    server.readOnly &&
    server.replication === undefined &&
    replicasToFill(context).length > 0
  );
};

/** A replica's restart may be what ends this wait, so the wait must not hold it back. */
const forReplicas = (until: string, whom: readonly string[], because: string): Want => ({
  ...waitFor('barrier', until, whom, because),
  idle: true,
});

const noReplica = 'durability is lossless, and no other host has the data to acknowledge a commit';

export const activationWants = (context: RoleContext, decision: ActivationDecision): readonly Want[] => {
  const { because } = decision;
  const { stage, input, dialect, present } = context;
  const { socket } = input.options;
  // Everything received is applied by now. A leftover replication setup would resume at the server's next start.
  const reset =
    present.server.replication === undefined
      ? []
      : [sql(stage, 'prepare', socket, dialect.resetReplication, because)];
  const empty = replicasToFill(context);
  // Steps of their own, so that their duration cannot push the activation past the end of the lease.
  const before = [
    ...unfence(context),
    ...reset,
    ...beforeWaiting(context),
    ...(empty.length === 0 ? [] : [forReplicas('a replica has the data', empty, noReplica)]),
    ...primaryWaitingWants(context),
  ];
  return activate(context.facts, present.role, decision, {
    before,
    target: { socket },
    statements: dialect.makeWritable,
    until: waitFor('local', 'the server is writable', [dialect.unit], because),
  });
};

/**
 * Replicas that the account refuses cannot acknowledge the statement that would let them in. So it is first changed on this
 * server alone, without a commit that could wait.
 */
const letReplicasIn = (context: RoleContext): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const bundle = lastKnown(facts.secrets)?.value;
  const rules = accountRules(context);
  const due = bundle === undefined ? [] : outdatedAccounts(dialect, present.server, bundle, rules);
  const account = due.find(({ purpose, isCurrent }) => purpose === 'replication' && isCurrent);
  if (account === undefined) return [];
  const login = localLoginNote(input.service);
  const tag = [account.username, ...account.passwords.map(secretTag)].join(' ');
  const { requires } = rules;
  const noted = login.read(facts.state);
  if (noted.tag === tag && (noted.requires ?? 'none') === requires) return [];
  const because = 'no replica acknowledges, and their login has changed';
  const statements = [
    ['SET SESSION sql_log_bin = 0'],
    ...userStatements(dialect, present.server, account, requires),
  ];
  return [
    sql(stage, 'login', input.options.socket, statements, because),
    note(stage, 'login', { notes: login.write({ tag, requires }) }, because),
  ];
};

/** The same change may be needed again later. */
const forgetLocalLogin = ({ stage, input, facts }: RoleContext): readonly Want[] => {
  const login = localLoginNote(input.service);
  return login.read(facts.state).tag === undefined
    ? []
    : [note(stage, 'login', { notes: login.clear() }, 'the accounts are up to date')];
};

const accountWants = (context: RoleContext): readonly Want[] => {
  const { stage, input, facts } = context;
  const statements = ownStatements(context);
  if (statements === undefined) {
    const because = facts.secrets.kind === 'unknown' ? facts.secrets.because : '';
    return [waitFor('barrier', 'the secret is read', ['the secret'], because)];
  }
  if (statements.length === 0) return forgetLocalLogin(context);
  const because = "the cluster's identity and accounts are written once, on the primary";
  if (wouldStall(context))
    return [...letReplicasIn(context), forReplicas('a replica acknowledges', ['the replicas'], because)];
  // A switchover may begin meanwhile. What root wrote after that would be an errant transaction.
  const guarded =
    context.dialect.name === 'mariadb' && context.present.server.identity !== undefined
      ? statements.flatMap((one) => [[refuseIfFenced], one])
      : statements;
  const step = sql(stage, 'accounts', input.options.socket, guarded, because);
  return [isLossless(context) ? notAfter(step, facts.at.mono + commitMs) : step];
};

/**
 * A recovery that was past its hook at an election may put the new primary below a replica. Orchestrator would see co-masters, and the
 * primary could not be reactivated. A takeover repoints only a server that is read-only.
 */
const leaveReplica = ({ stage, input, dialect, present }: RoleContext): readonly Want[] => {
  const { role, server } = present;
  const voters = role.voters.kind === 'agreed' ? role.voters.entry.members : [];
  const source = voters.find(({ address }) => address === server.replication?.host);
  if (source === undefined || server.readOnly) return [];
  const because = `this primary was set to replicate from ${nameOfVoter(source)}`;
  return [sql(stage, 'no-source', input.options.socket, dialect.resetReplication, because)];
};

/** The cycle, which starts the event scheduler, may not have seen the server read-only: an activation can pass between two cycles. */
const noteOpen = ({ input, facts, present }: RoleContext, epoch: number): Want =>
  noteActivation(
    facts,
    present.role,
    epoch,
    'open',
    schedulerNote(input.service).write({ due: 'read-only' }),
  );

export const serveWants = (context: RoleContext, epoch: number, noted: boolean): readonly Want[] => {
  if (isStalled(context.present.server) && replicasToFill(context).length > 0)
    return [fenceWant(context, noReplica)];
  return [
    ...(noted ? [] : [noteOpen(context, epoch)]),
    ...unfence(context),
    ...primaryWaitingWants(context),
    ...leaveReplica(context),
    ...lostAckWants(context),
    ...accountWants(context),
  ];
};
