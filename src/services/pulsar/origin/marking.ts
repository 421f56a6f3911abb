/** The bookie that makes a new cluster's metadata first writes the origin to ZooKeeper. So no later group finds one without the other. */
import type { Profile } from '../../../engine/profile/profile.ts';
import type { Want } from '../../../model/want.ts';
import { waitFor } from '../../common/wants.ts';
import { zookeeperCommand } from '../bookkeeper/desired-files.ts';
import type { Observed } from '../bookkeeper/observed.ts';
import type { BookkeeperOptions } from '../bookkeeper/options.ts';
import { registryOf } from '../bookkeeper/registry.ts';
import { readMore } from '../zookeeper/reach.ts';
import { nameOfServer } from '../zookeeper/servers.ts';
import { originIn } from './given.ts';
import { originPath } from './origin.ts';

export const markingOrigin = <Seen extends Observed>(
  profile: Profile<BookkeeperOptions, Seen>,
): Profile<BookkeeperOptions, Seen & { readonly originMark?: 'absent' | 'unread' }> => ({
  ...profile,
  observe: async (input, base, ports, ctx) => {
    const seen = await profile.observe(input, base, ports, ctx);
    const { nodes } = seen.zookeeper;
    const isDue = originIn(input.options).defaults > 0 && input.options.layout === 'pulsar';
    if (!isDue || nodes === undefined || registryOf(nodes).metadata !== 'absent') return seen;
    const read = await readMore(ports.lines, seen.zookeeper, ctx)({ data: [originPath] });
    if (read === undefined) return { ...seen, originMark: 'unread' };
    return originPath in read.data ? seen : { ...seen, originMark: 'absent' };
  },
  desired: (input, facts, seen) => {
    const { service, options } = input;
    const { from } = seen.zookeeper;
    const stages = profile.desired(input, facts, seen);
    if (seen.originMark === undefined || from === undefined) return stages;
    const text = JSON.stringify({ defaults: originIn(options).defaults, tls: options.tls !== undefined });
    const marking = {
      id: `${service}/command.run/mark-origin`,
      argv: zookeeperCommand(options, nameOfServer(from), ['create', originPath, text]),
      because: 'groups that join later follow it',
    };
    const marked = (want: Want): readonly Want[] => {
      if (
        want.kind !== 'do' ||
        want.step.kind !== 'command.run' ||
        !want.step.argv.includes('initnewcluster')
      )
        return [want];
      return seen.originMark === 'absent'
        ? [{ kind: 'do', step: { ...want.step, ...marking } }, want]
        : [waitFor('local', `${originPath} is read`, [nameOfServer(from)], 'it did not answer')];
    };
    return stages.map((stage) => ({ ...stage, wants: stage.wants.flatMap(marked) }));
  },
});
