/**
 * How the primary of a standby changes its role: the cutover and the demotion that `agent cutover` orders, and what an interruption of
 * either leaves (the standby rule in docs/internals/protocol.md). Only the roles' loop runs these wants. Pure.
 */

import { withLease } from '../../../guard/door.ts';
import type { CutoverOrder } from '../../../model/cutover-order.ts';
import type { Text } from '../../../model/secret.ts';
import type { Want } from '../../../model/want.ts';
import { isWritable } from '../contents/desired/steps.ts';
import { noteStatements } from '../contents/events.ts';
import { evenPaused, sql, waitFor } from '../desired/steps.ts';
import { when } from '../dialect/conditional.ts';
import { dialects } from '../dialect/index.ts';
import type { ReplicationState } from '../observed.ts';
import type { RoleContext } from '../replication/desired/context.ts';
import { holders } from '../replication/desired/lost-ack.ts';
import { wouldStall } from '../replication/desired/waiting.ts';
import { isStalled } from '../replication/durability.ts';
import type { ObservedSource } from './observed.ts';
import {
  accountsTable,
  createStandbyTable,
  ensure,
  exclusively,
  hasExactly,
  hasTable,
  isLeading,
  letRootWrite,
  onLink,
  removeLink,
  removeUnseenLink,
  setLead,
  setReadOnly,
  standbyTable,
  texts,
} from './statements.ts';

/** The context of a server that serves this epoch. */
export interface PrimaryContext extends RoleContext {
  readonly epoch: number;
}

/** From the reading to the end of a change, unless the lease ends sooner; ms. */
const changeMs = 5_000;

/** After this long, an acknowledgement of a commit that the replicas have counts as lost, ms. */
const lostAckMs = 5_000;

const notPrimary = 'this server is no longer the primary';

export const isStandby = ({ present }: RoleContext): string => hasTable(standbyTable(present.role));

const untilAcknowledged = (because: string): readonly Want[] => [
  waitFor('barrier', 'a replica acknowledges', ['the replicas'], because),
];

/** A commit that waits would hold up the statements, and the pass with them. */
const change = (
  { stage, input, facts, dialect, present, epoch }: PrimaryContext,
  subject: string,
  statements: readonly Text[],
  because: string,
): readonly Want[] =>
  isStalled(present.server)
    ? untilAcknowledged(because)
    : withLease(facts, {
        stage,
        subject,
        epoch,
        start: present.start,
        notAfter: facts.at.mono + changeMs,
        target: { socket: input.options.socket },
        statements,
        until: waitFor('local', 'the server has its new role', [dialect.unit], because),
        because,
      });

const despitePause = (wants: readonly Want[]): readonly Want[] =>
  wants.map((want) => (want.kind === 'do' ? evenPaused(want) : want));

/** What follows the cutover's transaction. The mark goes last, so the server counts as writable throughout. */
const opening = ({ dialect: { name } }: RoleContext, order: CutoverOrder | undefined): readonly Text[] => [
  ...texts(...noteStatements({ all: order?.events ?? [], stale: [] })),
  ...ensure(isLeading(name), notPrimary),
  // The context's dialect is a standby's, whose activation only sets the mark.
  ...dialects[name].makeWritable,
  [setLead(name, false)],
];

const finishWants = (context: PrimaryContext, order: CutoverOrder | undefined): readonly Want[] => {
  const { name } = context.dialect;
  const statements = [
    ...exclusively(`${isLeading(name)} AND NOT ${isStandby(context)}`),
    ...letRootWrite(name),
    ...opening(context, order),
  ];
  return change(context, 'open', statements, 'the cluster has cut over from its source');
};

/** Empty once nothing more arrives from the source, and all that has arrived is applied or given up. */
const drainWants = (
  { stage, input, dialect, present }: RoleContext,
  link: ReplicationState | undefined,
  { isGone }: CutoverOrder,
  because: string,
): readonly Want[] => {
  if (link === undefined) return [];
  const applied = waitFor('local', 'all from the source is applied', [dialect.unit], because);
  if (link.io !== 'stopped')
    return [
      sql(
        stage,
        'stop-source',
        input.options.socket,
        texts(onLink(dialect.name, 'STOP', 'IO_THREAD')),
        because,
      ),
      applied,
    ];
  const isDone = link.received === 'applied' || (isGone === true && link.sql === 'stopped');
  return isDone && !present.server.semiSync?.applierWaits ? [] : [applied];
};

const cutoverWants = (context: PrimaryContext, order: CutoverOrder): readonly Want[] => {
  const { dialect, present } = context;
  const { name } = dialect;
  const { standby, executed } = present.server;
  const because = 'agent cutover has ordered the cutover from the source';
  const draining = drainWants(context, standby?.link, order, because);
  if (draining.length > 0) return draining;
  if (order.executed !== executed)
    return [waitFor('local', "the order has this server's position", ['agent cutover'], because)];
  if (wouldStall(context)) return untilAcknowledged(because);
  const table = standbyTable(present.role);
  const statements = [
    ...exclusively(`${isLeading(name)} AND ${isStandby(context)}`),
    // The cycle may have set up or started replication since the reading.
    ...(standby?.link === undefined ? removeUnseenLink(name) : removeLink(name)),
    ...ensure(hasExactly(name, executed), 'more has arrived from the source'),
    ...ensure(isLeading(name), notPrimary),
    ...letRootWrite(name),
    [`DROP TABLE IF EXISTS hostkeel.${table}, hostkeel.${accountsTable(table)}`],
    ...opening(context, order),
  ];
  return change(context, 'cutover', statements, because);
};

/** The mark comes first, so the server counts as writable throughout. */
const closing = ({ dialect: { name } }: RoleContext): readonly Text[] =>
  texts(
    ...when("@@global.event_scheduler = 'ON'", 'SET GLOBAL event_scheduler = OFF'),
    setLead(name, true),
    setReadOnly(name),
  );

/** The table comes first, so that the other cluster sees no demoted primary before its last transaction. */
const demotionWants = (context: PrimaryContext): readonly Want[] => {
  const because = 'agent cutover has ordered the demotion to a standby';
  const statements = [
    ...exclusively(isWritable),
    [createStandbyTable(standbyTable(context.present.role))],
    ...ensure(isWritable, notPrimary),
    ...closing(context),
  ];
  return wouldStall(context) ? untilAcknowledged(because) : change(context, 'demote', statements, because);
};

const readOnlyWants = (context: PrimaryContext): readonly Want[] => {
  const statements = [
    ...exclusively(`(${isLeading(context.dialect.name)} OR ${isWritable}) AND ${isStandby(context)}`),
    ...closing(context),
  ];
  return change(context, 'read-only', statements, 'a standby is read-only until agent cutover');
};

/**
 * A standby may not write to get another acknowledgement. So the primary drops its mark: `unlinkWants` then frees the applier, and
 * the next activation restores semi-sync before a cutover can commit. The source has to send the relay log again.
 */
const freeApplierWants = (context: RoleContext, outside: ObservedSource | undefined): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const { semiSync, standby } = present.server;
  const isStuck = semiSync !== undefined && (outside?.applierWaitedMs ?? 0) >= lostAckMs;
  if (!isStuck || standby?.link?.io !== 'running' || holders(context) < semiSync.acks) return [];
  const statements = [...exclusively(isStandby(context)), [setLead(dialect.name, false)]];
  const because =
    'the applier waits for a commit that already reached the replicas: its acknowledgement was lost';
  return [sql(stage, 'lost-ack', input.options.socket, statements, because)];
};

/** An operator's order is carried out during a pause too. Empty while the server is to stay as it is. */
export const roleChangeWants = (
  context: PrimaryContext,
  outside: ObservedSource | undefined,
): readonly Want[] => {
  const { standby, leads, superReadOnly } = context.present.server;
  const order = outside?.order;
  if (standby === undefined && leads)
    return order ? despitePause(finishWants(context, order)) : finishWants(context, order);
  if (standby === undefined) return order?.standby ? despitePause(demotionWants(context)) : [];
  if (standby.takesWrites || superReadOnly === false) return despitePause(readOnlyWants(context));
  return order?.standby === false
    ? despitePause(cutoverWants(context, order))
    : freeApplierWants(context, outside);
};
