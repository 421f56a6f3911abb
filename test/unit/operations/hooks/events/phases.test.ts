/**
 * One table says what a hook's exit code may do (the veto rule in docs/internals/protocol.md): code, help and configuration
 * agree with it.
 */
import { describe, expect, it } from 'vitest';
import { command } from '../../../../../src/cli/commands/failover-hook.ts';
import { phases, policyTable } from '../../../../../src/operations/hooks/events/phases.ts';
import { hookSettings } from '../../../../../src/services/orchestrator/desired-settings.ts';

describe('the policy of the phases', () => {
  it('lets a phase abort only what Orchestrator allows, and only by a veto', () => {
    expect(phases.map((p) => [p.name, p.nonZero, p.veto])).toEqual([
      ['detection', 'delays', 'never'],
      ['pre-graceful', 'aborts', 'takeover'],
      ['pre', 'aborts', 'recovery'],
      ['post-master', 'logged', 'never'],
      ['post-intermediate', 'logged', 'never'],
      ['post', 'logged', 'never'],
      ['post-unsuccessful', 'logged', 'never'],
      ['post-graceful', 'logged', 'never'],
      ['take-master', 'logged', 'never'],
    ]);
  });

  it('is in the help word for word', () => {
    const rows = (command.about ?? '')
      .split('\n')
      .map((line) => line.trim().split(/ {2,}/))
      .filter((cells) => cells.length === 4);
    expect(rows).toEqual(policyTable());
  });

  it('is what is configured: no takeover goes on, and only exit code 4 stops a recovery', () => {
    for (const failover of [false, true]) {
      for (const { name, list, nonZero, veto } of phases) {
        const ending = {
          never: nonZero === 'logged' ? '' : ' || true',
          takeover: '; exit 4',
          recovery: ` --hold${failover ? '' : ' --no-veto'}; test $? -ne 4`,
        }[veto];
        expect(hookSettings({ failover })[list]).toEqual([
          `/usr/bin/agent failover-hook --phase ${name}${ending}`,
        ]);
      }
    }
  });
});
