/** A hosted zone of Route 53. A batch of changes is atomic, and a DELETE must name the present values. */

import type { CallContext } from '../../model/call.ts';
import type { DnsName, RecordSet } from '../../model/dns.ts';
import type { Aws } from '../aws/client.ts';
import { send } from '../aws/send.ts';
import type { Dns } from './port.ts';

/** The page size: more than a name has record types. Only routed sets can exceed it, and finding one of those is enough. */
const mostSets = 30;

const changeOf =
  (Action: 'CREATE' | 'DELETE', Name: string) =>
  ({ type, ttl, values }: RecordSet) => ({
    Action,
    ResourceRecordSet: {
      Name,
      Type: type as 'A' | 'TXT',
      TTL: ttl,
      ResourceRecords: values.map((Value) => ({ Value })),
    },
  });

export const route53 = (aws: Aws): Dns => {
  const list = async (
    { zone, region }: DnsName,
    part: { StartRecordName?: string; MaxItems: number },
    ctx: CallContext,
  ) => {
    const source = aws.source(region, () => ctx);
    const { sdk, client } = await source.clients.route53();
    const command = new sdk.ListResourceRecordSetsCommand({ HostedZoneId: zone, ...part });
    const answer = await send(source, 'route53:ListResourceRecordSets', client, command);
    return answer.ResourceRecordSets ?? [];
  };
  return {
    // Names are sorted with their labels reversed, so the zone's own comes first.
    apex: async (at, ctx) => (await list(at, { MaxItems: 1 }, ctx))[0]?.Name?.replace(/\.$/, '') ?? '',

    read: async (at, ctx) =>
      (await list(at, { StartRecordName: at.name, MaxItems: mostSets }, ctx))
        .filter(({ Name }) => Name === `${at.name}.`)
        .map(({ Type = '', TTL = 0, ResourceRecords = [], AliasTarget, SetIdentifier, HealthCheckId }) => ({
          type: Type,
          ttl: TTL,
          values: ResourceRecords.map(({ Value = '' }) => Value),
          ...((AliasTarget ?? SetIdentifier ?? HealthCheckId) !== undefined && { isRouted: true as const }),
        })),

    async swap({ zone, name, region }, { from, to }, ctx) {
      const source = aws.source(region, () => ctx);
      const { sdk, client } = await source.clients.route53();
      const Changes = [...from.map(changeOf('DELETE', name)), ...to.map(changeOf('CREATE', name))];
      const command = new sdk.ChangeResourceRecordSetsCommand({
        HostedZoneId: zone,
        ChangeBatch: { Changes },
      });
      return source.call('route53:ChangeResourceRecordSets', async (abortSignal) => {
        try {
          await client.send(command, { abortSignal });
          return {};
        } catch (error) {
          if (error instanceof Error && error.name === 'InvalidChangeBatch')
            return { refused: error.message };
          throw error;
        }
      });
    },
  };
};
