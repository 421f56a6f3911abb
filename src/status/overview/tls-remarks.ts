/** Tells a cluster without TLS that it could have it, unless its configuration has made a choice. Pure. */
import { serverReport } from '../../failover/role/server-report.ts';
import { docPage, reloadAgent } from '../../model/remedies.ts';
import type { Host } from './input.ts';

const isUnset = ({ status }: Host): boolean =>
  serverReport.ofEach(status?.services).some(({ tlsUnset }) => tlsUnset);

export const tlsRemarks = (hosts: readonly Host[]): readonly string[] =>
  hosts.some((host) => host.self && isUnset(host))
    ? [
        `this cluster has no verified TLS: set tls: on on every host, then: ${reloadAgent} (${docPage('mysql/tls')})`,
      ]
    : [];
