/** What `agent up` does when programs end. */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { expectPoliciesKept, jobsOf, servicesOf } from '../../support/restart-policy.ts';
import { install, project, soon } from './project.ts';

let installed = '';
beforeAll(async () => {
  installed = await install();
  return () => rmSync(installed, { recursive: true });
}, 300_000);

const shell = (script: string, options: object = {}, more: object = {}) => ({
  profile: 'service',
  ...more,
  options: { command: ['sh', '-c', script], ...options },
});
const withServices = (services: object) =>
  project(installed, { 'hostkeel.yaml': JSON.stringify({ services }) });

describe('agent up', { timeout: 300_000 }, () => {
  it('runs each program as often as its restart policy says, and counts that', async () => {
    const here = project(installed, {});
    const jobs = await jobsOf(1, 6);
    here.write('hostkeel.yaml', JSON.stringify({ services: servicesOf(jobs, here.folder) }));
    const up = here.agent('up');
    const reload = async (): Promise<void> => {
      up.child.kill('SIGHUP');
      await up.says('is reloaded');
      await here.report();
    };
    await expectPoliciesKept(jobs, {
      sh: async (script) => execFileSync('sh', ['-c', script], { cwd: here.folder, encoding: 'utf8' }),
      rows: async () => (await here.report()).services,
      retry: reload,
    });
  });

  it.for([
    ['exit 7', {}, 7],
    ['kill -s KILL $$', {}, 137],
    ['exit 0', { checks: [{ command: 'false' }] }, 0],
    ['! mkdir first', { restart: { policy: 'on_failure', backoff: '1ms' } }, 0],
    ['exit 0', { tasks: [{ name: 'seed', command: 'false' }] }, 1],
  ] as const)('exits with the essential program "%s" %j: exit code %i', async ([script, options, code]) => {
    const here = withServices({
      db: shell('exec program db', { checks: [{ command: 'test -s events' }] }),
      tests: shell(script, { essential: true, ...options }, { depends_on: ['db'] }),
      off: shell('exit 9', { essential: true }),
    });
    expect(await here.agent('up', '--disable', 'off').ended).toMatchObject({
      code,
      stderr: expect.stringContaining('tests is essential'),
    });
    expect(here.events()).toEqual(['start db', 'stop db']);
  });

  it('ends after a failed task and a program that was never ready, and promises no further attempt', async () => {
    const { code, stderr } = await withServices({
      web: shell('exit 0', { tasks: [{ name: 'seed', command: 'false' }] }),
      job: shell(
        'exit 0',
        { restart: 'never', checks: [{ command: 'false' }] },
        { stage: { timeout: '1s' } },
      ),
    }).agent('up').ended;
    expect(code).toBe(1);
    expect(stderr).toContain('web has failed: task seed: false: exit code 1\n');
    expect(stderr).toContain('job has failed: its program has exited; not ready within 1s');
    expect(stderr).not.toContain('attempt');
  });

  it.for([
    ['lets a check that is running finish', 'sleep 0.3', ['checked', 'stop db']],
    ['cuts off a slow check', 'sleep 4.5', ['stop db']],
  ] as const)('%s before it stops the program', async ([, wait, expected]) => {
    // The check itself sends the signal, so that it is certain to be running then.
    const check = `test -s events && test -s pid || exit 1; kill $(cat pid); ${wait}; echo checked >>events`;
    const here = withServices({
      db: shell('exec program db', { checks: [{ command: ['sh', '-c', check], timeout: '5s' }] }),
    });
    const up = here.agent('up');
    here.write('pid', String(up.child.pid));
    expect(await up.ended).toMatchObject({ code: 0 });
    expect(here.events()).toEqual(['start db', ...expected]);
  });

  it('gives one hint for a program that daemonizes or needs stdin, and none for one that fails', async () => {
    const restart = { backoff: '50ms' };
    const up = withServices({
      forks: shell('sleep 600 &', { restart }),
      reads: shell('cat', { restart }),
      fails: shell('exit 1', { restart }),
    }).agent('up');
    await soon(() => expect(up.said.stderr.match(/starts again in 200 ms/g)).toHaveLength(3));
    expect(up.said.stderr.match(/\w+(?=: hint: .*foreground.*stdin)/g)?.sort()).toEqual(['forks', 'reads']);
  });
});
