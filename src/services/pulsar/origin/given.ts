/** What a profile learns of its cluster's origin. `withOrigin` puts it among the options. Pure. */
import { type PulsarFacts, pulsarFactsOf } from '../../../model/formed.ts';
import type { PulsarOrigin } from '../../../model/roles.ts';
import { hasMade, unrecorded } from './origin.ts';

/** It is decided before a server's first start. */
export const originIn = (options: object): PulsarOrigin =>
  (options as { readonly origin?: PulsarOrigin }).origin ?? unrecorded;

export const factsIn = (options: object): PulsarFacts => pulsarFactsOf(originIn(options).defaults);

/** These settings need a restart. So a cluster that formed without them gets them in its change-over. */
export const settingsIn = (options: object) => {
  const isChanged = hasMade(originIn(options), 'settings');
  const { hadShortTimeouts, storedManyGaps } = factsIn(options);
  return {
    shortTimeouts: isChanged || hadShortTimeouts,
    manyGaps: isChanged || storedManyGaps,
    firewall: isChanged,
  };
};
