/** Reads from the operator's settings whether the event scheduler is to run. Pure. */

import type { DialectName } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { settingFor } from '../settings/option-file.ts';
import type { SchedulerState } from './observed.ts';

export const schedulerVariable = 'event_scheduler';

/** The server also takes ON and OFF as numbers and booleans. */
export const schedulerValue = (text: string): SchedulerState['state'] => {
  const value = text.replaceAll(/['"]/g, '').trim().toUpperCase();
  return value === 'DISABLED' ? value : ['ON', '1', 'TRUE'].includes(value) ? 'ON' : 'OFF';
};

/** Undefined if `settings` does not name the variable. */
export const schedulerSetting = (settings: MysqlOptions['settings']): SchedulerState['state'] | undefined => {
  const value = settingFor(schedulerVariable, settings);
  return value === undefined ? undefined : schedulerValue(value);
};

/** `value`: the configured one. Without it, MySQL runs events and MariaDB does not. */
export const runsEvents = (dialect: DialectName, value: string | undefined): boolean =>
  value === undefined ? dialect === 'mysql' : schedulerValue(value) === 'ON';
