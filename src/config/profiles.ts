/** What the configuration needs to know of a profile; src/services fills it in. */
import type { z } from 'zod';
import type { AgentConfig } from '../model/config.ts';
import type { Footprint } from '../model/footprint.ts';
import type { Specimen } from '../model/specimen.ts';
import type { FileWant } from '../model/want.ts';

interface Given {
  readonly service: string;
  readonly options: unknown;
  readonly config: AgentConfig;
}

export interface ProfileSchema {
  readonly name: string;
  readonly summary: string;
  readonly options: z.ZodType;
  /** Hosts of this service decide by majority, so their number must be odd. */
  readonly votes?: boolean;
  /** The service needs no peers and no role record. */
  readonly alone?: boolean;
  /**
   * Problems that the schema cannot express. It is a method so that profiles with their own options type fit this interface.
   * `options` is always the output of that profile's schema.
   */
  validate(input: Given): readonly string[];
  /** Warnings about what is allowed but probably unintended, in the same form as `validate`. */
  advise?(input: Given): readonly string[];
  /** The keys of the secret that the service reads. The made-up host of `render` gets a login for each. */
  secretKeys?(input: Given): readonly string[];
  /** The ports that the service listens on. */
  listens?(input: Given): readonly number[];
  /** What the service leaves on a host. */
  leaves?(input: Given): Footprint | undefined;
  /** Every file that the service writes with its settings, for a made-up host. Pure. Called only if all is valid. */
  render(input: Given & { readonly specimen: Specimen }): readonly FileWant[];
}
