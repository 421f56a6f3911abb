/** The step that calls this host's broker below /admin/v2/. Pure. */

import type { StepOf } from '../../../model/step.ts';
import type { Want } from '../../../model/want.ts';

/** How the running process lets the agent into its admin API. */
export type AdminAccess = Pick<StepOf<'api.call'>, 'url' | 'trust' | 'bearer'>;

interface AdminCall
  extends Pick<StepOf<'api.call'>, 'id' | 'method' | 'timeoutMs' | 'because' | 'logged' | 'event'> {
  readonly path: string;
  readonly body?: unknown;
  /** The statuses which mean that nothing is left to do. */
  readonly accept: readonly number[];
}

export const adminCall = (admin: AdminAccess, { path, body, accept, ...step }: AdminCall): Want => ({
  kind: 'do',
  step: {
    kind: 'api.call',
    ...step,
    ...admin,
    url: `${admin.url}${path}`,
    ...(body !== undefined && {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }),
    accept: accept.map((status) => ({ status, bodyIncludes: '' })),
  },
});
