/** What may be said about a cache in the configuration. */
import * as z from 'zod';
import { port } from '../../../../../src/services/common/options.ts';

export const optionsSchema = z.strictObject({
  port: port(6379),
  secret_key: z.string().min(1).default('cache').describe('the key of the secret that has its password'),
});

export type CacheOptions = z.output<typeof optionsSchema>;
