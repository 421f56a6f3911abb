/** The primary is lost in one way or another: at every instant at most one server takes writes, and in the end one does. */
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { agent, sentenceOf, sql, until, untilAnswered } from '../../../../lab/cluster/look.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { signalServer } from '../../../../lab/cluster/server.ts';
import { orchestratorApi, orderOfLeader, streamsFrom } from '../../../../lab/cluster/standing.ts';
import { recovered } from '../../../support/failover/loss.ts';
import { untilRevoked } from '../../../support/failover/privileges.ts';
import { losses } from '../../../support/failover/shared.ts';

const serverPid = async (host: Host): Promise<string> =>
  (await host.run(['systemctl', 'show', '-P', 'MainPID', 'mariadb'])).trim();

describe('the loss of the primary', () => {
  it('by SIGKILL of mysqld, which systemd restarts, ends with exactly one primary', async () => {
    const loss = await losses.begin();
    const at = Date.now();
    await signalServer(loss.before, 'KILL');
    await loss.load.untilAcknowledged(at + 1_000, loss.cluster.hosts);
    await losses.end('mysqld killed', loss);
  }, 300_000);

  it('by SIGSTOP of mysqld: it is killed before a successor is writable, and acknowledges no more commits', async () => {
    const loss = await losses.begin();
    const { before, others, load } = loss;
    const pid = await serverPid(before);
    const at = Date.now();
    await signalServer(before, 'STOP');
    await load.untilAcknowledged(at, others);
    expect((await before.exec(['kill', '-CONT', pid])).stderr).toMatch(/no such process/i);
    const { writer, rows } = await losses.end('mysqld stopped', loss, recovered);
    expect(others).toContain(writer);
    const acknowledged = rows.filter((r) => r.host === before.address && r.outcome === 'acknowledged');
    expect(acknowledged.filter((r) => r.at > at + 1_000)).toEqual([]);
    // The events came out of Orchestrator's sandbox.
    for (const host of others)
      expect(await host.run(['systemctl', 'show', '-P', 'ProtectSystem', 'orchestrator'])).toBe('full\n');
  }, 300_000);
});

interface Audited {
  readonly UID: string;
  readonly IsSuccessful: boolean;
  readonly RecoveryEndTimestamp: string;
}

/** A dead mysqld is not back before Orchestrator has given up: it waits for this file to go. */
const held = '/run/held';
const late = '/etc/systemd/system/mariadb.service.d/late.conf';

describe('a recovery that finds no successor', () => {
  it('stops every replica; each resumes replication once the primary is back', async () => {
    const loss = await losses.begin();
    const { before, others, load } = loss;
    for (const host of others) await host.run(['agent', 'pause', '--reason', 'new disks']);
    const rules = async (): Promise<string> => {
      const all = await orchestratorApi(before, 'all-instances');
      return (all as readonly { PromotionRule: string }[]).map((i) => i.PromotionRule).join(' ');
    };
    await until(
      'neither may be promoted',
      async () => (await rules()).match(/must_not/g)?.length === 2,
      rules,
    );
    await before.writeFile(held, '');
    await before.writeFile(
      late,
      `[Service]\nExecStartPre=/bin/sh -c 'while [ -e ${held} ]; do sleep 0.2; done'\n`,
    );
    await before.run(['systemctl', 'daemon-reload']);
    const newest = async () => ((await orchestratorApi(before, 'audit-recovery')) as readonly Audited[])[0];
    const last = await newest();
    await signalServer(before, 'KILL');
    await until(
      'Orchestrator has given up',
      async () => {
        const found = await newest();
        return found?.UID !== last?.UID && found?.IsSuccessful === false && found.RecoveryEndTimestamp !== '';
      },
      async () => JSON.stringify(await newest()),
    );
    await before.run(['rm', late, held]);
    // Its commits wait until a replica is resumed.
    const isOpen = async (): Promise<boolean> => (await sql(before, 'SELECT @@read_only')) === '0';
    await until('the primary is open again', isOpen, () => sentenceOf(before));
    // One that Orchestrator did not reach at that moment was not stopped.
    expect(await Promise.all(others.map(streamsFrom))).toContain(undefined);
    const told = async (): Promise<string> => (await agent(before, 'check', 'orchestrator')).stdout;
    const words = `recovery ${(await newest())?.UID} found no successor`;
    await until(`agent check tells: ${words}`, async () => (await told()).includes(words), told);
    for (const host of others) await host.run(['agent', 'resume']);
    await load.untilAcknowledged(Date.now(), [before]);
    const { writer, epoch } = await losses.end('nobody could succeed', loss);
    expect({ writer, epoch }).toEqual({ writer: before, epoch: loss.epoch });
    // An unacknowledged recovery blocks the next one.
    await orderOfLeader(loss.cluster.hosts, 'ack-all-recoveries?comment=understood');
  }, 300_000);
});

describe('a switchover', () => {
  it('loses no row of clients with ALL PRIVILEGES', async () => {
    const loss = await losses.begin({ account: 'all privileges' });
    const { before, others, load, cluster } = loss;
    await untilRevoked(before);
    const [to] = others;
    if (to === undefined) throw new Error('there is no host to take over');
    const at = Date.now();
    await untilAnswered(before, ['switchover', '--to', to.name, '--yes'], 0, 'is the primary');
    await load.untilAcknowledged(at, [to]);
    const { writer } = await losses.end('switchover', loss);
    expect(writer.name).toBe(to.name);
    expect((await topEpoch(cluster.aws)).epoch).toBe(loss.epoch + 1);
  }, 300_000);
});
