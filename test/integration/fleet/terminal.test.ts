/** What moves on a terminal, as tmux shows it in a window that is too small: nothing of an earlier picture stays. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { quoted } from '../../../src/fleet/text.ts';
import { operator, useOperator } from '../../support/fleet/light.ts';

useOperator({ moto: false });

let windows = 0;

const tmux = async (...args: readonly string[]): Promise<string> => {
  const own = ['-u', '-f', '/dev/null', '-S', join(operator.home, `tmux-${windows}`)];
  const env = { ...operator.env, LANG: 'C.UTF-8', NO_COLOR: '1' };
  return (await promisify(execFile)('tmux', [...own, ...args], { env })).stdout;
};

/** With what has scrolled away. */
const shown = async (): Promise<string> => (await tmux('capture-pane', '-p', '-J', '-S', '-')).trimEnd();

const patiently = { timeout: 60_000 };

/** Answers the window after three rounds, and after Ctrl-C. */
const watch = async (rows: number, ...args: readonly string[]): Promise<readonly [string, string]> => {
  const words = [...operator.program, 'fleet', ...args, '--interval', '100ms'].map(quoted).join(' ');
  operator.door.calls.clear();
  windows += 1;
  await tmux(
    'new-session',
    '-d',
    '-x',
    '60',
    '-y',
    String(rows),
    'sh',
    '-c',
    `trap : INT; echo before; ${words}; echo "exit $?"; read -r _`,
  );
  await expect.poll(() => operator.door.calls.get('DescribeInstances') ?? 0, patiently).toBeGreaterThan(3);
  const moving = await shown();
  await tmux('send-keys', 'C-c');
  await expect.poll(shown, patiently).toMatch(/exit \d+$/);
  return [moving, await shown()];
};

beforeAll(async () => {
  await ensurePackages(['tmux']);
  operator.door.simulate(30, { ping: 'Lost\x1b[2J\n', spawn: () => expect.unreachable('it is not online') });
});

afterEach(() => tmux('kill-server'));

it('fits the table of a wait into the window, and takes it away at Ctrl-C', async () => {
  const [moving, end] = await watch(10, 'wait');
  expect(moving).toMatch(
    /^before\n\S+: 0 of 30 hosts healthy\nHOST .*\n(client-\d .{50}…\n){6}… more than the window holds$/,
  );
  expect(end).toMatch(
    /^before\nINTERRUPTED after \S+:\n( {2}client-\d+: .*\(Lost\\x1b\[2J\\x0a\)\n){30}exit 75$/,
  );
});

it('shows one status at a time, and leaves the last one whole', async () => {
  const [moving, end] = await watch(10, 'status', '--watch');
  expect(moving).toMatch(/^before\n--- \S+\nno status of .{46}…\n.*no status of 30 hosts$/);
  expect(end).toMatch(/^before\n--- \S+\nno status of .* and 20 more: .*\n.*no status of 30 hosts\nexit 0$/);
});
