/** The options `tls` and `tokens` that servers get by default, and the configurations that cannot have them. Pure. */
import { isFields } from '../../../lib/json.ts';
import { isBefore } from '../../../lib/version.ts';
import type { AgentConfig } from '../../../model/config.ts';
import type { JsonObject } from '../../../model/json.ts';
import type { PulsarOrigin } from '../../../model/roles.ts';
import { settings } from '../../common/options.ts';
import * as broker from '../broker/options.ts';
import * as proxy from '../proxy/options.ts';
import { defaultLinks } from '../security/goal.ts';
import { securityProblems } from '../security/validate.ts';
import { hasMade, newOrigin } from './origin.ts';

type Service = AgentConfig['services'][string];

/** A proxy with `brokers` may belong to any cluster. */
export const isMember = ({ profile, options }: Service): boolean =>
  defaultLinks(profile)?.calls.includes('zookeeper') === true && options['brokers'] === undefined;

export const isOptedOut = ({ services }: AgentConfig): boolean =>
  Object.values(services).some((one) => isMember(one) && one.options['tls'] === 'off');

export const takesDefault = (one: Service): boolean => isMember(one) && one.options['tls'] === undefined;

/** Applications connect to it. */
export const servesClients = ({ profile }: Service): boolean =>
  defaultLinks(profile)?.serves.includes('tokens') === true;

/** Its options say nothing of logins, neither that it has none nor that it has another kind. */
export const takesDefaultTokens = (one: Service): boolean =>
  isMember(one) &&
  servesClients(one) &&
  one.options['tokens'] === undefined &&
  one.options['tls'] !== 'off' &&
  !(isFields(one.options['settings']) && 'authenticationEnabled' in one.options['settings']);

/** A proxy has tokens only if the brokers beside it do. */
const defaultTokens = (one: Service, { services }: AgentConfig): JsonObject | undefined => {
  const broker = Object.values(services).find(({ profile }) => profile === 'broker') ?? one;
  if (!takesDefaultTokens(one) || !takesDefaultTokens(broker)) return undefined;
  return one === broker && one.profile === 'broker' ? { super_users: ['admin'] } : {};
};

/** The options that a service lacks. Plain ports stay open for as long as their clients may have no certificate or token. */
export const defaultOptions = (one: Service, config: AgentConfig, origin: PulsarOrigin): JsonObject => {
  if (!origin.tls) return {};
  const plain = hasMade(origin, servesClients(one) ? 'clients' : 'servers') ? 'closed' : 'open';
  const tokens = hasMade(origin, 'clients') ? defaultTokens(one, config) : undefined;
  return { ...(takesDefault(one) && !isOptedOut(config) && { tls: { plain } }), ...(tokens && { tokens }) };
};

/** The same object if there is nothing to add. */
export const withDefaultOptions = (config: AgentConfig, origin: PulsarOrigin): AgentConfig => {
  const added = Object.entries(config.services).flatMap(([name, one]) => {
    const more = defaultOptions(one, config, origin);
    return Object.keys(more).length === 0 ? [] : [[name, { ...one, options: { ...one.options, ...more } }]];
  });
  return added.length === 0
    ? config
    : { ...config, services: { ...config.services, ...Object.fromEntries(added) } };
};

/** With TLS offered, and nothing required. */
export const withDefaultTls = (config: AgentConfig): AgentConfig =>
  withDefaultOptions(config, newOrigin(undefined, 1));

export interface AddedPort {
  readonly port: number;
  /** The port that it stands in for between members, if they use it. */
  readonly plain?: number;
}

/** The ports that the default opens. */
export const addedPorts = ({ services }: AgentConfig): readonly AddedPort[] =>
  Object.values(services)
    .filter(takesDefault)
    .flatMap(({ profile, options }): readonly AddedPort[] => {
      if (profile === 'pulsar-proxy') {
        const { tls_port, tls_web_port } = proxy.optionsSchema.parse(options);
        return [{ port: tls_port }, { port: tls_web_port }];
      }
      if (profile !== 'broker') return [];
      const { port, web_port, tls_port, tls_web_port } = brokerOptions(options);
      return [
        { port: tls_port, plain: port },
        { port: tls_web_port, plain: web_port },
      ];
    });

const brokerOptions = (options: JsonObject) => broker.optionsSchema.strip().parse(options);

export const versionObstacle = (version: string | undefined): string | undefined =>
  version !== undefined && isBefore(version, 3, 2)
    ? `Pulsar ${version} cannot read the agents' certificates`
    : undefined;

/** What keeps one service from running with the defaults. `config` has them already. */
export const conflictsOf = (service: string, config: AgentConfig): readonly string[] => {
  const { profile = '', options = {} } = config.services[service] ?? {};
  if (defaultLinks(profile) === undefined) return [];
  const given = settings.parse(options['settings']);
  return [
    ...securityProblems({ service, config, options: { settings: given } }),
    ...(profile === 'broker' ? broker.problemsOf({ service, config, options: brokerOptions(options) }) : []),
    ...(given['advertisedListeners'] && !String(given['advertisedListeners']).includes('pulsar+ssl:')
      ? ['settings.advertisedListeners: has no address for TLS']
      : []),
  ];
};

/** Why this configuration cannot have TLS by default. */
export const configObstacle = (config: AgentConfig): string | undefined => {
  if (isOptedOut(config)) return 'it was formed with tls: off';
  const secure = withDefaultTls(config);
  const added = addedPorts(config);
  const hasEnsemble = Object.values(config.services).some(({ profile }) => profile === 'zookeeper');
  return Object.entries(config.services).flatMap(([name, one]) => {
    const { tls_port: _, tls_web_port: __, ...options } = one.options;
    const url = isFields(options['version']) ? String(options['version']['url']) : '';
    const ofMember = [
      options['layout'] === 'apache' && "it is not of Pulsar's distribution",
      hasEnsemble && options['zookeeper'] !== undefined && 'it names another ensemble',
      versionObstacle(/pulsar[a-z-]*-(\d+\.\d+\.\d+)/.exec(url)?.[1]),
    ];
    const hasPlainPorts =
      one.profile === 'pulsar-client' && !options['brokers'] && (options['port'] ?? options['web_port']);
    const taken = added.find(({ port }) => new RegExp(`\\b${port}\\b`).test(JSON.stringify(options)));
    return [
      ...conflictsOf(name, secure),
      ...(isMember(one) ? ofMember : []),
      hasPlainPorts && added.length > 0 && "it names the brokers' plain ports",
      taken && `it names port ${taken.port}`,
    ].flatMap((obstacle) => (obstacle ? [`${name}: ${obstacle}`] : []));
  })[0];
};
