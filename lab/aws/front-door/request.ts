/** What an AWS call says of itself: service, action, parameters. */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Service } from '../types.ts';

export type Protocol = 'ec2' | 'query' | 'json';

export interface AwsRequest {
  readonly service: Service | 'unknown';
  readonly action: string;
  readonly protocol: Protocol;
  readonly headers: IncomingHttpHeaders;
  readonly method: string;
  readonly path: string;
  readonly body: Buffer;
  /** Query parameters as they stand, or the JSON body's top-level values. */
  readonly params: Readonly<Record<string, unknown>>;
  /** Source address; `bed` when it came over the control socket. */
  readonly host: string;
}

export interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | string;
}

export const jsonAnswer = (value: unknown): Answer => ({
  status: 200,
  headers: { 'content-type': 'application/x-amz-json-1.1' },
  body: JSON.stringify(value),
});

const services: readonly Service[] = [
  'ec2',
  'autoscaling',
  'sts',
  'ssm',
  'secretsmanager',
  'dynamodb',
  'elasticloadbalancing',
  'route53',
  'sns',
];
const targets: Readonly<Record<string, Service>> = {
  AmazonSSM: 'ssm',
  secretsmanager: 'secretsmanager',
  DynamoDB_20120810: 'dynamodb',
  GraniteServiceVersion20100801: 'cloudwatch',
};
const versions: Readonly<Record<string, Service>> = {
  '2016-11-15': 'ec2',
  '2011-01-01': 'autoscaling',
  '2011-06-15': 'sts',
};

async function bodyOf(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of message) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}

/** The service that the signature is made for. */
function signedFor(headers: IncomingHttpHeaders): Service | undefined {
  const scope = /Credential=[^/]+\/\d+\/[^/]+\/([^/]+)\/aws4_request/.exec(headers.authorization ?? '')?.[1];
  return scope === 'monitoring' ? 'cloudwatch' : services.find((s) => s === scope);
}

function parseJson(body: Buffer): Record<string, unknown> {
  try {
    const parsed: unknown = JSON.parse(body.toString() || '{}');
    return typeof parsed === 'object' && parsed !== null ? { ...parsed } : {};
  } catch {
    return {};
  }
}

const route53Actions: Readonly<Record<string, string>> = {
  'POST hostedzone': 'CreateHostedZone',
  'GET hostedzone/ID/rrset': 'ListResourceRecordSets',
  'POST hostedzone/ID/rrset': 'ChangeResourceRecordSets',
};

/** Route 53 names its actions by method and path. Its errors have the form of the query protocol. */
function route53Call(
  method: string,
  url: string,
): Pick<AwsRequest, 'service' | 'action' | 'protocol' | 'params'> {
  const { pathname, searchParams } = new URL(url, 'http://route53');
  const [, , kind, zone, part] = pathname.split('/');
  const shape = `${method} ${[kind, zone && 'ID', part].filter(Boolean).join('/')}`;
  const params = { ...Object.fromEntries(searchParams), zone };
  return { service: 'route53', action: route53Actions[shape] ?? shape, protocol: 'query', params };
}

export async function readRequest(message: IncomingMessage, host: string): Promise<AwsRequest> {
  const body = await bodyOf(message);
  const { headers, method = 'GET', url = '/' } = message;
  const common = { headers, method, path: url, body, host };
  if (signedFor(headers) === 'route53') return { ...common, ...route53Call(method, url) };
  const target = headers['x-amz-target'];
  if (typeof target === 'string') {
    const dot = target.indexOf('.');
    const service = targets[target.slice(0, dot)] ?? signedFor(headers) ?? 'unknown';
    return { ...common, service, action: target.slice(dot + 1), protocol: 'json', params: parseJson(body) };
  }
  const text = body.length > 0 ? body.toString() : (url.split('?')[1] ?? '');
  const params = Object.fromEntries(new URLSearchParams(text));
  const service = signedFor(headers) ?? versions[params['Version'] ?? ''] ?? 'unknown';
  const action = params['Action'] ?? `${method} ${url.split('?')[0]}`;
  return { ...common, service, action, protocol: service === 'ec2' ? 'ec2' : 'query', params };
}

/** The request with other query parameters (undefined removes one). */
export function withParams(
  request: AwsRequest,
  changes: Readonly<Record<string, string | undefined>>,
): AwsRequest {
  const all = Object.entries({ ...request.params, ...changes }).filter(([, v]) => v !== undefined);
  const params = Object.fromEntries(all);
  const body =
    request.protocol === 'json'
      ? Buffer.from(JSON.stringify(params))
      : Buffer.from(new URLSearchParams(all.map(([k, v]) => [k, String(v)])).toString());
  return { ...request, params, body };
}

export const param = (request: AwsRequest, name: string): string | undefined => {
  const value = request.params[name];
  return value === undefined ? undefined : String(value);
};

/** `Name.1`, `Name.2`, … or `Name.member.1`, …, in order. */
export function listParam(request: AwsRequest, name: string): readonly string[] {
  const found = Object.entries(request.params).flatMap(([key, value]) => {
    const index = new RegExp(`^${name}\\.(?:member\\.)?(\\d+)$`).exec(key)?.[1];
    return index === undefined ? [] : [{ index: Number(index), value: String(value) }];
  });
  return found.sort((a, b) => a.index - b.index).map((f) => f.value);
}

/** What the call's TagSpecifications give to a new resource of this type. */
export function specifiedTags({ params }: AwsRequest, type: string): Readonly<Record<string, string>> {
  const pairs = Object.entries(params).flatMap(([name, key]) => {
    const [, specification, tag] = /^(TagSpecification\.\d+)\.(Tag\.\d+)\.Key$/.exec(name) ?? [];
    return params[`${specification}.ResourceType`] === type
      ? [[String(key), String(params[`${specification}.${tag}.Value`] ?? '')]]
      : [];
  });
  return Object.fromEntries(pairs);
}

/** Calls from here are the test's own seeding: no faults, no log. */
export const bed = 'bed';
