/** The input of every decision about a rebuild. Pure. */
import type { RequiredCopy } from '../../../model/rebuild.ts';
import type { RebuildScope } from '../../common/replication/rebuild-scope.ts';
import type { Observed } from '../observed.ts';
import type { Seed } from './desired/seed.ts';

export interface RebuildContext extends RebuildScope {
  readonly observed: Observed;
  readonly seed: Seed;
  readonly copy?: RequiredCopy;
}
