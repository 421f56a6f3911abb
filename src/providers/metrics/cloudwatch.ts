/** Sends datapoints to CloudWatch, in the host's own region. */

import type { Clock } from '../../host/clock/port.ts';
import type { Http } from '../../host/http/port.ts';
import { budget } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import type { Datapoints } from '../../model/cloudwatch.ts';
import type { Aws } from '../aws/client.ts';
import type { Environment } from '../aws/endpoint.ts';
import { send } from '../aws/send.ts';
import { regionFinder } from '../secrets/region.ts';

export interface CloudWatchDeps {
  readonly aws: Aws;
  readonly clock: Clock;
  readonly http: Http;
  readonly env: Environment;
  /** From the identity, which has none outside an Auto Scaling group. */
  readonly region: string | undefined;
}

/** Makes one attempt. CloudWatch would count a repeated call twice. */
export const putMetrics = async (
  deps: CloudWatchDeps,
  { namespace, cluster, at, data }: Datapoints,
  ctx: CallContext,
): Promise<void> => {
  const left = budget(ctx, () => deps.clock.now().mono);
  const region = deps.region ?? (await regionFinder(namespace, deps, 'CloudWatch namespace')(left()));
  const source = deps.aws.source(region, left);
  const { sdk, client } = await source.clients.cloudWatch();
  const command = new sdk.PutMetricDataCommand({
    Namespace: namespace,
    MetricData: data.map(({ name, unit, value }) => ({
      MetricName: name,
      Dimensions: [{ Name: 'Cluster', Value: cluster }],
      Timestamp: new Date(at),
      Unit: unit,
      Value: value,
    })),
  });
  await send(source, 'cloudwatch:PutMetricData', client, command);
};
