/** What the configuration needs to know of a profile; src/services fills it in. */

import type { z } from 'zod';
import type { AgentConfig } from '../model/config.ts';
import type { Footprint } from '../model/footprint.ts';
import type { JsonObject } from '../model/json.ts';
import type { SampleHost } from '../model/sample-host.ts';
import type { FileWant } from '../model/want.ts';
import type { Path } from './path.ts';
import { valueAt } from './path.ts';

/** A problem that has these words is with its key. It holds for every value, also for a reference that is not resolved yet. */
export const managedByAgent = 'managed by the agent';

interface Given {
  readonly service: string;
  readonly options: unknown;
  readonly config: AgentConfig;
}

/** For a profile whose options are templates (config/templates.ts). Paths start at the options, which are not validated yet. */
export interface Templating {
  /** Rewrites what depends on how and where the options are written. It runs before references are resolved. */
  prepare(
    options: JsonObject,
    written: {
      /** The folder of the file that sets a value. */
      folderOf(path: Path): string;
      /** A number or a boolean as it is written, if YAML loses some of that: `1.10`, `0644`. */
      spelling(path: Path): string | undefined;
    },
  ): JsonObject;
  /** What is valid but probably unintended, in the options as they are written. */
  warnings?(options: JsonObject): readonly { readonly path: Path; readonly message: string }[];
  /** The mappings whose `source` may name a file. */
  templates(options: JsonObject): readonly Path[];
  /** Why no secret may stand at this place; undefined if one may. */
  refusesSecret(path: Path): string | undefined;
}

export interface ProfileSchema {
  readonly name: string;
  readonly summary: string;
  readonly options: z.ZodType;
  /** Keys that are refused with a reason. */
  readonly inapplicable?: ReadonlyMap<string, string>;
  readonly templating?: Templating | undefined;
  /** Hosts of this service decide by majority, so their number must be odd. */
  readonly votes?: boolean;
  /** The service needs no peers and no role record. */
  readonly alone?: boolean;
  /** The profile that takes this one's place for these options, if any. They need not be valid. */
  variant?(options: unknown): this | undefined;
  /**
   * Problems that the schema cannot express. It is a method so that profiles with their own options type fit this interface.
   * `options` is always the output of that profile's schema.
   */
  validate(input: Given): readonly string[];
  /** Warnings about what is allowed but probably unintended, in the same form as `validate`. */
  advise?(input: Given): readonly string[];
  /** The profiles whose services count as not configured beside this one. */
  suspends?(input: Given): readonly string[];
  /** The keys of the secret that the service reads. The sample host of `render` gets a login for each. */
  secretKeys?(input: Given): readonly string[];
  /** The ports that the service listens on. */
  listens?(input: Given): readonly number[];
  /** What the service leaves on a host. */
  leaves?(input: Given): Footprint | undefined;
  /** Every file that the service writes with its settings, for a sample host. Pure. Called only if all is valid. */
  render(input: Given & { readonly specimen: SampleHost }): readonly FileWant[];
}

/** The profile of an entry of `services`. */
export const profileOf = <P extends ProfileSchema>(
  profiles: readonly P[],
  service: unknown,
): P | undefined => {
  const named = profiles.find(({ name }) => name === valueAt(service, ['profile']));
  return named?.variant?.(valueAt(service, ['options'])) ?? named;
};
