/** An operator's AWS session: credentials and region as the AWS CLI finds them, and calls that wait out throttling. */

import { setTimeout as sleep } from 'node:timers/promises';
import { backoffMs } from '../../lib/backoff.ts';
import { messageOf } from '../../lib/message.ts';
import { Slots } from '../../lib/slots.ts';
import { didYouMean } from '../../lib/suggest.ts';
import { OperatorError, ProviderError } from '../../model/errors.ts';
import type { FleetAction } from '../../providers/aws/actions.ts';
import { settingsFor } from '../../providers/aws/client.ts';
import { type Environment, endpointOf } from '../../providers/aws/endpoint.ts';
import { isTransient, nameOf, toProviderError } from '../../providers/aws/errors.ts';
import { proxyVariableOf } from '../../providers/aws/proxy.ts';
import { brief, quoted, safe } from '../text.ts';

/** The AWS CLI's profiles, as the SDK reads them. */
type Profiles = ReadonlyMap<string, { readonly [key: string]: string | undefined }>;

/** The profile at the end of a chain of roles: only that one can be logged in to. */
const sourceOf = (profiles: Profiles, name: string, seen: readonly string[] = []): string => {
  const source = profiles.get(name)?.['source_profile'];
  return source === undefined || seen.includes(source) ? name : sourceOf(profiles, source, [...seen, name]);
};

/** How a profile gets credentials again. */
const loginFor = (profiles: Profiles, name: string): string => {
  const source = sourceOf(profiles, name);
  const has = (key: string): boolean => profiles.get(source)?.[key] !== undefined;
  const profile = safe(/^[\w.@+-]+$/.test(source) ? source : quoted(source));
  if (has('sso_session') || has('sso_start_url')) return `aws sso login --profile ${profile}`;
  if (has('credential_process'))
    return `run the credential_process of profile ${profile} by hand, and fix the error that it prints`;
  return 'log in as for the AWS CLI (aws sso login, aws configure), or choose another profile with --profile';
};

export interface AwsSessionRequest {
  readonly profile: string | undefined;
  readonly region: string | undefined;
  readonly env: Environment;
  /** After an abort, a call is still tried a few times: commands on the hosts must be cancelled. */
  readonly signal: AbortSignal;
}

/** How long one call is retried, ms. */
const patienceMs = { throttled: 300_000, unreachable: 60_000 };
const callsAtOnce = 16;

/** Reports a failure to get credentials as such, not as a failure of the call. A transient one is retried with the call. */
const noCredentials = (error: unknown, login: string): unknown => {
  if (isTransient(error)) return error;
  const remedy =
    nameOf(error) === 'AccessDenied'
      ? "allow sts:AssumeRole for the profile's source, and name that source in the role's trust policy"
      : login;
  return new ProviderError('denied', `there are no AWS credentials: ${brief(messageOf(error))}`, remedy);
};

/** The remedies of `toProviderError` are for a host with an instance profile. */
const forOperator = (
  error: unknown,
  action: FleetAction,
  endpoint: string,
  env: Environment,
  login: string,
): ProviderError => {
  const failure = toProviderError(error, { action, endpoint, proxy: proxyVariableOf(endpoint, env) });
  if (
    /^(ExpiredToken|InvalidClientTokenId|UnrecognizedClient|InvalidAccessKeyId|AuthFailure|SignatureDoesNotMatch)/.test(
      nameOf(error),
    )
  )
    return new ProviderError(
      failure.fault,
      failure.message,
      failure.fault === 'skew' ? "set this machine's clock" : login,
    );
  const remedies: { readonly [fault: string]: string } = {
    denied: `allow ${action} for your user or role: agent iam-policy --fleet prints the whole policy`,
    throttled: 'try it again later, or with fewer hosts',
    invalid: 'check the options, --region above all',
    'not-found': 'check the name, and --region and --profile',
  };
  return new ProviderError(failure.fault, failure.message, remedies[failure.fault] ?? failure.remedy);
};

/** The CLI prefers keys in the environment to AWS_PROFILE, and --profile to both. The SDK would always prefer the profile. */
const identityOf = ({ profile, env }: AwsSessionRequest) => {
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken,
  } = env;
  const named = profile ?? (env['AWS_PROFILE'] || env['AWS_DEFAULT_PROFILE']);
  return {
    ...(named && { profile: named }),
    ...(profile === undefined && accessKeyId && secretAccessKey
      ? { credentials: { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) } }
      : {}),
  };
};

const noRegion = (profile: string | undefined): OperatorError =>
  new OperatorError(
    'config',
    `no AWS region is set${profile === undefined ? '' : ` in profile "${safe(profile)}"`}`,
    'name one with --region, in AWS_REGION, or in ~/.aws/config',
  );

/** Refuses an unknown profile. The SDK would fall back to the machine's role, and so to another account. */
const needProfile = (profiles: Profiles, name = 'default'): void => {
  if (name === 'default' || profiles.has(name)) return;
  throw new OperatorError(
    'config',
    safe(`there is no AWS profile "${name}"${didYouMean(name, [...profiles.keys()])}`),
    'name one that aws configure list-profiles shows, with --profile or in AWS_PROFILE',
  );
};

export const openSession = async (request: AwsSessionRequest) => {
  const { env, signal } = request;
  const sdk = await import('../../providers/aws/clients/fleet.ts');
  const identity = identityOf(request);
  const profiles = new Map(Object.entries(await sdk.parseKnownFiles({})));
  needProfile(profiles, identity.profile);
  const login =
    identity.credentials === undefined
      ? loginFor(profiles, identity.profile ?? 'default')
      : 'renew AWS_ACCESS_KEY_ID and the variables that go with it, or choose a profile with --profile';
  const named = request.region ?? (env['AWS_REGION'] || env['AWS_DEFAULT_REGION']);
  const region = named || (await new sdk.STSClient(identity).config.region().catch(() => undefined));
  if (region === undefined) throw noRegion(identity.profile);
  const usual = settingsFor(region, 1, env);
  // A page of instances or images may take EC2 seconds.
  const own = {
    ...usual,
    ...identity,
    requestHandler: { ...usual.requestHandler, connectionTimeout: 5_000, requestTimeout: 60_000 },
  };
  // The SDK makes its clients for SSO from `clientConfig`. Without it they have no proxy and no time-outs.
  const withSso = { ...own, clientConfig: { requestHandler: own.requestHandler } };
  // One chain for all clients, so that SSO or a credential process is asked once.
  const chain = new sdk.STSClient(withSso).config.credentials;
  const credentials = () => chain().catch((error: unknown) => Promise.reject(noCredentials(error, login)));
  const settings = { ...own, credentials };
  const slots = new Slots(callsAtOnce);
  /** A call keeps its place while it waits, so throttling slows all of them down. */
  const call = <T>(action: FleetAction, run: () => Promise<T>): Promise<T> =>
    slots.run(async () => {
      const began = performance.now();
      for (let attempt = 1; ; attempt += 1) {
        try {
          return await run();
        } catch (error) {
          if (error instanceof ProviderError) throw error;
          const failure = forOperator(error, action, endpointOf(action, region, env), env, login);
          const isOver =
            performance.now() - began >
            patienceMs[failure.fault === 'throttled' ? 'throttled' : 'unreachable'];
          if (!isTransient(error) || isOver || (signal.aborted && attempt >= 4)) throw failure;
        }
        await sleep(
          backoffMs({ firstMs: 200, capMs: signal.aborted ? 1_000 : 5_000 }, attempt, Math.random()),
        );
      }
    });
  return { sdk, region, settings, call, env };
};

export type Session = Awaited<ReturnType<typeof openSession>>;
