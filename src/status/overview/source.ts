/** What the overview says of a standby's source. Pure. */
import { isFields } from '../../lib/json.ts';
import type { Overview } from '../../model/overview.ts';
import type { SourceStatus } from '../../model/source.ts';
import type { Host } from './input.ts';

export const sourceOf = (primary: Host | undefined, service: string): SourceStatus | undefined => {
  const source = primary?.status?.services[service]?.['source'];
  if (!isFields(source)) return undefined;
  const numbers = ['lagSeconds', 'seenAt', 'missing'].filter((name) => typeof source[name] === 'number');
  return { ...Object.fromEntries(numbers.map((name) => [name, source[name]])), host: String(source['host']) };
};

export const followingText = ({ host, lagSeconds }: SourceStatus): string =>
  `is read-only and ${lagSeconds === undefined ? `receives nothing from ${host}` : `follows ${host} (${lagSeconds} s behind)`}`;

export const standbyOf = (
  primary: Host | undefined,
  hosts: readonly Host[],
  service: string,
): Pick<Overview, 'source' | 'withoutSource'> => {
  const source = sourceOf(primary, service);
  const without = hosts.filter(({ status }) => status?.services[service]?.['hasSource'] !== true);
  return {
    ...(source && { source }),
    ...(without.length < hosts.length && { withoutSource: without.map(({ name }) => name) }),
  };
};

export const sourceRemarks = (primary: Host | undefined, service: string): readonly string[] => {
  const { hasSource, readOnly, source } = primary?.status?.services[service] ?? {};
  return hasSource === true && readOnly === false && source === undefined
    ? [
        'The cluster is writable, and does not follow its source. Remove that option, unless agent cutover --demote is next.',
      ]
    : [];
};
