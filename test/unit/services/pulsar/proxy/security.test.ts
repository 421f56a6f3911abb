/** A proxy's TLS and tokens beside those of its brokers. */
import { expect, it } from 'vitest';
import type { AgentConfig } from '../../../../../src/model/config.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { sampleHostOf } from '../../../../../src/model/sample-host.ts';
import { describeText } from '../../../../../src/model/secret.ts';
import { profiles } from '../../../../../src/services/index.ts';
import { nextLinks } from '../../../../../src/services/pulsar/security/desired-links.ts';
import { goalOf } from '../../../../../src/services/pulsar/security/goal.ts';
import { acceptsOn, type Posture, plain } from '../../../../../src/services/pulsar/security/posture.ts';
import { configOf } from '../../../../support/builders/bookkeeper.ts';

const proxy = 'pulsar-proxy';
const open = { tls: { plain: 'open' } };
const closed = { tls: { plain: 'closed' } };
const allowed = { tokens: { anonymous: 'allowed' } };
const refused = { tokens: { anonymous: 'refused' } };

const clusterOf = (own: JsonObject, broker: JsonObject): AgentConfig => {
  const config = configOf(proxy, own, ['zookeeper']);
  return { ...config, services: { ...configOf('broker', broker, []).services, ...config.services } };
};

const subject = (service: string, config: AgentConfig) => {
  const profile = profiles.find(({ name }) => name === service) ?? expect.unreachable();
  const input = { service, config, options: profile.options.parse(config.services[service]?.options) };
  const [file] = profile.render({ ...input, specimen: sampleHostOf(config) });
  return { problems: profile.validate(input), lines: describeText(file?.content ?? []).split('\n') };
};

it.each<readonly [JsonObject, JsonObject, readonly string[]]>([
  [{ ...closed, ...refused }, { ...closed, ...refused }, []],
  [{ ...closed, ...refused }, allowed, []],
  [{}, open, ['tls: is missing']],
  [{}, allowed, ['tokens: must be { anonymous: allowed }']],
  [allowed, refused, ['tokens: must be { anonymous: refused }']],
  [refused, {}, ['tokens: the brokers must have the option too']],
])('%j before brokers with %j has the problems %j', (own, broker, problems) => {
  expect(subject(proxy, clusterOf(own, broker)).problems).toEqual(
    problems.map((one) => expect.stringContaining(one)),
  );
});

it('may end TLS before brokers that have none, and uses it to those that have', () => {
  const { lines } = subject(proxy, clusterOf(closed, {}));
  expect(lines).toEqual(expect.arrayContaining(['servicePort=', 'webServicePort=', 'servicePortTls=6661']));
  expect(lines).not.toContain('tlsEnabledWithBroker=true');
  expect(subject(proxy, clusterOf(open, open)).lines).toEqual(
    expect.arrayContaining([
      'servicePort=6660',
      'tlsEnabledWithBroker=true',
      'proxyZeroCopyModeEnabled=false',
    ]),
  );
});

it('goes to the ports for TLS of named brokers, and has no link to ZooKeeper', () => {
  const config = clusterOf({ ...open, brokers: { host: 'pulsar.example' } }, {});
  expect(goalOf(config, proxy).calls).toEqual(['broker']);
  expect(subject(proxy, config).lines).toEqual(
    expect.arrayContaining([
      'brokerServiceURLTLS=pulsar+ssl://pulsar.example:6651',
      'brokerProxyAllowedTargetPorts=6651',
    ]),
  );
});

it("leaves authorization to the brokers, which know the proxy's role", () => {
  const config = clusterOf(refused, refused);
  expect(subject(proxy, config).lines.filter((line) => /^(authorization|superUser)/.test(line))).toEqual([]);
  expect(subject('broker', config).lines).toContain('proxyRoles=hostkeel-proxy');
});

it("gives a broker's listeners an address for each open port, and their hosts a place in its certificate", () => {
  const listeners = { outside: { host: 'a.example', tls_port: 443 } };
  const outside = (broker: JsonObject) =>
    subject('broker', clusterOf(open, { ...broker, listeners }))
      .lines.join('\n')
      .match(/outside:[^,\n]+/g);
  expect(outside(open)).toEqual(['outside:pulsar://a.example:6650', 'outside:pulsar+ssl://a.example:443']);
  expect(outside(closed)).toEqual(['outside:pulsar+ssl://a.example:443']);
  expect(goalOf(clusterOf(open, { ...open, listeners }), 'broker').tls?.names).toEqual(['a.example']);
});

it.each([open, allowed])('refuses functions in a broker with %j', (broker) => {
  expect(subject('broker', clusterOf({}, { ...broker, functions: true })).problems).toEqual([
    expect.stringMatching(/^functions: .*could read its keys/),
  ]);
});

it('gets tokens before its brokers, and keeps them longer', () => {
  const postures = new Map<string, Posture>([
    ['broker', plain],
    [proxy, plain],
  ]);
  /** The broker is asked first at each step. */
  const stepsTo = (options: JsonObject): readonly string[] => {
    const config = clusterOf(options, options);
    const parties = [...postures].map(([name, posture]) => ({
      ...goalOf(config, name),
      name,
      address: undefined,
      postures: [posture],
      plainClients: [],
    }));
    for (const [name, runs] of postures) {
      const { next } = nextLinks(goalOf(config, name), runs, parties);
      if (acceptsOn(next, 'tokens') === acceptsOn(runs, 'tokens')) continue;
      postures.set(name, next);
      return [`${name} ${acceptsOn(next, 'tokens')}`, ...stepsTo(options)];
    }
    return [];
  };
  expect(stepsTo(refused)).toEqual([`${proxy} both`, 'broker both', 'broker secure', `${proxy} secure`]);
  expect(stepsTo({})).toEqual(['broker both', `${proxy} both`, 'broker plain', `${proxy} plain`]);
  stepsTo(allowed);
  const goal = goalOf(clusterOf({}, {}), proxy);
  const broker = {
    ...goalOf(clusterOf({}, {}), 'broker'),
    name: 'broker',
    address: undefined,
    plainClients: [],
  };
  const early = nextLinks(goal, postures.get(proxy), [
    { ...broker, postures: [postures.get('broker') ?? plain] },
  ]);
  expect(early.obstacles).toEqual([{ until: 'no broker asks for tokens', whom: ['broker'] }]);
});

it('starts the first broker without a plain port, although a client has no TLS yet', () => {
  const goal = goalOf(clusterOf(closed, closed), 'broker');
  const party = { address: undefined, postures: [plain], plainClients: [] };
  const client = { ...party, name: 'client', serves: [], calls: ['broker' as const] };
  expect(nextLinks(goal, undefined, [client]).next.accepts).toEqual({ broker: 'secure' });
  const older = { ...goal, ...party, name: 'broker' };
  expect(nextLinks(goal, undefined, [client, older]).next.accepts).toEqual({ broker: 'both' });
});
