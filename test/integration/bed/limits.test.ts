/** Memory, time and disks of a host have the bounds that a test gives them. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage, type Host } from '../../../lab/bed/index.ts';

/** The limit as a process in the host can read it, in either kind of control groups. */
const limitOf = async (host: Host): Promise<number> => {
  const script =
    'cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes';
  return Number(await host.run(['sh', '-c', script]));
};

describe('the bounds of a host', () => {
  const fixture = useBed('it-limits', baseImage, [
    { name: 'small', memoryMb: 200 },
    { name: 'large', memoryMb: 700 },
  ]);
  const host = (name: string) => fixture.bed.host(name);

  it('show its memory limit to its processes', async () => {
    expect(await limitOf(host('small'))).toBe(200 * 1024 * 1024);
    expect(await limitOf(host('large'))).toBe(700 * 1024 * 1024);
  });

  it('hold for commands and services alike: what wants more is killed, in the small host only', async () => {
    const hog = ['sh', '-c', 'head -c 400M /dev/zero | tail | wc -c'];
    expect(await host('large').run(hog)).toBe(`${400 * 1024 * 1024}\n`);
    expect(await host('small').run(hog)).toBe('0\n');
    const service = ['systemd-run', '--wait', '--quiet', '--pipe', ...hog];
    expect(await host('large').run(service)).toBe(`${400 * 1024 * 1024}\n`);
    expect(await host('small').run(service)).toBe('0\n');
  });

  it('let it stand still as a whole and go on', async () => {
    const small = host('small');
    const beats = (): number => {
      try {
        return Number(readFileSync(`/proc/${small.leaderPid()}/root/run/beats`, 'utf8'));
      } catch {
        return 0;
      }
    };
    const beat =
      'i=0; while :; do i=$((i+1)); echo $i > /run/beats.new; mv /run/beats.new /run/beats; sleep 0.02; done';
    await small.run(['systemd-run', '--quiet', 'sh', '-c', beat]);
    await expect.poll(beats).toBeGreaterThan(2);
    await small.freeze();
    const before = beats();
    await expect(small.exec(['true'])).rejects.toThrow('host small is frozen: it cannot run true');
    await sleep(300);
    expect(beats()).toBe(before);
    await small.thaw();
    await expect.poll(beats).toBeGreaterThan(before);
    await small.freeze();
    await small.pullPlug();
    await small.boot();
  });

  it('can be a disk that is full', async () => {
    await host('large').run([
      'sh',
      '-c',
      'mkdir -p /srv/data; echo old > /srv/data/old; chown daemon:daemon /srv/data; chmod 750 /srv/data',
    ]);
    await host('large').mountSmall('/srv/data', 1);
    expect(await host('large').readFile('/srv/data/old')).toBe('old\n');
    expect(await host('large').run(['stat', '-c', '%a %U', '/srv/data'])).toBe('750 daemon\n');
    const full = await host('large').exec(['dd', 'if=/dev/zero', 'of=/srv/data/new', 'bs=1M', 'count=2']);
    expect(full.stderr).toContain('No space left on device');
    const service = await host('large').exec([
      'systemd-run',
      '--wait',
      '--pipe',
      '-q',
      '-p',
      'ProtectSystem=strict',
      '-p',
      'ReadWritePaths=/srv/data',
      'sh',
      '-c',
      'head -c 9000 /dev/zero > /srv/data/more',
    ]);
    expect(service.stderr).toContain('No space left on device');
    await host('large').unmount('/srv/data');
    await host('large').run(['sh', '-c', 'test -e /srv/data/old && ! test -e /srv/data/new']);
  });

  it('can be a directory that is read-only', async () => {
    await host('large').mountReadOnly('/etc');
    expect((await host('large').exec(['touch', '/etc/x'])).stderr).toContain('Read-only file system');
    await host('large').unmount('/etc');
    await host('large').run(['touch', '/etc/x']);
  });
});
