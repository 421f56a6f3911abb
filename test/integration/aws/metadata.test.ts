/** Instance metadata, version 2: each rule of the token, what is shown, and how it fails. */
import { describe, expect, it } from 'vitest';
import { useAws } from './harness.ts';

const use = useAws();
const ttl = (seconds: string) => ({ 'x-aws-ec2-metadata-token-ttl-seconds': seconds });

const token = async (at: string, headers: Record<string, string> = ttl('60')): Promise<Response> =>
  fetch(`${at}/latest/api/token`, { method: 'PUT', headers });

async function read(at: string, path: string, given?: string): Promise<readonly [number, string]> {
  const value = given ?? (await (await token(at)).text());
  const answer = await fetch(`${at}${path}`, { headers: { 'x-aws-ec2-metadata-token': value } });
  return [answer.status, await answer.text()];
}

async function two(): Promise<readonly [{ id: string; at: string }, { id: string; at: string }]> {
  const specs = [
    { address: '10.77.0.11', tags: { 'hostkeel:services': 'mysql' } },
    { address: '10.77.0.12' },
  ];
  const { instances } = await use().aws.world.createGroup({ name: 'orders', instances: specs });
  const [a, b] = instances.map((i) => ({ id: i.id, at: i.metadataEndpoint }));
  if (a === undefined || b === undefined) throw new Error('two instances were asked for');
  return [a, b];
}

describe('a token', () => {
  it('is given for 1 to 21600 seconds, else 400', async () => {
    const [{ at }] = await two();
    const asked = [{}, ...['0', '21601', 'soon', '1', '21600'].map(ttl)];
    const statuses: number[] = [];
    for (const headers of asked) statuses.push((await token(at, headers)).status);
    expect(statuses).toEqual([400, 400, 400, 400, 200, 200]);
  });

  it('is not given through a proxy (403) nor by GET (405)', async () => {
    const [{ at }] = await two();
    expect((await token(at, { ...ttl('60'), 'x-forwarded-for': '10.0.0.1' })).status).toBe(403);
    expect((await fetch(`${at}/latest/api/token`)).status).toBe(405);
  });

  it('is needed: without, with a made-up and with an expired one, 401', async () => {
    const [{ at }] = await two();
    expect((await fetch(`${at}/latest/meta-data/instance-id`)).status).toBe(401);
    expect((await read(at, '/latest/meta-data/instance-id', 'made up'))[0]).toBe(401);
    const short = await (await token(at, ttl('1'))).text();
    expect((await read(at, '/latest/meta-data/instance-id', short))[0]).toBe(200);
    const status = async (): Promise<number> => (await read(at, '/latest/meta-data/instance-id', short))[0];
    await expect.poll(status, { timeout: 3000, interval: 200 }).toBe(401);
  });

  it("is bound to its instance: another host's is 401", async () => {
    const [a, b] = await two();
    const ofA = await (await token(a.at)).text();
    expect((await read(a.at, '/latest/meta-data/instance-id', ofA))[0]).toBe(200);
    expect((await read(b.at, '/latest/meta-data/instance-id', ofA))[0]).toBe(401);
  });
});

describe('what an instance reads', () => {
  it('is its own identity, with or without a doubled slash', async () => {
    const [a, b] = await two();
    expect(await read(a.at, '/latest/meta-data/instance-id')).toEqual([200, a.id]);
    expect(await read(b.at, '//latest/meta-data/instance-id')).toEqual([200, b.id]);
    expect(await read(b.at, '/latest/meta-data/local-ipv4')).toEqual([200, '10.77.0.12']);
    expect(await read(b.at, '/latest/meta-data/placement/region')).toEqual([200, 'eu-west-1']);
    const [, document] = await read(a.at, '/latest/dynamic/instance-identity/document');
    expect(JSON.parse(document)).toMatchObject({
      instanceId: a.id,
      region: 'eu-west-1',
      privateIp: '10.77.0.11',
    });
  });

  it('are its tags as they are now, its group among them', async () => {
    const [{ at, id }] = await two();
    expect(await read(at, '/latest/meta-data/tags/instance/aws:autoscaling:groupName')).toEqual([
      200,
      'orders',
    ]);
    await use().aws.world.setTag(id, 'role', 'writer');
    const [, names] = await read(at, '/latest/meta-data/tags/instance/');
    expect(names.split('\n').sort()).toEqual(['aws:autoscaling:groupName', 'hostkeel:services', 'role']);
    expect(await read(at, '/latest/meta-data/tags/instance/role')).toEqual([200, 'writer']);
  });

  it('is 404 where tags are not enabled, and for what does not exist', async () => {
    const [{ at, id }] = await two();
    await use().aws.world.showTags(id, false);
    expect((await read(at, '/latest/meta-data/tags/instance'))[0]).toBe(404);
    expect((await read(at, '/latest/meta-data/spot/instance-action'))[0]).toBe(404);
  });

  it('are credentials of its role, and the target of its lifecycle', async () => {
    const [{ at, id }] = await two();
    const [, role] = await read(at, '/latest/meta-data/iam/security-credentials/');
    expect(role).toBe('hostkeel');
    const [, credentials] = await read(at, `/latest/meta-data/iam/security-credentials/${role}`);
    expect(JSON.parse(credentials)).toMatchObject({ Code: 'Success', Type: 'AWS-HMAC' });
    await use().aws.world.setTargetLifecycle(id, 'Terminated');
    expect(await read(at, '/latest/meta-data/autoscaling/target-lifecycle-state')).toEqual([
      200,
      'Terminated',
    ]);
  });

  it('at the common address is the instance that the test chooses', async () => {
    const [a, b] = await two();
    const { aws } = use();
    expect(await read(aws.metadataEndpoint, '/latest/meta-data/instance-id')).toEqual([200, a.id]);
    await aws.world.become(b.id);
    expect(await read(aws.metadataEndpoint, '/latest/meta-data/instance-id')).toEqual([200, b.id]);
  });
});

describe('a metadata service that fails', () => {
  it('answers 500, 503, and a burst of 401, to the host it was ordered for', async () => {
    const [a, b] = await two();
    const { faults } = use().aws;
    const fault = { service: 'metadata', host: new URL(a.at).hostname } as const;
    await faults.add({ ...fault, kind: 'error', status: 500, action: 'token' });
    await faults.add({ ...fault, kind: 'error', status: 503, action: 'token' });
    expect([(await token(a.at)).status, (await token(b.at)).status, (await token(a.at)).status]).toEqual([
      500, 200, 503,
    ]);
    const given = await (await token(a.at)).text();
    await faults.add({ ...fault, kind: 'denied', action: 'meta-data', count: 2 });
    const seen: number[] = [];
    for (let n = 0; n < 3; n++) seen.push((await read(a.at, '/latest/meta-data/instance-id', given))[0]);
    expect(seen).toEqual([401, 401, 200]);
  });

  it('hangs until it is let go', async () => {
    const [{ at }] = await two();
    const fault = await use().aws.faults.partition({ service: 'metadata' });
    const asked = fetch(`${at}/latest/api/token`, {
      method: 'PUT',
      headers: ttl('60'),
      signal: AbortSignal.timeout(200),
    });
    await expect(asked).rejects.toThrow('timeout');
    expect(await fault.delivered()).toBe(1);
    await fault.clear();
    expect((await token(at)).status).toBe(200);
  });

  it('refuses connections while it is closed, and comes up late', async () => {
    const [{ at }] = await two();
    const { metadata } = use().aws;
    await metadata.close();
    await expect(token(at)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
    await metadata.open();
    expect((await token(at)).status).toBe(200);
  });
});
