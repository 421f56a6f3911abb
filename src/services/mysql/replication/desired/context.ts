/** The context of one role decision, and a want that any outcome of it may need. */

import { lastResultOf } from '../../../../lib/memo.ts';
import type { Facts } from '../../../../model/facts.ts';
import type { Want } from '../../../../model/want.ts';
import type { RoleDecision } from '../../../../protocol/terms/types.ts';
import { roleStage } from '../../../common/replication/role-stages.ts';
import { encodeMarker, type Marker, names } from '../../datadir/marker.ts';
import { waitFor, write } from '../../desired/steps.ts';
import type { Dialect } from '../../dialect/dialect.ts';
import type { Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { dialectOf } from '../../source/dialect.ts';
import { type TlsState, tlsStateOf } from '../../tls/state.ts';
import { type Present, presentOf } from './role-input.ts';

export interface RoleContext {
  readonly stage: string;
  readonly input: Input;
  readonly facts: Facts;
  readonly dialect: Dialect;
  readonly present: Present;
  readonly tls?: TlsState | undefined;
}

export const rewriteMarker = (
  { stage, input }: Pick<RoleContext, 'stage' | 'input'>,
  marker: Marker,
  because: string,
): readonly Want[] => [
  write(stage, `${input.options.datadir}/${names.marker}`, 'root', encodeMarker(marker), because),
  waitFor('local', 'the marker is read back', ['the data directory'], because),
];

/** The context of the role decision, or the name of what is still missing. Many stages of a pass ask for it. */
export const roleContextOf = lastResultOf(
  (input: Input, facts: Facts, observed: Observed): RoleContext | string => {
    const present = presentOf(input, facts, observed);
    if (typeof present === 'string') return present;
    const tls = tlsStateOf(input, facts, observed);
    return {
      stage: roleStage(input.service),
      input,
      facts,
      dialect: dialectOf(input.service, facts, observed),
      present,
      tls,
    };
  },
);

export interface ReplicaContext extends RoleContext {
  readonly decision: Extract<RoleDecision, { kind: 'follow' }>;
}
