/** The warnings of `agent config validate` that depend on this host's software, which no profile's `advise` can see. */
import type { Problem } from '../config/problem.ts';
import type { ServicePorts } from '../engine/profile/profile.ts';
import type { AgentConfig } from '../model/config.ts';
import { versionAdvice } from './router/pooler/version.ts';

const deadlineMs = 10_000;

/** `open` is called only if there is something to read. */
export const hostAdvice = async (
  { services }: AgentConfig,
  open: () => Promise<ServicePorts>,
): Promise<readonly Problem[]> => {
  const pooled = Object.entries(services).filter(
    ([, { profile, options }]) => profile === 'router' && options['pooler'],
  );
  if (pooled.length === 0) return [];
  const message = await versionAdvice(await open(), { signal: AbortSignal.timeout(deadlineMs), deadlineMs });
  return message ? pooled.map(([name]) => ({ subject: `services.${name}.options.pooler`, message })) : [];
};
