/**
 * The settings that give a server its posture. Servers trust each other by their authority, not by their names: a certificate
 * from the secret is the same on all hosts, and names none of their addresses. Pure.
 */
import type { Settings } from '../../common/options.ts';
import { secondKeys } from './desired-second-key.ts';
import type { Goal } from './goal.ts';
import type { Paths } from './material.ts';
import { ownRole, proxyRole } from './options.ts';
import { acceptsOn, hasTls, type Posture, signingKeysOf } from './posture.ts';

export interface SettingsInput {
  readonly goal: Goal;
  readonly posture: Posture;
  readonly paths: Paths;
}

const zookeeperStores = (prefix: string, { key, trust }: Paths): Settings => ({
  [`${prefix}.keyStore.type`]: 'PEM',
  [`${prefix}.keyStore.location`]: key,
  [`${prefix}.trustStore.type`]: 'PEM',
  [`${prefix}.trustStore.location`]: trust,
  [`${prefix}.hostnameVerification`]: false,
});

/** With port unification one port takes both kinds, so no client has to learn another. */
const zookeeper = ({ posture, paths }: SettingsInput): Settings => {
  const accepts = acceptsOn(posture, 'zookeeper');
  if (accepts === 'plain') return {};
  return {
    serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
    // Without `secureClientPort`, ZooKeeper 3.9.3 does not register it, and hangs up on each client with TLS.
    'authProvider.x509': 'org.apache.zookeeper.server.auth.X509AuthenticationProvider',
    'client.portUnification': accepts === 'both',
    portUnification: accepts === 'both',
    sslQuorum: posture.speaks.includes('zookeeper'),
    ...zookeeperStores('ssl', paths),
    ...zookeeperStores('ssl.quorum', paths),
  };
};

/** Clients ask for TLS on the plain port. Only the plugin for roles refuses those that do not. */
const bookkeeper = ({ posture, paths }: SettingsInput): Settings => {
  const accepts = acceptsOn(posture, 'bookkeeper');
  if (accepts === 'plain') return {};
  return {
    tlsProviderFactoryClass: 'org.apache.bookkeeper.tls.TLSContextFactory',
    tlsClientAuthentication: true,
    tlsKeyStoreType: 'PEM',
    tlsKeyStore: paths.key,
    tlsCertificatePath: paths.certificate,
    tlsTrustStoreType: 'PEM',
    tlsTrustStore: paths.trust,
    ...(accepts === 'secure' && {
      bookieAuthProviderFactoryClass: 'org.apache.bookkeeper.tls.BookieAuthZFactory',
      authorizedRoles: (posture.roles ?? [ownRole]).join(),
    }),
  };
};

const anonymousRole = `${ownRole}-anonymous`;
export const tokenPlugin = 'org.apache.pulsar.client.impl.auth.AuthenticationToken';

const provider = 'org.apache.pulsar.broker.authentication.AuthenticationProviderToken';

const keySettings = (posture: Posture, paths: Paths): Settings => {
  const [first = '', second] = posture.keys?.accepts ?? [];
  const halfOf = (id: string) => posture.publicKeys?.find((one) => one.id === id);
  const settingsFor = (id: string): Settings => {
    const half = halfOf(id);
    return half === undefined
      ? { tokenSecretKey: `file://${paths.keys[signingKeysOf(posture)[1] === id ? 1 : 0]}` }
      : { tokenPublicKey: `data:;base64,${half.spki}`, tokenPublicAlg: half.algorithm };
  };
  if (second === undefined) return { authenticationProviders: provider, ...settingsFor(first) };
  const wrapper = secondKeys[halfOf(second) === undefined ? 'secret' : 'public'];
  const renamed = Object.entries(wrapper.settings).map(([theirs, ours]) => [
    ours,
    settingsFor(second)[theirs],
  ]);
  return {
    authenticationProviders: `${provider},${wrapper.provider}`,
    ...settingsFor(first),
    ...Object.fromEntries(renamed),
  };
};

const tokens = ({ goal, posture, paths }: SettingsInput): Settings => {
  const accepts = acceptsOn(posture, 'tokens');
  if (accepts === 'plain') return {};
  const anonymous = accepts === 'both' ? [anonymousRole] : [];
  return {
    authenticationEnabled: true,
    ...keySettings(posture, paths),
    ...(accepts === 'both' && { anonymousUserRole: anonymousRole }),
    // A proxy tells the broker who the client is, and leaves the decision to it.
    ...(goal.profile === 'broker' && {
      authorizationEnabled: goal.tokens?.authorization ?? false,
      superUserRoles: [ownRole, proxyRole, ...anonymous, ...(goal.tokens?.super_users ?? [])].join(),
      proxyRoles: proxyRole,
      // Later releases ask for the client's token by default, which a proxy that is upgraded after them does not send.
      authenticateOriginalAuthData: false,
    }),
    brokerClientAuthenticationPlugin: tokenPlugin,
    brokerClientAuthenticationParameters: `file://${paths.token}`,
  };
};

/** Later releases verify names by default. Only the agents' own certificates are known to have them. */
const anyName = ({ named }: Posture): Settings =>
  named === true ? {} : { tlsHostnameVerificationEnabled: false };

const broker = (input: SettingsInput): Settings => {
  const { posture, paths } = input;
  return {
    ...(acceptsOn(posture, 'broker') !== 'plain' && {
      tlsCertificateFilePath: paths.certificate,
      tlsKeyFilePath: paths.key,
      tlsTrustCertsFilePath: paths.trust,
      brokerClientTlsEnabled: posture.speaks.includes('broker'),
      brokerClientTrustCertsFilePath: paths.trust,
      ...anyName(posture),
    }),
    ...(posture.speaks.includes('bookkeeper') && {
      bookkeeperTLSClientAuthentication: true,
      bookkeeperTLSKeyFileType: 'PEM',
      bookkeeperTLSKeyFilePath: paths.key,
      bookkeeperTLSCertificateFilePath: paths.certificate,
      bookkeeperTLSTrustCertTypes: 'PEM',
      bookkeeperTLSTrustCertsFilePath: paths.trust,
    }),
    ...tokens(input),
  };
};

const proxy = (input: SettingsInput): Settings => {
  const { posture, paths } = input;
  return {
    ...(acceptsOn(posture, 'pulsar-proxy') !== 'plain' && {
      tlsCertificateFilePath: paths.certificate,
      tlsKeyFilePath: paths.key,
      tlsTrustCertsFilePath: paths.trust,
    }),
    ...(posture.speaks.includes('broker') && {
      tlsEnabledWithBroker: true,
      brokerClientTrustCertsFilePath: paths.trust,
      ...anyName(posture),
    }),
    // With it, a client on the plain port is sent the broker's encrypted bytes.
    ...(hasTls(posture) && { proxyZeroCopyModeEnabled: false }),
    ...tokens(input),
  };
};

const client = ({ posture, paths }: SettingsInput): Settings =>
  posture.speaks.includes('broker')
    ? { tlsTrustCertsFilePath: paths.trust, tlsEnableHostnameVerification: posture.named === true }
    : {};

const byProfile: { readonly [profile: string]: (input: SettingsInput) => Settings } = {
  zookeeper,
  bookkeeper,
  broker,
  'pulsar-proxy': proxy,
  'pulsar-client': client,
};

/** All but the ports, which the profile knows. */
export const settingsOf = (input: SettingsInput): Settings => byProfile[input.goal.profile]?.(input) ?? {};

/** For each Java program that is a client of ZooKeeper. */
export const propertiesOf = ({ posture, paths }: Omit<SettingsInput, 'goal'>): readonly string[] =>
  posture.speaks.includes('zookeeper')
    ? Object.entries({
        'client.secure': true,
        clientCnxnSocket: 'org.apache.zookeeper.ClientCnxnSocketNetty',
        ...zookeeperStores('ssl', paths),
      }).map(([key, value]) => `-Dzookeeper.${key}=${value}`)
    : [];
