/**
 * Reads over the bus what `systemctl show` would print, without a process. Whatever goes wrong here, systemctl
 * is asked instead, so its messages and remedies stay the only ones.
 */

import { budget, withDeadline } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import type { UnitCommands } from '../../model/units.ts';
import type { Clock } from '../clock/port.ts';
import type { Bus } from './bus.ts';
import type { Call, Value } from './bus-wire.ts';
import type { Units } from './port.ts';
import { loadOf, type Shown, shownOf } from './show.ts';

/** Reads all of the named units. */
export type Read<T> = (names: readonly string[], ctx: CallContext) => Promise<readonly T[]>;

type Ask = (calls: readonly Call[]) => ReturnType<Bus>;
type Property = readonly [of: string, name: string];

/** How long the bus may take, ms. systemctl gets the rest of the caller's time. */
const busMs = 2_000;

const systemd = 'org.freedesktop.systemd1';
const top = '/org/freedesktop/systemd1';

const of = (face: string, ...names: readonly string[]): readonly Property[] =>
  names.map((name) => [face, name]);

/** What a unit has even if it is not in memory. */
const ofFile = of('Unit', 'LoadState', 'UnitFileState');
const ofUnit = [
  ...ofFile,
  ...of('Unit', 'ActiveState', 'SubState', 'NeedDaemonReload', 'InvocationID'),
  ...of('Unit', 'ActiveEnterTimestamp', 'InactiveExitTimestamp'),
];
const ofService = of('Service', 'ExecMainStartTimestamp', 'MainPID', 'Result', 'ReloadResult', 'NRestarts');
/** Read before and after the others, which are of one state only if these have not changed. */
const marks = of('Unit', 'StateChangeTimestampMonotonic', 'Job');
/** systemd drops a unit from memory only in this state, and loads it in this state. */
const unloaded = [
  ['ActiveState', 'inactive'],
  ['SubState', 'dead'],
  ['Result', 'success'],
] as const;

const pathOf = (unit: string): string =>
  `${top}/unit/${unit.replaceAll(/[^a-z]/gi, (char) => `_${char.charCodeAt(0).toString(16)}`)}`;

const gets = (unit: string, properties: readonly Property[]): readonly Call[] => {
  const path = pathOf(unit);
  return properties.map(([face, name]) => ({
    path,
    interface: 'org.freedesktop.DBus.Properties',
    member: 'Get',
    args: [`${systemd}.${face}`, name],
  }));
};

/** Refused for a unit that is not in memory. */
const find = (unit: string): Call => ({
  path: top,
  interface: `${systemd}.Manager`,
  member: 'GetUnit',
  args: [unit],
});

/** As systemctl writes it. Times are in µs since the Unix epoch, and 0 is never. */
const textOf = (value: Value | undefined): string => {
  if (value === undefined) throw new Error('systemd refused a property');
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (typeof value !== 'bigint') return String(value);
  if (value === 0n) return '';
  const second = new Date(Number(value / 1_000n)).toISOString().slice(0, 19).replace('T', ' ');
  return `${second}.${String(value % 1_000_000n).padStart(6, '0')} UTC`;
};

const named = (properties: readonly Property[], values: readonly (Value | undefined)[]) =>
  properties.map(([, name], index) => [name, textOf(values[index])] as const);

const changed = (unit: string): Error => new Error(`${unit} changed while it was read`);

const shownBy = async (ask: Ask, unit: string): Promise<Shown> => {
  const [found] = await ask([find(unit)]);
  if (found === undefined) {
    // Each question would make systemd read the unit's files again.
    const values = await ask([...gets(unit, ofFile), find(unit)]);
    if (values.at(-1) !== undefined) throw changed(unit);
    return shownOf(unit, new Map([...unloaded, ...named(ofFile, values)]));
  }
  const asked = [...marks, ...ofUnit, ...(unit.endsWith('.timer') ? of('Timer', 'Result') : ofService)];
  const values = await ask(gets(unit, [...asked, ...marks]));
  if (values.slice(asked.length).some((mark, index) => mark !== values[index])) throw changed(unit);
  return shownOf(unit, new Map(named(asked, values)));
};

const commandsBy = async (ask: Ask, unit: string): Promise<UnitCommands> => {
  const asked = [...of('Unit', 'LoadState'), ...of('Service', 'ExecStart', 'ExecStopPost')];
  const [load, start, stopPost] = await ask(gets(unit, asked));
  if (typeof start !== 'object' || typeof stopPost !== 'object') throw new Error(`${unit} has no commands`);
  return { load: loadOf(textOf(load)), start, stopPost };
};

const isPlain = (unit: string): boolean => /^[\w@:.-]+\.(service|timer)$/.test(unit);

const byBus =
  <T>(one: (ask: Ask, unit: string) => Promise<T>) =>
  (bus: Bus | undefined, clock: Pick<Clock, 'now'>, otherwise: Read<T>): Read<T> =>
  async (names, ctx) => {
    if (bus === undefined || !names.every(isPlain)) return otherwise(names, ctx);
    const left = budget(ctx, () => clock.now().mono);
    return withDeadline(left(busMs), (signal) =>
      Promise.all(names.map((unit) => one((calls) => bus(calls, signal), unit))),
    ).catch(() => otherwise(names, left()));
  };

export const showByBus = byBus(shownBy);
export const commandsByBus = byBus(commandsBy);

/** A start that was active before has not ended in between, if it is active afterwards with the same id. */
export const isActiveByBus =
  (bus: Bus): NonNullable<Units['isActiveAs']> =>
  (unit, invocation, ctx) =>
    withDeadline({ ...ctx, deadlineMs: Math.min(ctx.deadlineMs, busMs) }, async (signal) => {
      const [active, id] = await bus(gets(unit, of('Unit', 'ActiveState', 'InvocationID')), signal);
      return active === 'active' && id === invocation;
    }).catch(() => false);
