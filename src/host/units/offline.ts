/** The `Units` adapter for a root other than `/`. Units can be enabled and disabled there, but not run. */
import type { CallContext } from '../../model/call.ts';
import { OperatorError } from '../../model/errors.ts';
import type { LoadState, UnitState } from '../../model/units.ts';
import type { Processes } from '../processes/port.ts';
import type { JobResult, Units } from './port.ts';
import { bounded, systemctlBy } from './systemctl.ts';

const loadOf = (enabled: string): LoadState => {
  if (enabled === '' || enabled === 'not-found') return 'not-found';
  return enabled.startsWith('masked') ? 'masked' : 'loaded';
};

const stateOf = (name: string, enabled: string): UnitState => ({
  name,
  load: loadOf(enabled),
  active: 'inactive',
  sub: 'dead',
  enabled: enabled === 'not-found' ? '' : enabled,
  needsDaemonReload: false,
  invocation: '',
  result: 'success',
  restarts: 0,
});

export const offlineUnits = (root: string, processes: Processes): Units => {
  const systemctl = systemctlBy(processes);
  const nothingRuns = async (unit: string): Promise<JobResult> => {
    throw new OperatorError(
      'refused',
      `${unit} cannot be started, stopped or reloaded below ${root}`,
      'boot the image: the agent there starts it',
    );
  };
  const one = async (name: string, ctx: CallContext): Promise<UnitState> => {
    // is-enabled exits with 1 both for `disabled` and for a missing unit. Only its output tells them apart.
    const result = await processes.run(
      ['systemctl', `--root=${root}`, 'is-enabled', '--', name],
      {},
      bounded(ctx),
    );
    return stateOf(name, result.stdout.trim());
  };
  return {
    states: (names, ctx) => Promise.all(names.map((name) => one(name, ctx))),
    // No systemd runs these units, so they have no commands.
    commands: async (names, ctx) =>
      (await Promise.all(names.map((name) => one(name, ctx)))).map(({ load }) => ({
        load,
        start: [],
        stopPost: [],
      })),
    start: nothingRuns,
    stop: nothingRuns,
    restart: nothingRuns,
    reload: nothingRuns,
    async enable(unit, ctx) {
      await systemctl([`--root=${root}`, 'enable', '--quiet', '--', unit], ctx);
    },
    async disable(unit, ctx) {
      await systemctl([`--root=${root}`, 'disable', '--quiet', '--', unit], ctx);
    },
    async daemonReload() {},
    journal: async () => [],
  };
};
