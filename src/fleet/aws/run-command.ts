/** SSM's Run Command, within its limits. */

import { setTimeout as sleep } from 'node:timers/promises';
import { batches } from '../../lib/batches.ts';
import { ProviderError } from '../../model/errors.ts';
import { nameOf, undefinedOn } from '../../providers/aws/errors.ts';
import { allPages } from '../../providers/aws/pages.ts';
import type { Cloud, Invocation } from '../port.ts';
import type { Session } from './session.ts';

/**
 * `TimedOut` is both kinds of time-out, and only the detail tells them apart. The API writes it without spaces, its documentation with.
 * SSM says `DeliveryTimedOut` whenever the agent has not reported an end, so the command may have run.
 */
export const stateOf = (status: string, detail: string): Invocation['state'] => {
  const reason = detail.replaceAll(' ', '');
  if (reason === 'DeliveryTimedOut') return 'lost';
  if (['Undeliverable', 'Terminated', 'InvalidPlatform', 'AccessDenied'].includes(reason))
    return 'undelivered';
  if (status === 'Pending' || status === 'Delayed' || reason === 'Delayed') return 'pending';
  if (status === 'TimedOut') return 'timed-out';
  if (status === 'Cancelled') return 'cancelled';
  return status === 'Success' || status === 'Failed' ? 'ended' : 'running';
};

const explainDocument =
  (name: string) =>
  (error: unknown): never => {
    if (nameOf(error) !== 'InvalidDocument') throw error;
    throw new ProviderError(
      'not-found',
      `there is no SSM document ${name}`,
      `as an administrator: aws ssm create-document --document-type Command --name ${name} --content "$(agent iam-policy --look-document)"`,
    );
  };

type RunCommand = Pick<Cloud, 'pings' | 'send' | 'invocations' | 'output' | 'cancel'>;

/** The SSM agent replaces a shorter time limit by an hour. */
const leastSeconds = 5;

/** A script with a shorter limit sleeps through the difference first, so that it runs no longer than was asked. */
const parametersOf = (script: string, seconds: number) => ({
  commands: seconds < leastSeconds ? [`sleep ${leastSeconds - seconds}`, script] : [script],
  executionTimeout: [String(Math.max(leastSeconds, seconds))],
});

export const runCommand = ({ sdk, settings, call }: Session): RunCommand => {
  const ssm = new sdk.SSMClient(settings);
  const pingsOf = (Values: string[]) =>
    allPages('managed instances', async (NextToken) => {
      const asked = new sdk.DescribeInstanceInformationCommand({
        Filters: [{ Key: 'InstanceIds', Values }],
        MaxResults: 50,
        NextToken,
      });
      const page = await call('ssm:DescribeInstanceInformation', () => ssm.send(asked));
      const items = (page.InstanceInformationList ?? []).map(
        (one) => [one.InstanceId ?? '', one.PingStatus ?? ''] as const,
      );
      return { items, next: page.NextToken };
    });
  return {
    pings: async (ids) => new Map((await Promise.all(batches(ids, 50).map(pingsOf))).flat()),
    send: async (ids, order, deliverySeconds) => {
      const { document, parameters } =
        'document' in order
          ? order
          : { document: 'AWS-RunShellScript', parameters: parametersOf(order.script, order.seconds) };
      const asked = new sdk.SendCommandCommand({
        DocumentName: document,
        InstanceIds: [...ids],
        Parameters: parameters,
        TimeoutSeconds: Math.max(30, deliverySeconds),
        Comment: order.comment,
        // By default SSM drops the hosts that it has not reached yet at the first failure.
        MaxConcurrency: '100%',
        MaxErrors: '100%',
      });
      return (
        await call('ssm:SendCommand', () =>
          ssm
            .send(asked)
            .catch(explainDocument(document))
            .catch(undefinedOn('InvalidInstanceId', 'UnsupportedPlatformType')),
        )
      )?.Command?.CommandId;
    },
    invocations: (CommandId) =>
      allPages('invocations', async (NextToken) => {
        const asked = new sdk.ListCommandInvocationsCommand({
          CommandId,
          Details: true,
          MaxResults: 50,
          NextToken,
        });
        // A command that was just sent may not be known yet.
        const page = await call('ssm:ListCommandInvocations', () =>
          ssm.send(asked).catch(undefinedOn('InvalidCommandId')),
        );
        const items = (page?.CommandInvocations ?? []).map(
          ({ InstanceId = '', Status = '', StatusDetails = Status, CommandPlugins }) => ({
            instance: InstanceId,
            state: stateOf(Status, StatusDetails),
            detail: StatusDetails,
            code: CommandPlugins?.[0]?.ResponseCode,
            output: CommandPlugins?.[0]?.Output ?? '',
          }),
        );
        return { items, next: page?.NextToken };
      }),
    // An invocation that the list shows may be unknown to this call for a moment.
    output: async (CommandId, InstanceId) => {
      const ask = () => ssm.send(new sdk.GetCommandInvocationCommand({ CommandId, InstanceId }));
      for (let attempt = 1; ; attempt += 1) {
        const found = await call('ssm:GetCommandInvocation', () =>
          attempt < 10 ? ask().catch(undefinedOn('InvocationDoesNotExist')) : ask(),
        );
        if (found !== undefined)
          return { stdout: found.StandardOutputContent ?? '', stderr: found.StandardErrorContent ?? '' };
        await sleep(500);
      }
    },
    cancel: async (CommandId, ids) =>
      void (await call('ssm:CancelCommand', () =>
        ssm.send(new sdk.CancelCommandCommand({ CommandId, InstanceIds: [...ids] })),
      )),
  };
};
