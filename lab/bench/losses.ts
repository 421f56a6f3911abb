/** Fails the primary and waits for the cluster to recover. Collects the hosts' timelines and the calls to AWS. */
import type { Failover } from '../../src/operations/history/failovers.ts';
import type { Call } from '../aws/index.ts';
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { agent, until, untilConverged } from '../cluster/look.ts';
import { topEpoch } from '../cluster/record.ts';
import { orchestratorApi, primaryHostOf, raftGroupState, untilTopologyIs } from '../cluster/standing.ts';
import { type Moments, momentsOf } from './phases.ts';
import type { PrimaryWatch } from './primary.ts';

export interface Loss {
  readonly name: string;
  /** Before the clock starts. */
  prepare(writer: Host): Promise<void>;
  lose(writer: Host): Promise<void>;
  /** What takes the cause away again. */
  end(writer: Host): Promise<void>;
}

const slowStart = '/run/systemd/system/mariadb.service.d/bench.conf';

/** It comes back after its successor was found, as a server does that has much to recover; systemd waits 1 s of the 20. */
export const crash: Loss = {
  name: "The primary's mysqld is killed and is back 20 s later; its agent keeps running",
  prepare: async (writer) => {
    await writer.writeFile(slowStart, '[Service]\nExecStartPre=/bin/sleep 19\n');
    await writer.run(['systemctl', 'daemon-reload']);
  },
  lose: async (writer) => void (await writer.run(['systemctl', 'kill', '-s', 'KILL', 'mariadb.service'])),
  end: async (writer) => {
    await writer.run(['rm', slowStart]);
    await writer.run(['systemctl', 'daemon-reload']);
  },
};

export const powerOff: Loss = {
  name: "The primary's host loses its power",
  prepare: async () => undefined,
  lose: (writer) => writer.pullPlug(),
  end: (writer) => writer.boot(),
};

export interface Lost {
  readonly moments: Moments;
  /** Of all hosts, until the new primary answered `/primary` with 200. */
  readonly callsToPrimary: readonly Call[];
  /** And until every host had converged again. */
  readonly callsToWhole: readonly Call[];
  /** s from the loss until then. */
  readonly wholeSeconds: number;
}

const failoversReportedBy = async (host: Host): Promise<readonly Failover[]> => {
  const { code, stdout, stderr } = await agent(host, 'failovers', '--format', 'json');
  if (code !== 0) throw new Error(`${host.name}: agent failovers exited with ${code}: ${stderr}`);
  return (JSON.parse(stdout) as { readonly failovers: readonly Failover[] }).failovers;
};

/** The agents move raft's leader off the primary within a minute. Losing both at once is a different case, with other timings. */
const keepLeaderApart = async (hosts: readonly Host[], writer: Host): Promise<void> => {
  const leaders = async (): Promise<readonly string[]> => (await raftGroupState(hosts)).leaders;
  const isApart = (seen: readonly string[]): boolean =>
    seen.length === 1 && !seen.some((leader) => leader.startsWith(`${writer.address}:`));
  const to = hosts.find((h) => h !== writer);
  if (to === undefined || isApart(await leaders())) return;
  await orchestratorApi(writer, `raft-yield/${to.address}`);
  await until(
    `raft's leader is not ${writer.name}`,
    async () => isApart(await leaders()),
    async () => (await leaders()).join(', '),
  );
};

/** Orchestrator recovers nothing in the first three rounds of polling after its start, s: that is not the agent's time. */
const quietSeconds = 16;

const untilRipe = async (hosts: readonly Host[]): Promise<void> => {
  const script = 'ps -o etimes= -p "$(systemctl show -P MainPID orchestrator.service)"';
  const ages = (): Promise<readonly number[]> =>
    Promise.all(hosts.map(async (h) => Number(await h.run(['sh', '-c', script]))));
  await until(
    `every Orchestrator has run for ${quietSeconds} s`,
    async () => (await ages()).every((age) => age > quietSeconds),
    async () => (await ages()).join(', '),
  );
};

export const measurePrimaryLoss = async (
  { hosts, aws }: Cluster,
  loss: Loss,
  watch: PrimaryWatch,
): Promise<Lost> => {
  const writer = await primaryHostOf(hosts);
  await keepLeaderApart(hosts, writer);
  // Orchestrator recovers only what it has seen whole.
  await untilTopologyIs({ hosts }, writer);
  await untilRipe(hosts);
  await loss.prepare(writer);
  await aws.calls.clear();
  const lost = Date.now();
  await loss.lose(writer);
  const primary = await watch.next(writer.address, lost, 120_000);
  const { epoch } = await topEpoch(aws);
  await loss.end(writer);
  await untilConverged(hosts, 180_000);
  const wholeSeconds = (Date.now() - lost) / 1000;
  const callsToWhole = await aws.calls.list();
  const told = (await Promise.all(hosts.map(failoversReportedBy))).flat();
  return {
    moments: momentsOf({ lost, primary, epoch }, told),
    callsToPrimary: callsToWhole.filter((c) => c.at <= primary),
    callsToWhole,
    wholeSeconds,
  };
};
