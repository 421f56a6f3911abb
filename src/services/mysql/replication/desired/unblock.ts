/** Disconnects the clients that hold up a move of the primary. Pure. */

import type { Text } from '../../../../model/secret.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { sql } from '../../desired/steps.ts';
import type { Blocking, DialectName, Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import type { RoleContext } from './context.ts';

/**
 * MariaDB's list has bystanders, which were idle or reading. One that has gone on to write is spared: the kill would end its wait for
 * a replica, and the other commits of its group would be answered with OK.
 */
const isNotCommitting = (id: number): string => `NOT @@global.rpl_semi_sync_master_enabled OR EXISTS (
  SELECT 1 FROM information_schema.processlist WHERE id = ${id}
    AND (command = 'Sleep' OR ((time >= 1 OR info REGEXP '^SELECT') AND state NOT REGEXP 'semi-sync|commit')))`;

const kills = (dialect: DialectName, { connections }: Blocking): Text[] => {
  const killOf = (id: number): string => {
    const kill = `KILL CONNECTION ${id}`;
    if (dialect === 'mysql') return kill;
    const guarded = `IF ${isNotCommitting(id)} THEN ${kill}; END IF`;
    // The client may have left by now.
    return `BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094 BEGIN END; ${guarded}; END`;
  };
  return ["SET SESSION sql_mode = ''", ...connections.map(killOf)].map((one) => [one]);
};

/** For a server whose applier must finish before it can be promoted, or acknowledge again. Commits wait for that. */
export const freeApplierWants = ({ stage, input, dialect, present }: RoleContext): readonly Want[] => {
  const blocking = present.applierBlockers;
  if (blocking === undefined) return [];
  const because = `it must apply what it has received: ${blocking.found.join('; ')}`;
  const statements = kills(dialect.name, blocking);
  return [sql(stage, 'disconnect-blockers', input.options.socket, statements, because)];
};

/** Stage `<service>/unblock`: for a switchover with `--force`. */
export const unblockStages = (
  { service, options }: Input,
  { blockers, dialect }: Observed,
): readonly DesiredStage[] => {
  if (!blockers?.inquiry.ends || blockers.connections.length === 0) return [];
  const name = `${service}/unblock`;
  const statements = kills(dialect, blockers);
  const because = `a switchover is forced: ${blockers.found.join('; ')}`;
  const step = sql(name, 'kill', options.socket, statements, because);
  return [{ ...sideStage({ service, name, timeoutMs: 10_000 }, [step]), withoutBackoff: true }];
};
