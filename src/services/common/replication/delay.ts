/** Whether this server is the delayed replica, and what it then publishes (docs/read-replicas.md). Pure. */

import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import type { Published } from '../../../model/report.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';

export const delayNote = declareNote('<service>.delay', 'The server is the delayed replica', {
  server: field.text('the identity of its data'),
  since: field.number('when it became that, Unix ms'),
});

type Input = Pick<ProfileInput<unknown>, 'service' | 'config'>;

/** In seconds; 0 if the cluster is to have no delayed replica. */
export const configuredDelay = ({ config }: Input): number =>
  Math.ceil((config.cluster.replicaDelayMs ?? 0) / 1_000);

/** When this host became the delayed replica, Unix ms. The note stays until the server has no delay any more. */
export const delayedSince = ({ service }: Input, { state }: BaseFacts): number | undefined =>
  delayNote(service).read(state).since;

/** The delay that the server has or is about to get, s. Undefined if none, and for a voter that an operator has delayed. `inForce`: what it has. */
export const delayOf = (input: Input, facts: BaseFacts, inForce: number | undefined): number | undefined => {
  if (delayedSince(input, facts) !== undefined) return inForce ?? configuredDelay(input);
  return isReader(input.config, facts) ? inForce : undefined;
};

/** New passwords reach its accounts late, like all else, and a rotation does not wait for that. */
export const publishDelay = (input: Input, facts: BaseFacts, inForce: number | undefined): Published => {
  const delaySeconds = delayOf(input, facts, inForce);
  return delaySeconds === undefined
    ? {}
    : {
        ...serverReport.write({ delaySeconds, delayedSince: delayedSince(input, facts) ?? null }),
        ...serviceReport.write({ keysPending: false }),
      };
};
