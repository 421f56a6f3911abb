/** Reads the members of Auto Scaling groups that this host does not belong to. */

import { mergeReading } from '../../cluster/members/reading.ts';
import type { Clock } from '../../host/clock/port.ts';
import type { Http } from '../../host/http/port.ts';
import { budget } from '../../lib/deadline.ts';
import type { CallContext } from '../../model/call.ts';
import type { MemberList } from '../../model/membership.ts';
import { known, lastKnown } from '../../model/reading.ts';
import type { Aws } from '../../providers/aws/client.ts';
import { readGroup } from '../../providers/cloud/aws-asg/group.ts';
import { readMembers } from '../../providers/cloud/aws-asg/members.ts';
import { regionFinder } from '../../providers/secrets/region.ts';
import { Cached } from '../facts/cache.ts';
import type { ServicePorts } from '../profile/profile.ts';

/** Shorter than a cycle, so that each cycle reads once; ms. */
const maxAgeMs = 10_000;

export const groupsOf = ({
  aws,
  clock,
  http,
}: {
  readonly aws: Aws;
  readonly clock: Clock;
  readonly http: Http;
}): NonNullable<ServicePorts['groups']> => {
  const readerOf = (name: string) => {
    const region = regionFinder(name, { clock, http, env: process.env }, 'group');
    const cache = new Cached<MemberList>(clock);
    const read = async (ctx: CallContext): Promise<MemberList> => {
      const source = aws.source(
        await region(ctx),
        budget(ctx, () => clock.now().mono),
      );
      const group = await readGroup(source, { name });
      const before = cache.lastGood?.value.members.filter(({ lifecycle }) => lifecycle !== 'gone') ?? [];
      const found = await readMembers(
        source,
        { name },
        group,
        before.map(({ id }) => id),
      );
      const list = { group: name, incarnation: group.unique, desired: group.desired, ...found };
      // While EC2 does not answer for a zone, its members keep their addresses.
      return lastKnown(mergeReading(cache.lastGood, known(list, clock.now()), maxAgeMs))?.value ?? list;
    };
    return (ctx: CallContext) => cache.getUnlessHung(maxAgeMs, read, ctx, maxAgeMs);
  };
  const readers = new Map<string, ReturnType<typeof readerOf>>();
  return (name, ctx) => readers.getOrInsertComputed(name, readerOf)(ctx);
};
