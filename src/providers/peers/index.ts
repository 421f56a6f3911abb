/** Creates the client for the other agents. */
import type { Http } from '../../host/http/port.ts';
import type { AgentConfig } from '../../model/config.ts';
import { type Asker, createHttpPeers, newAsker } from './http.ts';
import type { Peers } from './port.ts';

/** Shared by all clients of this process, so that only the first has to fetch the challenges. */
let asker: Asker | undefined;

/** Every agent of a cluster listens on the same port: that of `api.peer_listen`. */
export const peerPortOf = ({ api }: AgentConfig): number => Number(api.peerListen.split(':').at(-1));

export const createPeers = (config: AgentConfig, { http }: { readonly http: Http }): Peers => {
  asker ??= newAsker();
  return createHttpPeers({ http, asker, port: peerPortOf(config) });
};
