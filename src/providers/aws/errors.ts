/** Turns an error of the AWS SDK into a message with a remedy. Pure. */
import { DeadlineExceeded } from '../../lib/deadline.ts';
import { ProviderError, type ProviderFault } from '../../model/errors.ts';
import { type FleetAction, type IamAction, type OwnRoleAction, reviewActions } from './actions.ts';

export interface AwsCall {
  readonly action: IamAction | FleetAction | OwnRoleAction;
  readonly endpoint: string;
  /** The name of the environment variable that sets a proxy for this endpoint. */
  readonly proxy?: string | undefined;
}

/** The fields of an SDK error, read by shape, because the SDK's errors have no common class. */
interface Shape {
  readonly name: string;
  readonly message: string;
  readonly code: string;
  readonly status: number;
  /** The error came from the service. Other errors may quote a response body, so their message is never shown. */
  readonly fromService: boolean;
}

const shapeOf = (error: unknown): Shape => {
  if (!(error instanceof Error))
    return { name: 'Error', message: '', code: '', status: 0, fromService: false };
  const e: Error & { code?: unknown; $fault?: unknown; $metadata?: { httpStatusCode?: number } } = error;
  return {
    name: e.name,
    message: e.message,
    code: typeof e.code === 'string' ? e.code : '',
    status: e.$metadata?.httpStatusCode ?? 0,
    fromService: e.$fault !== undefined,
  };
};

const throttling =
  /^(Throttl\w*|Request(Throttled\w*|LimitExceeded)|TooManyRequests\w*|TooManyUpdates|EC2Throttled\w*|BandwidthLimitExceeded|LimitExceededException|SlowDown|ConditionalRequestConflict|PriorRequestNotComplete|ProvisionedThroughputExceeded\w*|TransactionInProgress\w*)$/;
const skewed = /^(RequestTimeTooSkewed|RequestExpired|RequestInTheFuture)$/;
const signature = /^(InvalidSignatureException|SignatureDoesNotMatch|AuthFailure)$/;
const refused =
  /^(AccessDenied\w*|UnauthorizedOperation|UnrecognizedClient\w*|InvalidClientTokenId|ExpiredToken\w*|OptInRequired|NotAuthorized|CredentialsProviderError)$/;
const absent = /(NotFound|NotFoundException|\.NotFound|NotFoundFault|^NoSuchHostedZone)$/;
const lost = /^(ECONN|EPIPE|EHOST|ENET|ENOTFOUND|EAI_|ERR_PROXY_TUNNEL)/;

const aboutTime = (shape: Shape): boolean =>
  skewed.test(shape.name) ||
  (signature.test(shape.name) && /expired|not yet|too far|skew|time/i.test(shape.message));

const faultOf = (error: unknown, shape: Shape): ProviderFault => {
  if (error instanceof DeadlineExceeded) return 'timeout';
  if (aboutTime(shape)) return 'skew';
  if (throttling.test(shape.name) || shape.status === 429) return 'throttled';
  if (refused.test(shape.name) || signature.test(shape.name) || shape.status === 401 || shape.status === 403)
    return 'denied';
  if (lost.test(shape.code) || shape.status >= 500) return 'unreachable';
  if (shape.name === 'TimeoutError') return 'timeout';
  return absent.test(shape.name) ? 'not-found' : 'invalid';
};

const cut = (text: string): string => (text.length > 240 ? `${text.slice(0, 240)}…` : text);

const describeFailure = (error: unknown, shape: Shape): string => {
  if (error instanceof DeadlineExceeded) return error.message;
  if (shape.name === 'CredentialsProviderError') return 'this host has no AWS credentials';
  if (lost.test(shape.code)) return `no connection (${shape.code})`;
  if (shape.name === 'TimeoutError') return 'the server did not answer';
  const status = shape.status === 0 ? '' : ` (HTTP ${shape.status})`;
  return shape.fromService ? `${shape.name}${status}: ${cut(shape.message)}` : `${shape.name}${status}`;
};

const networkRemedy = ({ endpoint, proxy }: AwsCall): string =>
  `check the route, DNS and the security groups from this host to ${endpoint}` +
  (proxy === undefined ? '' : `, and the proxy that ${proxy} names, unless NO_PROXY leaves that address out`);

const policyCommand = ({ action }: AwsCall): string =>
  Object.values(reviewActions)
    .flat()
    .some((one) => one === action)
    ? 'agent iam-policy --doctor'
    : 'agent iam-policy';

const remedies: { readonly [F in ProviderFault]: (call: AwsCall) => string } = {
  denied: (c) =>
    `allow ${c.action} in the policy of this host's instance profile (${policyCommand(c)} prints it)`,
  throttled: () => 'nothing to do: the agent retries; if throttling persists, ask AWS for a higher limit',
  unreachable: networkRemedy,
  timeout: networkRemedy,
  'not-found': (c) => `check the name in the configuration, and the region and account of ${c.endpoint}`,
  invalid: (c) => `check the configuration that ${c.action} is made from`,
  skew: () => "set this host's clock: chronyc makestep, and check that chronyd or systemd-timesyncd runs",
  doubt: () => 'nothing to do: the agent reads the entry back before it acts on it',
};

/** Remedies for errors that allowing the action would not fix. They are matched by AWS's error name or message. */
const otherCauses: readonly (readonly [RegExp, (call: AwsCall) => string])[] = [
  [
    /^CredentialsProviderError:/,
    (c) => `attach an instance profile whose policy allows ${c.action}, or set the AWS_ variables`,
  ],
  [
    /^(ExpiredToken|InvalidClientTokenId|UnrecognizedClient|InvalidAccessKeyId)/,
    () =>
      "renew or remove the credentials in the agent's AWS_ variables or in ~/.aws of root; those of an instance profile renew themselves",
  ],
  [
    /^KMSAccessDenied|^AccessDenied.*(Access to KMS|\bkms:)/s,
    (c) =>
      `allow kms:Decrypt${['s3:PutObject', 'sns:Publish'].includes(c.action) ? ' and kms:GenerateDataKey' : ''} in the policy of this host's instance profile (agent iam-policy prints it), and in the policy of the key`,
  ],
  [
    /VPC endpoint policy/,
    (c) => `allow ${c.action} in the policy of the VPC endpoint by which this host reaches AWS`,
  ],
  [
    /service control policy/,
    (c) => `have ${c.action} allowed in the service control policies of the organization`,
  ],
  [
    /^(Endpoint)?Error: (?=.*custom endpoint).*(FIPS|dual-?stack)/i,
    () =>
      'unset AWS_USE_FIPS_ENDPOINT and AWS_USE_DUALSTACK_ENDPOINT: the SDK takes neither together with an endpoint that a variable or the configuration names',
  ],
  [
    /^NoSuchHostedZone:/,
    () => 'set route53.zone_id to a zone of this account: aws route53 list-hosted-zones',
  ],
  [
    /^ParameterLimitExceeded:/,
    () =>
      'delete unused parameters in this account and region: agent compact removes the records of clusters that are gone',
  ],
];

const remedyFor = ({ name, message }: Shape, fault: ProviderFault, call: AwsCall): string =>
  (otherCauses.find(([pattern]) => pattern.test(`${name}: ${message}`))?.[1] ?? remedies[fault])(call);

/**
 * The error for an operator: action, endpoint, message and remedy. It has no `cause`, because an SDK error may quote a
 * response that contains a secret.
 */
export const toProviderError = (error: unknown, call: AwsCall): ProviderError => {
  const shape = shapeOf(error);
  const fault = faultOf(error, shape);
  return new ProviderError(
    fault,
    `${call.action} at ${call.endpoint}: ${describeFailure(error, shape)}`,
    remedyFor(shape, fault, call),
  );
};

/** Whether the error is transient, so that a retry may succeed. */
export const isTransient = (error: unknown): boolean =>
  ['throttled', 'unreachable', 'timeout'].includes(faultOf(error, shapeOf(error)));

export const isThrottled = (error: unknown): boolean => faultOf(error, shapeOf(error)) === 'throttled';

/** The SDK's name of an error; empty when it is none. */
export const nameOf = (error: unknown): string => (error instanceof Error ? error.name : '');

/** For `catch`: errors of these names are an answer. */
export const undefinedOn =
  (...names: readonly string[]) =>
  (error: unknown): undefined => {
    if (!names.includes(nameOf(error))) throw error;
  };

/**
 * Whether a failed change certainly did not happen: AWS refused it, or the request never left this host. After any other
 * failure it may have happened.
 */
export const surelyWithoutEffect = (error: unknown): boolean => {
  const { status, code, name } = shapeOf(error);
  const answered = status >= 400 && status < 500 && status !== 408;
  return answered || /^(ECONNREFUSED|ENOTFOUND|EAI_)/.test(code) || name === 'CredentialsProviderError';
};

/** An answer of AWS that cannot be used, where the next one probably can. */
export const badAnswer = (message: string): ProviderError =>
  new ProviderError('invalid', message, 'nothing to do: the agent retries');
