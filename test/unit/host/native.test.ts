/** What Node lacks: notifications, locks and time since boot. */
import { execFile, execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { acquireLock } from '../../../src/host/lock/agent.ts';
import { notifier, unixAddress } from '../../../src/host/native/notify.ts';
import { ownFolder } from '../../support/engine/folder.ts';

beforeAll(() => ensurePackages(['python3']), 600_000);

const src = (path: string): string => join(import.meta.dirname, '../../../src', path);

/** A service manager's ear; Python has the datagrams that Node lacks. */
const listen = (socket: string, ready: string): Promise<string> => {
  const name = socket.startsWith('@') ? `"\\0${socket.slice(1)}"` : `"${socket}"`;
  const script = `import socket\ns=socket.socket(socket.AF_UNIX,socket.SOCK_DGRAM)\ns.bind(${name})\nopen("${ready}","w").close()\ns.settimeout(20)\nprint(s.recv(4096).decode(),end="")`;
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  execFile('python3', ['-c', script], (error, stdout) => (error === null ? resolve(stdout) : reject(error)));
  return promise;
};

const readable = async (path: string): Promise<void> => {
  for (let look = 0; look < 400; look += 1) {
    try {
      readFileSync(path);
      return;
    } catch {
      await delay(25);
    }
  }
  throw new Error(`${path} did not appear`);
};

describe('notifications', () => {
  it.each(['path', 'abstract'])(
    'reach a socket with a %s name, one line each',
    async (kind) => {
      const place = await ownFolder();
      const socket = kind === 'path' ? join(place, 'notify') : `@hostkeel-test-${process.pid}`;
      const heard = listen(socket, join(place, 'ready'));
      await readable(join(place, 'ready'));
      notifier(socket)(['READY=1', 'STATUS=two\nlines']);
      expect(await heard).toBe('READY=1\nSTATUS=two lines');
    },
    30_000,
  );

  it('without a service manager go nowhere', () => {
    expect(() => notifier(undefined)(['READY=1'])).not.toThrow();
  });

  it('to nobody are reported as lost, and end no process', () => {
    expect(notifier('/no/such/socket')(['READY=1'])).toBe(false);
  });

  it('refuse a name that the kernel would cut', () => {
    expect(() => unixAddress(`/${'x'.repeat(108)}`)).toThrow('longer than unix(7) allows');
  });
});

describe('the lock', () => {
  it('is held by one process, names it, and is free after its death', async () => {
    const path = join(await ownFolder(), 'run/agent.lock');
    const script = `import { acquireLock } from '${src('host/lock/agent.ts')}'; try { acquireLock('${path}'); console.log('got it'); } catch (e) { console.log(e.exit, e.message); }`;
    const other = (): string =>
      execFileSync(
        process.execPath,
        ['--disable-warning=ExperimentalWarning', '--input-type=module', '-e', script],
        { encoding: 'utf8' },
      ).trim();
    expect(other()).toBe('got it');
    const lock = acquireLock(path);
    expect(other()).toBe(`tempfail another agent (pid ${process.pid}) holds ${path}`);
    lock.release();
    expect(other()).toBe('got it');
  }, 30_000);

  it('says what is in its way', async () => {
    const file = join(await ownFolder(), 'run');
    writeFileSync(file, '');
    expect(() => acquireLock(join(file, 'agent.lock'))).toThrow(
      `cannot lock ${file}/agent.lock: something else is in its place`,
    );
  });
});

describe('the clock', () => {
  it('counts since boot, as the kernel does', () => {
    const uptime = Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0]) * 1000;
    expect(Math.abs(systemClock().now().mono - uptime)).toBeLessThan(1000);
  });

  it("sleeps, and wakes with the caller's reason", async () => {
    const clock = systemClock();
    const before = clock.now().mono;
    await clock.sleep(30);
    expect(clock.now().mono - before).toBeGreaterThanOrEqual(29);
    const controller = new AbortController();
    const sleeping = clock.sleep(60_000, controller.signal);
    controller.abort(new Error('enough'));
    await expect(sleeping).rejects.toThrow('enough');
  });
});
