/** Issues an application's token for Pulsar, with the key that works now and for longest. Pure. */
import type { AgentConfig } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';
import type { Facts } from '../model/facts.ts';
import { docPage } from '../model/remedies.ts';
import type { Secret } from '../model/secret.ts';
import { seedsIn, Unusable } from '../tls/sources.ts';
import { tokenFor } from '../tls/tokens.ts';
import { some } from './common/declared/verdict.ts';
import { optionsSchema as brokerSchema } from './pulsar/broker/options.ts';
import { withDefaultOptions } from './pulsar/origin/default-options.ts';
import { withSeeds } from './pulsar/origin/seed.ts';
import { keptOrigin } from './pulsar/origin/with-origin.ts';
import { goalOf, signsTokens } from './pulsar/security/goal.ts';
import { notedIn } from './pulsar/security/observed.ts';
import { ownRole, proxyRole, role as roleName, secretKeys } from './pulsar/security/options.ts';
import { partiesOf } from './pulsar/security/parties.ts';
import { tokenKeyOf } from './pulsar/security/sources.ts';
import { namespacesOf } from './pulsar/tenants/options.ts';

export const [tokenKey] = secretKeys.tokens;

/** The configuration with the options that its cluster has by default, and the secret with the keys that are derived. */
export const withDefaults = <F extends Pick<Facts, 'at' | 'secrets' | 'roles' | 'state'>>(
  config: AgentConfig,
  facts: F,
) => {
  const origin = Object.keys(config.services)
    .map((service) => keptOrigin(service, facts))
    .find(Boolean);
  return { config: origin ? withDefaultOptions(config, origin) : config, facts: withSeeds(facts, origin) };
};

/** Throws unless this role can get a token here. */
export const checkTokenRequest = (config: AgentConfig, role: string): void => {
  if (!roleName.safeParse(role).success)
    throw new OperatorError(
      'usage',
      `${JSON.stringify(role)} is not the name of a role`,
      'use letters, digits and _ . @ -, a letter or digit first',
    );
  if (role === ownRole || role === proxyRole)
    throw new OperatorError(
      'usage',
      `the role ${role} belongs to the cluster's servers`,
      "choose another; for full access, one of the broker's tokens.super_users",
    );
  if (!Object.keys(config.services).some((service) => signsTokens(goalOf(config, service))))
    throw new OperatorError(
      'config',
      'no service of this configuration takes tokens',
      `run it on a member of the brokers' group, once the cluster has formed and has tokens (${docPage('pulsar/security')})`,
    );
};

/** A warning if tenants are declared, and the configuration gives this role nothing: it may be mistyped. */
export const unknownRole = ({ services }: AgentConfig, role: string): string | undefined => {
  const broker = Object.values(services).find(({ profile }) => profile === 'broker');
  const { tenants, tokens } = brokerSchema.safeParse(broker?.options).data ?? {};
  const roles = new Set([
    ...namespacesOf(tenants).flatMap(({ declared }) => Object.keys(declared.grants ?? {})),
    ...Object.values(tenants ?? {}).flatMap((tenant) => tenant?.admins ?? []),
  ]);
  if (roles.size === 0 || roles.has(role) || tokens?.super_users.includes(role)) return undefined;
  return `the option tenants grants nothing to ${role}, only to ${some([...roles])}`;
};

export interface TokenRequest {
  readonly role: string;
  /** Seconds since the Unix epoch. */
  readonly expires: number | undefined;
  /** The last step of the key's rotation, as the secret names it. */
  readonly rotation: string | undefined;
}

type Seen = Pick<Facts, 'at' | 'identity' | 'secrets' | 'peers' | 'state'>;

/** The brokers and proxies: those of other hosts as they report, this host's as its agent has noted. */
const serversOf = (config: AgentConfig, { peers, state }: Seen) => {
  const own = Object.keys(state.drain === undefined ? config.services : {}).map((service) => {
    const { runs, decided } = notedIn(state, service);
    return {
      name: `${service} on this host`,
      serves: goalOf(config, service).serves,
      postures: [runs, decided],
    };
  });
  return [...own, ...partiesOf(config, { peers }).known].filter(({ serves }) => serves.includes('tokens'));
};

const keysIn = (facts: Seen) => {
  try {
    return seedsIn(facts, secretKeys.tokens).map((seed) => ({ seed, id: tokenKeyOf(seed).id }));
  } catch (error) {
    throw error instanceof Unusable
      ? new OperatorError('config', error.message, error.problem.remedy)
      : error;
  }
};

export const issueToken = (
  config: AgentConfig,
  facts: Seen,
  { role, expires, rotation }: TokenRequest,
): { readonly token: Secret; readonly warning: string | undefined } => {
  const servers = serversOf(config, facts);
  const keys = keysIn(facts).map(({ seed, id }) => ({
    token: tokenFor(seed, role, expires),
    refusing: servers
      .filter(({ postures }) => postures.some((one) => one?.keys?.accepts?.includes(id) === false))
      .map(({ name }) => name)
      .join(', '),
  }));
  const [newest, older] = rotation === 'added' ? keys.toReversed() : keys;
  if (newest === undefined) throw new Error('the secret gave no token key');
  const { token, refusing } = newest;
  if (refusing !== '' && older?.refusing === '')
    return {
      token: older.token,
      warning: `this token ends with the old key: issue another once the new key has reached ${refusing}`,
    };
  if (refusing !== '') return { token, warning: `this token works once its key has reached ${refusing}` };
  const isUnclear = older !== undefined && rotation !== 'added' && rotation !== 'swapped';
  const doubt = `this token is of "${tokenKey}": if "${tokenKey}-other" is the new key, set "${tokenKey}-rotation" to "added" in the secret, and issue another`;
  return { token, warning: isUnclear ? doubt : undefined };
};
