/** Refuses the name of a service or stage that a command was to be limited to. */
import { didYouMean } from '../../lib/suggest.ts';
import { OperatorError } from '../../model/errors.ts';

export const checkName = (kind: 'service' | 'stage', name: string, names: readonly string[]): void => {
  if (names.includes(name)) return;
  const hint = didYouMean(name, names) || `: ${kind}s are ${names.join(', ') || 'none'}`;
  const message = `there is no ${kind} "${name}" on this host${hint}`;
  throw new OperatorError('usage', message, 'name one of them, or none for all');
};
