/**
 * Stage `<service>/unblock`: disconnects the clients that would block a switchover with `--force`, and interrupts a takeover that
 * stalls the writes. Pure.
 */
import type { DesiredStage } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import type { ProfileInput } from '../../profile.ts';
import type { Observed } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { sql } from './steps.ts';

export const unblockStages = (
  { service, options }: ProfileInput<MysqlOptions>,
  { blockers, dialect }: Observed,
): readonly DesiredStage[] => {
  const { ends, begun } = blockers?.inquiry ?? {};
  if (blockers === undefined || !(ends || begun) || blockers.connections.length === 0) return [];
  const name = `${service}/unblock`;
  const kill = begun ? 'KILL QUERY' : 'KILL CONNECTION';
  // MariaDB's list has bystanders, of which some may have left by now.
  const killOf = (id: number): string =>
    dialect === 'mariadb'
      ? `BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094 BEGIN END; ${kill} ${id}; END`
      : `${kill} ${id}`;
  const statements = ["SET SESSION sql_mode = ''", ...blockers.connections.map(killOf)].map((one) => [one]);
  const because = `a switchover is ${begun ? 'given up' : 'forced'}: ${blockers.found.join('; ')}`;
  const kills = sql(name, 'kill', options.socket, statements, because);
  return [{ ...sideStage({ service, name, timeoutMs: 10_000 }, [kills]), withoutBackoff: true }];
};
