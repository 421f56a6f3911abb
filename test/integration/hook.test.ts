/** The failover hook as Orchestrator calls it, through the launcher: an event is whole and durable, or not there. */
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../lab/apt.ts';
import { maxValue } from '../../src/operations/hooks/events/event.ts';
import { phases } from '../../src/operations/hooks/events/phases.ts';
import { type Hook, installedHook, recovery } from '../support/hook/hook.ts';

beforeAll(() => ensurePackages(['strace']), 600_000);

let hook: Hook;
beforeEach(async () => {
  hook = await installedHook();
}, 300_000);
afterEach(() => hook.remove());

const post = ['--phase', 'post-master'] as const;

describe('a hook', () => {
  it('stores Orchestrator’s values, creates its inbox, and prints one line', async () => {
    const { code, stdout, stderr } = await hook.run(post, recovery);
    const [name = ''] = hook.events();
    expect({ code, stdout, stderr }).toEqual({
      code: 0,
      stdout: `agent failover-hook: post-master stored as ${name}\n`,
      stderr: '',
    });
    expect(name).toMatch(/^\d{13}-\d+-[0-9a-f]{12}\.json$/);
    expect(hook.read(name)).toMatchObject({
      v: 1,
      phase: 'post-master',
      values: { FAILURE_TYPE: 'DeadMaster', FAILED_HOST: '10.77.0.11', RECOVERY_UID: '1700000000:abc' },
      invalid: [],
    });
    expect(statSync(hook.inbox).mode & 0o777).toBe(0o700);
    expect(statSync(join(hook.inbox, name)).mode & 0o777).toBe(0o600);
    expect(hook.leftovers()).toEqual([]);
  });

  it('takes its phase and its inbox also after "="', async () => {
    const inbox = join(hook.directory, 'deep/er');
    expect((await hook.run(['--phase=pre', `--inbox=${inbox}`], recovery)).code).toBe(0);
    expect(hook.events(inbox)).toHaveLength(1);
  });

  it.each(phases.map((p) => p.name))(
    'of phase %s ends with 0 where it could not be stored, and says where and why, to the system too',
    async (phase) => {
      writeFileSync(hook.inbox, 'a file is in its place');
      const { code, stdout } = await hook.run(['--phase', phase], recovery);
      expect(code).toBe(0);
      expect(stdout).toMatch(`agent failover-hook: ${phase} NOT stored in ${hook.inbox}: `);
      expect(stdout).toMatch(/EEXIST.*; logged to the system journal\n$/);
      expect(hook.told().lines).toEqual([
        expect.stringMatching(`^agent failover-hook: ${phase} NOT stored .* FAILED_HOST=10.77.0.11 `),
      ]);
    },
  );

  it('of an unknown phase is a usage error by hand, and an event in a recovery', async () => {
    const { code, stdout } = await hook.run(['--phase', 'pst']);
    expect(code).toBe(64);
    expect(stdout).toContain(
      'unknown phase "pst", nothing stored; usage: agent failover-hook --phase detection|',
    );
    expect((await hook.run(['--phase', 'pst'], recovery)).code).toBe(0);
    expect(hook.events().map((name) => hook.read(name))).toMatchObject([{ phase: 'unknown' }]);
  });

  it('shows its help like every other command', async () => {
    const { code, stdout } = await hook.run(['--help']);
    expect(code).toBe(0);
    expect(stdout).toContain('Usage: agent failover-hook --phase PHASE [--inbox DIR]');
  });
});

describe('a hook in a strange environment', () => {
  it('keeps the event and names what is wrong with it', async () => {
    const { code, stdout } = await hook.run(post, {
      ...recovery,
      ORC_FAILED_HOST: '{failedHost}',
      ORC_FAILED_PORT: '',
      ORC_COMMAND: 'a\u001b[31m\nb',
      ORC_COUNT_REPLICAS: 'x'.repeat(maxValue + 1),
    });
    const [name = ''] = hook.events();
    expect({ code, stdout }).toEqual({
      code: 0,
      stdout: `agent failover-hook: post-master stored as ${name} (4 values invalid)\n`,
    });
    expect(hook.read(name)).toMatchObject({
      invalid: [
        'COMMAND holds control characters or bytes that are not UTF-8',
        `COUNT_REPLICAS was cut from ${maxValue + 1} characters`,
        'FAILED_HOST is a literal placeholder',
        'FAILED_PORT is missing or empty',
      ],
    });
  });

  it.each([
    [{ NODE_OPTIONS: '--require /nonexistent' }],
    [{ NODE_OPTIONS: '--no-such-option', NODE_PATH: '/nonexistent' }],
    [{ HOSTKEEL_HOOK_TIMEOUT: 'soon' }],
    [{ HOSTKEEL_HOOK_TIMEOUT: '0' }],
    [{ HOSTKEEL_HOOK_TIMEOUT: '-1' }],
    [{ HOSTKEEL_HOOK_TIMEOUT: '' }],
    [{ TZ: 'nowhere', LC_ALL: 'xx_XX.nothing', HOME: '/nonexistent' }],
  ])('%j stores all the same', async (env) => {
    expect(await hook.run(post, { ...recovery, ...env })).toMatchObject({ code: 0 });
    expect(hook.events()).toHaveLength(1);
  });
});

describe('a hook that cannot answer', () => {
  it('is abandoned after its timeout, and lets the recovery go on', async () => {
    hook.replaceNode('sleep 8');
    const { code, stdout, stderr, ms } = await hook.run(['--phase', 'pre'], { HOSTKEEL_HOOK_TIMEOUT: '0.5' });
    expect({ code, stdout }).toEqual({ code: 0, stdout: '' });
    expect(stderr).toBe(
      "agent failover-hook --phase pre: no answer within 0.5 s; the event may not be stored, the agent's own observation has to find it; logged to the system journal\n",
    );
    expect(ms).toBeGreaterThan(450);
    expect(ms).toBeLessThan(5_000);
  });

  it('reports at once that Node exited without an answer', async () => {
    hook.replaceNode('exit 1');
    const { code, stderr, ms } = await hook.run(post, { HOSTKEEL_HOOK_TIMEOUT: '60' });
    expect(code).toBe(0);
    expect(stderr).toContain('--phase post-master: it ended without an answer; the event may not be stored');
    expect(ms).toBeLessThan(10_000);
  });

  it('has its malformed answer ignored', async () => {
    hook.replaceNode('echo "Segmentation fault"');
    expect((await hook.run(post)).code).toBe(0);
  });
});

describe('many hooks', () => {
  it('at once lose no event: two hundred', async () => {
    const env = { ...recovery, HOSTKEEL_HOOK_TIMEOUT: '160' };
    const answers = await Promise.all(
      Array.from({ length: 200 }, () => hook.run(['--phase', 'detection'], env)),
    );
    expect(answers.filter((a) => a.code !== 0)).toEqual([]);
    expect(new Set(hook.events()).size).toBe(200);
    expect(hook.leftovers()).toEqual([]);
  }, 240_000);

  it('killed at any moment leave whole events only', async () => {
    const rounds = 40;
    const { ms } = await hook.run(post, recovery);
    for (let round = 0; round < rounds; round += 1) {
      const { pid, ended } = hook.start(post, { ...recovery, ORC_COMMAND: 'x'.repeat(maxValue) });
      await new Promise((resolve) => setTimeout(resolve, (round * 1.2 * ms) / rounds));
      try {
        process.kill(-pid, 'SIGKILL');
      } catch {
        // It has ended before it could be killed.
      }
      await ended;
    }
    await hook.run(post, recovery);
    const whole = hook.events().map((name) => hook.read(name));
    expect(whole.length).toBeGreaterThan(0);
    for (const event of whole) expect(event).toMatchObject({ v: 1, phase: 'post-master', invalid: [] });
  }, 120_000);
});

it('writes, syncs, renames and syncs the directory, in this order, and opens no socket', async () => {
  const log = join(hook.directory, 'trace');
  const watched = 'trace=openat,write,fsync,rename,renameat,renameat2,socket,connect';
  execFileSync('strace', ['-f', '-y', '-o', log, '-e', watched, hook.launcher, 'failover-hook', ...post], {
    env: { PATH: process.env['PATH'], HOSTKEEL_INBOX: hook.inbox, HOSTKEEL_HOOK_TIMEOUT: '60', ...recovery },
    stdio: 'ignore',
  });
  const lines = readFileSync(log, 'utf8').split('\n');
  const calls = lines.flatMap((line) => {
    const call = /^\d+ +(\w+)\(/.exec(line)?.[1];
    if (call === undefined || !line.includes(hook.inbox)) return [];
    if (call === 'fsync') return [line.includes('.tmp>') ? 'fsync of the file' : 'fsync of the directory'];
    return call === 'openat' ? [] : [call.replace(/^renameat2?$/, 'rename')];
  });
  expect(calls).toEqual(['write', 'fsync of the file', 'rename', 'fsync of the directory']);
  // Without HOME the shell's own C library asks for a cache of users; nothing else is asked, and nothing afar.
  const sockets = lines.filter((l) => /\b(socket|connect)\(/.test(l));
  const foreign = (l: string): boolean => !l.includes('nscd/socket') && !/socket\(AF_UNIX/.test(l);
  expect(sockets.filter(foreign)).toEqual([]);
  const parts = lines.filter((l) => /(hook\.cjs)/.test(l) && l.includes('openat('));
  expect(parts.length).toBeGreaterThan(0);
  expect(lines.filter((l) => l.includes('.mjs'))).toEqual([]);
}, 60_000);
