/** The kernel ends a primary's lease whatever its agent and systemd do, and a short lapse is only a pause. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { accounts, password } from '../../../lab/client/ledger.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import {
  agentYaml,
  hurried,
  layCluster,
  postgresqlYaml,
  withoutOrchestrator,
} from '../../../lab/cluster/cluster.ts';
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { isShut, untilAnswered, untilConverged, writableHostsOf } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { unitOf } from '../../../lab/cluster/server.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { holderTerms } from '../../../src/protocol/lease/terms.ts';
import { shownOf } from '../../support/failover/restart.ts';
import {
  agentPidOf,
  replacedWithoutInit,
  stallInit,
  untilKept,
} from '../../support/failover/stalled-init.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';

const patiently = { timeout: 60_000, interval: 500 };
const slow = 400_000;

const signalAgents = (hosts: readonly Host[], signal: string) =>
  Promise.all(hosts.map((host) => host.run(['systemctl', 'kill', `--signal=${signal}`, 'hostkeel'])));

const tables = (host: Host): Promise<string> => host.run(['nft', 'list', 'tables']);

const termsOf = async (epoch: number): Promise<unknown> => {
  const entries = Object.entries(await cluster.aws.world.parameters('/hostkeel/orders'));
  return JSON.parse(entries.find(([key]) => key.endsWith(`/writer/${epoch}`))?.[1] ?? '{}').terms;
};

/** Begins and ends with a whole cluster. Returns the rows that the clients sent. */
const underLoad = async (
  work: (load: Load, primary: Host, replicas: readonly Host[]) => Promise<void>,
  guarantee: 'lossless' | 'async' = 'lossless',
) => {
  const [primary, ...replicas] = await rolesOf(cluster.hosts);
  const load = await startLoad(cluster, { idle: false, watchMs: 200 });
  await untilKept(primary);
  await work(load, primary, replicas);
  await untilConverged(cluster.hosts, 240_000);
  await load.untilAcknowledged(Date.now(), cluster.hosts);
  const seen = await load.stop(cluster.hosts);
  console.log(describeSeen(expect.getState().currentTestName ?? '', seen));
  expect(faultsOf(seen, guarantee)).toEqual([]);
  return seen.rows;
};

describe.each(['mariadb', 'postgresql'] as const)('%s', (server) => {
  shareCluster(async () => {
    const options =
      server === 'postgresql'
        ? { yaml: hurried(postgresqlYaml), image: await updatablePostgresqlImage() }
        : { yaml: hurried(withoutOrchestrator(agentYaml)) };
    const laid = await layCluster({ name: 'gate', server, ...options });
    await laid.bed.bootAll();
    return laid;
  });

  /** The server's own client, over TCP from a replica's host. It asks after so many seconds, and returns what it was told. */
  const askLater = async (from: Host, to: Host, seconds: number): Promise<string> => {
    const { user } = accounts.plain;
    const client =
      server === 'postgresql'
        ? `PGPASSWORD=${password} psql -XAt -v ON_ERROR_STOP=1 -h ${to.address} -U ${user} postgres`
        : `MYSQL_PWD=${password} mariadb --ssl -nN -h ${to.address} -u ${user}`;
    const script = `{ echo "SELECT 'first';"; sleep ${seconds}; echo "SELECT 'second';"; } | ${client}`;
    const { stdout, stderr } = await from.exec(['sh', '-c', script], { timeoutMs: 60_000 });
    return stdout + stderr;
  };

  it(
    'pauses its clients while the other agents stand still, and goes on without an error',
    async () => {
      await untilConverged(cluster.hosts, 240_000);
      const { epoch } = await topEpoch(cluster.aws);
      expect(await termsOf(epoch)).toMatchObject({ gated: true, closeMs: 0 });
      await underLoad(async (load, primary, replicas) => {
        const start = await shownOf(primary, unitOf(primary), 'InvocationID');
        const told = askLater(primary, primary, 6);
        await sleep(1_000);
        await signalAgents(replicas, 'STOP');
        await sleep(3_500);
        const wasShut = await isShut(primary);
        await signalAgents(replicas, 'CONT');
        expect(wasShut).toBe(true);
        expect(await told).toBe('first\nsecond\n');
        await load.untilAcknowledged(Date.now(), [primary]);
        expect(await shownOf(primary, unitOf(primary), 'InvocationID')).toBe(start);
        const said = await primary.journal('hostkeel.service');
        expect(said).toContain('has its lease again');
        expect(said).not.toContain('was fenced');
      });
      expect((await topEpoch(cluster.aws)).epoch).toBe(epoch);
    },
    slow,
  );

  it(
    'writes its rule again after a reload of the firewall, and keeps its agent while systemd stalls',
    async () => {
      await underLoad(async (load, primary) => {
        await primary.run(['nft', 'flush', 'ruleset']);
        await expect.poll(() => tables(primary), { timeout: 5_000 }).toContain('hostkeel_lease');
        const agent = await agentPidOf(primary);
        const resume = stallInit(primary);
        try {
          // The agent's own messages would take three minutes to fill the queue.
          const flood =
            'for n in 1 2 3 4; do yes | timeout 2 logger --udp --socket /run/systemd/notify & done; wait';
          await primary.run(['sh', '-c', flood]);
          await load.untilAcknowledged(Date.now() + 6_000, [primary]);
          expect(await primary.run(['ps', '-o', 'state=', '-p', agent])).not.toContain('Z');
        } finally {
          resume();
        }
      });
    },
    slow,
  );

  it(
    'serves nobody beside its successor if systemd stalls and the agent and its keeper die',
    async () => {
      await underLoad(replacedWithoutInit);
    },
    slow,
  );

  it(
    'is killed by the keeper if only the agent dies then, and a waiting client gets an error',
    async () => {
      await underLoad(async (load, primary, replicas) => {
        const agent = await agentPidOf(primary);
        const told = askLater(primary, primary, 6);
        await sleep(1_000);
        const resume = stallInit(primary);
        try {
          await primary.run(['kill', '-KILL', agent]);
          expect(await told).toMatch(/^first\n(?!second).*(lost|closed|reset|gone)/is);
          await load.untilAcknowledged(Date.now(), replicas);
          expect(await writableHostsOf([primary])).toEqual([]);
        } finally {
          resume();
        }
      });
    },
    slow,
  );

  it(
    'is fenced without a kill once its agent has been stopped, and can be reached again',
    async () => {
      await underLoad(async (load, primary, replicas) => {
        await primary.run(['systemctl', 'stop', 'hostkeel']);
        await load.untilAcknowledged(Date.now(), replicas);
        await expect
          .poll(() => primary.journal('hostkeel-close.service'), patiently)
          .toMatch(/was fenced in \d+ ms by (read_only|stop):/);
        await expect.poll(() => isShut(primary), patiently).toBe(false);
        await primary.run(['systemctl', 'start', '--no-block', 'hostkeel']);
      });
    },
    slow,
  );

  it(
    'claims the long terms on a host whose agent may not write rules, and status says so',
    async () => {
      const [primary, target] = await rolesOf(cluster.hosts);
      const dropIn = '/run/systemd/system/hostkeel.service.d/less.conf';
      await target.writeFile(dropIn, '[Service]\nCapabilityBoundingSet=~CAP_NET_ADMIN\n');
      await target.run(['sh', '-ec', 'systemctl daemon-reload; systemctl restart hostkeel']);
      await expect
        .poll(async () => (await primary.exec(['agent', 'status'])).stdout, patiently)
        .toContain('nftables');
      await untilAnswered(primary, ['switchover', '--to', target.name, '--yes'], 0, target.name);
      const top = await topEpoch(cluster.aws);
      expect(top).toMatchObject({ holder: target.instanceId, opened: true });
      expect(await termsOf(top.epoch)).toEqual(holderTerms());
    },
    slow,
  );
});
