/** What a role store stands on: atomic creates, value sizes, pages by path. */

import { PutItemCommand, QueryCommand } from '@aws-sdk/client-dynamodb';
import {
  GetParametersByPathCommand,
  PutParameterCommand,
  paginateGetParametersByPath,
} from '@aws-sdk/client-ssm';
import { describe, expect, it } from 'vitest';
import { errorName, useAws } from './harness.ts';

const use = useAws();
const put = (name: string, value: string): PutParameterCommand =>
  new PutParameterCommand({ Name: name, Value: value, Type: 'String', Overwrite: false });

describe('PutParameter without overwrite', () => {
  it('has one winner among twenty racers, and its value stands', async () => {
    const { aws, ssm } = use();
    const racers = Array.from({ length: 20 }, (_, n) => `racer ${n}`);
    const results = await Promise.all(
      racers.map((value) => errorName(ssm.send(put('/hostkeel/writer/1', value)))),
    );
    expect(results.filter((r) => r === 'none')).toHaveLength(1);
    expect(results.filter((r) => r === 'ParameterAlreadyExists')).toHaveLength(19);
    const winner = racers[results.indexOf('none')];
    expect(await aws.world.parameters('/hostkeel')).toEqual({ '/hostkeel/writer/1': winner });
  });

  it('takes 4096 bytes and not one more', async () => {
    const { ssm } = use();
    expect(await errorName(ssm.send(put('/fits', 'x'.repeat(4096))))).toBe('none');
    await expect(ssm.send(put('/over', 'x'.repeat(4097)))).rejects.toThrow(
      'Standard tier parameters support a maximum parameter value of 4096 characters.',
    );
  });
});

describe('GetParametersByPath', () => {
  const all = async (): Promise<readonly number[]> => {
    const pages: number[] = [];
    const ask = { Path: '/hostkeel', Recursive: true };
    for await (const page of paginateGetParametersByPath({ client: use().ssm }, ask)) {
      pages.push(page.Parameters?.length ?? 0);
    }
    return pages;
  };

  it('gives ten a page, and refuses more', async () => {
    const { aws, ssm } = use();
    for (let n = 0; n < 12; n++) await aws.world.putParameter(`/hostkeel/a/${n}`, 'x');
    expect(await all()).toEqual([10, 2]);
    const more = new GetParametersByPathCommand({ Path: '/hostkeel', MaxResults: 11 });
    expect(await errorName(ssm.send(more))).toBe('ValidationException');
  });

  it('gives smaller pages where a test wants them', async () => {
    const { aws } = use();
    for (let n = 0; n < 5; n++) await aws.world.putParameter(`/hostkeel/a/${n}`, 'x');
    await aws.world.setPageSize('GetParametersByPath', 2);
    expect((await all()).slice(0, 3)).toEqual([2, 2, 1]);
  });

  it('gives an empty page with a token where AWS would', async () => {
    const { aws } = use();
    await aws.world.putParameter('/hostkeel/a', 'x');
    await aws.faults.add({ kind: 'empty-page', action: 'GetParametersByPath' });
    expect(await all()).toEqual([0, 1]);
  });
});

describe('DynamoDB', () => {
  const row = (sk: string) =>
    new PutItemCommand({
      TableName: 'roles',
      Item: { pk: { S: 'orders' }, sk: { S: sk } },
      ConditionExpression: 'attribute_not_exists(pk)',
    });

  it('lets one of six conditional puts win', async () => {
    const { aws, dynamodb } = use();
    await aws.world.createTable('roles');
    const results = await Promise.all(
      Array.from({ length: 6 }, () => errorName(dynamodb.send(row('writer/1')))),
    );
    expect(results.filter((r) => r === 'none')).toHaveLength(1);
    expect(results.filter((r) => r === 'ConditionalCheckFailedException')).toHaveLength(5);
  });

  it('continues after an empty page', async () => {
    const { aws, dynamodb } = use();
    await aws.world.createTable('roles');
    await dynamodb.send(row('writer/1'));
    await aws.faults.add({ kind: 'empty-page', service: 'dynamodb', action: 'Query' });
    const query = {
      TableName: 'roles',
      KeyConditionExpression: 'pk = :p',
      ExpressionAttributeValues: { ':p': { S: 'orders' } },
      ConsistentRead: true,
    };
    const empty = await dynamodb.send(new QueryCommand(query));
    expect(empty.Items).toEqual([]);
    const next = await dynamodb.send(
      new QueryCommand({ ...query, ExclusiveStartKey: empty.LastEvaluatedKey }),
    );
    expect(next.Items).toEqual([{ pk: { S: 'orders' }, sk: { S: 'writer/1' } }]);
  });
});
