/** Simulates a failover for `agent drill`, from the facts of a new cycle. The simulation changes nothing. */

import { type BoundService, errantOf } from '../../engine/profile/bind.ts';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { DrillSettings } from '../../model/drill.ts';
import type { Facts } from '../../model/facts.ts';
import { vetoPath } from '../../model/places.ts';
import { decideDrill } from '../../operations/drill/decide.ts';
import { type DrillReport, drillReport } from '../../operations/drill/report.ts';
import type { RunningAgent } from '../agent.ts';
import { identityUnread, type OperationDeps } from './operation.ts';

/** Which failover to simulate. */
export interface DrillRequest {
  readonly lose?: string | undefined;
  readonly to?: string | undefined;
  readonly graceful: boolean;
  /** Include in the report how to connect to this host's server. */
  readonly live?: true;
}

export interface DrillDeps extends Pick<OperationDeps, 'cycle'> {
  readonly agent: Pick<RunningAgent, 'assembled' | 'status'>;
  readonly service: Pick<ServicePorts, 'files'>;
}

export const drillSettings = (services: readonly BoundService[], facts: Facts): DrillSettings =>
  Object.assign({}, ...services.map((service) => service.drillSettings(facts)));

export const drillOf =
  (deps: DrillDeps) =>
  async ({ lose, to, graceful, live }: DrillRequest): Promise<DrillReport> => {
    const { facts } = await deps.cycle();
    const { status: own, assembled } = deps.agent;
    if (own === undefined || assembled === undefined) throw identityUnread();
    const settings = drillSettings(assembled.services, facts);
    const report = drillReport(
      decideDrill({
        facts,
        own,
        errant: errantOf(assembled.services, facts),
        graceful,
        settings,
        veto: (await deps.service.files.inspect(vetoPath, { text: true })).text ?? '',
        ...(to === undefined ? {} : { target: to }),
        ...(lose === undefined ? {} : { lose }),
      }),
    );
    return live && settings.server ? { ...report, server: settings.server } : report;
  };
