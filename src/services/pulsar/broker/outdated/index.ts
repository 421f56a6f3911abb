/** After a bookie is decommissioned, unloads the topics for which this broker would still ask it. Their clients reconnect once. */
import type { Profile, ProfileInput } from '../../../../engine/profile/profile.ts';
import type { Facts } from '../../../../model/facts.ts';
import { field } from '../../../../model/fields.ts';
import { declareNote, isNoted } from '../../../../model/note.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { noteStage, sideStage } from '../../../common/desired-stage.ts';
import { note } from '../../../common/desired-steps.ts';
import { managedLedgerOf } from '../../loss/topic-metadata.ts';
import { metadataOf, type Observed } from '../observed.ts';
import { type BrokerOptions, clusterOf } from '../options.ts';
import type { Outdated } from './observe.ts';

export const bookiesNote = declareNote('<service>.bookies', 'The bookies that a broker may have written to', {
  ids: field.list('those that are not decommissioned'),
  leftAt: field.number('when one was found decommissioned, Unix ms; absent once no topic needs it'),
  searchedAt: field.number('when the last search for such topics began'),
});

/** A broker lists a topic within a minute of loading it. So there is a second search after this time. */
const listedMs = 70_000;
const timeoutMs = 15_000;
/** More would hold up the cycle. The next search finds the rest. */
const perCycle = 200;

type Seen = Observed & { readonly outdated?: Outdated | undefined };

const unloading = (stage: string, admin: NonNullable<Observed['admin']>, topic: string): Want => {
  const [tenant, namespace, kind, name] = managedLedgerOf(topic).split('/');
  return {
    kind: 'do',
    step: {
      id: `${stage}/api.call/${topic}`,
      kind: 'api.call',
      method: 'PUT',
      ...admin,
      url: `${admin.url}${kind}/${tenant}/${namespace}/${name}/unload`,
      timeoutMs,
      // It has moved to another broker, or was deleted.
      accept: [307, 404].map((status) => ({ status, bodyIncludes: '' })),
      because: `the broker may look for the messages of ${topic} on a decommissioned bookie`,
    },
  };
};

const stagesOf = (
  input: ProfileInput<BrokerOptions>,
  { state, at }: Facts,
  { zookeeper, admin, outdated }: Seen,
): readonly DesiredStage[] => {
  const { service } = input;
  const ids = metadataOf(zookeeper, clusterOf(input))?.bookies.known.toSorted();
  if (ids === undefined || admin === undefined) return [];
  const [kept, because] = [bookiesNote(service), 'its topics must not depend on a bookie that has left'];
  const before = kept.read(state);
  const hasLeft = before.ids.some((id) => !ids.includes(id));
  if (hasLeft || outdated === undefined || before.leftAt === undefined) {
    const notes = kept.write(hasLeft ? { ids, leftAt: at.wall } : { ...before, ids });
    return isNoted(state, notes) ? [] : [noteStage(service, 'bookies', notes, because)];
  }
  const name = `${service}/outdated-topics`;
  const isLast = outdated.at - before.leftAt >= listedMs;
  const notes = kept.write(isLast ? { ids } : { ...before, ids, searchedAt: outdated.at });
  return [
    sideStage({ service, name, timeoutMs, because }, [
      ...outdated.topics.slice(0, perCycle).map((topic) => unloading(name, admin, topic)),
      ...(outdated.topics.length > perCycle
        ? []
        : [{ kind: 'do', step: note(name, notes, because) } as const]),
    ]),
  ];
};

export const unloadingOutdated = (
  profile: Profile<BrokerOptions, Observed>,
): Profile<BrokerOptions, Seen> => ({
  ...profile,
  observe: async (input, base, ports, ctx) => {
    const seen = await profile.observe(input, base, ports, ctx);
    const { leftAt, searchedAt } = bookiesNote(input.service).read(base.state);
    const isDue = leftAt !== undefined && (searchedAt === undefined || base.at.wall - leftAt >= listedMs);
    if (!isDue || seen.version.kind === 'unknown') return seen;
    return {
      ...seen,
      outdated: await (await import('./observe.ts')).observeOutdated(base, seen, ports, ctx),
    };
  },
  desired: (input, facts, seen) => [
    ...profile.desired(input, facts, seen),
    ...(seen.version.kind === 'known' ? stagesOf(input, facts, seen) : []),
  ],
});
