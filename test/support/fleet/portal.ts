/** Where an operator's credentials come from: the portal of IAM Identity Center, its OIDC service, and AssumeRole of STS. */
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { portOf } from '../contract/serve.ts';

type Answer = readonly [status: number, body: string, errorType?: string];

const inAnHour = (): Date => new Date(Date.now() + 3_600_000);

/** The key names the role and who has assumed it. Nobody may assume the role `closed`. */
const assume = (params: URLSearchParams, caller: string): Answer => {
  const role = params.get('RoleArn')?.split('/').at(-1);
  if (role === 'closed')
    return [
      403,
      '<ErrorResponse><Error><Code>AccessDenied</Code><Message>not authorized to perform: sts:AssumeRole</Message></Error></ErrorResponse>',
    ];
  const keys = `<AccessKeyId>${role}-by-${caller}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>`;
  const credentials = `<Credentials>${keys}<Expiration>${inAnHour().toISOString()}</Expiration></Credentials>`;
  return [
    200,
    `<AssumeRoleResponse><AssumeRoleResult>${credentials}</AssumeRoleResult></AssumeRoleResponse>`,
  ];
};

/** It takes the access token `valid`, and gives that for the refresh token `valid`. The key is the name of the role. */
const answerTo = ({ url = '', headers }: IncomingMessage, body: string): Answer => {
  const { pathname, searchParams } = new URL(url, 'http://portal');
  if (pathname === '/token')
    return JSON.parse(body).refreshToken === 'valid'
      ? [200, JSON.stringify({ accessToken: 'valid', expiresIn: 3_600, refreshToken: 'next' })]
      : [400, '{"error":"invalid_grant"}', 'InvalidGrantException'];
  if (pathname !== '/federation/credentials')
    return assume(
      new URLSearchParams(body),
      /Credential=([^/]+)/.exec(headers.authorization ?? '')?.[1] ?? '',
    );
  if (headers['x-amz-sso_bearer_token'] !== 'valid')
    return [401, '{"message":"Session token not found or invalid"}', 'UnauthorizedException'];
  const keys = { accessKeyId: searchParams.get('role_name'), secretAccessKey: 's', sessionToken: 't' };
  return [200, JSON.stringify({ roleCredentials: { ...keys, expiration: inAnHour().getTime() } })];
};

/** `asked`: the target of each request, which is a whole address where the portal was taken for a proxy. */
export const openPortal = async () => {
  const asked: string[] = [];
  const server = createServer(async (message, response) => {
    asked.push(message.url ?? '');
    const [status, body, errorType] = answerTo(message, await text(message));
    response.writeHead(status, errorType === undefined ? {} : { 'x-amzn-errortype': errorType }).end(body);
  });
  const endpoint = `http://127.0.0.1:${await portOf(server)}`;
  const env = {
    AWS_ENDPOINT_URL_SSO: endpoint,
    AWS_ENDPOINT_URL_SSO_OIDC: endpoint,
    AWS_ENDPOINT_URL_STS: endpoint,
  };
  return { endpoint, env, asked, close: (): void => void server.close().closeAllConnections() };
};
