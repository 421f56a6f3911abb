/** When the hosts' images were built, and the remark on those that are old. Pure. */
import type { OverviewMember } from '../../model/overview.ts';
import { lastKnown } from '../../model/reading.ts';
import { docPage } from '../../model/remedies.ts';
import type { Host, OverviewInput } from './input.ts';

const dayMs = 86_400_000;

export const imageOf = ({ status }: Host): Pick<OverviewMember, 'image'> =>
  status?.about?.image ? { image: status.about.image } : {};

/** The day in UTC. Empty for a host that has no record of its image. */
export const builtOn = ({ image }: OverviewMember): string =>
  image === undefined ? '' : new Date(image.builtAt).toISOString().slice(0, 10);

/** The day on which the images of all hosts that tell it were built. Undefined if they differ, as during a roll. */
export const commonBuildDay = (members: readonly OverviewMember[]): string | undefined => {
  const [day, other] = new Set(members.map(builtOn).filter(Boolean));
  return other === undefined ? day : undefined;
};

/** One line for all hosts. An old image is no problem of the cluster's health. */
export const oldImageRemarks = ({ facts }: OverviewInput, hosts: readonly Host[]): readonly string[] => {
  const old = hosts.filter((host) => imageOf(host).image?.old);
  if (old.length === 0) return [];
  const oldest = Math.min(...old.flatMap((host) => imageOf(host).image?.builtAt ?? []));
  const days = Math.floor((facts.at.wall - oldest) / dayMs);
  const names = old.map(({ name }) => name).join(', ');
  const subject = old.length === 1 ? `the image of ${names} is` : `the images of ${names} are up to`;
  const group = lastKnown(facts.identity)?.value.group;
  const roll = group === undefined ? '' : ` agent fleet image --group ${group} --to ami-… #`;
  return [
    `${subject} ${days} ${days === 1 ? 'day' : 'days'} old; to roll out a new one:${roll} see ${docPage('patching')}`,
  ];
};
