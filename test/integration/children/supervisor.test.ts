/** A supervisor in a process of its own: when it is killed, and as the first process of a PID namespace. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { allProcesses } from '../../support/children/processes.ts';
import { shell, store } from '../../support/children/programs.ts';
import { newHome, patiently } from '../../support/children/rig.ts';

const main = fileURLToPath(new URL('../../support/children/supervisor.ts', import.meta.url));
const slowly = { ...patiently, interval: 100 };

/** A command that only this test runs. */
const sleep = `sleep 300.${process.pid}`;
const sleepers = () => allProcesses().filter(({ command }) => command.includes(sleep));
const childrenOf = (pid: number | undefined) => allProcesses().filter(({ parent }) => parent === pid);
const wardenOf = (pid: number | undefined) =>
  childrenOf(pid).find(({ command }) => command.includes('hostkeel-warden'))?.pid;

const supervise = (scripts: readonly string[], mode = '', prefix: readonly string[] = []) => {
  const home = newHome();
  for (const [i, script] of scripts.entries()) store(home, `p${i}`, shell(script));
  const [command = '', ...rest] = [...prefix, process.execPath, '--no-warnings', main, home, mode];
  const child = spawn(command, rest, { stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  let text = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
  const says = (line: string) => vi.waitFor(() => expect(text.split('\n')).toContain(line), patiently);
  return { child, says, text: () => text, ended: once(child, 'close') };
};

/** One grandchild has no environment, and one has left the group. */
const family = `trap "" TERM; env -i ${sleep} & setsid ${sleep} & wait`;
const hasGrown = () =>
  vi.waitFor(() => expect(sleepers().filter(({ command }) => command === sleep)).toHaveLength(2), slowly);

it('leaves no child or grandchild when it is killed, also if its warden was killed before', async () => {
  const { child, says } = supervise([`trap "echo answer" USR1; ${family}; wait`]);
  await hasGrown();
  const first = wardenOf(child.pid) ?? expect.unreachable();
  process.kill(first, 'SIGKILL');
  await vi.waitFor(() => expect(wardenOf(child.pid) ?? first).not.toBe(first), slowly);
  // It answers only when it has told the new warden all groups.
  child.kill('SIGUSR1');
  await says('answer');
  child.kill('SIGKILL');
  await vi.waitFor(() => expect(sleepers()).toEqual([]), slowly);
});

it('leaves no child that it was just starting', async () => {
  const { ended } = supervise(
    Array.from({ length: 10 }, () => `exec env -i ${sleep}`),
    'die',
  );
  expect(await ended).toEqual([null, 'SIGKILL']);
  await vi.waitFor(() => expect(sleepers()).toEqual([]), slowly);
});

it('ends what has left its group when it stops in good order', async () => {
  const { child, ended } = supervise([family.replace('trap "" TERM; ', '')]);
  await hasGrown();
  const warden = wardenOf(child.pid);
  child.kill('SIGTERM');
  expect(await ended).toEqual([0, null]);
  expect(allProcesses().filter(({ pid }) => pid === warden)).toEqual([]);
  await vi.waitFor(() => expect(sleepers()).toEqual([]), slowly);
});

it('as PID 1 reaps orphans, keeps the exit codes of its own children, and passes signals on', async () => {
  const signals = ['USR1', 'USR2', 'WINCH', 'QUIT'];
  const traps = signals.map((name) => `trap "echo got ${name}" ${name}`).join('; ');
  const orphans = 'for i in $(seq 200); do (true &); done; echo orphaned';
  const { child, says, text, ended } = supervise(
    [
      `${traps}; echo trapped; ${sleep} & while :; do wait; done`,
      `${orphans}; exec ${sleep}`,
      `${sleep} & exit 7`,
    ],
    'commands',
    ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'],
  );
  const codes = `codes ${Array.from({ length: 40 }, (_, code) => code).join(' ')}`;
  for (const line of ['trapped', 'orphaned', 'p2: exited with code 7', codes]) await says(line);
  const init = childrenOf(child.pid)[0]?.pid ?? expect.unreachable();
  // Two programs and the warden.
  await vi.waitFor(
    () => expect(childrenOf(init).map(({ isZombie }) => isZombie)).toEqual([false, false, false]),
    slowly,
  );
  for (const name of signals) {
    process.kill(init, `SIG${name}`);
    await says(`got ${name}`);
  }
  process.kill(init, 'SIGTERM');
  expect(await ended).toEqual([0, null]);
  expect(text()).toContain('p0: stopped');
  expect(text()).not.toMatch(/debugger|inspector/i);
});
