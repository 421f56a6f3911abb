/** Reads the policies of all namespaces for the broker's checks, and evaluates those about tenants. */
import type { BaseFacts, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import { heading } from '../../common/desired-files.ts';
import { brokersPath } from '../broker/observed.ts';
import type { BrokerOptions } from '../broker/options.ts';
import { placesOf } from '../broker/places.ts';
import { parseProperties } from '../java/properties.ts';
import type { Reached, ReadMore } from '../zookeeper/reach.ts';
import { readPolicies } from './read.ts';
import { evaluateTenants } from './verdicts.ts';

interface Listed {
  readonly zookeeper: Reached;
  readonly namespaces: { readonly known: readonly string[]; readonly used: readonly string[] } | undefined;
}

export const checkTenants = async (
  input: ProfileInput<BrokerOptions>,
  base: BaseFacts,
  { read, files }: { readonly read: ReadMore } & Pick<ServicePorts, 'files'>,
  { zookeeper, namespaces }: Listed,
) => {
  const { options } = input;
  const [stored, text] = await Promise.all([
    namespaces && readPolicies(read, [...Object.keys(options.tenants ?? {}), ...namespaces.known]),
    files.read(placesOf(options).config).catch(() => undefined),
  ]);
  const verdicts = evaluateTenants(input, base, {
    stored,
    used: namespaces?.used ?? [],
    brokers: zookeeper.nodes?.children[brokersPath] ?? [],
    // The file also has the image's settings. A host without a broker has only the configuration.
    settings: text?.startsWith(heading) ? parseProperties(text) : options.settings,
  });
  return { stored, verdicts };
};
