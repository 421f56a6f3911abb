/** Which of a host's users nftables lets through to the instance metadata. */
import { expect, it } from 'vitest';
import { bindServices } from '../../../src/engine/profile/bind.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { profiles } from '../../../src/services/index.ts';
import { metadataStages } from '../../../src/services/metadata-firewall.ts';
import * as by from '../../support/builders/mysql.ts';

const uids = { root: 0, mysql: 101, 'ec2-instance-connect': 102, web: 103, cwagent: 104, 'ssm-user': 1001 };

interface Case {
  /** The cluster's stored number; `unread` for a record that cannot be read. */
  readonly formed?: number | 'unread';
  readonly host?: AgentConfig['host'];
  readonly mysql?: JsonObject;
  /** The user of a described service. */
  readonly web?: string;
  readonly hasRules?: boolean;
}

/** The users whom the rules allow, `removed`, or undefined if the rules are left as they are. */
const allowedIn = ({ formed = 8, host = {}, mysql = {}, web, hasRules = false }: Case) => {
  const service = (profile: string, options: JsonObject) => ({
    profile,
    options,
    dependsOn: [],
    stage: { timeoutMs: 1_000, required: true },
  });
  const services = {
    mysql: service('mysql', mysql),
    ...(web && { web: service('service', { command: 'a', user: web }) }),
  };
  const config = { ...by.config(), host, services };
  const origin = (defaults: number) => ({ origin: { defaults, adopted: false } });
  const facts = by.facts('i-1', {
    observed: { mysql: { ...by.observed(), metadataFirewall: { uids, hasRules, isOpen: false } }, web: {} },
    roles:
      formed === 'unread'
        ? unknown('no answer')
        : known(by.record({ writers: [by.writerEntry(1, 'i-1', origin(formed))] }), by.now),
  });
  const [stage] = metadataStages(config, bindServices(config, profiles, Object.keys(services)), facts);
  return stage && (/skuid != \{ (.*?) \}/.exec(JSON.stringify(stage.wants))?.[1] ?? 'removed');
};

const keyring = { settings: { keyring_aws_region: 'eu-west-1' } };

it.each<[string, Case, string | undefined]>([
  ['a new cluster', {}, '0, 102'],
  ['a server with a keyring', { mysql: keyring }, '0, 102, 101'],
  ['a described service', { web: 'web' }, '0, 102, 103'],
  ['a service whose user is yet to be made', { web: 'later' }, undefined],
  ['the same, once there are rules', { web: 'later', hasRules: true }, '0, 102'],
  ['listed users', { host: { instanceMetadata: ['cwagent', 'nobody-knows', 5000] } }, '0, 102, 104, 5000'],
  ['an existing cluster', { formed: 7 }, undefined],
  ['an existing cluster after the step', { formed: 7, host: { instanceMetadata: 'deny' } }, '0, 102'],
  ['the same, whose server has the role', { formed: 2, host: { instanceMetadata: 'deny' } }, '0, 102, 101'],
  ['a host that allows all', { host: { instanceMetadata: 'allow' }, hasRules: true }, 'removed'],
  ['a host without its record', { formed: 'unread', hasRules: true }, undefined],
])('%s', (_, given, allowed) => {
  expect(allowedIn(given)).toBe(allowed);
});
