/** A host of the bed is a machine: it boots, runs commands, keeps its disk, and dies in both ways. */
import { describe, expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage } from '../../../lab/bed/index.ts';

describe('a booted host', () => {
  const fixture = useBed('it-boot', baseImage, [{ name: 'alpha', instanceId: 'i-0a' }]);
  const alpha = () => fixture.bed.host('alpha');

  it('comes up as far as `running`, with systemd as PID 1 and no failed unit', async () => {
    await alpha().run(['sh', '-c', 'systemctl is-system-running --wait']);
    expect(await alpha().run(['cat', '/proc/1/comm'])).toBe('systemd\n');
    expect(await alpha().run(['systemctl', '--failed', '--no-legend'])).toBe('');
  });

  it('has its own name, address, routes and machine-id', async () => {
    expect(await alpha().run(['hostname'])).toBe('alpha\n');
    expect(await alpha().run(['ip', '-4', '-o', 'addr', 'show', 'host0'])).toContain('inet 10.77.0.11/24');
    expect(await alpha().run(['ip', 'route'])).toContain('default via 10.77.0.1 dev host0');
    expect(await alpha().run(['ip', 'route'])).toContain('169.254.169.254 dev host0');
    expect(await alpha().readFile('/etc/machine-id')).toMatch(/^[0-9a-f]{32}\n$/);
    expect(alpha().instanceId).toBe('i-0a');
  });

  it('answers a command with its code, output and errors', async () => {
    const result = await alpha().exec(['sh', '-c', 'cat; echo no >&2; exit 7'], { input: 'yes' });
    expect(result).toEqual({ code: 7, stdout: 'yes', stderr: 'no\n' });
    expect((await alpha().exec(['sh', '-c', 'kill -9 $$'])).code).toBe(137);
    await expect(alpha().run(['false'])).rejects.toThrow('alpha: false: ended with 1');
  });

  it('shows a command nothing of the environment that the test runs in', async () => {
    const env = await alpha().run(['env'], { env: { GREETING: 'hello' }, cwd: '/tmp' });
    const names = env
      .trim()
      .split('\n')
      .map((line) => line.split('=')[0]);
    expect(names.filter((n) => !['_', 'SHLVL', 'OLDPWD'].includes(n ?? '')).sort()).toEqual([
      'GREETING',
      'HOME',
      'LANG',
      'PATH',
      'PWD',
    ]);
    expect(env).toContain('GREETING=hello');
    expect(await alpha().run(['pwd'], { cwd: '/tmp' })).toBe('/tmp\n');
  });

  it('ends a command that takes too long, and what it started', async () => {
    const result = await alpha().exec(['sh', '-c', 'sleep 4711 & sleep 4711'], { timeoutMs: 300 });
    expect(result.code).toBe(124);
    expect((await alpha().exec(['pgrep', '-f', 'sleep 471[1]'])).code).toBe(1);
  });

  it('takes files with mode and owner, also where a symlink would lead out of it', async () => {
    await alpha().writeFile('/srv/deep/er/file', 'one\n', { mode: 0o600, owner: 'root:adm' });
    expect(await alpha().run(['stat', '-c', '%a %U:%G', '/srv/deep/er/file'])).toBe('600 root:adm\n');
    await alpha().run(['ln', '-s', '/etc', '/srv/link']);
    await alpha().writeFile('/srv/link/only-here', 'two\n');
    expect(await alpha().readFile('/etc/only-here')).toBe('two\n');
    await expect(alpha().readFile('/etc/nowhere')).rejects.toThrow('alpha: cat /etc/nowhere');
  });
});

describe('power', () => {
  const fixture = useBed('it-power', baseImage, [{ name: 'alpha' }]);
  const alpha = () => fixture.bed.host('alpha');

  it('off and on keeps disk, identity and journal, and forgets /run', async () => {
    const id = await alpha().readFile('/etc/machine-id');
    await alpha().run([
      'sh',
      '-c',
      'echo kept > /var/lib/kept; echo lost > /run/lost; systemd-cat -t probe echo before',
    ]);
    await alpha().powerOff();
    expect(alpha().leaderPid()).toBeUndefined();
    await expect(alpha().exec(['true'])).rejects.toThrow('host alpha is off: it cannot run true');
    expect(await alpha().readFile('/var/lib/kept')).toBe('kept\n');
    await alpha().writeFile('/etc/while-off', 'x');
    await alpha().boot('running');
    expect(await alpha().readFile('/var/lib/kept')).toBe('kept\n');
    expect(await alpha().readFile('/etc/while-off')).toBe('x');
    expect(await alpha().readFile('/etc/machine-id')).toBe(id);
    expect((await alpha().exec(['cat', '/run/lost'])).code).toBe(1);
    expect(await alpha().journal()).toMatch(/probe\[\d+\]: before/);
  });

  it('runs a unit that was enabled while it was off', async () => {
    await alpha().powerOff();
    const unit =
      '[Service]\nType=oneshot\nExecStart=/bin/sh -c "echo ran > /var/lib/ran"\nRemainAfterExit=yes\n';
    await alpha().writeFile('/usr/lib/systemd/system/once.service', unit);
    await alpha().enable('once.service');
    await alpha().boot('running');
    expect(await alpha().readFile('/var/lib/ran')).toBe('ran\n');
  });

  it('pulled says no farewell: no unit is stopped, what was synced is there', async () => {
    const unit =
      '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\nExecStop=/bin/touch /var/lib/stopped\n';
    await alpha().writeFile('/etc/systemd/system/polite.service', unit);
    await alpha().run(['systemctl', 'start', 'polite.service']);
    await alpha().run(['sh', '-c', 'echo kept > /var/lib/pulled; sync']);
    await alpha().pullPlug();
    expect(alpha().leaderPid()).toBeUndefined();
    await alpha().boot();
    expect(await alpha().readFile('/var/lib/pulled')).toBe('kept\n');
    expect((await alpha().exec(['test', '-e', '/var/lib/stopped'])).code).toBe(1);
  });

  it('never lets a command in too early, onto the disk of the machine itself', async () => {
    for (let round = 0; round < 5; round += 1) {
      await alpha().pullPlug();
      await alpha().boot('started');
      expect(await alpha().run(['cat', '/etc/hostname'])).toBe('alpha\n');
    }
  });

  it('is refused twice', async () => {
    await expect(alpha().boot()).rejects.toThrow('host alpha is running already');
  });
});
