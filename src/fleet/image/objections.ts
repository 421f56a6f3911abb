/** Why an image must not go onto a group's hosts, as far as that is known before the first one. Pure. */
import { imageTagNames } from '../../model/image-tags.ts';
import { docPage } from '../../model/remedies.ts';
import type { Group, Image, Root } from '../port.ts';

export interface Objection {
  /** The label of the host that it is about. */
  readonly host?: string;
  readonly because: string;
  readonly remedy: string;
}

const retag = `build it with the Packer template of this release, or see Tags in ${docPage('images')}`;

export const imageObjections = (
  id: string,
  image: Image | undefined,
  region: string,
): readonly Objection[] => {
  if (image === undefined)
    return [
      {
        because: `there is no image ${id} in ${region}`,
        remedy: "agent fleet images --name '*' --owner self",
      },
    ];
  if (image.state !== 'available')
    return [{ because: `${id} is ${image.state}`, remedy: 'wait until it is available, or choose another' }];
  const missing = Object.values(imageTagNames).filter((name) => !image.tags[name]);
  const because = `${id} has no tag ${missing.join(', ')}, so nothing says that it can open the hosts' data`;
  return missing.length === 0 ? [] : [{ because, remedy: retag }];
};

export const groupObjections = ({ name, isRefreshing }: Group): readonly Objection[] =>
  isRefreshing
    ? [
        {
          because: `an instance refresh is replacing the hosts of ${name}`,
          remedy: `wait for its end, or: aws autoscaling cancel-instance-refresh --auto-scaling-group-name ${name}`,
        },
      ]
    : [];

/** EC2 would refuse these too, but only at that host's turn. */
export const rootObjections = (image: Image & Root, root: Root): readonly Objection[] => {
  if (image.architecture !== root.architecture)
    return [
      {
        because: `it is an ${root.architecture} instance, and ${image.id} is for ${image.architecture}`,
        remedy: 'build the image with the other value of the variable architecture',
      },
    ];
  const because = `its root volume has ${root.gib} GiB, and EC2 replaces it with no smaller one: ${image.id} has ${image.gib} GiB`;
  return image.gib < root.gib
    ? [{ because, remedy: `build the image with -var root_volume_size=${root.gib}` }]
    : [];
};

/** `own`: the values that the host has found on itself. */
export const tagObjections = ({ id, tags }: Image, own: Image['tags']): readonly Objection[] => {
  const { server, collation } = imageTagNames;
  if (tags[server] !== own[server])
    return [
      {
        because: `it runs ${own[server]}, and ${id} has ${tags[server]}`,
        remedy: `choose an image with ${own[server]}; another series needs an upgrade, see ${docPage('patching')}`,
      },
    ];
  if (tags[collation] === own[collation]) return [];
  return [
    {
      because: `its indexes are sorted by ${own[collation]}, and ${id} has ${tags[collation]}`,
      remedy: `choose an image of the same distribution's release; for another, see ${docPage('patching')}`,
    },
  ];
};
