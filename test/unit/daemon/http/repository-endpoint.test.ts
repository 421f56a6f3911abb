/** When the agent renews pgBackRest's credentials, and what they may reach. */
import { expect, it } from 'vitest';
import { renewing } from '../../../../src/daemon/http/repository-endpoint.ts';
import type { Repository } from '../../../../src/model/repository.ts';
import { sessionPolicyFor } from '../../../../src/providers/aws/repository-credentials.ts';

const minute = 60_000;
const repository = (prefix: string) =>
  ({ target: { kind: 's3', bucket: 'backups', prefix }, folder: 'pgbackrest/db/repo1' }) as Repository;

const endpoint = () => {
  const world = { minutes: 0, issued: 0, isDown: false };
  const now = () => ({ wall: world.minutes * minute, mono: 0 });
  const credentials = renewing({
    clock: { now, sleep: async () => undefined },
    renew: async () => {
      if (world.isDown) throw new Error('STS does not answer');
      const accessKeyId = `key ${++world.issued}`;
      return { accessKeyId, secretAccessKey: '', sessionToken: '', expires: now().wall + 60 * minute };
    },
  });
  const keyAt = async (minutes: number): Promise<string> => {
    world.minutes = minutes;
    const { accessKeyId } = await credentials();
    await new Promise(setImmediate);
    return accessKeyId;
  };
  return { world, keyAt };
};

it('renews after half of their life, and never gives expired ones', async () => {
  const { keyAt } = endpoint();
  const keys: string[] = [];
  for (const minutes of [0, 29, 31, 32, 200]) keys.push(await keyAt(minutes));
  expect(keys).toEqual(['key 1', 'key 1', 'key 1', 'key 2', 'key 3']);
});

it('gives the last ones while STS is down, and recovers after they have expired', async () => {
  const { world, keyAt } = endpoint();
  await keyAt(0);
  world.isDown = true;
  expect(await keyAt(50)).toBe('key 1');
  await expect(keyAt(61)).rejects.toThrow('STS does not answer');
  world.isDown = false;
  expect(await keyAt(62)).toBe('key 2');
});

it("limits a session to S3 and its keys, within STS's 2,048 characters", () => {
  const policy = sessionPolicyFor([repository('a'.repeat(200))], 'eu-west-1');
  const services = policy.Statement.flatMap(({ Action }) => Action.map((action) => action.split(':')[0]));
  expect(new Set(services)).toEqual(new Set(['s3', 'kms']));
  expect(JSON.stringify(policy).length).toBeLessThan(2_048);
});
