/** Builds the step for an Orchestrator API call that changes something. */

import type { Facts } from '../../model/facts.ts';
import type { StepOf } from '../../model/step.ts';
import type { DoWant } from '../../model/want.ts';
import { leaderPlace } from './access.ts';
import { type Endpoint, requestTo } from './api.ts';
import { authOf, type OrchestratorSecrets } from './desired-files.ts';
import type { Observed } from './observe.ts';
import type { Input } from './options.ts';

export interface Caller extends Endpoint {
  /** The stage that calls. */
  readonly stage: string;
}

/** The leader's API, with the login that it has accepted in this pass. */
export const leaderEndpoint = (
  { service, options }: Input,
  facts: Facts,
  observed: Observed,
  secrets: OrchestratorSecrets,
): Endpoint => ({
  ...leaderPlace(service, facts, observed),
  port: options.http_port,
  auth: authOf(observed, secrets),
});

/** Whether `part` needs no escaping in a path of Orchestrator's API, like an address or a UID. */
export const isPlain = (part: string): boolean => /^[\w.:-]+$/.test(part);

/** `path` is below /api/. `more`: how the step differs from a plain call. */
export const call = (
  { stage, ...endpoint }: Caller,
  subject: string,
  path: string,
  because: string,
  more: Partial<Pick<StepOf<'api.call'>, 'effect' | 'timeoutMs' | 'accept'>> = {},
): DoWant => ({
  kind: 'do',
  step: {
    id: `${stage}/api.call/${subject}`,
    kind: 'api.call',
    ...requestTo(endpoint, path),
    timeoutMs: 5_000,
    accept: [],
    because,
    ...more,
  },
});
