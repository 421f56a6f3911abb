/**
 * The desired files for Pulsar's clients on a host: the brokers' addresses, and a token that only the clients read. Pure.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { SampleHost } from '../../../model/sample-host.ts';
import type { Secret } from '../../../model/secret.ts';
import type { DesiredStage, FileWant, Want } from '../../../model/want.ts';
import { groundwork } from '../../common/desired-ground.ts';
import { waitFor } from '../../common/desired-steps.ts';
import { rootFile } from '../../common/wants.ts';
import { clientToken } from '../broker/token.ts';
import { propertiesFile } from '../java/desired-files.ts';
import { stageOf } from '../java/desired-stage.ts';
import { givenIn } from '../security/given.ts';
import { hostsOf, urlsOf, writtenIn } from './brokers.ts';
import { confOf, type Observed } from './observe.ts';
import type { ClientOptions } from './options.ts';

type Input = ProfileInput<ClientOptions>;

const tokenPath = ({ home }: ClientOptions): string => `${home}/conf/client.token`;

const filesOf = (
  { options, config }: Input,
  hosts: readonly string[],
  token: Secret | undefined,
): readonly FileWant[] => {
  const { service, web } = urlsOf(options, config, hosts);
  const path = tokenPath(options);
  const conf = propertiesFile(
    confOf(options),
    [
      ['brokerServiceUrl', service],
      ['webServiceUrl', web],
      ...(token === undefined
        ? []
        : [
            ['authPlugin', 'org.apache.pulsar.client.impl.auth.AuthenticationToken'] as const,
            ['authParams', `file://${path}`] as const,
          ]),
      ...Object.entries({ ...givenIn(options).settings, ...options.settings }),
    ],
    'clients find the brokers by it',
  );
  const { files } = givenIn(options);
  if (token === undefined) return [...files, conf];
  const { user } = options;
  const secret = rootFile(path, [token], 'clients log in with this token');
  return [...files, { ...secret, mode: 0o600, owner: user, group: user }, conf];
};

const wantsOf = (input: Input, facts: Facts, { conf }: Observed): readonly Want[] => {
  const { options, config } = input;
  const bundle = lastKnown(facts.secrets)?.value;
  if (bundle === undefined)
    return [waitFor('barrier', 'the secret is read', ['the secret'], 'it may have a token for the clients')];
  if (conf.kind === 'unknown')
    return [waitFor('local', 'the present file is read', [confOf(options)], conf.because)];
  const hosts = hostsOf(options, config, facts, writtenIn(conf.value));
  if (hosts.length === 0)
    return [waitFor('barrier', 'a host has a broker', ['the brokers'], 'no agent reports a broker')];
  const token = clientToken(bundle);
  const because = 'the secret has no token for the clients';
  return [
    ...groundwork(options, []),
    ...filesOf(input, hosts, token),
    ...(token === undefined ? [{ kind: 'absent', path: tokenPath(options), because } as const] : []),
  ];
};

export const desired = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => [
  stageOf(input, facts, observed.missing, wantsOf(input, facts, observed)),
];

/** Renders the clients' files for a sample host. */
export const render = (input: Input, { voters, secrets }: SampleHost): readonly FileWant[] => {
  const members = voters.members.map(({ address }) => address);
  return filesOf(input, input.options.brokers ?? members, clientToken(secrets));
};
