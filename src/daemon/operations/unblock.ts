/** Hands an operator's request to the arbiter, with the facts of a new cycle. */
import type { ServicePorts } from '../../engine/profile/profile.ts';
import type { Unblocked, UnblockRequest } from '../../model/arbiter.ts';
import { OperatorError } from '../../model/errors.ts';
import type { OperationDeps } from './operation.ts';

/** Timeout of all calls of one request, ms. */
const deadlineMs = 20_000;

export const unblockOf =
  ({ agent, cycle, log, wakeups }: Omit<OperationDeps, 'clock'>, ports: ServicePorts) =>
  async (request: UnblockRequest): Promise<Unblocked> => {
    const { facts } = await cycle();
    const limits = { signal: AbortSignal.timeout(deadlineMs), deadlineMs };
    for (const service of agent.assembled?.services ?? []) {
      const result = await service.unblock(facts, request, ports, limits);
      if (result === undefined) continue;
      if (result.changed) log.warn({}, `at an operator's request, ${result.sentence}`);
      wakeups.wake('the arbiter was unblocked');
      return result;
    }
    throw new OperatorError(
      'refused',
      'that service is not configured on this host',
      'run the command on a host that has it',
    );
  };
