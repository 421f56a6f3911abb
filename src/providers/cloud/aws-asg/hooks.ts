/** What the group is told of an instance for which a lifecycle hook of it waits. */
import { messageOf } from '../../../lib/message.ts';
import { ProviderError } from '../../../model/errors.ts';
import type { AwsSource } from '../../aws/client.ts';
import { nameOf } from '../../aws/errors.ts';

interface Waiting {
  readonly instance: string;
  readonly group: string | undefined;
}

interface Hook {
  readonly name: string;
  readonly rehearsed?: boolean;
  readonly again?: boolean;
}

/** AWS makes a random one for each instance that waits: nobody is ever let go by this one. */
const nobodysToken = '00000000-0000-0000-0000-000000000000';

/** It looked for who waits by this hook, so it had allowed the call. */
const isNobody = (error: unknown): boolean =>
  nameOf(error) === 'ValidationError' && /^No active Lifecycle Action/i.test(messageOf(error));

/** The error of AWS is the same for a hook that was completed a moment ago and for one of another name. */
const explain = async (hook: Hook, calling: Promise<unknown>): Promise<void> => {
  try {
    await calling;
  } catch (error) {
    if (!(error instanceof ProviderError) || !/No active Lifecycle Action/i.test(error.message)) throw error;
    const remedy =
      'nothing to do when the hook was completed a moment ago; else see that the configuration names the hook for which ' +
      `the group waits (cluster.launch_hook, cluster.termination_hook): ${hook.name} is none`;
    throw new ProviderError(error.fault, error.message, remedy);
  }
};

const inputOf = ({ instance, group }: Waiting, { name, rehearsed = false }: Hook) => ({
  AutoScalingGroupName: group,
  LifecycleHookName: name,
  ...(rehearsed ? { LifecycleActionToken: nobodysToken } : { InstanceId: instance }),
});

/** The instance is shown as waiting until the last hook of the group is completed, whichever that is. */
const tolerate = async (
  { rehearsed = false, again = false }: Hook,
  sending: Promise<unknown>,
): Promise<void> => {
  try {
    await sending;
  } catch (error) {
    if (!(rehearsed || again) || !isNobody(error)) throw error;
  }
};

/** The group need not wait any longer. Rejects where the instance does not wait for this hook. */
export const completeHook = async (source: AwsSource, waiting: Waiting, hook: Hook): Promise<void> => {
  const { sdk, client } = await source.clients.autoScaling();
  const input = { ...inputOf(waiting, hook), LifecycleActionResult: 'CONTINUE' };
  const command = new sdk.CompleteLifecycleActionCommand(input);
  const call = source.call('autoscaling:CompleteLifecycleAction', (abortSignal) =>
    tolerate(hook, client.send(command, { abortSignal })),
  );
  await explain(hook, call);
};

/** The hook's time-out begins anew. Rejects likewise. */
export const prolongHook = async (source: AwsSource, waiting: Waiting, hook: Hook): Promise<void> => {
  const { sdk, client } = await source.clients.autoScaling();
  const command = new sdk.RecordLifecycleActionHeartbeatCommand(inputOf(waiting, hook));
  const call = source.call('autoscaling:RecordLifecycleActionHeartbeat', (abortSignal) =>
    tolerate(hook, client.send(command, { abortSignal })),
  );
  await explain(hook, call);
};
