/** `agent fleet run` through the real SDK, with commands that really run. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { sha256 } from '../../../src/lib/sha256.ts';
import { launch, operator, useOperator } from '../../support/fleet/light.ts';
import type { LightHost } from '../../support/fleet/machine.ts';

useOperator();

let one: LightHost;
let two: LightHost;

beforeAll(async () => {
  one = await launch({ Name: 'web-1', team: 'web' });
  two = await launch({ Name: 'web-2', team: 'web' });
  writeFileSync(join(two.srv, 'ill'), '');
});

const run = (...args: readonly string[]) => operator.agent('fleet', 'run', ...args);
const web = ['--select', 'team=web'];
const hostsIn = (stdout: string): readonly object[] => JSON.parse(stdout).hosts;
const patiently = { timeout: 60_000 };

it('gives the program its arguments as they are, and writes control characters out', async () => {
  const words = ["it's", '$(touch /srv/no)', '{{ssm:/secret}}', 'two\nlines', '\x1b[2J', ''];
  const { code, stdout, stderr } = await run('--select', 'web-1', '--', 'printf', '[%s]\\n', ...words);
  const lines = ["[it's]", '[$(touch /srv/no)]', '[{{ssm:/secret}}]', '[two', 'lines]', '[\\x1b[2J]', '[]'];
  expect({ code, stdout, stderr }).toEqual({
    code: 0,
    stdout: lines.map((line) => `web-1 | ${line}\n`).join(''),
    stderr: 'exit 0: 1 host\n',
  });
  expect(existsSync(join(one.srv, 'no'))).toBe(false);
});

it('names offline hosts first, reports each exit code, and runs once if an AWS response is lost', async () => {
  await launch({ Name: 'new\x9b]0;x\n $(id)', team: 'web2' }, false);
  const refused = await launch({ Name: 'web-3', team: 'web2' });
  refused.isRefused = true;
  // Only SSM knows that.
  (await launch({ Name: 'web-4', team: 'web2' })).isWindows = true;
  operator.door.lostAnswers = 1;
  const script =
    'echo x >>/srv/ran; echo out; echo err >&2; : >/dev/stdout; : >/dev/stderr; ! test -e /srv/ill || exit 7';
  const { code, stdout, stderr } = await run(
    '--select',
    'team=web,web2',
    '--shell',
    '--format',
    'json',
    '--',
    script,
  );
  expect(stderr).toMatch(/^not online: new_0_x_id_: SSM does not know it/);
  expect(hostsIn(stdout)).toMatchObject([
    { host: 'new_0_x_id_', outcome: 'offline' },
    { host: 'web-1', outcome: 'ok', code: 0, stdout: 'out\n', stderr: 'err\n' },
    { host: 'web-2', outcome: 'exited', code: 7 },
    { host: 'web-3', outcome: 'offline' },
    { host: 'web-4', outcome: 'offline', because: expect.stringContaining('not Linux') },
  ]);
  expect(code).toBe(1);
  // The first SendCommand was refused for web-3, so the lost answer was that of a half.
  expect(operator.door.lostAnswers).toBe(0);
  expect([one, two].map(({ srv }) => readFileSync(join(srv, 'ran'), 'utf8'))).toEqual(['x\n', 'x\n']);
});

it('begins no further batch after a failure', async () => {
  const args = ['--batch', '50%', '--stop-after', '1', '--format', 'json', '--', 'test', '-e', '/srv/ill'];
  const { code, stdout } = await run(...web, ...args);
  expect([code, hostsIn(stdout)]).toMatchObject([1, [{ outcome: 'exited' }, { outcome: 'skipped' }]]);
});

it('distinguishes a program timeout from a delivery timeout, and keeps the output so far', async () => {
  two.isDeaf = true;
  const limits = ['--timeout', '3s', '--delivery-timeout', '3s', '--format', 'json'];
  const { code, stdout } = await run(...web, ...limits, '--shell', '--', 'echo begun; sleep 600');
  two.isDeaf = false;
  expect([code, hostsIn(stdout)]).toMatchObject([
    75,
    [{ outcome: 'timed-out', stdout: 'begun\n' }, { outcome: 'undelivered' }],
  ]);
});

it('cancels on the hosts at Ctrl-C, also what was sent twice', async () => {
  let sent = 0;
  operator.door.ssm.onSend = () => void sent++;
  operator.door.lostAnswers = 1;
  const { child, ended } = operator.start(
    'fleet',
    'run',
    ...web,
    '--shell',
    '--',
    'touch /srv/begun; sleep 600',
  );
  await expect
    .poll(() => [one, two].every(({ srv }) => existsSync(join(srv, 'begun'))), patiently)
    .toBe(true);
  await expect.poll(() => sent, patiently).toBe(2);
  child.kill('SIGINT');
  expect(await ended).toMatchObject({
    code: 75,
    stderr: expect.stringContaining('it was cancelled: 2 hosts'),
  });
  await expect.poll(() => operator.door.ssm.isBusy, patiently).toBe(false);
});

/** Lines of noise, which do not shrink on the way. */
const expectWhole = async (hosts: readonly LightHost[], team: string, bytes: number): Promise<void> => {
  const texts = hosts.map(
    () =>
      `${randomBytes(bytes * 0.75)
        .toString('base64')
        .replaceAll(/.{100}/g, '$&\n')
        .trim()}\n`,
  );
  for (const [at, { srv }] of hosts.entries()) writeFileSync(join(srv, 'long'), texts[at] ?? '');
  const { code, stdout } = await run('--select', `team=${team}`, '--', 'cat', '/srv/long');
  const byHost = Map.groupBy(stdout.trimEnd().split('\n'), (line) => line.split(' ')[0]);
  const found = [...byHost.values()].map((lines) =>
    sha256(lines.map((line) => `${line.split(' | ')[1]}\n`).join('')),
  );
  expect([code, found.toSorted()]).toEqual([0, texts.map(sha256).toSorted()]);
};

it('brings output that is longer than SSM keeps, whole and in order', () =>
  expectWhole([one, two], 'web', 200_000));

it('brings 5 MB from each of 20 hosts', async () => {
  const hosts: LightHost[] = [];
  for (let n = 0; n < 20; n += 1) hosts.push(await launch({ Name: `loud-${n}`, team: 'loud' }));
  await expectWhole(hosts, 'loud', 5_000_000);
}, 1_800_000);

it('names the action that is denied, as the doctor does', async () => {
  expect(await operator.agent('doctor', '--fleet', ...web)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('a command ran on web-1'),
  });
  operator.door.denied.add('ssm:SendCommand');
  const remedy = expect.stringContaining('allow ssm:SendCommand for your user or role');
  const [ran, examined] = await Promise.all([
    run(...web, '--', 'true'),
    operator.agent('doctor', '--fleet', ...web),
  ]);
  operator.door.denied.clear();
  expect([ran, examined]).toMatchObject([
    { code: 77, stderr: remedy },
    { code: 1, stdout: remedy },
  ]);
});
