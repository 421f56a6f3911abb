/** Runs a property that is expected to fail, such as that of a model without one of its rules. */
import * as fc from 'fast-check';

/** Unlike `fc.assert`, it resolves when the property fails, with the counterexample. */
export const outcomeOf = async <T>(
  property: fc.Property<T>,
  parameters: fc.Parameters<T>,
): Promise<fc.RunDetails<T>> => {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<T>>();
  const plugins = [() => ({ onAllRunsComplete: resolve })];
  await fc.assert(property, { ...parameters, plugins, noDefaultPlugins: true });
  return promise;
};
