/** Stage `<service>/unblock`: disconnects the clients that would block a switchover with `--force`. Pure. */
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
  if (blockers?.inquiry.ends !== true || blockers.connections.length === 0) return [];
  const name = `${service}/unblock`;
  // MariaDB's list has bystanders, of which some may have left by now.
  const killOf = (id: number): string =>
    dialect === 'mariadb'
      ? `BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094 BEGIN END; KILL CONNECTION ${id}; END`
      : `KILL CONNECTION ${id}`;
  const statements = ["SET SESSION sql_mode = ''", ...blockers.connections.map(killOf)].map((one) => [one]);
  const kills = sql(
    name,
    'kill',
    options.socket,
    statements,
    `a switchover is forced: ${blockers.found.join('; ')}`,
  );
  return [{ ...sideStage({ service, name, timeoutMs: 10_000 }, [kills]), withoutBackoff: true }];
};
