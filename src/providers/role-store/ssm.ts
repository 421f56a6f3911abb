/** The role store in SSM parameters: PutParameter without Overwrite is an atomic create. */

import type { Clock } from '../../host/clock/port.ts';
import { budget } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { roleKeys } from '../../model/roles.ts';
import type { Aws, AwsSource } from '../aws/client.ts';
import { nameOf } from '../aws/errors.ts';
import { send } from '../aws/send.ts';
import type { RecordCopy } from './copy.ts';
import { createOnly } from './create-only.ts';
import { IncrementalReader, pageSize, type RecordQueries } from './incremental.ts';
import { checkedKey, requireValue } from './key.ts';
import type { RoleStore, StoreEntry } from './port.ts';
import { remembering } from './remembering.ts';

export interface AwsStoreOptions {
  /** `/hostkeel/<cluster>/<incarnation>`. */
  readonly prefix: string;
  readonly region: string | undefined;
  readonly aws: Aws;
  readonly clock: Clock;
  readonly copy?: RecordCopy | undefined;
}

/** Bytes that a standard parameter holds, and an advanced one at most. */
const standardBytes = 4_096;
const advancedBytes = 8_192;

const tierFor = (key: string, value: string): 'Standard' | 'Advanced' => {
  const bytes = Buffer.byteLength(value);
  if (bytes <= standardBytes) return 'Standard';
  if (bytes <= advancedBytes) return 'Advanced';
  throw new ProviderError(
    'invalid',
    `${key} has ${bytes} bytes; an SSM parameter holds ${advancedBytes}`,
    'use roles.provider: dynamodb',
  );
};

export const put = async (
  source: AwsSource,
  options: Pick<AwsStoreOptions, 'prefix' | 'clock'>,
  key: string,
  value: string,
  patienceMs = 0,
): Promise<'created' | 'exists'> => {
  const { sdk, once } = await source.clients.ssm();
  const tier = tierFor(key, value);
  const input = { Name: `${options.prefix}/${checkedKey(key)}`, Value: value, Overwrite: false };
  const send = (Tier: typeof tier, abortSignal: AbortSignal) =>
    once.send(new sdk.PutParameterCommand({ ...input, Type: 'String', Tier }), { abortSignal });
  return createOnly({
    source,
    action: 'ssm:PutParameter',
    key,
    clock: options.clock,
    patienceMs,
    send: (signal) =>
      send(tier, signal).catch((error: unknown) => {
        // The limit of 10,000 standard parameters is per account and region. Without a new entry no server becomes writable.
        if (tier === 'Standard' && nameOf(error) === 'ParameterLimitExceeded')
          return send('Advanced', signal);
        throw error;
      }),
    exists: 'ParameterAlreadyExists',
  });
};

const get = async (source: AwsSource, name: string): Promise<string | undefined> => {
  const { sdk, client } = await source.clients.ssm();
  const command = new sdk.GetParameterCommand({ Name: name });
  return source.call('ssm:GetParameter', async (abortSignal) => {
    try {
      return requireValue(name, (await client.send(command, { abortSignal })).Parameter?.Value);
    } catch (error) {
      if (nameOf(error) === 'ParameterNotFound') return undefined;
      throw error;
    }
  });
};

export const queriesOf = (source: AwsSource, prefix: string): RecordQueries => {
  const entriesOf = (found: readonly { Name?: string | undefined; Value?: string | undefined }[] = []) =>
    found.map(
      ({ Name = '', Value = '' }): StoreEntry => ({ key: Name.slice(prefix.length + 1), value: Value }),
    );
  return {
    where: source.where('ssm:GetParametersByPath'),
    page: async (token) => {
      const { sdk, client } = await source.clients.ssm();
      const command = new sdk.GetParametersByPathCommand({
        Path: prefix,
        Recursive: true,
        MaxResults: pageSize,
        NextToken: token,
      });
      const answer = await send(source, 'ssm:GetParametersByPath', client, command);
      return { items: entriesOf(answer.Parameters), next: answer.NextToken };
    },
    named: async (keys) => {
      const { sdk, client } = await source.clients.ssm();
      const command = new sdk.GetParametersCommand({
        Names: keys.map((key) => `${prefix}/${checkedKey(key)}`),
      });
      const answer = await send(source, 'ssm:GetParameters', client, command);
      return entriesOf(answer.Parameters);
    },
  };
};

/** SSM lags: AWS gives no bound for how stale a read is, and a new parameter may be "not found". */
export const createSsmStore = (options: AwsStoreOptions): RoleStore => {
  const mono = (): number => options.clock.now().mono;
  const source = (ctx: CallContext): AwsSource => options.aws.source(options.region, budget(ctx, mono));
  const questions = (ctx: CallContext): RecordQueries => queriesOf(source(ctx), options.prefix);
  const reader = new IncrementalReader(questions, mono, options.copy);
  return remembering({
    lags: true,
    create: async (key, value, ctx) => {
      // An account's clusters share three writes a second, and fail over together when a zone is lost. To give up costs a new
      // reading of the record, or a stage's backoff. The rest of the deadline is for the last attempt.
      const result = await put(source(ctx), options, key, value, (ctx.deadlineMs * 2) / 3);
      reader.expect(key);
      return result;
    },
    get: async (key, ctx) => get(source(ctx), `${options.prefix}/${checkedKey(key)}`),
    list: async (ctx) => reader.list(ctx),
    tryShortReading: async (ctx) => void (await questions(ctx).named([roleKeys.writer(1)])),
  });
};
