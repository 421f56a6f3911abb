/**
 * What all databases share of a rewind (the rewind rule in docs/internals/protocol.md). Once all hosts have put their data aside, each
 * agent restarts in the next incarnation. Pure.
 */

import { countedMembers } from '../../../cluster/members/digest.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { JsonObject } from '../../../model/json.ts';
import { lastKnown } from '../../../model/reading.ts';
import { descendsFrom, notedRewind, rewindIn, rewindNotes } from '../../../model/rewind.ts';
import type { Rewind } from '../../../model/roles.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { ownStage } from '../desired-stage.ts';
import { refuse, waitFor } from '../wants.ts';
import { recordStage } from './record-stage.ts';
import { roleStage } from './role-stages.ts';
import { command, note } from './steps.ts';

type Input = ProfileInput<unknown>;

const because = 'the cluster is rewound';

export { because as rewound };

/** Publishes this host's rewind status, for the agent that requested it and for those that wait for this host. */
export const publishRewind = ({ state }: Facts): JsonObject => {
  const ready = notedRewind(state, 'ready');
  return { rewinds: true, ...(ready && { readyFor: ready.incarnation }) };
};

/** What this incarnation starts from, if a rewind has created it. */
export const beginOfRewind = ({ state, members }: Pick<Facts, 'state' | 'members'>): string | undefined => {
  const rewind = notedRewind(state, 'entered');
  return rewind?.incarnation === lastKnown(members)?.value.incarnation ? rewind?.begin : undefined;
};

/** Undefined once no peer reports a writable server. */
export const primaryStopWants = ({ service }: Input, facts: Facts): readonly Want[] | undefined => {
  const writable = facts.peers
    .filter(({ status }) => status?.services[service]?.['readOnly'] === false)
    .map(({ instance }) => instance);
  return writable.length === 0
    ? undefined
    : [waitFor('barrier', 'the primary is read-only', writable, because)];
};

/** The command has archived all but the last seconds, and those stay in the old data. So a failure stops nothing. */
export const lastArchive = (service: string): Want =>
  command(
    service,
    'archive',
    ['/bin/sh', '-c', `timeout 100 /usr/bin/agent backup logs --service ${service} || true`],
    because,
  );

/** The hosts that may still run something of this incarnation. None do once one has entered the next. */
const awaited = (
  { service }: Input,
  { members, identity, peers }: Facts,
  { incarnation }: Rewind,
): readonly string[] => {
  if (peers.some(({ status }) => status !== undefined && descendsFrom(status.incarnation, incarnation)))
    return [];
  const list = lastKnown(members)?.value;
  const isReady = (id: string): boolean =>
    id === lastKnown(identity)?.value.instance ||
    peers.find(({ instance }) => instance === id)?.status?.services[service]?.['readyFor'] === incarnation;
  return list === undefined
    ? ['the member list']
    : countedMembers(list)
        .map(({ id }) => id)
        .filter((id) => !isReady(id));
};

/** Enters the next incarnation. The service's notes are cleared, because they name epochs, whose numbers start again. */
const enterWants = ({ service }: Input, { state }: Facts, rewind: Rewind): readonly Want[] => {
  const over = Object.keys(state.notes).filter((key) => key.startsWith(`${service}.`));
  const notes = { ...Object.fromEntries(over.map((key) => [key, {}])), [rewindNotes.entered]: rewind };
  return [
    note(service, 'rewound', { notes }, because),
    command(service, 'restart-agent', ['systemctl', '--no-block', 'restart', 'hostkeel.service'], because),
    waitFor(
      'barrier',
      `the agent has restarted in incarnation ${rewind.incarnation}`,
      ['hostkeel.service'],
      because,
    ),
  ];
};

const readyWants = (input: Input, facts: Facts, rewind: Rewind): readonly Want[] => {
  const { service } = input;
  const isNoted = (which: keyof typeof rewindNotes): boolean =>
    notedRewind(facts.state, which)?.incarnation === rewind.incarnation;
  if (facts.arbiter !== undefined && !isNoted('arbiter'))
    return [waitFor('local', 'Orchestrator is stopped', ['its stage'], because)];
  if (!isNoted('ready'))
    return [
      note(service, 'ready', { notes: { [rewindNotes.ready]: rewind } }, because),
      waitFor('local', "the other agents can read this host's new status", ['the other agents'], because),
    ];
  const others = awaited(input, facts, rewind);
  return others.length > 0
    ? [waitFor('barrier', 'all hosts have put their data aside', others, because)]
    : enterWants(input, facts, rewind);
};

/** Undefined if this rewind is to replace the data. An agent that has lost its state reads all past rewinds again. */
const keepingWants = (
  input: Input,
  facts: Facts,
  rewind: Rewind,
  dataOf: string | undefined,
): readonly Want[] | undefined => {
  if (dataOf === undefined) return undefined;
  if (descendsFrom(dataOf, rewind.incarnation)) return enterWants(input, facts, rewind);
  return descendsFrom(rewind.incarnation, dataOf)
    ? undefined
    : [
        refuse(
          `the data belongs to incarnation ${dataOf}, and this host's is rewound to ${rewind.incarnation}`,
          `move the data away, or set cluster.incarnation to ${dataOf} on all hosts when the data moved with them`,
        ),
      ];
};

/** The stages of a rewind, which replace all other stages of the service. Undefined unless a rewind is requested. */
export const stagesOfRewind = (
  input: Input,
  facts: Facts,
  dataIncarnation: string | undefined,
  asideWants: () => readonly Want[] | undefined,
): readonly DesiredStage[] | undefined => {
  const rewind = rewindIn(lastKnown(facts.roles)?.value);
  if (rewind === undefined) return undefined;
  const wants =
    keepingWants(input, facts, rewind, dataIncarnation) ?? asideWants() ?? readyWants(input, facts, rewind);
  const own = { ...ownStage(input, [], wants), dependsOn: [] };
  // Other services may depend on these.
  const waiting = [waitFor('barrier', 'the cluster has begun again', [input.service], because)];
  return [
    own,
    ...[recordStage, roleStage].map((nameOf) => ({ ...own, name: nameOf(input.service), wants: waiting })),
  ];
};
