/** The step of PostgreSQL's journey in which the primary's server is killed. */
import { expect } from 'vitest';
import { crash } from '../../../lab/bench/postgresql/round.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { life, roles } from './database.ts';

/** On a busy machine the start can outlast the five seconds, and a replica then takes over. */
export const waitsForTheRestart = async (): Promise<void> => {
  const [primary] = await roles();
  const before = await topEpoch(life.cluster.aws);
  await sql(primary, 'CHECKPOINT');
  await crash(primary);
  await life.load.untilAcknowledged(Date.now() + 100, life.hosts);
  await roles();
  const { epoch, electedAfterMs } = await topEpoch(life.cluster.aws);
  if (epoch !== before.epoch) expect(electedAfterMs).toBeGreaterThanOrEqual(5_000);
};
