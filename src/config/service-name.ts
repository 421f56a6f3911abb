/** Finds the service that an operator has named. Pure. */
import { didYouMean } from '../lib/suggest.ts';
import { OperatorError } from '../model/errors.ts';

export const serviceNamed = <Service extends { readonly name: string }>(
  name: string,
  services: readonly Service[],
  hint = '',
): Service => {
  const found = services.find((service) => service.name === name);
  if (found !== undefined) return found;
  const names = services.map((service) => service.name);
  throw new OperatorError(
    'usage',
    `there is no service ${JSON.stringify(name)} on this host${didYouMean(name, names)}`,
    names.length === 0 ? 'agent status' : `name one of ${names.join(', ')}${hint}`,
  );
};
