/** Turns what EC2 describes into the values of the port. Pure. */
import type { Image as DescribedImage } from '@aws-sdk/client-ec2';
import type { Image } from '../port.ts';

export const pairsOf = (tags: readonly { Key?: string | undefined; Value?: string | undefined }[] = []) =>
  tags.map(({ Key = '', Value = '' }) => [Key, Value] as const);

export const imageOf = (image: DescribedImage, region: string): Image => ({
  id: image.ImageId ?? '',
  name: image.Name ?? '',
  created: image.CreationDate ?? '',
  state: image.State ?? '',
  architecture: image.Architecture ?? '',
  owner: image.OwnerId ?? '',
  region,
  tags: Object.fromEntries(pairsOf(image.Tags)),
  ...(image.DeprecationTime && { deprecated: image.DeprecationTime }),
});
