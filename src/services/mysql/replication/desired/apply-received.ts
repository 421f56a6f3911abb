/** Applies everything received from the old primary before this server may write (the activation rule in docs/internals/protocol.md). */

import { lastKnown } from '../../../../model/reading.ts';
import type { RefuseWant, Want } from '../../../../model/want.ts';
import { activationOf, highestClaim, sameHolder } from '../../../../protocol/record/epochs.ts';
import { refuse, sql, waitFor } from '../../desired/steps.ts';
import type { ReplicationState } from '../../observed.ts';
import type { RoleContext } from './context.ts';
import { freeApplierWants } from './unblock.ts';

/** The applier stopped on an error and would stop there again. Its position is intact, so it can be started by hand. */
const isStuck = ({ io, sql: applier, applierError, relay }: ReplicationState): boolean =>
  io === 'stopped' && applier === 'stopped' && applierError !== '' && relay === undefined;

/** The active epoch in the record; undefined unless this server holds it. */
const ownEpoch = ({ present }: RoleContext): number | undefined => {
  const record = lastKnown(present.role.roles)?.value;
  const top = record === undefined ? undefined : highestClaim(record);
  if (record === undefined || top === undefined || !sameHolder(top.holder, present.role.self))
    return undefined;
  return activationOf(record, top.epoch)?.epoch;
};

/** A primary that replicates from a live server is in a takeover, or an operator repointed it by mistake. */
const receives = (context: RoleContext, { io, host }: ReplicationState): RefuseWant | undefined => {
  const epoch = io === 'running' ? ownEpoch(context) : undefined;
  return epoch === undefined
    ? undefined
    : refuse(
        `this server is the recorded primary of epoch ${epoch}, but it replicates from ${host}`,
        'wait for the takeover to finish; if none is running, first check which of the two servers has all transactions',
      );
};

export const applyWants = (context: RoleContext, because: string): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const { replication } = present.server;
  if (replication === undefined || (replication.received === 'applied' && replication.io === 'stopped'))
    return [];
  const refused = receives(context, replication);
  if (refused !== undefined) return [refused];
  const { host, applierError } = replication;
  if (isStuck(replication)) {
    const [start = ''] = dialect.applyReceived(replication).map((text) => text.join(''));
    return [
      refuse(
        `the relay log from ${host} cannot be applied: ${applierError}`,
        `repair what the error names, then run ${start}: the applier resumes where it stopped, and a reset would lose what was not applied`,
      ),
    ];
  }
  const statements = dialect.applyReceived(replication);
  const step = sql(stage, 'apply', input.options.socket, statements, because);
  return [
    ...(statements.length === 0 ? [] : [step]),
    ...freeApplierWants(context),
    waitFor('local', `the relay log from ${host} is applied`, [dialect.unit], because),
  ];
};
