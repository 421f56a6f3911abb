/** The line by which the agent hands a mandate and the peers' key to its keeper. The keeper's program may be of a later release. */

import { reveal } from '../../host/reveal.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { Secret, type SecretBundle } from '../../model/secret.ts';
import type { Mandate } from './keeper.ts';

const purposes = ['peer', 'peer-other'];

interface Line {
  readonly v: 1;
  readonly mandate: Mandate;
  readonly keys: { readonly [purpose: string]: string };
}

export const encodeMandate = (mandate: Mandate, secret: SecretBundle | undefined): string => {
  const keys = Object.entries(secret?.credentials ?? {})
    .filter(([purpose]) => purposes.includes(purpose))
    .map(([purpose, { password }]) => [purpose, reveal([password])]);
  return `${JSON.stringify({ v: 1, mandate, keys: Object.fromEntries(keys) } satisfies Line)}\n`;
};

/** Undefined for another format. */
export const decodeMandate = (
  text: string,
): { readonly mandate: Mandate; readonly key: SecretBundle } | undefined => {
  const line = parseJson(text);
  if (!isFields(line) || line['v'] !== 1) return undefined;
  const { mandate, keys } = line as unknown as Line;
  const credentials = Object.entries(keys).map(([purpose, value]) => [
    purpose,
    { username: purpose, password: new Secret(purpose, '', value) },
  ]);
  return {
    mandate,
    key: { name: 'of the agent', version: '', credentials: Object.fromEntries(credentials) },
  };
};
