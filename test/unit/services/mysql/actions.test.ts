/** What an action's arguments name is put in their place; what nobody would fill in is refused with what to write. */
import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import {
  type ActionEnvironment,
  actionAdvice,
  fillArguments,
} from '../../../../src/services/common/replication/actions.ts';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import { inputOf } from '../../../support/builders/mysql-stages.ts';

const environment: ActionEnvironment = {
  HOSTKEEL_CLUSTER: 'orders',
  HOSTKEEL_EPOCH: '2',
  HOSTKEEL_KEY: 'orders/inc-1/2',
  HOSTKEEL_REASON: 'it\u2019s "gone"; $(rm -rf /) $HOSTKEEL_KEY $&',
  HOSTKEEL_WRITER_INSTANCE: 'i-2',
  HOSTKEEL_WRITER_ADDRESS: '10.0.0.2',
  HOSTKEEL_OLD_WRITER_INSTANCE: 'i-1',
  HOSTKEEL_OLD_WRITER_ADDRESS: '',
};

describe('the arguments of an action', () => {
  it('have their variables substituted, each within its own argument', () => {
    const argv = [
      '/bin/x',
      '$HOSTKEEL_WRITER_ADDRESS',
      '--from=${HOSTKEEL_OLD_WRITER_ADDRESS}',
      'http://$HOSTKEEL_WRITER_ADDRESS:80/$HOSTKEEL_CLUSTER',
      '$HOSTKEEL_REASON',
      '-c',
      '$HOSTKEEL_CLUSTER',
    ];
    expect(fillArguments(argv, environment)).toEqual([
      '/bin/x',
      '10.0.0.2',
      '--from=',
      'http://10.0.0.2:80/orders',
      environment.HOSTKEEL_REASON.split('$').join('$$'),
      '-c',
      'orders',
    ]);
  });

  it('leave a script to its shell', () => {
    const argv = ['/bin/sh', '-ec', 'tell "$HOSTKEEL_REASON" $1', 'sh', '$HOSTKEEL_EPOCH'];
    expect(fillArguments(argv, environment)).toEqual([
      '/bin/sh',
      '-ec',
      'tell "$$HOSTKEEL_REASON" $$1',
      'sh',
      '2',
    ]);
  });

  it('leave other variables to systemd', () => {
    const argv = ['/bin/x', '${HOME}/.dns', '$USER', '5$$', '-c', "cd '${HOME}'; echo $$1"];
    expect(fillArguments(argv, environment)).toEqual(argv);
  });

  it.each([
    [`echo '{"to":"\${HOSTKEEL_WRITER_ADDRESS}"}'`, '{"to":"10.0.0.2"}'],
    ['echo "${HOSTKEEL_REASON}"', '"; echo b'],
    ['echo "${HOSTKEEL_WRITER_INSTANCE}"', '$(echo c)'],
    ['a=1; echo ${a} $${a} $a', '1 1 1'],
  ])('give a shell the values of %s, and no code', (script, printed) => {
    const env = { ...environment, HOSTKEEL_REASON: '"; echo b', HOSTKEEL_WRITER_INSTANCE: '$(echo c)' };
    const parts = fillArguments(['/bin/sh', '-c', script], env)[2]?.split('$$') ?? [];
    // systemd has nothing to expand, and only halves the dollar signs.
    expect(parts.join('')).not.toContain('$');
    expect(execFileSync('/bin/sh', ['-c', parts.join('$')], { env }).toString()).toBe(`${printed}\n`);
  });

  const problems = (...argv: readonly string[]) =>
    actionAdvice([{ name: 'proxy', argv: ['/bin/x', ...argv] }]);

  it('get a warning for placeholders that are never substituted', () => {
    const actions = [{ name: 'proxy', argv: ['/bin/x', '{successorHost}'] }];
    expect(mysqlProfile.advise?.(inputOf({ actions }))).toEqual([
      'actions: in argv of proxy, {successorHost} is an Orchestrator placeholder, which the agent does not substitute: write $HOSTKEEL_WRITER_ADDRESS',
    ]);
    expect(problems('x', '--port={successorPort}')).toEqual([
      expect.stringMatching(
        /^actions: in argv of proxy, \{successorPort\} is .*: there are \$HOSTKEEL_CLUSTER, /,
      ),
    ]);
    expect(problems('$HOSTKEEL_WRITER')).toEqual([
      expect.stringMatching(/ \$HOSTKEEL_WRITER is not known: there are /),
    ]);
  });

  it('are warned of where they stand in one entry with the program', () => {
    const advice = (...argv: readonly string[]) => actionAdvice([{ name: 'proxy', argv }]);
    expect(advice('/bin/x --token s3cret')).toEqual([
      "actions: in argv of proxy, /bin/x and its arguments are one entry, which is taken for the program's name: write [/bin/x, …], each argument as an entry of its own",
    ]);
    expect(advice('/bin/x')).toEqual([]);
    expect(advice('/opt/my tools/x', '--flag')).toEqual([]);
  });

  it('are warned of what only a shell would expand, which a script may hold', () => {
    const advice = (what: string) =>
      `actions: in argv of proxy, no shell expands the ${what}: put the whole line into a script, or write [/bin/sh, -c, "…"]`;
    expect(problems('--host=$(hostname)', '`date`')).toEqual([advice('$(…)'), advice('backticks')]);
    expect(problems('-ec', 'tell "$(hostname)" `date`')).toEqual([]);
  });

  it('are warned of a reason that single quotes keep from the shell', () => {
    expect(problems('-c', `tell '{"why":"\${HOSTKEEL_REASON}"}'`)).toEqual([
      expect.stringContaining('single quotes'),
    ]);
    expect(problems('-c', `tell 'a' "it's \${HOSTKEEL_REASON}" 'b'`)).toEqual([]);
  });

  it('may hold braces and dollars of their own', () => {
    expect(problems('{"text": "failover"}', '{{.Host}}', '$HOME', '{status}', 'a{b,c}')).toEqual([]);
  });
});
