/** The `Units` adapter for this machine's running systemd. */
import type { CallContext } from '../../model/call.ts';
import type { Clock } from '../clock/port.ts';
import { succeeded } from '../processes/failed.ts';
import type { Processes } from '../processes/port.ts';
import type { Bus } from './bus.ts';
import { commandsByBus, isActiveByBus, showByBus } from './bus-show.ts';
import { showCommands } from './commands.ts';
import { endBeforeBy } from './ends.ts';
import { runJob, type Verb } from './job.ts';
import type { Units } from './port.ts';
import { bounded, show, systemctlBy } from './systemctl.ts';

const journalBy =
  (processes: Processes): Units['journal'] =>
  async (unit, lines, ctx) => {
    const argv = [
      'journalctl',
      '--no-pager',
      '--quiet',
      '--output=cat',
      `--lines=${lines}`,
      `--unit=${unit}`,
    ];
    const result = await processes.run(argv, {}, bounded(ctx));
    // An unreadable journal must not hide the failure that it was meant to explain.
    if (!succeeded(result)) return [];
    return result.stdout.split('\n').filter((line) => line.trim() !== '');
  };

const lastLoggedBy =
  (processes: Processes): NonNullable<Units['lastLogged']> =>
  async (unit, { text, since, until }, ctx) => {
    const argv = [
      'journalctl',
      '--no-pager',
      '--quiet',
      '--output=short-unix',
      '--reverse',
      '--lines=1',
      `--since=@${(since / 1000).toFixed(3)}`,
      `--until=@${(until / 1000).toFixed(3)}`,
      `--grep=${text.replaceAll(/[^\w ]/g, '\\$&')}`,
      `--unit=${unit}`,
    ];
    const { code, stdout, stderr } = await processes.run(argv, {}, bounded(ctx));
    const seconds = /^\d+\.\d+/m.exec(stdout)?.[0];
    if (seconds !== undefined) return Math.floor(Number(seconds) * 1000);
    // Without a match it exits with 1. It also warns of each file that a power loss has torn.
    const errors = stderr.replaceAll(/^.*ignoring file.*$/gim, '').trim();
    if (code === 0 || (code === 1 && errors === '')) return undefined;
    throw new Error(`the journal of ${unit} was not searched: ${errors || 'journalctl did not finish'}`);
  };

/** `bus`: asked before systemctl, and only to read. */
export const systemdUnits = (processes: Processes, clock: Clock, bus?: Bus): Units => {
  const systemctl = systemctlBy(processes);
  const journal = journalBy(processes);
  const shown = showByBus(bus, clock, (names, ctx) => show(systemctl, names, ctx));
  const job = (verb: Verb) => (unit: string, ctx: CallContext) =>
    runJob({ systemctl, show: shown, clock, journal }, verb, unit, ctx);
  return {
    states: async (names, ctx) => (await shown(names, ctx)).map(({ state }) => state),
    ...(bus && { isActiveAs: isActiveByBus(bus) }),
    commands: commandsByBus(bus, clock, (names, ctx) => showCommands(systemctl, names, ctx)),
    start: job('start'),
    stop: job('stop'),
    restart: job('restart'),
    reload: job('reload'),
    async enable(unit, ctx) {
      await systemctl(['enable', '--quiet', '--', unit], ctx);
    },
    async disable(unit, ctx) {
      await systemctl(['disable', '--quiet', '--', unit], ctx);
    },
    async daemonReload(ctx) {
      await systemctl(['daemon-reload'], ctx);
    },
    journal,
    lastLogged: lastLoggedBy(processes),
    endBefore: endBeforeBy(processes),
  };
};
