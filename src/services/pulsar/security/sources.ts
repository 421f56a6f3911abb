/** Gets the material that the configuration asks for: from the agents' authority, from the secret, or from files. */
import type { Files } from '../../../host/files/port.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Secret } from '../../../model/secret.ts';
import { idOf, isOfKeyPair, publicTokenKey, secretFor } from '../../../tls/keys.ts';
import { materialFrom, seedsIn, type TlsMaterial, Unusable } from '../../../tls/sources.ts';
import { tokenFor } from '../../../tls/tokens.ts';
import { type Goal, signsTokens } from './goal.ts';
import { canSign, type Material, type MaterialProblem, noMaterial, type TokenKey } from './material.ts';
import { ownRole, proxyRole, secretKeys } from './options.ts';
import { reverseNames } from './reverse-names.ts';

type Seen = Pick<Facts, 'at' | 'host' | 'identity' | 'secrets'>;

const forTls = async (
  { certificates, profile, tls, posture, calls, confined }: Goal,
  seen: Seen,
  files: Files,
): Promise<TlsMaterial> => {
  if (certificates === undefined) return noMaterial;
  const asClient = [...Object.keys(posture.accepts), ...posture.speaks].some(
    (link) => link === 'zookeeper' || link === 'bookkeeper',
  );
  const narrowed = confined && (calls.includes('zookeeper') ? { roleless: true } : { serverOnly: true });
  const self = lastKnown(seen.identity)?.value;
  const ofHost =
    self && (profile === 'broker' || profile === 'pulsar-proxy')
      ? reverseNames(self, seen.host.hostname)
      : [];
  const server = tls && {
    service: profile,
    names: [...tls.names, ...ofHost],
    lifetime: tls.lifetime,
    asClient,
    ...narrowed,
  };
  return await materialFrom({ certificates, secretKey: 'pulsar-tls', server }, seen, files);
};

export const tokenKeyOf = (seed: Secret): TokenKey => {
  const half = publicTokenKey(seed);
  if (half !== undefined) return half;
  // With a public key as the shared secret, anybody could sign.
  if (isOfKeyPair(seed))
    throw new Unusable(
      `${seed.name} is not an unencrypted private key of P-256, or of RSA with 2048 bits or more`,
      'make one with openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256',
    );
  return { id: idOf(seed), value: secretFor('token key', seed) };
};

const forTokens = (goal: Goal, seen: Seen): Pick<Material, 'keys' | 'tokens'> => {
  const isProxy = goal.profile === 'pulsar-proxy';
  const made = (signsTokens(goal) ? seedsIn(seen, secretKeys.tokens) : []).map((seed) => {
    const key = tokenKeyOf(seed);
    const value = tokenFor(seed, goal.role ?? (isProxy ? proxyRole : ownRole));
    return {
      key,
      token: { id: key.id, value, ...(isProxy && !canSign(key) && { agent: tokenFor(seed, ownRole) }) },
    };
  });
  return {
    keys: goal.tokens === undefined ? [] : made.map(({ key }) => key),
    tokens: made.map(({ token }) => token),
  };
};

/** Gets the configured material. Anything unavailable is left out, and the first problem is returned. */
export const configuredMaterial = async (
  goal: Goal,
  seen: Seen,
  files: Files,
): Promise<{ readonly material: Material; readonly problem: MaterialProblem | undefined }> => {
  let problem: MaterialProblem | undefined;
  const tried = async <T>(get: () => Promise<T> | T): Promise<Partial<T>> => {
    try {
      return await get();
    } catch (error) {
      if (!(error instanceof Unusable)) throw error;
      problem ??= error.problem;
      return {};
    }
  };
  const parts = [await tried(() => forTls(goal, seen, files)), await tried(() => forTokens(goal, seen))];
  return { material: Object.assign({ ...noMaterial }, ...parts), problem };
};
