/** What the jobs of a standby cluster (backup/source) need of the profile `mysql`. */

export { backupOf } from './mysql/backup/options.ts';
export { isWritable } from './mysql/contents/desired/steps.ts';
export { eventsQuestion, noteStatements, readEvents } from './mysql/contents/events.ts';
export { qualified, quoteName } from './mysql/contents/names.ts';
export { runsEvents } from './mysql/contents/scheduler.ts';
export { quote, when } from './mysql/dialect/conditional.ts';
export type { Dialect } from './mysql/dialect/dialect.ts';
export { column, text } from './mysql/dialect/rows.ts';
export { observedDialect } from './mysql/observe.ts';
export type { ServerState } from './mysql/observed.ts';
export { type MysqlOptions, optionsSchema } from './mysql/options.ts';
export { readServerState } from './mysql/server-state.ts';
export { type Configured, configuredIn } from './mysql/settings/configured.ts';
export { reservedBecause, variableName } from './mysql/settings/reserved.ts';
export { chooseSource } from './mysql/source/choice.ts';
export * from './mysql/source/observe.ts';
export type * from './mysql/source/observed.ts';
export * from './mysql/source/statements.ts';
