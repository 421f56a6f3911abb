/** `agent drill --live --cut` parts the primary from its peers, and the cut ends whatever becomes of the drill. */
import { once } from 'node:events';
import { expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agent, until, untilAnswered } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { losses, shareLosses, twoOf } from '../../support/failover/shared.ts';

shareLosses({ name: 'cut' });

const connects = async (from: Host, to: Host, port: number, as = 'root'): Promise<boolean> => {
  const argv = ['runuser', '-u', as, '--', 'timeout', '1', 'bash', '-c', `: </dev/tcp/${to.address}/${port}`];
  return (await from.exec(argv)).code === 0;
};

/** Without the agent's lasting tables. */
const tablesOn = async (host: Host): Promise<string> =>
  (await host.run(['nft', 'list', 'tables'])).replace(
    /table \w+ hostkeel_(raft|metadata|lease|answers)\n?/g,
    '',
  );

const untilCut = (host: Host): Promise<void> =>
  until(
    `${host.name} is cut off`,
    async () => (await tablesOn(host)) !== '',
    async () => (await agent(host, 'status')).stdout,
    200_000,
    500,
  );

it('is refused without nft or where no failover would follow, and the plan shows the cut and changes nothing', async () => {
  const { hosts } = await losses.whole();
  const primary = await primaryHostOf(hosts);
  const replica = hosts.find((host) => host !== primary) ?? primary;
  const args = ['drill', '--live', '--cut', '30s'];
  await primary.run(['mv', '/usr/sbin/nft', '/srv/nft']);
  await untilAnswered(primary, [...args, '--yes'], 4, 'remedy: install the package nftables');
  await primary.run(['mv', '/srv/nft', '/usr/sbin/nft']);
  await replica.run(['agent', 'pause', '--cluster', '--for', '5m', '--reason', 'no failover']);
  await untilAnswered(primary, ['drill', '--live'], 2, 'no server is killed');
  console.log(await untilAnswered(primary, [...args, '--yes'], 4, 'no live drill now'));
  await replica.run(['agent', 'resume', '--cluster']);
  console.log(await untilAnswered(primary, args, 2, `${primary.name} is cut off from 10.77.0.`));
  expect(await tablesOn(primary)).toBe('');
}, 300_000);

it('another host takes over during the cut, SSH passes, and nothing is lost', async () => {
  const loss = await losses.begin({ local: 1 });
  const { before, cluster, load } = loss;
  const [peer] = twoOf(loss);
  const listen = 'require("net").createServer((s) => s.end()).listen(22)';
  await before.run(['systemd-run', '-q', '--unit=port-22', '/usr/lib/hostkeel/node', '-e', listen]);
  await untilAnswered(before, ['drill', '--live', '--cut', '30s'], 2, 'is cut off');
  const drill = before.exec(['agent', 'drill', '--live', '--cut', '30s', '--yes'], { timeoutMs: 300_000 });
  await untilCut(before);
  const cutAt = Date.now();
  expect({
    ssh: await connects(peer, before, 22),
    agent: await connects(before, peer, 8701),
    fromReplica: await connects(peer, before, 3306),
    fromServer: await connects(before, peer, 3306, 'mysql'),
  }).toEqual({ ssh: true, agent: false, fromReplica: false, fromServer: false });
  const { code, stdout, stderr } = await drill;
  console.log(stdout);
  expect(code, stdout + stderr).toBe(0);
  expect(await tablesOn(before)).toBe('');
  const kept = JSON.parse(await before.readFile(/^kept in (.*)$/m.exec(stdout)?.[1] ?? ''));
  expect(kept).toMatchObject({ outcome: 'nothing-lost', rows: { missing: [] } });
  await load.untilAcknowledged(Date.now(), cluster.hosts);
  const { rows, writer } = await losses.end('a live drill with a cut', loss);
  // The drill on the host that was cut off has measured what the clients beside it did.
  const times = rows.filter(({ outcome }) => outcome === 'acknowledged').map(({ at }) => at);
  const gaps = times.flatMap((at, i) => (at > cutAt ? [at - (times[i - 1] ?? at)] : []));
  const step = kept.steps.at(-1);
  expect(writer).not.toBe(before);
  expect(step).toMatchObject({ what: 'cut', primary: writer.address });
  console.log(`the clients' gap in the cut: ${Math.max(...gaps)} ms`);
  expect(Math.abs(step.gapMs - Math.max(...gaps))).toBeLessThan(3_000);
}, 600_000);

it('the kernel ends the cut of a drill that was killed, and systemd removes the rules', async () => {
  const loss = await losses.begin();
  const { before, cluster, load } = loss;
  const [peer] = twoOf(loss);
  await untilAnswered(before, ['drill', '--live', '--cut', '8s'], 2, 'is cut off');
  const script = 'echo $$ > /run/drill.pid; exec agent drill --live --cut 8s --yes >/dev/null 2>&1';
  const ended = once(before.spawn(['sh', '-c', script]), 'exit');
  await untilCut(before);
  await before.run(['sh', '-c', 'kill -KILL $(cat /run/drill.pid)']);
  await ended;
  expect(await connects(peer, before, 3306)).toBe(false);
  const rules = (): Promise<string> => before.run(['nft', 'list', 'ruleset']);
  await until('the cut has ended', () => connects(peer, before, 8701), rules, 12_000);
  expect(await tablesOn(before)).toContain('hostkeel_drill');
  await until('the rules are gone', async () => (await tablesOn(before)) === '', rules, 20_000);
  await load.untilAcknowledged(Date.now(), cluster.hosts);
  await losses.end('a drill that is killed in its cut', loss);
}, 600_000);
