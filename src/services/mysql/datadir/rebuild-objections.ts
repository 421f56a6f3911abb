/** The reasons to refuse a rebuild, which replaces this server's data with another server's (docs/mysql/operations.md). Pure. */

import type { Objection } from '../../../model/switchover.ts';
import { objectionsFrom } from '../../common/replication/rebuild-objections.ts';
import { markerOf } from '../observed.ts';
import { wasSaved } from '../rejoin/repair.ts';
import { standInOf } from '../rejoin/stand-in.ts';
import type { RebuildContext } from './rebuild-context.ts';
import { replicaObjections } from './rebuild-replicas.ts';

const donors = ({ seed }: RebuildContext): readonly Objection[] =>
  seed.kind === 'wait'
    ? [
        {
          because: `no source for the data is available now: ${seed.because}`,
          remedy: `try again when ${seed.until} (${seed.for.join(', ')})`,
        },
      ]
    : [];

export const rebuildObjections = (context: RebuildContext): readonly Objection[] => {
  const { pauses, writes, moving, primaryIsWritable, majority, others } = objectionsFrom;
  const { server } = context.observed;
  const own = writes(context, server.kind === 'known' && !server.value.readOnly);
  // For the primary itself the other objections add nothing.
  if (own.length > 0) return [...pauses(context), ...own];
  const { service, facts, observed } = context;
  // The failover waits for this very rebuild.
  if (standInOf(service, facts) && wasSaved(service, facts, markerOf(observed)?.server))
    return [...pauses(context), ...others(context), ...donors(context)];
  return [
    ...pauses(context),
    ...moving(context),
    ...primaryIsWritable(context),
    ...majority(context),
    ...replicaObjections(context),
    ...others(context),
    ...donors(context),
  ];
};
