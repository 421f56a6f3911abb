/** Refuses a reload that would leave this host's primary without a service that manages it. Pure. */

import type { BoundService } from '../../engine/profile/bind.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import { reloadAgent } from '../../model/remedies.ts';
import type { Assembled } from '../agent.ts';

type Configured = Pick<Assembled, 'config' | 'services'>;

/** The settings that tell a server which cluster it belongs to. */
const identity = ['name', 'incarnation', 'provider'] as const;

const lossOf = (
  { name, profile, guards }: BoundService,
  next: Configured,
  before: Configured,
): string | undefined => {
  const other = identity.find((key) => next.config.cluster[key] !== before.config.cluster[key]);
  if (other !== undefined)
    return `cluster.${other} differs in the new configuration (${next.config.cluster[other] ?? 'none'})`;
  if (next.services.some((s) => s.profile === profile && s.guards === guards)) return undefined;
  if (next.services.some((s) => s.name === name)) return 'it does not replicate in the new configuration';
  return next.config.services[name] === undefined
    ? 'the new configuration has no service for it'
    : `the instance tag hostkeel:services leaves out ${name}`;
};

const remedy = `switch over first (agent switchover --yes), then ${reloadAgent}`;

export const objectionTo = (
  next: Configured,
  before: Configured,
  facts: Facts | undefined,
): OperatorError | undefined => {
  if (facts === undefined) return undefined;
  for (const service of before.services) {
    const view = facts.observed[service.name] === undefined ? undefined : service.serverToGuard(facts);
    const loss = view && lossOf(service, next, before);
    if (loss === undefined) continue;
    const what = view === 'unknown' ? 'may be writable' : `is the primary of ${before.config.cluster.name}`;
    return new OperatorError(
      'refused',
      `${service.name} on this host ${what}, and ${loss}: ${remedy}`,
      remedy,
    );
  }
  return undefined;
};
