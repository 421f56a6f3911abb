/** Images, and the tasks that put them under instances, as tests order and see them. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { CreateTagsCommand, RegisterImageCommand } from '@aws-sdk/client-ec2';
import type { ImageSpec, RootVolumes } from '../root-volumes/types.ts';
import { type Maker, tagList } from './groups.ts';

const registerImage = async ({ clients: { ec2 }, control }: Maker, spec: ImageSpec): Promise<string> => {
  const { ImageId: image = '' } = await ec2.send(
    new RegisterImageCommand({
      Name: `hostkeel-${randomUUID()}`,
      Architecture: spec.architecture ?? 'x86_64',
      VirtualizationType: spec.virtualization ?? 'hvm',
      RootDeviceName: '/dev/xvda',
      BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeSize: spec.rootSizeGib ?? 16 } }],
    }),
  );
  const Tags = tagList(spec.tags ?? {});
  if (Tags.length > 0) await ec2.send(new CreateTagsCommand({ Resources: [image], Tags }));
  if (spec.content) await control.send('image.content', { image, content: spec.content });
  return image;
};

export const rootVolumesOf = (maker: Maker): RootVolumes => {
  const { control } = maker;
  const tasks = () => control.send('root-task.list', null);
  return {
    registerImage: (spec = {}) => registerImage(maker, spec),
    plan: async (plan) => void (await control.send('root-task.plan', plan)),
    tasks,
    untilHeld: async (timeoutMs = 300_000) => {
      for (const end = Date.now() + timeoutMs; Date.now() < end; await sleep(100)) {
        const held = (await tasks()).find(({ isHeld }) => isHeld);
        if (held) return held;
      }
      throw new Error(`no task was held within ${timeoutMs} ms: ${JSON.stringify(await tasks())}`);
    },
    release: async () => void (await control.send('root-task.release', null)),
  };
};
