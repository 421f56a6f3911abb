/**
 * Unloads this broker's topics after ledgers were copied to other bookies. A broker does not watch the metadata of a ledger that it
 * has open, so it would go on asking the former ones (apache/bookkeeper#4613).
 */

import type { BaseFacts, Profile, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { declareNote, isNoted } from '../../../model/note.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { noteStage, sideStage } from '../../common/desired-stage.ts';
import { note } from '../../common/desired-steps.ts';
import { announceRedelivery } from './announcing.ts';
import { adminOf } from './check-topics.ts';
import type { AdminAccess } from './desired-call.ts';
import { adminCall } from './desired-call.ts';
import { brokerIn, brokersPath, metadataOf, type Observed } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { fieldsAt } from './stuck-topics.ts';
import { agentToken } from './token.ts';

export const bookiesNote = declareNote('<service>.bookies', 'The bookies that a broker may read from', {
  ids: field.list('those that are not decommissioned'),
  outdated: field.flag('ledgers were copied to other bookies, and not all topics are unloaded since'),
  unloaded: field.text('the last bundle that is unloaded; they go by their names'),
});

type Input = ProfileInput<BrokerOptions>;
type Seen = Observed & { readonly bundles?: readonly string[] | undefined };

const because = 'the broker may look for messages on bookies that no longer have them';
const limits = { ms: 900, maxBytes: 16 * 1024 ** 2 };
const timeoutMs = 30_000;
/** More would hold up the cycle. */
const perPass = 16;

/** Such a namespace has no policies, and its topics keep nothing. */
const isHeartbeat = (bundle: string): boolean => /^(pulsar|sla-monitor)\/.*:\d+\//.test(bundle);

/** Those that this broker owns. Undefined if it does not answer. */
const readBundles = async (
  input: Input,
  base: BaseFacts,
  { zookeeper: { nodes } }: Observed,
  { lines }: ServicePorts,
  ctx: CallContext,
): Promise<readonly string[] | undefined> => {
  const name = nodes?.children[brokersPath]?.find((one) => brokerIn(nodes, one) !== undefined) ?? '';
  const admin = adminOf(lines, { nodes, name }, agentToken(base), ctx);
  const path = `brokers/${clusterOf(input)}/${name}/ownedNamespaces`;
  const owned = admin && (await fieldsAt(admin, path, limits));
  return owned && Object.keys(owned);
};

const unloading = (stage: string, admin: AdminAccess, bundle: string): Want => {
  // A namespace with a cluster in its name belongs to the first version of the API.
  const url = bundle.split('/').length > 3 ? admin.url.replace(/v2\/$/, '') : admin.url;
  const id = `${stage}/api.call/${bundle}`;
  const path = `namespaces/${bundle}/unload`;
  // It has moved to another broker, or was deleted.
  const accept = [307, 404];
  return adminCall({ ...admin, url }, { id, method: 'PUT', path, timeoutMs, accept, because });
};

const stagesOf = (
  input: Input,
  { state, at }: Facts,
  { zookeeper, admin, bundles, premises }: Seen,
): readonly DesiredStage[] => {
  const { service } = input;
  const registry = metadataOf(zookeeper, clusterOf(input))?.bookies;
  if (registry === undefined || admin === undefined) return [];
  const kept = bookiesNote(service);
  const ids = registry.known;
  const before = kept.read(state);
  // Autorecovery's list never empties while a ledger is lost, and a topic that needs it would not load again.
  const isMoving = registry.underReplicated || before.ids.some((id) => !ids.includes(id));
  if (isMoving || !before.outdated || bundles === undefined) {
    const notes = kept.write(isMoving ? { ids, outdated: true } : { ...before, ids });
    const noted = 'its topics must not depend on a bookie that has left';
    return isNoted(state, notes) ? [] : [noteStage(service, 'bookies', notes, noted)];
  }
  const name = `${service}/outdated-topics`;
  const left = bundles.filter((one) => one > (before.unloaded ?? '') && !isHeartbeat(one)).toSorted();
  const isBeginning = before.unloaded === undefined && left.length > 0;
  const announced = isBeginning
    ? announceRedelivery(service, { at }, premises, "the broker's topics are unloaded")
    : [];
  const unloads = left.slice(0, perPass).flatMap((unloaded): readonly Want[] => [
    unloading(name, admin, unloaded),
    {
      kind: 'do',
      step: note(`${name}/${unloaded}`, kept.write({ ids, outdated: true, unloaded }), because),
    },
  ]);
  const wants = [...announced.map((step): Want => ({ kind: 'do', step })), ...unloads];
  const event = "the broker's topics were unloaded, because ledgers have moved to other bookies";
  const end: Want = {
    kind: 'do',
    step: { ...note(name, kept.write({ ids, outdated: false }), because), event },
  };
  return [sideStage({ service, name, timeoutMs, because }, left.length > perPass ? wants : [...wants, end])];
};

export const unloadingOutdated = (
  profile: Profile<BrokerOptions, Observed>,
): Profile<BrokerOptions, Seen> => ({
  ...profile,
  observe: async (input, base, ports, ctx) => {
    const seen = await profile.observe(input, base, ports, ctx);
    const isDue = bookiesNote(input.service).read(base.state).outdated && seen.version.kind === 'known';
    return isDue ? { ...seen, bundles: await readBundles(input, base, seen, ports, ctx) } : seen;
  },
  desired: (input, facts, seen) => [
    ...profile.desired(input, facts, seen),
    ...(seen.version.kind === 'known' ? stagesOf(input, facts, seen) : []),
  ],
});
