/** Derives the key `pulsar-tls` for a new cluster whose secret lacks it. */
import type { Facts } from '../../../model/facts.ts';
import { known, lastKnown } from '../../../model/reading.ts';
import { pulsarSeedFrom, tlsSeedFrom } from '../../../tls/keys.ts';

/** It follows from `tls`, which a rotation of `peer` stores. So that rotation changes no certificate. */
export const withSeed = <F extends Pick<Facts, 'at' | 'secrets'>>(facts: F): F => {
  const bundle = lastKnown(facts.secrets)?.value;
  if (bundle === undefined || 'pulsar-tls' in bundle.credentials) return facts;
  const { credentials } = bundle;
  const derived = ['', '-other'].flatMap((suffix) => {
    const peer = 'tls' in credentials ? undefined : credentials[`peer${suffix}`]?.password;
    const seed = credentials[`tls${suffix}`]?.password ?? (peer && tlsSeedFrom(peer));
    const username = `pulsar-tls${suffix}`;
    return seed === undefined ? [] : [[username, { username, password: pulsarSeedFrom(seed) }]];
  });
  const all = { ...Object.fromEntries(derived), ...credentials };
  return { ...facts, secrets: known({ ...bundle, credentials: all }, facts.at) };
};
