/** A host without a cluster: what its commands say, and the removal of a service. Each test builds on the one before. */
import { describe, expect, it, vi } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage, withAgent } from '../../../lab/bed/index.ts';
import { reloadFile } from '../../../src/daemon/systemd/ticks.ts';
import { expectPoliciesKept, jobsOf, servicesOf } from '../../support/restart-policy.ts';

const fixture = useBed('alone', async () => withAgent(await baseImage()), [{ name: 'shop' }]);
const host = () => fixture.bed.host('shop');
const sh = async (script: string): Promise<string> => (await host().run(['sh', '-c', script])).trim();
const patiently = { timeout: 60_000, interval: 300 };

/** The exit code, then all that it printed. */
const agent = async (words: string): Promise<string> => {
  const { code, stdout, stderr } = await host().exec(['agent', ...words.split(' ')]);
  return `${code}\n${stdout}${stderr}`;
};
const untilStatus = (expected: RegExp): Promise<void> =>
  vi.waitFor(async () => expect(await agent('status')).toMatch(expected), patiently);

const secret = '/etc/hostkeel/secrets.json';
const configure = (services: string): Promise<void> =>
  host().writeFile(
    '/etc/hostkeel/agent.yaml',
    `secrets: { provider: file, credentials: ${secret} }\ntiming: { forming_cycle: 1s }\nservices:\n${services}`,
  );

const services = `  store:
    profile: service
    options:
      user: store
      files: { store.conf: '\${instance.address} \${secret.store}' }
      command: sh
      args: [-c, 'echo 1 >rows; exec sleep 10000']
  web:
    profile: service
    depends_on: [store]
    options:
      environment: { LOGIN: '\${secret.store}' }
      command: sh
      args: [-c, 'test ! -e /run/broken && exec sleep 10000; echo "error: $LOGIN was refused"; exit 1']
`;

describe('a host without a cluster', { timeout: 180_000 }, () => {
  it('names the secret that it waits for, and takes it up when it comes and when it changes', async () => {
    await configure(services);
    await sh('systemctl start --no-block hostkeel');
    await untilStatus(
      /^1\n.*store +waits for the secret.*web +waits for store.*secrets.json does not exist yet/s,
    );
    await host().writeFile(secret, '{"store":"first-Pa55"}', { mode: 0o600 });
    await untilStatus(/^0\n.*This host is healthy. All 2 services are up./s);
    await host().writeFile(secret, '{"store":"second-Pa55"}', { mode: 0o600 });
    expect(await agent('once')).toMatch(/^0\n/);
    expect(await sh('cat /etc/hostkeel-store/store.conf')).toBe(`${host().address} second-Pa55`);
  });

  it('says that a file is not in force, and agent once applies it, also right after a failure', async () => {
    const file = '/etc/hostkeel/conf.d/extra.yaml';
    const extra = "tasks: [{ name: try, command: 'test -e /run/may' }], command: sleep 999";
    await host().writeFile(file, `services: { extra: { profile: service, options: { ${extra} } } }`);
    expect(await agent('status')).toContain(`differs from the one in force: ${file}`);
    expect(await agent('once')).toMatch(/^[1-9]\d*\nfailed: extra/);
    await sh('touch /run/may');
    expect(await agent('once')).toMatch(/^0\n/);
    expect(await sh('systemctl is-active hostkeel-extra')).toBe('active');
    await sh(`rm ${file} && agent once && agent remove extra --data --confirm extra --yes`);
    await untilStatus(/^0\n(?!.*warning)/s);
  });

  it('listens for no peer, passes its checks, and refuses what only a cluster can do', async () => {
    expect(await sh('ss -Hltn')).not.toContain(':8701');
    for (const command of ['plan', 'check', 'explain', 'doctor', 'iam-policy', 'peers', 'status --verbose'])
      expect(await agent(command)).toMatch(/^0\n(?!.*(writer|primary|role store))/s);
    for (const command of [
      'switchover',
      'promote --writer-gone',
      'rebuild',
      'drill',
      'drain',
      'pause --cluster --for 1m',
    ])
      expect(await agent(command)).toMatch(/^4\n.*is for a cluster, and this host's configuration has none/);
  });

  it('is not healthy at the first check after a unit has stopped, nor in a crash loop', async () => {
    await sh('agent pause; systemctl stop hostkeel-web');
    // A cycle that has seen it meanwhile says that its start waits for the end of the pause.
    expect(await agent('status')).toMatch(/^1\n.*\nweb +(stopped|wait)/s);
    await sh('systemctl start hostkeel-web; agent resume');
    await untilStatus(/^0\n/);
    await sh('touch /run/broken; systemctl kill hostkeel-web');
    for (let look = 0; look < 4; look += 1)
      expect(await agent('status')).toMatch(/^1\n.*web +(failed|starting)/s);
  });

  it('quotes why a program exits, without its secret, and gives a remedy that works', async () => {
    await untilStatus(/error: \[secret\] was refused.*remedy: agent restart web/s);
    const said = await Promise.all(['status --verbose', 'explain', 'once'].map(agent));
    expect([...said, await host().journal('hostkeel.service')].join()).not.toContain('Pa55');
    await sh('rm /run/broken && agent restart web');
    await untilStatus(/\nweb +(running|starting)/);
    await sh('touch /run/broken; systemctl kill hostkeel-web');
  });

  it('names services that left, and removes them: the data only when asked twice, also without a daemon', async () => {
    expect(await agent('remove web --yes')).toMatch(/^4\n.*web is still configured/);
    await configure('');
    await sh('systemctl reload hostkeel');
    await untilStatus(/^1\n.*web is no longer configured.*agent remove web/s);
    expect(await agent('remove web --with-dependencies')).toMatch(/^2\n/);
    expect(await agent('remove web --with-dependencies --yes')).toMatch(/^0\n/);
    expect(
      await sh('systemctl list-units --all --no-legend "hostkeel-[ws]*"; find /etc -name "hostkeel-[ws]*"'),
    ).toBe('');
    expect(await sh('grep -rl Pa55 /var/lib/hostkeel || :')).toBe('');
    await untilStatus(/^0\n.*its data is kept in \/var\/lib\/hostkeel-store/s);
    await sh('systemctl stop hostkeel');
    expect(await agent('remove store --data --yes')).toMatch(/^4\n.*--confirm store/s);
    expect(await sh('cat /var/lib/hostkeel-store/rows')).toBe('1');
    expect(await agent('remove store --data --confirm store --yes')).toMatch(/^0\n/);
    expect(await sh('find /var/lib -maxdepth 1 -name "hostkeel-*"')).toBe('');
  });

  it('takes a reload while it starts, and keeps units that are ordered after it waiting until then', async () => {
    const states = () => sh('systemctl show -P ActiveState hostkeel later | xargs');
    const waiting = (name: string) =>
      `  ${name}:\n    profile: service\n    options: { command: sleep, args: ['10000'], files: { key: '\${secret.${name}}' } }\n`;
    await configure(waiting('old'));
    await sh('systemctl start --no-block hostkeel');
    await sh('systemd-run --no-block --unit later -p After=hostkeel.service sleep 10000');
    await untilStatus(/^1\n.*old +wait/s);
    // The reload of the test before was for another agent.
    expect(await sh('ls /run/hostkeel')).not.toContain(reloadFile);
    expect(await states()).toBe('activating inactive');
    await configure(waiting('new'));
    await sh('timeout 60 systemctl reload hostkeel');
    await untilStatus(/^1\n.*new +wait/s);
    await vi.waitFor(async () => expect(await states()).toBe('active active'), patiently);
  });

  it('runs each program as often as its restart policy says, and counts that', {
    timeout: 600_000,
  }, async () => {
    const jobs = await jobsOf(2, 3);
    await host().writeFile(
      '/etc/hostkeel/agent.yaml',
      JSON.stringify({ services: servicesOf(jobs, '/srv') }),
    );
    await sh('systemctl stop hostkeel; systemctl start --no-block hostkeel');
    const again = 'agent resume --retry; agent once || [ $? = 75 ]';
    await expectPoliciesKept(jobs, {
      overcounts: true,
      sh: (script) => sh(`cd /srv; ${script}`),
      rows: async () =>
        JSON.parse((await host().exec(['agent', 'status', '--format', 'json'])).stdout).cluster.services,
      retry: () =>
        host().run(['sh', '-ec', `${again}; systemctl reset-failed; ${again}`], { timeoutMs: 300_000 }),
    });
  });
});
