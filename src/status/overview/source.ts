/** What the overview says of a standby's source. Pure. */

import type { Overview } from '../../model/overview.ts';
import type { SourceStatus } from '../../model/source.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import type { Host } from './input.ts';

export const sourceOf = (primary: Host | undefined, service: string): SourceStatus | undefined =>
  serverReport.anyAge(primary?.status, service).source;

export const followingText = ({ host, copying, lagSeconds }: SourceStatus): string => {
  if (lagSeconds !== undefined) return `is read-only and follows ${host} (${lagSeconds} s behind)`;
  return copying
    ? `is read-only and copies the data of ${host}`
    : `is read-only and receives nothing from ${host}`;
};

export const standbyOf = (
  primary: Host | undefined,
  hosts: readonly Host[],
  service: string,
): Pick<Overview, 'source' | 'withoutSource'> => {
  const source = sourceOf(primary, service);
  const without = hosts.filter(({ status }) => !serverReport.anyAge(status, service).hasSource);
  return {
    ...(source && { source }),
    ...(without.length < hosts.length && { withoutSource: without.map(({ name }) => name) }),
  };
};

export const sourceRemarks = (primary: Host | undefined, service: string): readonly string[] => {
  const { hasSource, readOnly, source } = serverReport.anyAge(primary?.status, service);
  return hasSource && readOnly === false && source === undefined
    ? [
        'The cluster is writable, and does not follow its source. Remove that option, unless agent cutover --demote is next.',
      ]
    : [];
};
