/** Which servers are kept from the instance metadata. */
import { expect, it } from 'vitest';
import { bindServices } from '../../../src/engine/profile/bind.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { metadataDropIn } from '../../../src/model/instance-metadata.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { emptyState } from '../../../src/model/state.ts';
import { profiles } from '../../../src/services/index.ts';
import * as by from '../../support/builders/mysql.ts';

const serviceOf = (profile: string, options: JsonObject, more: Partial<Facts>) => {
  const base = by.config();
  const own = { profile, options, dependsOn: [], stage: { timeoutMs: 1_000, required: true } };
  const [service] = bindServices({ ...base, services: { ...base.services, [profile]: own } }, profiles, [
    profile,
  ]);
  const facts = by.facts('i-1', {
    observed: { [profile]: profile === 'mysql' ? by.observed() : { disk: unknown('not read') } },
    ...more,
  });
  return { access: service?.instanceMetadata?.(facts)?.access, stages: () => service?.desired(facts) ?? [] };
};

const formed = (defaults: number, adopted = false) => ({
  roles: known(by.record({ writers: [by.writerEntry(1, 'i-1', { origin: { defaults, adopted } })] }), by.now),
});
const forming = { roles: known(by.record(), by.now) };
const ran = (name: string) => ({
  state: { ...emptyState, loaded: { [`hostkeel-${name}.service`]: { cold: '', hot: '', invocation: 'a' } } },
});
const beside = (zookeeper: JsonObject) => ({
  peers: [{ ...by.peer('i-2'), status: { ...by.peerStatus('i-2'), services: { zookeeper } } }],
});
const created = (defaults: number) => ({
  observed: {
    postgresql: {
      disk: known({ data: ['PG_VERSION'], marker: { kind: 'ok', value: { defaults } } }, by.now),
    },
  },
});
const blank = { observed: { postgresql: { disk: known({ data: [], marker: { kind: 'absent' } }, by.now) } } };
const s3 = (more = {}) => ({ database: 'a', backup: { target: 's3://bucket/a', name: 'a', ...more } });

it.each<[string, string, string | undefined, JsonObject, Partial<Facts>]>([
  ['mysql', 'that forms', 'deny', {}, forming],
  ['mysql', 'that is new', 'deny', {}, formed(3)],
  ['mysql', 'that is new, without TLS', 'deny', { tls: 'off' }, formed(3)],
  ['mysql', 'that is older', 'allow', {}, formed(2)],
  ['mysql', 'that was adopted', 'allow', { adopt: true }, formed(7, true)],
  ['mysql', 'that is new and adopted', 'deny', { adopt: true }, formed(8, true)],
  ['mysql', 'that changes over to TLS', 'deny', { tls: 'on' }, formed(2)],
  ['mysql', 'with keys in KMS', 'allow', { settings: { aws_key_management_region: 'a' } }, formed(3)],
  ['mysql', 'without its record', undefined, {}, { roles: unknown('no answer') }],
  ['orchestrator', 'that is new', 'deny', {}, formed(3)],
  ['orchestrator', 'that is older', 'allow', {}, formed(2)],
  ['router', 'that is new', 'deny', {}, {}],
  ['bookkeeper', 'that is new', 'deny', {}, {}],
  ['pulsar-proxy', 'that is new', 'deny', {}, {}],
  ['zookeeper', 'that has run', 'allow', {}, ran('zookeeper')],
  ['zookeeper', 'that joins an older cluster', 'allow', {}, beside({ serving: true })],
  ['zookeeper', 'whose peer has not observed yet', 'deny', {}, beside({})],
  ['zookeeper', 'that joins a new cluster', 'deny', {}, beside({ deniesMetadata: true })],
  ['broker', 'that is new', 'deny', {}, {}],
  ['broker', 'that offloads', 'allow', { settings: { managedLedgerOffloadDriver: 'aws-s3' } }, {}],
  ['postgresql', 'alone on S3 with new data', 'repository', s3(), created(8)],
  ['postgresql', 'alone on S3 with older data', 'allow', s3(), created(7)],
  ['postgresql', 'alone on S3 without data', 'repository', s3(), blank],
  ['postgresql', 'alone on S3 before its restore', undefined, s3({ begin: 'latest' }), blank],
  ['postgresql', 'on S3 by a key', 'deny', s3({ secret_key: 'monitor' }), {}],
  ['postgresql', 'on S3 without its secret', undefined, s3(), { secrets: unknown('no answer') }],
  ['postgresql', 'as a new member on S3', 'repository', { ...s3(), replication: true }, formed(8)],
  ['postgresql', 'on S3 that forms', 'repository', { ...s3(), replication: true }, forming],
  [
    'postgresql',
    'on S3 that was single',
    'allow',
    { ...s3(), replication: true },
    { ...forming, ...ran('postgresql') },
  ],
  ['postgresql', 'as an older member on S3', 'allow', { ...s3(), replication: true }, formed(7)],
  [
    'postgresql',
    'with an archive of its own',
    'allow',
    { database: 'a', replication: true, settings: { archive_command: 'wal-g wal-push %p' } },
    formed(8),
  ],
  ['service', 'without the option', 'allow', { command: 'a' }, {}],
])('%s %s: %s', (profile, _, access, options, facts) => {
  expect(serviceOf(profile, options, facts).access).toBe(access);
});

it('writes the rule before the server starts, as no reason to restart, and nothing in an older cluster', () => {
  const path = metadataDropIn('mariadb.service');
  const wantsOf = (defaults: number) =>
    serviceOf('mysql', { tls: 'off' }, formed(defaults))
      .stages()
      .find(({ name }) => name === 'mysql')
      ?.wants.filter(
        (want) => (want.kind === 'unit' && want.running) || ('path' in want && want.path === path),
      ) ?? [];
  expect(wantsOf(2).map(({ kind }) => kind)).toEqual(['unit']);
  expect(JSON.stringify(wantsOf(3)[0])).toContain('IPAddressDeny=169.254.169.254 fd00:ec2::254');
  expect(wantsOf(3)).toEqual([expect.objectContaining({ path }), ...wantsOf(2)]);
});
