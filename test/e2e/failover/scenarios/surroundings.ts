/** The primary's host is changed behind its agent, and then lost. Two servers are never writable, and the agent says why. */
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { agent, sql, until } from '../../../../lab/cluster/look.ts';
import { isClosedAtStart, openEverywhere } from '../../../../lab/cluster/opening.ts';
import { signalServer } from '../../../../lab/cluster/server.ts';
import type { PeerStatus } from '../../../../src/model/peer.ts';
import { cutOff, losses } from '../../../support/failover/shared.ts';

const sh = (host: Host, script: string): Promise<string> => host.run(['sh', '-ec', script]);

const untilSaid = async (host: Host, what: RegExp, ...verb: readonly string[]): Promise<void> => {
  const said = async (): Promise<string> => (await agent(host, ...verb)).stdout;
  await until(`agent ${verb.join(' ')} says ${what}`, async () => what.test(await said()), said);
};

/** Restarts the agent. Returns for how many ms it published no status, and the first status of the new agent. */
const startAnew = async (host: Host) => {
  const script = `
ask() { (exec 3<>/dev/tcp/127.0.0.1/8700 && printf 'GET /peer HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3) 2>/dev/null; }
stopped=$(date +%s%3N)
systemctl stop hostkeel
systemctl start --no-block hostkeel
until answer=$(ask) && [[ $answer == 'HTTP/1.1 200 '* ]]; do sleep 0.05; done
echo $(($(date +%s%3N) - stopped)) "\${answer##*$'\\n'}"`;
  const said = await host.run(['bash', '-c', script], { timeoutMs: 60_000 });
  const [silentMs = '', ...words] = said.split(' ');
  return { silentMs: Number(silentMs), told: JSON.parse(words.join(' ')) as PeerStatus };
};

const closings = async (host: Host): Promise<number> =>
  (await host.run(['journalctl', '-u', 'hostkeel', '-o', 'cat'])).split(' was fenced by its agent ').length;

/** What is left of a lease when the voters become unreachable just before the next renewal, ms. */
const surelyOpenMs = 1_500;

describe('a primary', () => {
  it('renews its lease through agents that have just started and have not polled their servers', async () => {
    const loss = await losses.begin();
    const { before, others, load } = loss;
    const closed = await closings(before);
    // Their first passes wait for them.
    await Promise.all(others.map((host) => signalServer(host, 'STOP')));
    const started = await Promise.all(others.map(startAnew));
    for (const { told } of started)
      expect(told).toMatchObject({ record: 'read', acknowledged: loss.epoch, services: { mysql: {} } });
    expect(started.map(({ told }) => Object.keys(told.services['mysql'] ?? {}))).toEqual([[], []]);
    await Promise.all(others.map((host) => signalServer(host, 'CONT')));
    await load.untilAcknowledged(Date.now(), loss.cluster.hosts);
    const silentMs = Math.min(...started.map((one) => one.silentMs));
    console.log(`the voters were silent for ${silentMs} ms`);
    const wasFenced = (await closings(before)) > closed;
    if (silentMs < surelyOpenMs) expect(wasFenced).toBe(false);
    const { epoch } = await losses.end('two agents restarted', loss);
    // A busy machine may start them after the lease's end. Its commits wait then, so it is killed, and may be replaced.
    if (!wasFenced) expect(epoch).toBe(loss.epoch);
  }, 300_000);

  it('boots read-only although all other option files turn read_only off', async () => {
    const loss = await losses.begin();
    const { before, others, load } = loss;
    await openEverywhere(before);
    await before.pullPlug();
    await load.untilAcknowledged(Date.now(), others);
    await before.boot();
    await losses.end('opened by files', loss);
    expect(await isClosedAtStart(before)).toBe(true);
    await untilSaid(before, /zzz-orders\.conf changes how the server is started/, 'check', 'mysql');
  }, 300_000);

  it('stays writable through an upgrade of its package, and is fenced when it is cut off afterwards', async () => {
    const loss = await losses.begin();
    const { before, others, load, cluster } = loss;
    await sh(before, 'deb-systemd-invoke restart mariadb.service');
    const restarted = Date.now();
    await load.untilAcknowledged(restarted, cluster.hosts);
    await cutOff(loss);
    await load.untilAcknowledged(Date.now(), others);
    await cluster.bed.heal();
    await losses.end('restarted by its package', loss);
  }, 300_000);

  it('gets no lease if nothing would fence it without its agent', async () => {
    const loss = await losses.begin();
    const { before, others, load, cluster } = loss;
    await sh(before, 'systemctl mask --runtime --now hostkeel-close');
    await untilSaid(before, /hostkeel-close\.service is masked/, 'status');
    // Status reports the unit before the lease has run out, and an agent that is stopped until then fences nothing.
    const readOnly = () => sql(before, 'SELECT @@read_only');
    await until(`${before.name} is read-only`, async () => (await readOnly()) === '1', readOnly);
    await sh(before, 'systemctl mask --runtime --now hostkeel');
    await cutOff(loss);
    await load.untilAcknowledged(Date.now(), others);
    await cluster.bed.heal();
    await sh(
      before,
      'systemctl unmask --runtime hostkeel-close hostkeel; systemctl start --no-block hostkeel',
    );
    await losses.end('nothing to fence it', loss);
  }, 300_000);
});
