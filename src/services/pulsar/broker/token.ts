/** Picks the token from the cluster's secret with which the agent authenticates to brokers. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Http, HttpRequest } from '../../../host/http/port.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Secret, SecretBundle } from '../../../model/secret.ts';
import type { Canary } from '../../common/canary.ts';
import { hasServed } from '../../common/desired-canary.ts';
import type { Settings } from '../../common/options.ts';
import { givenIn } from '../security/given.ts';

/** The applications' token; undefined if the brokers need no authentication. */
export const clientToken = (bundle: SecretBundle | undefined): Secret | undefined =>
  bundle?.credentials['pulsar-client']?.password;

/** The agent prefers its own token: with authorisation on, only a super-user may run a broker's health check. */
export const agentToken = ({ secrets }: Pick<Facts, 'secrets'>): Secret | undefined => {
  const bundle = lastKnown(secrets)?.value;
  return bundle?.credentials['pulsar-admin']?.password ?? clientToken(bundle);
};

/** Adds the token to every request. */
export const withBearerToken = (token: Secret | undefined, http: Http): Http =>
  token === undefined
    ? http
    : { request: (request, ctx) => http.request({ ...request, bearer: [token] }, ctx) };

/** Asks the web port of a broker or a proxy, with the agent's token. */
export const getAsAgent = (
  facts: Pick<Facts, 'secrets'>,
  http: Http,
  place: Pick<HttpRequest, 'url' | 'trust'>,
  ctx: CallContext,
) => withBearerToken(agentToken(facts), http).request({ method: 'GET', ...place }, ctx);

/** The broker answers, but denies this caller the request. */
export const isAccessDenied = (status: number): boolean => status === 401 || status === 403;

/** A broker that refuses a token of the key that the agent gave it would refuse its clients' too. */
export const byOwnToken = (options: object, canary: Canary): Canary =>
  canary.kind === 'barred' && canary.why === undefined && givenIn(options).posture.keys !== undefined
    ? {
        kind: 'refused',
        because: 'it refuses a token of its own key: check its settings for tokens and roles',
      }
    : canary;

export const deniedBecause = (facts: Pick<Facts, 'secrets'>): string => {
  const token = agentToken(facts);
  if (token !== undefined)
    return `it refuses the token ${token.name}: write a valid one there, that of a super-user where there is authorisation`;
  return lastKnown(facts.secrets) === undefined
    ? 'it asks for a token, and the secret was never read'
    : 'it asks for a token, and the secret has none: add the key pulsar-admin';
};

/**
 * New files that lock out an agent which got in before would lock out clients too. The exception is a kind of login for which the
 * agent has no token.
 */
export const byNewFiles = (
  { service, options: { settings } }: ProfileInput<{ readonly settings: Settings }>,
  facts: Pick<Facts, 'secrets' | 'state'>,
  canary: Canary,
): Canary => {
  const hasNewFiles = (facts.state.stages[service]?.changed ?? []).length > 0;
  if (
    canary.kind !== 'barred' ||
    canary.why !== undefined ||
    !hasNewFiles ||
    !hasServed(service, facts.state)
  )
    return canary;
  if (!settings['authenticationProviders'])
    return {
      kind: 'refused',
      because: 'it asks for a login, and its settings have no authenticationProviders',
    };
  return agentToken(facts) === undefined ? canary : { kind: 'refused', because: deniedBecause(facts) };
};
