/** Where a described service has its files, who owns them, and which secrets it uses. Pure. */

import { leavesOf } from '../../config/path.ts';
import { type Folders, secretKeysIn, secretText, withFolders } from '../../config/secret-text.ts';
import type { ProfileInput } from '../../engine/profile/profile.ts';
import { onceEach } from '../../lib/once-each.ts';
import type { Facts } from '../../model/facts.ts';
import type { Json } from '../../model/json.ts';
import { unitNameOf } from '../../model/program.ts';
import type { SecretBundle, Text } from '../../model/secret.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { serviceFolders } from '../common/places.ts';
import type { Options } from './options.ts';

export type Input = ProfileInput<Options>;
export type Environment = { readonly [name: string]: Text };

export const foldersOf = ({ service, config }: Input): Folders => serviceFolders(service, config);

const inAll = (value: unknown, change: (text: string) => string): unknown => {
  if (typeof value === 'string') return change(value);
  if (Array.isArray(value)) return value.map((item) => inAll(item, change));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inAll(item, change)]));
};

/** The input with the service's folders in its options. They depend on whether `agent up` runs it. */
export const placed = onceEach((input: Input): Input => {
  const folders = foldersOf(input);
  return { ...input, options: inAll(input.options, (text) => withFolders(text, folders)) as Options };
});

/** The input with the offers that follow from what its dependencies have published. */
export const offered = (input: Input, published: Facts['published']): Input => ({
  ...input,
  offers: (input.offers ?? []).map(({ service, environment }) => ({
    service,
    environment: (secrets) => environment(secrets, serviceReport.own({ published }, service).urlsAskForTls),
  })),
});

/** The path of an entry of `files`. */
export const pathOf = (name: string, input: Input): string => {
  const [, folder = 'settings', rest = name] = /^\$\{service\.(\w+)\}\/(.*)$/.exec(name) ?? [];
  return name.startsWith('/') ? name : `${foldersOf(input)[folder as keyof Folders]}/${rest}`;
};

/** The name of the service's unit; undefined if it has none. */
export const unitIn = ({ service, options }: Input): string | undefined =>
  options.command === undefined ? options.unit : unitNameOf(service);

/** Who runs the command, the tasks and the checks, and where. */
export const runsAs = (input: Input): { readonly user?: string; readonly directory: string } => {
  const { foreground } = input.config;
  const { user, directory = foreground?.directory ?? foldersOf(input).data } = input.options;
  return user === undefined || foreground?.account !== undefined ? { directory } : { user, directory };
};

/** The secret keys that the options use. An unused variable needs no key. */
export const secretKeysOf = onceEach(({ options }: Input): readonly string[] => [
  ...new Set(
    leavesOf({ ...options, vars: {} } as unknown as Json).flatMap(({ value }) =>
      typeof value === 'string' ? secretKeysIn(value) : [],
    ),
  ),
]);

/** Variables whose secret is missing are left out. */
export const withSecrets = (given: Options['environment'], secrets: SecretBundle | undefined): Environment =>
  Object.fromEntries(
    Object.entries(given).flatMap(([name, value]) => {
      const text = secretText(value, secrets);
      return text === undefined ? [] : [[name, text]];
    }),
  );

/** The service's variables. Precedence, highest first: `environment`, `env_file`, then what its dependencies offer, in their order. */
export const environmentOf = (
  { service, config, options, offers = [] }: Input,
  secrets: SecretBundle | undefined,
): Environment =>
  Object.fromEntries([
    ...offers.toReversed().flatMap((offer) => Object.entries(offer.environment(secrets) ?? {})),
    ...Object.entries(config.services[service]?.fileEnvironment ?? {}),
    ...Object.entries(withSecrets(options.environment, secrets)),
  ]);
