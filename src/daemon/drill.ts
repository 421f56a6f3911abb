/** A failover rehearsed on a person's order, from a cycle of its own. It reads, and changes nothing. */
import { decideDrill } from '../failover/drill/decide.ts';
import type { DrillSettings } from '../model/drill.ts';
import { OperatorError } from '../model/errors.ts';
import type { Facts } from '../model/facts.ts';
import { vetoPath } from '../model/places.ts';
import { type DrillReport, drillReport } from '../report/drill.ts';
import { type BoundService, errantOf } from '../services/bind.ts';
import type { ServicePorts } from '../services/profile.ts';
import type { PresentAgent } from './agent.ts';
import type { DrillOf } from './http/routes.ts';
import type { Snapshot } from './snapshot.ts';

export interface DrillDeps {
  readonly agent: Pick<PresentAgent, 'assembled' | 'status'>;
  readonly service: Pick<ServicePorts, 'files'>;
  /** One that begins now. */
  readonly cycle: () => Promise<Snapshot>;
}

/** The maintenance that is declared to this host's hooks; empty when none is. */
const vetoOf = async ({ service: { files } }: DrillDeps): Promise<string> => {
  const file = await files.inspect(vetoPath, { text: true });
  return file.text ?? '';
};

export const drillSettings = (services: readonly BoundService[], facts: Facts): DrillSettings =>
  Object.assign({}, ...services.map((service) => service.drill(facts)));

export const drillOf =
  (deps: DrillDeps) =>
  async ({ lose, to, graceful }: DrillOf): Promise<DrillReport> => {
    const { facts } = await deps.cycle();
    const { status: own, assembled } = deps.agent;
    if (own === undefined || assembled === undefined)
      throw new OperatorError('tempfail', 'this agent does not know itself yet', 'ask again in a moment');
    return drillReport(
      decideDrill({
        facts,
        own,
        errant: errantOf(assembled.services, facts),
        graceful,
        settings: drillSettings(assembled.services, facts),
        veto: await vetoOf(deps),
        ...(to === undefined ? {} : { target: to }),
        ...(lose === undefined ? {} : { lose }),
      }),
    );
  };
