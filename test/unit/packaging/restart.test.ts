/** An upgrade ends no writer's agent whose successor would keep no lease (the lease rule in docs/internals/protocol.md). */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { agentUnit, closingUnit, packaged } from '../../support/failover/closing-units.ts';

const shown = (commands: readonly string[]): string =>
  commands.map((argv) => `{ path=/x ; argv[]=${argv} ; ignore_errors=yes ; start_time=[n/a] }`).join('\n');
const whole = {
  LOAD: 'loaded',
  START: shown(packaged(closingUnit).start),
  STOP_POST: shown(packaged(agentUnit).stopPost),
  DROP_IN: '',
};

const host = `
systemctl() {
  case "$*" in
    'show -P MainPID hostkeel.service') echo 63 ;;
    'show -P LoadState hostkeel-close.service') echo "$LOAD" ;;
    'show -P ExecStart hostkeel-close.service') echo "$START" ;;
    'show -P ExecStopPost hostkeel.service') echo "$STOP_POST" ;;
    'cat hostkeel.service') cat systemd/hostkeel.service; echo "$DROP_IN" ;;
    '--no-block restart hostkeel.service') echo 'the new agent starts' ;;
    *) exit 9 ;;
  esac
}
agent() { :; }
may_write() { :; }
`;

const install = (changed: Partial<typeof whole>) => {
  const script = `${host}\n${readFileSync('packaging/scripts/restart.sh', 'utf8')}`;
  const env = { PATH: process.env['PATH'], ...whole, ...changed };
  const { status, stdout, stderr } = spawnSync('sh', ['-ec', script], { encoding: 'utf8', env });
  return { status, stdout, stderr };
};

it('the new agent is started where the units are as the package has them', () => {
  expect(install({})).toEqual({ status: 0, stdout: 'the new agent starts\n', stderr: '' });
});

it.each([
  [{ LOAD: 'masked', START: '' }, /hostkeel-close\.service is masked, .*: systemctl unmask hostkeel-close/],
  [{ LOAD: 'bad-setting', START: '' }, /hostkeel-close\.service \(bad-setting\) does not run/],
  [{ START: shown(['/bin/true']) }, /hostkeel-close\.service \(loaded\) does not run .*systemctl cat/],
  [
    { STOP_POST: '' },
    /hostkeel\.service does not start hostkeel-close\.service when it stops, .*systemctl cat/,
  ],
  [{ STOP_POST: shown(['systemctl stop hostkeel-close']) }, /does not start hostkeel-close\.service/],
  [{ DROP_IN: 'WatchdogSec=0' }, /WatchdogSec=0 keeps systemd from watching the agent/],
])('the old one goes on with %o', (changed, because) => {
  const { status, stdout, stderr } = install(changed);
  expect([status, stdout]).toEqual([0, '']);
  expect(stderr).toMatch(/^hostkeel: the agent of the old version goes on, because/);
  expect(stderr).toMatch(because);
});
