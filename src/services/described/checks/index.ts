/**
 * The checks of described services. `checks` and `wait_for` are both lists of them. A service is ready when its
 * `readinessChecks` pass; all of `wait_for` must pass.
 */
export { type Check, portsOf, readinessChecks } from './check.ts';
export { type Checked, runChecks } from './run.ts';
export { checkSchema } from './schema.ts';
