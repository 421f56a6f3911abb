/** A command line means what was typed, or is refused. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { command as fleet } from '../../../../src/cli/commands/fleet.ts';
import { table } from '../../../../src/cli/commands/table.ts';
import { entry, run } from './sample.ts';

/** The real options of `agent fleet`, with an action that only prints its words. */
const printing = entry('fleet', '', {
  ...fleet,
  run: async ({ args, stdout }) => {
    stdout.write(args.join(' '));
    return 'ok';
  },
});
const typed = (line: string) => run(['fleet', ...line.split(' ')], [printing]);

it.each([
  'run --select a echo -c one two',
  'run --select a df -h',
  'run --select a git checkout -- file',
  'run --select a reboot --batch 1',
  'run --select a --into -- rm file',
  'rolling --select a run df -h',
])('fleet %s runs nothing', async (line) => {
  expect(await typed(line)).toMatchObject({ code: 64, stdout: '' });
});

it.each([
  ['run --select a uptime', 'run uptime'],
  ['rolling --select a run -- df -h', 'rolling run df -h'],
  ['rolling restart web --select a', 'rolling restart web'],
  ['push run a:/b --mode 600', 'push run a:/b'],
])('fleet %s is clear', async (line, stdout) => {
  expect(await typed(line)).toMatchObject({ code: 0, stdout });
});

it('a program gets all of its words after --, and without it all or is not run', async () => {
  const ours = fleet.options.map(({ name }) => `--${name}`);
  const word = fc.oneof(
    fc.constantFrom('a', 'run', '-', '--', '-h', '-c', '-hc', '-5', '--format=json'),
    fc.constantFrom(...ours),
  );
  await fc.assert(
    fc.property(
      fc.constantFrom('run', 'rolling run'),
      fc.array(word, { maxLength: 4 }),
      async (action, words) => {
        const program = ['x', ...words].join(' ');
        const whole = { code: 0, stdout: `${action} ${program}` };
        expect(await typed(`${action} --select a -- ${program}`)).toMatchObject(whole);
        const { code, stdout } = await typed(`${action} --select a ${program}`);
        expect([whole, { code: 64, stdout: '' }]).toContainEqual({ code, stdout });
      },
    ),
  );
});

it('agent restrat suggests a restart, not a restore', async () => {
  const { code, stderr } = await run(['restrat', 'web'], table);
  expect([code, stderr]).toEqual([64, expect.stringContaining('did you mean "restart"')]);
});
