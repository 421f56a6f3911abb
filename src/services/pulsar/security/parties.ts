/** The Pulsar services on all hosts of the cluster, with the postures that their agents publish. Pure. */

import type { AgentConfig } from '../../../model/config.ts';
import type { Facts } from '../../../model/facts.ts';
import type { ServiceReports } from '../../../model/report.ts';
import { isUnobserved } from '../../../model/report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import type { ServiceLinks } from './goal.ts';
import { defaultLinks, sharedLinksOf } from './goal.ts';
import { securityReport } from './observed.ts';
import { type Link, type Posture, plain } from './posture.ts';

export interface Party {
  /** "broker on i-1". */
  readonly name: string;
  readonly address: string | undefined;
  readonly serves: readonly Link[];
  readonly calls: readonly Link[];
  /** The first is the one that it runs with. */
  readonly postures: readonly Posture[];
  readonly plainClients: readonly string[];
}

export interface Parties {
  /** The services that have settings. */
  readonly known: readonly Party[];
  /** Hosts and services of which nothing is known. */
  readonly unreported: readonly string[];
  /** The unreported hosts and services, and servers that have not come up. */
  readonly unsettled: readonly string[];
}

const linksIn = ({ serves, calls }: Partial<ServiceLinks> = {}): ServiceLinks | undefined =>
  serves && calls && { serves, calls };

export const partiesOf = (
  config: AgentConfig,
  { peers, published }: Pick<Facts, 'peers' | 'published'>,
): Parties => {
  const known: Party[] = [];
  const unreported: string[] = [];
  const unsettled: string[] = [];
  const addHost = (host: string, address: string | undefined, services: ServiceReports) => {
    for (const service of Object.keys(services)) {
      const { security } = securityReport.anyAge({ services }, service);
      const name = `${service} on ${host}`;
      // Another host's file may have services that this one's lacks.
      const part =
        service in config.services
          ? sharedLinksOf(config, service)
          : (linksIn(security) ?? defaultLinks(service));
      if (part === undefined || serviceReport.anyAge({ services }, service).drained) continue;
      // An agent publishes no posture for a service without TLS and tokens. One that cannot be read is not taken for plain.
      const report = security ?? { postures: [plain], settled: true, plainClients: [] };
      if (isUnobserved({ services }, service) || securityReport.hasInvalid({ services }, service))
        unreported.push(name);
      else if (report.postures.length > 0) {
        known.push({ name, address, ...part, postures: report.postures, plainClients: report.plainClients });
        if (!report.settled) unsettled.push(name);
      }
    }
  };
  addHost('this host', undefined, published ?? {});
  for (const { instance, address, status } of peers) {
    if (status === undefined) unreported.push(instance);
    else addHost(instance, address, status.services);
  }
  return { known, unreported, unsettled: [...unreported, ...unsettled] };
};
