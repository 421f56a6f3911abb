/** A client for Orchestrator's API, with the schemas of its answers. Anything but status 200 with a body is unknown. */

import * as z from 'zod';
import type { Http } from '../../host/http/port.ts';
import { parseJson } from '../../lib/json.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { known, type Reading, unknown } from '../../model/reading.ts';
import type { Text } from '../../model/secret.ts';
import type { Instant } from '../../model/time.ts';

const instanceKey = z.object({ Hostname: z.string(), Port: z.number() });
export type InstanceKey = z.output<typeof instanceKey>;

export const keyOf = ({ Hostname, Port }: InstanceKey): string => `${Hostname}:${Port}`;

export const raftStatusSchema = z.object({
  RaftBind: z.string(),
  State: z.string(),
  Healthy: z.boolean(),
  IsPartOfQuorum: z.boolean(),
  Leader: z.string(),
  LeaderURI: z.string(),
  Peers: z.array(z.string()).nullable(),
});
export type RaftStatus = z.output<typeof raftStatusSchema>;

const instanceSchema = z.object({
  Key: instanceKey,
  ReadOnly: z.boolean(),
  MasterKey: instanceKey,
  ClusterName: z.string(),
  SuggestedClusterAlias: z.string(),
  /** From the last finished check. It stays true for seconds while the next check hangs, as after a power loss. */
  IsLastCheckValid: z.boolean(),
  /** When a check last succeeded. */
  LastSeenTimestamp: z.string(),
  IsDowntimed: z.boolean(),
  /** `lost-in-recovery` when a recovery set the downtime; otherwise free text. */
  DowntimeReason: z.string(),
  /** Empty without a downtime. */
  DowntimeEndTimestamp: z.string(),
  PromotionRule: z.string(),
});
export type TopologyInstance = z.output<typeof instanceSchema>;
/** Orchestrator sends `null` instead of an empty list. */
const listOf = <T>(item: z.ZodType<T>) =>
  z
    .array(item)
    .nullable()
    .transform((list) => list ?? []);

export const instancesSchema = listOf(instanceSchema);

export const globalRecoveriesSchema = z
  .object({ Details: z.string() })
  .transform((a) => a.Details === 'enabled');

/** '' while the recovery has not ended. Older versions wrote a zero time for that. */
const endSchema = z.string().transform((stamp) => (/^000[01]-/.test(stamp) ? '' : stamp));

export const recoveriesSchema = listOf(
  z.object({
    /** Differs between the nodes. A blocked recovery names its blocker by it. */
    Id: z.number().optional(),
    UID: z.string(),
    AnalysisEntry: z.object({
      AnalyzedInstanceKey: instanceKey,
      Analysis: z.string(),
      ClusterDetails: z.object({ ClusterAlias: z.string() }),
    }),
    SuccessorKey: instanceKey,
    IsSuccessful: z.boolean(),
    RecoveryStartTimestamp: z.string(),
    RecoveryEndTimestamp: endSchema,
    Acknowledged: z.boolean(),
    /** Identifies the Orchestrator process that runs the recovery; changes at each start. */
    ProcessingNodeToken: z.string(),
  }),
);
export type Recovery = z.output<typeof recoveriesSchema>[number];

export const blockedSchema = listOf(
  z.object({ FailedInstanceKey: instanceKey, Analysis: z.string(), BlockingRecoveryId: z.number() }),
);
export type BlockedRecovery = z.output<typeof blockedSchema>[number];

const healthSchema = z.object({
  Details: z.object({
    Hostname: z.string(),
    Token: z.string(),
    AvailableNodes: z.array(z.object({ Token: z.string(), AppVersion: z.string() })).nullable(),
  }),
});

/** What the node reports about itself. */
export const nodeSchema = healthSchema.transform(({ Details: { Token, AvailableNodes } }) => ({
  version: AvailableNodes?.find((n) => n.Token === Token)?.AppVersion ?? '',
  /** Identifies the process; changes at each start. */
  token: Token,
}));

export interface Api {
  readonly http: Http;
  /** Default: this host. */
  readonly host?: string;
  readonly port: number;
  /** Absent: plain HTTP. */
  readonly trust?: { readonly file: string; readonly anyName: boolean };
  readonly auth: Text;
  /** When the query began. Answers carry this time, so they never seem newer than they are. */
  readonly at: Instant;
  readonly ctx: CallContext;
  /** The requests only read, and every pass repeats them. The method does not show that: Orchestrator takes commands by GET too. */
  readonly repeats?: true;
}

/** The first line of an error response, for messages. */
const firstLine = (body: string): string => body.trim().split('\n')[0]?.slice(0, 200) ?? '';

const parse = <T>(path: string, schema: z.ZodType<T>, body: string, at: Instant): Reading<T> => {
  const json = parseJson(body);
  if (json === undefined) return unknown(`${path} answered something that is not JSON: ${firstLine(body)}`);
  const result = schema.safeParse(json);
  if (result.success) return known(result.data, at);
  const where = result.error.issues[0]?.path.join('.') ?? '';
  return unknown(`${path} answered in an unknown form (${where === '' ? 'the whole answer' : where})`);
};

/** Whether the API rejected the password. */
export const isRefused = (reading: Reading<unknown>): boolean =>
  reading.kind === 'unknown' && reading.denied === true;

export type Endpoint = Pick<Api, 'host' | 'port' | 'trust' | 'auth'>;

/** `path` is below /api/. */
export const requestTo = ({ host = '127.0.0.1', port, trust, auth }: Endpoint, path: string) => ({
  method: 'GET' as const,
  url: `${trust === undefined ? 'http' : 'https'}://${host}:${port}/api/${path}`,
  auth,
  ...(trust && { trust }),
});

/** Asks once. Never throws. */
export const ask = async <T>(api: Api, path: string, schema: z.ZodType<T>): Promise<Reading<T>> => {
  const request = { ...requestTo(api, path), ...(api.repeats && { repeats: true }) };
  try {
    const answer = await api.http.request(request, api.ctx);
    if (answer.status === 200) return parse(path, schema, answer.body, api.at);
    const refusal = unknown<T>(`${path} answered ${answer.status}: ${firstLine(answer.body)}`);
    return answer.status === 401 ? { ...refusal, denied: true } : refusal;
  } catch (error) {
    return unknown(messageOf(error));
  }
};
