/** No replica can acknowledge: commits wait, for however long, and the agent says so. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { isAcknowledged } from '../../../support/client/row.ts';
import { untilAnswered } from '../../../support/cluster/look.ts';
import { signalServer } from '../../../support/cluster/server.ts';
import { losses } from '../../../support/failover/shared.ts';

/** Longer than semi-sync waits before it falls back, ms. */
const awayMs = 11_000;

it('commits wait while both replicas are away, status and the check say so, and then they go on', async () => {
  const loss = await losses.begin();
  const { before, others, load } = loss;
  await Promise.all(others.map((host) => signalServer(host, 'STOP')));
  const away = Date.now();
  await untilAnswered(before, ['status'], 1, `Commits wait on ${before.name}`);
  await untilAnswered(before, ['check', 'mysql'], 1, 'fail mysql/durability');
  await sleep(Math.max(0, away + awayMs - Date.now()));
  expect(load.rows().filter((row) => isAcknowledged(row) && row.sent > away)).toEqual([]);
  await Promise.all(others.map((host) => signalServer(host, 'CONT')));
  await load.untilAcknowledged(Date.now(), [before]);
  const { writer, epoch } = await losses.end('both replicas away', loss);
  expect([writer, epoch]).toEqual([before, loss.epoch]);
}, 300_000);
