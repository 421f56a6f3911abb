/** The executor that fences a server in a pass, by the same steps as the guard (the fencing rule in docs/internals/protocol.md). */
import { type FencePorts, fenceServer } from '../../../guard/fence/server.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Executors } from '../executor.ts';

export const fenceExecutors = (ports: FencePorts): Pick<Executors, 'server.close'> => ({
  'server.close': async (step) => {
    const { by, because } = await fenceServer(step, ports, step.withinMs);
    if (by === 'read_only' || by === 'stop') return { changed: true };
    if (by === 'kill') return { changed: true, output: `${step.unit} was killed: ${because}` };
    throw new OperatorError(
      'failed',
      `${step.unit} could not be fenced: ${because}`,
      `kill the server by hand: systemctl kill --signal=KILL ${step.unit}`,
    );
  },
});
