/**
 * STS and S3 with credentials that expire within seconds, as a program for a bed's network. MinIO holds each session to its policy,
 * but gives none for less than 15 minutes, so a front refuses it earlier.
 * Arguments: the address, a folder with `private.key` and `public.crt`, and MinIO's URL. While that folder has the file `untrusting`,
 * the role may not assume itself.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { AssumeRoleCommand, STSClient } from '@aws-sdk/client-sts';
import { hostsArn } from '../aws/front-door/callers.ts';
import { login } from './minio.ts';

const [address, folder = '', minio = ''] = process.argv.slice(2);
const lifeMs = 20_000;
const expiries = new Map<string, number>();
const sts = new STSClient({
  endpoint: minio,
  region: 'eu-west-1',
  credentials: { accessKeyId: login.AWS_ACCESS_KEY_ID, secretAccessKey: login.AWS_SECRET_ACCESS_KEY },
});

const xml = (fields: object): string =>
  Object.entries(fields)
    .map(([name, value]) => `<${name}>${typeof value === 'object' ? xml(value) : value}</${name}>`)
    .join('');

const assumed = async (asked: URLSearchParams): Promise<object> => {
  const RoleArn = asked.get('RoleArn') ?? '';
  if (existsSync(join(folder, 'untrusting')) || RoleArn !== 'arn:aws:iam::123456789012:role/hostkeel')
    throw new Error(`not authorized to perform: sts:AssumeRole on resource: ${RoleArn}`);
  const policy: { Statement: { Action: string[] }[] } = JSON.parse(asked.get('Policy') ?? '');
  // MinIO knows no actions of KMS.
  const Statement = policy.Statement.filter(({ Action }) => Action.every((one) => one.startsWith('s3:')));
  const Policy = JSON.stringify({ ...policy, Statement });
  const { Credentials } = await sts.send(new AssumeRoleCommand({ RoleArn, RoleSessionName: 'a', Policy }));
  const expires = Date.now() + lifeMs;
  expiries.set(Credentials?.SessionToken ?? '', expires);
  console.log(`issued until ${expires}`);
  return { Credentials: { ...Credentials, Expiration: new Date(expires).toISOString() } };
};

createServer(async (incoming, response) => {
  const asked = new URLSearchParams(await text(incoming));
  const action = asked.get('Action');
  try {
    const result = action === 'AssumeRole' ? await assumed(asked) : { Arn: hostsArn };
    response.end(xml({ [`${action}Response`]: { [`${action}Result`]: result } }));
  } catch (error) {
    console.log(`denied: ${error}`);
    response
      .writeHead(403)
      .end(xml({ ErrorResponse: { Error: { Code: 'AccessDenied', Message: `${error}` } } }));
  }
}).listen(4567, address);

const pair = {
  key: readFileSync(join(folder, 'private.key')),
  cert: readFileSync(join(folder, 'public.crt')),
};
createTlsServer(pair, (incoming, response) => {
  const { method, url: path, headers } = incoming;
  if ((expiries.get(String(headers['x-amz-security-token'])) ?? 0) < Date.now()) {
    incoming.resume();
    response.writeHead(400).end(xml({ Error: { Code: 'ExpiredToken' } }));
    return;
  }
  const onward = request(minio, { method, path, headers }, (answer) =>
    answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
  );
  incoming.pipe(onward.on('error', () => response.destroy()));
}).listen(443, address, () => console.log('listening'));
