/** Hosts that could not install the tool for copies. They serve and fail over without it, so that is a remark and no problem. Pure. */

import type { HealthSummary } from '../../model/peer.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import type { Host, OwnDetails } from './input.ts';

type Stage = Pick<HealthSummary['stages'][number], 'name' | 'result'>;

export const lacksCopyTool = ({ services }: Host, { name, result }: Stage): boolean => {
  const [service = '', part] = name.split('/');
  return (
    result === 'failed' &&
    part === 'copies' &&
    serverReport.anyAge({ services }, service).dialect === 'mariadb'
  );
};

export const copyToolRemarks = (hosts: readonly Host[], { stages }: OwnDetails): readonly string[] => {
  const lacking = hosts.filter((host) => host.status?.about?.stages.some((one) => lacksCopyTool(host, one)));
  if (lacking.length === 0) return [];
  const self = lacking.find((host) => host.self);
  const own = self && stages.find((stage) => lacksCopyTool(self, stage));
  const names = lacking.map(({ name }) => name).join(', ');
  return [
    `mariadb-backup could not be installed on ${names}. Failover does not need it, but backups and copies for new or rebuilt members do.`,
    ...(own === undefined ? [] : [`here, ${own.name} failed: ${own.reason}`]),
    "To get it, add a repository that has it in the server's version, then run there: agent resume",
  ];
};
