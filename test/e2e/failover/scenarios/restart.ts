/** The primary's agent is restarted, and the next one is slow to start. */
import { describe, expect, it } from 'vitest';
import { sql, until } from '../../../../lab/cluster/look.ts';
import { delayStart, expectNoGap, shownOf } from '../../../support/failover/restart.ts';
import { cutOff, losses } from '../../../support/failover/shared.ts';

const restart = ['systemctl', 'restart', '--no-block', 'hostkeel'];

describe('a primary whose agent restarts', () => {
  it('takes every write, although the next agent starts later than a lease lasts', async () => {
    const loss = await losses.begin();
    const { before, load } = loss;
    const undo = await delayStart(before, 'hostkeel', 4);
    await expectNoGap(load, () => before.run(restart));
    await undo();
    expect((await losses.end('a slow restart of the agent', loss)).epoch).toBe(loss.epoch);
  }, 300_000);

  it('is fenced before a successor is writable, if it is cut off during the restart', async () => {
    const loss = await losses.begin({ local: 1 });
    const { before, others, load, cluster } = loss;
    const undo = await delayStart(before, 'hostkeel', 600);
    await before.run(restart);
    const state = () => shownOf(before, 'hostkeel', 'SubState');
    await until('no agent runs', async () => (await state()) === 'start-pre', state);
    await load.untilAcknowledged(Date.now() + 4_000, [before]);
    await cutOff(loss);
    await load.untilAcknowledged(Date.now(), others);
    await cluster.bed.heal();
    await undo();
    await before.run(['sh', '-ec', 'systemctl stop hostkeel; systemctl start --no-block hostkeel']);
    await losses.end('cut off between two agents', loss);
  }, 300_000);

  it('is fenced if the old agent and its keeper hang while it waits for the renewer', async () => {
    const loss = await losses.begin();
    const { before } = loss;
    const undo = [await delayStart(before, 'hostkeel.renew', 15), await delayStart(before, 'hostkeel', 8)];
    await before.run(restart);
    const state = () => shownOf(before, 'hostkeel.renew', 'SubState');
    await until('the renewer starts', async () => (await state()) === 'start-pre', state);
    await before.run(['systemctl', 'kill', '--signal=STOP', 'hostkeel']);
    const readOnly = () => sql(before, 'SELECT @@read_only').catch(() => 'killed');
    await until(`${before.name} is closed`, async () => (await readOnly()) !== '0', readOnly);
    expect(await before.journal('hostkeel.service')).toMatch(/Watchdog timeout/);
    for (const one of undo) await one();
    await losses.end('an agent that hangs in its restart', loss);
  }, 300_000);

  it('is fenced if the old agent and its keeper hang just before the restart, which turns the watchdog off', async () => {
    const loss = await losses.begin();
    const { before } = loss;
    const pid = await shownOf(before, 'hostkeel', 'MainPID');
    // A stopped process would wake up, because systemd sends SIGCONT after SIGTERM.
    const freeze = `cd "$(findmnt -fnt cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/${pid}/cgroup)"
      mkdir hung; echo 1 >hung/cgroup.freeze; for one in $(cat cgroup.procs); do echo $one >hung/cgroup.procs; done`;
    await before.run(['sh', '-ec', `${freeze}; ${restart.join(' ')}`]);
    const readOnly = () => sql(before, 'SELECT @@read_only').catch(() => 'killed');
    await until(`${before.name} is closed`, async () => (await readOnly()) !== '0', readOnly);
    expect(await shownOf(before, 'hostkeel', 'MainPID')).toBe(pid);
    await before.run(['kill', '-KILL', pid]);
    await losses.end('an agent that hangs before its restart', loss);
  }, 300_000);
});
