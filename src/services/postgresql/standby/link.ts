/** How a physical standby logs in to its source, and which of its servers it may follow. Pure. */

import { sha256 } from '../../../lib/sha256.ts';
import { docPage } from '../../../model/remedies.ts';
import { conninfoOf } from '../cluster/connection.ts';
import type { ServerState, SourceServer, Survey } from '../cluster/observed.ts';
import { standbySlotPrefix } from '../cluster/places.ts';
import { positions, tipOf } from '../cluster/position.ts';
import type { Input } from '../options.ts';

export const isPhysical = ({ options }: Input): boolean => options.source?.replication === 'physical';

export const physicalProblems = (input: Input): readonly string[] => {
  const { source } = input.options;
  return [
    source?.accept && 'source.accept: a physical standby cannot differ from its source: leave it out',
    source?.backups !== undefined &&
      'source.backups: a physical standby is copied from a replica of its source: leave it out',
  ].filter((problem): problem is string => isPhysical(input) && typeof problem === 'string');
};

/** Its slot and its name as a receiver. No voter has such a name, so it acknowledges nothing. */
export const slotOf = ({ config }: Input): string =>
  `${standbySlotPrefix}${sha256(config.cluster.name).slice(0, 16)}`;

/** The clusters share their secret, so it logs in as a member does. Of two values for a key, libpq takes the last. */
export const sourceConninfo = (input: Input, host: string): string => {
  const { port, authority } = input.options.source ?? {};
  const named = authority === 'none' ? 'prefer' : `verify-ca sslrootcert='${authority}'`;
  const trust = authority === undefined ? '' : ` sslmode=${named}`;
  return `${conninfoOf(input, { peers: [] }, {}, host)} port=${port}${trust} connect_timeout=5 dbname=postgres application_name=${slotOf(input)}`;
};

/**
 * The source's next primary has all that its voters have. Its primary and its read replicas may have more, so the primary is
 * followed only while no voter answers.
 */
export const candidatesIn = (servers: readonly SourceServer[]): readonly SourceServer[] => {
  const voters = servers.filter(({ isReader }) => !isReader);
  const replicas = voters.filter(({ readOnly }) => readOnly);
  return replicas.length === 0 ? voters : replicas.filter(({ streams, leads }) => streams || leads !== null);
};

export const whyNoCandidate = (input: Input, survey: Survey | undefined): string => {
  if (!isPhysical(input))
    return 'the option source was changed before agent cutover: put it back, with replication: physical';
  if (survey?.servers.length)
    return 'no voter of the source replicates: see agent status there, and check source.hosts';
  const [failure] = survey?.failures ?? [];
  return failure === undefined
    ? 'it is connecting'
    : `${failure.because}: check source.hosts, the firewall, and that both clusters have one secret (${docPage('postgresql/region')})`;
};

/** The source's primary, writable or demoted. */
export const primaryIn = ({ servers }: Survey): SourceServer | undefined =>
  servers.find(({ readOnly }) => !readOnly) ?? servers.find(({ leads }) => leads !== null);

export const endOf = ({ executed }: { readonly executed?: string | undefined }): bigint =>
  tipOf(executed)?.end ?? 0n;

/** Why neither can follow the other any more; undefined if one only has more. */
export const conflictOf = (
  own: Pick<ServerState, 'system' | 'executed'>,
  other: SourceServer,
): string | undefined => {
  if (own.system !== other.system) return `${other.host} has the data of another cluster`;
  const more = positions.contains(own.executed, other.executed)
    ? []
    : (positions.lacks(other.executed, own.executed) ?? []);
  return more.length === 0 ? undefined : `this cluster has ${more.join(', ')}, which the source lacks`;
};
