/** Tells a cluster without TLS that it could have it, unless its configuration has made a choice. Pure. */
import { docPage, reloadAgent } from '../../model/remedies.ts';
import type { Host } from './input.ts';

const isUnset = ({ status }: Host): boolean =>
  Object.values(status?.services ?? {}).some((one) => one['tlsUnset'] === true);

export const tlsRemarks = (hosts: readonly Host[]): readonly string[] =>
  hosts.some((host) => host.self && isUnset(host))
    ? [
        `this cluster has no verified TLS: set tls: on on every host, then: ${reloadAgent} (${docPage('mysql/tls')})`,
      ]
    : [];
