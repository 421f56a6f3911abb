import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ConfigProblems } from '../../../src/config/problem.ts';
import { factsLookup, placeholders, referenceNames, resolveWith } from '../../../src/config/references.ts';
import type { HostFacts } from '../../../src/model/host.ts';
import type { Json } from '../../../src/model/json.ts';
import type { Identity } from '../../../src/model/membership.ts';
import { base, load, problemsOf } from './sample.ts';

const identity: Identity = {
  instance: 'i-0aa',
  address: '10.0.0.11',
  hostname: 'db1',
  region: 'eu-west-1',
  zone: 'eu-west-1b',
  tags: { cluster: 'orders', size: '300', on: 'true', 'my tag': 'x', sneaky: '${instance.id} $(reboot)' },
};
const host: HostFacts = {
  machineId: 'm',
  bootId: 'b',
  hostname: 'db1',
  memoryBytes: 2_147_483_648,
  cpus: 2,
  distribution: { id: 'debian', version: '12' },
};

const here = factsLookup(identity, host);
const resolve = (value: Json): Json => resolveWith(value, here).value;
const messages = (value: Json): readonly string[] => resolveWith(value, here).problems.map((p) => p.message);

describe('a reference', () => {
  it.each([
    ['${instance.id}', 'i-0aa'],
    ['${instance.address}:8701', '10.0.0.11:8701'],
    ['${instance.zone}/${instance.region}', 'eu-west-1b/eu-west-1'],
    ['${ host.hostname }', 'db1'],
    ['db-${instance.tags.cluster}', 'db-orders'],
    ['${instance.tags.my tag}', 'x'],
    ['$${instance.id}', '${instance.id}'],
    ['$${${instance.id}}', '${i-0aa}'],
    ['costs 5$ {a}', 'costs 5$ {a}'],
  ])('%j becomes %j', (written, resolved) => {
    expect(resolve(written)).toBe(resolved);
    expect(messages(written)).toEqual([]);
  });

  it('alone keeps its type, in a longer text it is text', () => {
    expect(resolve('${host.memory}')).toBe(2_147_483_648);
    expect(resolve('${host.memory} bytes')).toBe('2147483648 bytes');
  });

  it('is found in lists and mappings, and never in keys', () => {
    expect(resolve({ a: ['${instance.id}', 3], '${instance.id}': { b: '${instance.address}' } })).toEqual({
      a: ['i-0aa', 3],
      '${instance.id}': { b: '10.0.0.11' },
    });
  });

  it('is resolved once: what a tag says is text, not another reference and no command', () => {
    expect(resolve('${instance.tags.sneaky}')).toBe('${instance.id} $(reboot)');
  });

  it.each([
    ['${instance.adress}', 'unknown reference ${instance.adress}, did you mean "instance.address"?'],
    [
      '${HOME}',
      `unknown reference \${HOME}: known are ${Object.keys(referenceNames).join(', ')}, instance.tags.NAME; write $\${HOME} when it is meant literally`,
    ],
    ['${instance.tags.}', 'unknown reference ${instance.tags.}, did you mean "instance.tags.NAME"?'],
    ['${instance.id', 'a "${" is not closed; write "$${" for the two characters'],
    ['${instance.tags.clustr}', 'instance i-0aa has no tag "clustr", did you mean "cluster"?'],
    ['${instance.tags.toString}', 'instance i-0aa has no tag "toString"'],
  ])('%j is refused: %s', (written, message) => {
    expect(messages(written)).toEqual([message]);
  });

  it('to what the host does not have is a problem, not an empty value', () => {
    const { region: _region, zone: _zone, ...bare } = identity;
    const { value, problems } = resolveWith({ a: '${instance.zone}' }, factsLookup(bare, host));
    expect(problems).toMatchObject([{ path: ['a'], message: '${instance.zone} is not known on this host' }]);
    expect(value).toEqual({ a: '${instance.zone}' });
  });

  it('leaves everything without one as it is', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 3 }), (json) => {
        fc.pre(!JSON.stringify(json).includes('${'));
        expect(resolveWith(json as Json, placeholders)).toEqual({ value: json, leaves: [], problems: [] });
      }),
    );
  });
});

describe('a configuration with references', () => {
  const text = `${base.replace('name: orders', 'name: "${instance.tags.cluster}"')}api: { peer_listen: "\${instance.address}:8701" }
host: { memory: "\${host.memory}" }
services:
  db: { profile: database, options: { connections: "\${instance.tags.size}", adopt: "\${instance.tags.on}", collation: "\${instance.tags.collation}" } }
`;

  it('has its keys validated at once, whatever their values refer to', async () => {
    expect(String(await problemsOf(text.replace('collation:', 'colation:')))).toMatch(
      /colation: unknown key/,
    );
  });

  it('is valid without the host being known', async () => {
    const loaded = await load(text);
    expect(loaded.references).toEqual([
      'cluster.name',
      'api.peer_listen',
      'host.memory',
      'services.db.options.connections',
      'services.db.options.adopt',
      'services.db.options.collation',
    ]);
    expect(loaded.raw['cluster']).toMatchObject({ name: '${instance.tags.cluster}' });
  });

  it('is resolved and typed by what each key wants, once the host is known', async () => {
    const loaded = await load(text);
    const tags = { ...identity.tags, collation: 'utf8mb4' };
    const config = loaded.resolve({ ...identity, tags }, host);
    expect(config.cluster.name).toBe('orders');
    expect(config.api.peerListen).toBe('10.0.0.11:8701');
    expect(config.host.memoryBytes).toBe(2_147_483_648);
    expect(config.services['db']?.options).toEqual({ connections: 300, adopt: true, collation: 'utf8mb4' });
  });

  it('is refused on a host whose tags do not fit, with the place of the reference', async () => {
    const loaded = await load(text);
    const tags = { ...identity.tags, size: 'many', collation: 'latin1' };
    expect(() => loaded.resolve({ ...identity, tags }, host)).toThrow(ConfigProblems);
    expect(() => loaded.resolve({ ...identity, tags }, host)).toThrow(
      [
        'configuration /etc/hostkeel/agent.yaml: 2 problems',
        '  /etc/hostkeel/agent.yaml:9:52: services.db.options.connections: expected a number, found the text "many"',
        '  /etc/hostkeel/agent.yaml:9:118: services.db.options.collation: expected text like /^utf8/, found the text "latin1"',
      ].join('\n'),
    );
  });

  it('is wrong already at validate when a reference is unknown, or stands where it comes too late', async () => {
    const wrong = base
      .replace('provider: aws-asg', 'provider: "${instance.tags.provider}"\n  group: "${instance.zone}"')
      .replace('orders/mysql', '"${instance.zon}"');
    expect(await problemsOf(wrong)).toEqual([
      'agent.yaml:3:13: cluster.provider: references are not allowed here: this key is read before the host is identified',
      'agent.yaml:4:10: cluster.group: references are not allowed here: this key is read before the host is identified',
      'agent.yaml:5:56: secrets.credentials: unknown reference ${instance.zon}, did you mean "instance.zone"?',
    ]);
  });
});

it('refuses a tag with a line end', () => {
  const lookup = factsLookup({ ...identity, tags: { a: 'one\ntwo' } }, host);
  expect(resolveWith({ a: '${instance.tags.a}' }, lookup).problems).toMatchObject([
    { message: expect.stringContaining('control character') },
  ]);
});
