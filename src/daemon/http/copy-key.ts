/** What the programs of this host that copy data are told, on the root-only socket: the key and the login for it. */

import { type CopyLogin, copyKeyPath } from '../../model/copy.ts';
import { json, type Route } from './server.ts';

export interface CopyKey {
  /** For copies of data between hosts. */
  copyKey(): string;
  /** For those that a server gives by itself. */
  copyLogin(): CopyLogin | undefined;
}

/** For the units that copy: a POST, so that nobody meets it who only looks around. */
export const copyKeyRoute = (keyOf: () => CopyKey | undefined): { readonly [path: string]: Route } => ({
  [copyKeyPath]: () => {
    const own = keyOf();
    if (own === undefined) return json(503, { error: 'this agent has no key yet' });
    const login = own.copyLogin();
    return json(200, { key: own.copyKey(), ...(login === undefined ? {} : { login }) });
  },
});
