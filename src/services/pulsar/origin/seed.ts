/** Derives the keys `pulsar-tls` and `pulsar-tokens` for a cluster whose secret lacks them. */
import type { Facts } from '../../../model/facts.ts';
import { pulsarFactsOf } from '../../../model/formed.ts';
import { known, lastKnown } from '../../../model/reading.ts';
import type { PulsarOrigin } from '../../../model/roles.ts';
import { pulsarSeedFrom, tlsSeedFrom } from '../../../tls/keys.ts';
import { tokenKeyFrom } from '../../../tls/tokens.ts';

/**
 * Both follow from `tls`, which a rotation of `peer` stores. So that rotation changes no certificate and no token. A cluster that
 * formed without tokens signs them with a stored key: if that is gone, a derived one would lock its applications out.
 */
export const withSeeds = <F extends Pick<Facts, 'at' | 'secrets'>>(
  facts: F,
  origin: PulsarOrigin | undefined,
): F => {
  const bundle = lastKnown(facts.secrets)?.value;
  if (bundle === undefined) return facts;
  const { credentials } = bundle;
  const derivesTokens = origin === undefined || pulsarFactsOf(origin.defaults).wasSecured;
  const ways = { 'pulsar-tls': pulsarSeedFrom, ...(derivesTokens && { 'pulsar-tokens': tokenKeyFrom }) };
  const lacking = Object.entries(ways).filter(([key]) => !(key in credentials));
  const derived = lacking.flatMap(([key, derive]) =>
    ['', '-other'].flatMap((suffix) => {
      const peer = 'tls' in credentials ? undefined : credentials[`peer${suffix}`]?.password;
      const seed = credentials[`tls${suffix}`]?.password ?? (peer && tlsSeedFrom(peer));
      const username = `${key}${suffix}`;
      return seed === undefined ? [] : [[username, { username, password: derive(seed) }]];
    }),
  );
  if (derived.length === 0) return facts;
  const all = { ...Object.fromEntries(derived), ...credentials };
  return { ...facts, secrets: known({ ...bundle, credentials: all }, facts.at) };
};
