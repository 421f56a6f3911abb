/**
 * Keeps an empty cluster from forming with weak keys. Only the creation of the record's first entries is refused. So a cluster that
 * runs is never affected, nor one that begins with data: its backups may need those keys. Pure.
 */
import { rewoundNote } from '../../cluster/reports/rewind.ts';
import { valueAt } from '../../config/path.ts';
import type { BoundService } from '../../engine/profile/bind.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import { strongValue, weakness } from '../../model/key-strength.ts';
import { lastKnown } from '../../model/reading.ts';
import { roleKeys } from '../../model/roles.ts';
import type { Want } from '../../model/want.ts';
import type { ServerReport } from '../../protocol/terms/server-report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';

const hasData = ({ adopted, blank }: ServerReport): boolean => adopted || blank === false;

const mayGetData = ({ services }: Pick<AgentConfig, 'services'>): boolean =>
  Object.values(services).some(
    ({ options }) =>
      valueAt(options, ['adopt']) === true || valueAt(options, ['backup', 'begin']) !== undefined,
  );

/** With `backup.begin` or `adopt`, only the first primary knows whether there was data. */
const foundsEmptyCluster = (want: Want, facts: Facts, config: Pick<AgentConfig, 'services'>): boolean => {
  if (want.kind !== 'do' || want.step.kind !== 'store.create') return false;
  const { key } = want.step;
  if (key !== roleKeys.writer(1) && (key !== roleKeys.voters(1) || mayGetData(config))) return false;
  const hosts = [facts.published, ...facts.peers.map(({ status }) => status?.services)];
  return rewoundNote().whole(facts.state) === undefined && !hosts.flatMap(serverReport.ofEach).some(hasData);
};

export const refusingWeakKeys =
  (config: Pick<AgentConfig, 'services'>) =>
  (service: BoundService): BoundService => ({
    ...service,
    desired: (facts) => {
      const stages = service.desired(facts);
      const bundle = lastKnown(facts.secrets)?.value;
      const because = bundle && weakness(bundle);
      if (because === undefined) return stages;
      const remedy = `make each ${strongValue}; the cluster then forms`;
      return stages.map((stage) => {
        const at = stage.wants.findIndex((want) => foundsEmptyCluster(want, facts, config));
        const refusal = { kind: 'refuse', exit: 'config', because, remedy } as const;
        return at < 0 ? stage : { ...stage, wants: [...stage.wants.slice(0, at), refusal] };
      });
    },
  });
