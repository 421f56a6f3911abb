/** The role store in a DynamoDB table (partition key `pk`: the prefix, sort key `sk`: the key): strongly consistent reads. */

import { budget } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import { hasFault, ProviderError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import type { AwsSource } from '../aws/client.ts';
import { allPages } from '../aws/pages.ts';
import { send } from '../aws/send.ts';
import { createOnly } from './create-only.ts';
import { byKey, checkedKey, requireValue } from './key.ts';
import type { RoleStore, StoreEntry } from './port.ts';
import type { AwsStoreOptions } from './ssm.ts';

export interface DynamoOptions extends AwsStoreOptions {
  readonly table: string;
}

const put = async (source: AwsSource, options: DynamoOptions, key: string, value: string) => {
  const { sdk, once } = await source.clients.dynamodb();
  const command = new sdk.PutItemCommand({
    TableName: options.table,
    Item: { pk: { S: options.prefix }, sk: { S: checkedKey(key) }, value: { S: value } },
    ConditionExpression: 'attribute_not_exists(pk)',
  });
  return createOnly({
    source,
    action: 'dynamodb:PutItem',
    key,
    clock: options.clock,
    send: (abortSignal) => once.send(command, { abortSignal }),
    exists: 'ConditionalCheckFailedException',
  });
};

const get = async (source: AwsSource, options: DynamoOptions, key: string): Promise<string | undefined> => {
  const { sdk, client } = await source.clients.dynamodb();
  const command = new sdk.GetItemCommand({
    TableName: options.table,
    Key: { pk: { S: options.prefix }, sk: { S: checkedKey(key) } },
    ConsistentRead: true,
  });
  const answer = await send(source, 'dynamodb:GetItem', client, command);
  return answer.Item === undefined ? undefined : requireValue(key, answer.Item.value?.S);
};

/** DynamoDB marks the end of a page with a table key. It is passed as a JSON token. */
const list = async (source: AwsSource, options: DynamoOptions): Promise<readonly StoreEntry[]> => {
  const action = 'dynamodb:Query';
  const { sdk, client } = await source.clients.dynamodb();
  const found = await allPages(source.where(action), async (token) => {
    const command = new sdk.QueryCommand({
      TableName: options.table,
      KeyConditionExpression: 'pk = :prefix',
      ExpressionAttributeValues: { ':prefix': { S: options.prefix } },
      ConsistentRead: true,
      ...(token === undefined ? {} : { ExclusiveStartKey: JSON.parse(token) }),
    });
    const answer = await send(source, action, client, command);
    const last = answer.LastEvaluatedKey;
    return { items: answer.Items ?? [], next: last === undefined ? undefined : JSON.stringify(last) };
  });
  return found.map((item) => ({ key: item.sk?.S ?? '', value: item.value?.S ?? '' })).sort(byKey);
};

/** DynamoDB does not say what was not found. It can only be the table, which the agent never creates. */
const withTable = async <T>(table: string, answer: Promise<T>): Promise<T> => {
  try {
    return await answer;
  } catch (error) {
    if (!hasFault(error, 'not-found')) throw error;
    throw new ProviderError(
      'not-found',
      `${error.message}; the table ${table} has to be created, with partition key pk and sort key sk`,
      `${docPage('configuration')} has the command; the table must be in the region and the account of the hosts`,
    );
  }
};

export const createDynamoStore = (options: DynamoOptions): RoleStore => {
  const source = (ctx: CallContext): AwsSource =>
    options.aws.source(
      options.region,
      budget(ctx, () => options.clock.now().mono),
    );
  return {
    create: async (key, value, ctx) => withTable(options.table, put(source(ctx), options, key, value)),
    get: async (key, ctx) => withTable(options.table, get(source(ctx), options, key)),
    list: async (ctx) => withTable(options.table, list(source(ctx), options)),
  };
};
