/** The key `host.volumes`. */
import * as z from 'zod';
import { gib, type VolumeConfig } from '../model/volume.ts';
import { absolutePath, size } from './values.ts';

const volume = z
  .strictObject({
    path: absolutePath('a directory on the volume'),
    max_size: size(gib)
      .refine((bytes) => bytes <= 65_536 * gib, 'no EBS volume is larger than 64TiB')
      .describe('the size beyond which the agent does not grow it, such as 1TiB'),
  })
  .transform(({ path, max_size }): VolumeConfig => ({ path, maxBytes: max_size }));

export const volumesSchema = z
  .array(volume)
  .refine((all) => new Set(all.map(({ path }) => path)).size === all.length, 'list each path once')
  .optional()
  .describe('with provider aws-asg: the EBS volumes that grow when they are 80 % full');
