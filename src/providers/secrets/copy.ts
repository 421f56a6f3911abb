/**
 * This host's copy of the keys that it reads from the secret. Without `peer`, an agent that starts while AWS is unreachable could
 * neither vote nor renew a lease (the store-outage rule in docs/internals/protocol.md). Only root can read it.
 */

import { reveal } from '../../host/reveal.ts';
import type { CallContext } from '../../model/call.ts';
import type { SecretBundle } from '../../model/secret.ts';
import { type CopyPlace, copyFileAt } from '../copy-file.ts';
import { parseBundle } from './parse.ts';
import type { Secrets } from './port.ts';

const loginsOf = ({ credentials }: SecretBundle): object =>
  Object.fromEntries(
    Object.entries(credentials).map(([key, { username, password }]) => [
      key,
      { username, password: reveal([password]) },
    ]),
  );

/** Saves each reading. None waits for the disk. */
export const copyingSecrets = (secrets: Secrets, place: CopyPlace): Secrets => {
  const file = copyFileAt(place);
  return {
    async bundle(ctx) {
      const bundle = await secrets.bundle(ctx);
      void file.save({ name: bundle.name, version: bundle.version, logins: loginsOf(bundle) });
      return bundle;
    },
  };
};

/** Undefined if the copy is missing, damaged or of another secret. */
export const copiedSecret = async (
  place: CopyPlace,
  secret: { readonly name: string; readonly keys: readonly string[] },
  ctx: CallContext,
): Promise<SecretBundle | undefined> => {
  const { name, version, logins } = await copyFileAt(place).load(ctx);
  if (name !== secret.name || typeof version !== 'string') return undefined;
  try {
    return parseBundle(JSON.stringify(logins), name, version, secret.keys);
  } catch {
    return undefined;
  }
};
