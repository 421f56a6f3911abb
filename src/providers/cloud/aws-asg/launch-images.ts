/** Reads the images from which a group launches new hosts, and the agent's release in each. */

import { imageTagNames } from '../../../model/image-tags.ts';
import type { AwsSource } from '../../aws/client.ts';
import { readGroupSetup, readTemplates } from '../../aws/group-setup.ts';
import { send } from '../../aws/send.ts';
import type { LaunchImage } from '../port.ts';

const releaseOf = async (source: AwsSource, id: string): Promise<string | undefined> => {
  const { sdk, ec2 } = await source.clients.review();
  // By a filter, so that a deregistered image is no error.
  const command = new sdk.DescribeImagesCommand({
    Filters: [{ Name: 'image-id', Values: [id] }],
    IncludeDeprecated: true,
  });
  const { Images = [] } = await send(source, 'ec2:DescribeImages', ec2, command);
  return Images.find(({ ImageId }) => ImageId === id)?.Tags?.find(({ Key }) => Key === imageTagNames.release)
    ?.Value;
};

export const readLaunchImages = async (source: AwsSource, group: string): Promise<readonly LaunchImage[]> => {
  const templates = await readTemplates(source, await readGroupSetup(source, group), true);
  if (templates.length === 0) return [{}];
  return Promise.all(
    templates.map(async ({ LaunchTemplateData: { ImageId: id } = {} }) => ({
      id,
      release: id && (await releaseOf(source, id)),
    })),
  );
};
