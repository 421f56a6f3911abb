/** The primary is cut off from some or from all: at every instant at most one server takes writes, and in the end one does. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { isAcknowledged } from '../../../../lab/client/row.ts';
import { sentenceOf, until } from '../../../../lab/cluster/look.ts';
import { topEpoch, untilEpoch } from '../../../../lab/cluster/record.ts';
import { failoversOutputOf } from '../../../../lab/cluster/timeline.ts';
import { cutOff, losses } from '../../../support/failover/shared.ts';

describe('a primary that is cut off', () => {
  it('from the role store alone stays the only primary', async () => {
    const loss = await losses.begin();
    const { cluster, before, load } = loss;
    const cut = await cluster.aws.faults.partition({ service: 'ssm', host: before.address });
    // A healthy primary asks the store rarely; an agent that forgot what it had read asks at once.
    await before.run(['systemctl', 'reload', 'hostkeel']);
    await until(
      'the store is asked and stays silent',
      async () => (await cut.delivered()) > 0,
      () => sentenceOf(before),
    );
    // Longer than what is left of a lease.
    await sleep(8_000);
    const at = Date.now();
    await load.untilAcknowledged(at, [before], 2_000);
    await cut.clear();
    const { writer, epoch, outageMs } = await losses.end('cut off from the store', loss);
    expect({ writer: writer.name, epoch }).toEqual({ writer: before.name, epoch: loss.epoch });
    expect(outageMs).toBeLessThan(2_000);
  }, 300_000);

  it('from everything is fenced before a successor is writable, gives local clients no OK, and rejoins by itself', async () => {
    const loss = await losses.begin({ local: 6 });
    const { cluster, before, others, load } = loss;
    const at = Date.now();
    await cutOff(loss);
    await load.untilAcknowledged(at, others);
    expect(await topEpoch(cluster.aws)).toMatchObject({ epoch: loss.epoch + 1, opened: true });
    await cluster.bed.heal();
    const { writer, rows } = await losses.end('cut off from everybody', loss);
    expect(others).toContain(writer);
    // They went on writing, so it had rows that it has given up.
    const waited = rows.filter((r) => r.host === before.address && r.outcome === 'in doubt');
    expect(waited.length).toBeGreaterThanOrEqual(6);
    const told = async () =>
      (await failoversOutputOf(writer)).failovers.find(({ epoch }) => epoch === loss.epoch + 1);
    await expect
      .poll(told, { timeout: 60_000, interval: 1_000 })
      .toMatchObject({ verdict: { kind: 'nothing-lost' } });
  }, 300_000);

  it('from everything until a successor has claimed becomes a replica', async () => {
    const loss = await losses.begin();
    const { cluster, others, load } = loss;
    const at = Date.now();
    await cutOff(loss);
    await untilEpoch(cluster.aws, loss.epoch + 1);
    await cluster.bed.heal();
    await load.untilAcknowledged(at, others);
    const { writer, epoch } = await losses.end('cut off until another one claimed', loss);
    expect(others).toContain(writer);
    expect(epoch).toBe(loss.epoch + 1);
  }, 300_000);

  it('from its peers, but not from the store and its clients, is fenced too, and acknowledges nothing meanwhile', async () => {
    const loss = await losses.begin();
    const { cluster, before, others, load } = loss;
    const at = Date.now();
    await cluster.bed.partition(
      [before.name],
      others.map((h) => h.name),
    );
    const cut = Date.now();
    await load.untilAcknowledged(at, others);
    await cluster.bed.heal();
    const { writer, rows } = await losses.end('cut off from its peers', loss);
    expect(others).toContain(writer);
    expect(rows.filter((r) => r.host === before.address && isAcknowledged(r) && r.sent > cut)).toEqual([]);
  }, 300_000);
});
