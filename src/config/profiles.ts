/** What the configuration needs to know of a profile; src/services fills it in. */
import type { z } from 'zod';
import type { AgentConfig } from '../model/config.ts';
import type { Specimen } from '../model/specimen.ts';
import type { FileWant } from '../model/want.ts';

export interface ProfileSchema {
  readonly name: string;
  readonly summary: string;
  readonly options: z.ZodType;
  /** Hosts of such a service decide by majority, so there must be an odd number of them. */
  readonly votes?: boolean;
  /**
   * Problems that the schema cannot say. A method, so that a profile whose options have a type of their own
   * fits: `options` is always what that profile's own schema made.
   */
  validate(input: {
    readonly service: string;
    readonly options: unknown;
    readonly config: AgentConfig;
  }): readonly string[];
  /** What is allowed, but probably not meant: said as a warning, in the form of `validate`. */
  advise?(input: {
    readonly service: string;
    readonly options: unknown;
    readonly config: AgentConfig;
  }): readonly string[];
  /** The keys of the secret that such a service reads: the made-up host has a login for each. */
  secretKeys?(input: {
    readonly service: string;
    readonly options: unknown;
    readonly config: AgentConfig;
  }): readonly string[];
  /** Every file that such a service writes with its settings, for a made-up host. Pure; asked only when all is valid. */
  render(input: {
    readonly service: string;
    readonly options: unknown;
    readonly config: AgentConfig;
    readonly specimen: Specimen;
  }): readonly FileWant[];
}
