/** The lines that `agent up` prints, and its table for `agent status`. Pure. */
import { columns } from '../lib/columns.ts';
import type { Exit } from '../model/errors.ts';
import type { ServiceState, Standing, UpReport } from '../model/foreground.ts';
import { roughly } from './overview/service-table.ts';
import { indented, type Style } from './style.ts';

/** Without red, which would look like an error. */
const colours = [36, 33, 32, 35, 34, 96, 93, 92, 95, 94];

/** `at` is the service's place in the file. */
export const prefixOf = (name: string, at: number, colour: boolean): string =>
  colour ? `\x1b[${colours[at % colours.length]}m[${name}]\x1b[0m ` : `[${name}] `;

/** What to say when a service has come to stand so; undefined if the lines about its process say it all. */
export const standingLine = (name: string, { state, because, remedy }: Standing): string | undefined => {
  const advice = remedy === undefined ? '' : `\n  remedy: ${remedy}`;
  if (state === 'running') return because === '' ? `${name} is ready` : `${name} runs, but ${because}`;
  if (because === '') return undefined;
  return state === 'failed' ? `${name} has failed: ${because}${advice}` : `${name}: ${because}`;
};

export const upExit = ({ services }: UpReport): Exit => {
  if (services.some(({ state }) => state === 'failed')) return 'failed';
  return services.length === 0 || services.some(({ state }) => state === 'starting') ? 'tempfail' : 'ok';
};

const shown = (state: ServiceState, style: Style): string =>
  ({ running: style.good, starting: style.warn, failed: style.bad, stopped: style.dim })[state](state);

/** `now` is in ms since the epoch. */
export const upText = (report: UpReport, style: Style, now: number): string => {
  const { services, pid, file, refusedConfiguration } = report;
  const rows = services.map((one) => [
    one.name,
    shown(one.state, style),
    one.startedAt === undefined ? '' : `${roughly(now - one.startedAt)} ago`,
    String(one.restarts),
    String(one.pid ?? ''),
    one.because,
  ]);
  const head = ['Service', 'State', 'Since', 'Restarts', 'PID', ''].map(style.dim);
  const running = services.filter(({ state }) => state === 'running').length;
  const sentence =
    services.length === 0 ? 'nothing is started yet' : `${running} of ${services.length} running`;
  return [
    ...(rows.length === 0 ? [] : [...columns([head, ...rows]), '']),
    `agent up (pid ${pid}) runs ${file}: ${sentence}`,
    ...services.flatMap(({ name, remedy }) =>
      remedy === undefined ? [] : [`  remedy for ${name}: ${remedy}`],
    ),
    ...(refusedConfiguration === undefined
      ? []
      : ['The last reload was refused:', indented(refusedConfiguration, 2)]),
  ].join('\n');
};
