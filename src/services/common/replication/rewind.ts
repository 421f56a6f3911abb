/**
 * What all databases share of a rewind (the rewind rule in docs/internals/protocol.md). Once all hosts have put their data aside, each
 * agent restarts in the next incarnation. Pure.
 */

import {
  arbiterRewoundNote,
  readyToRewindNote,
  rewindReport,
  rewoundNote,
} from '../../../cluster/reports/rewind.ts';
import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { clearNotesOf } from '../../../model/note.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { descendsFrom, rewindIn } from '../../../model/rewind.ts';
import type { Rewind } from '../../../model/roles.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { countedMembers } from '../../../protocol/record/digest.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { ownStage } from '../desired-stage.ts';
import { refuse, waitFor } from '../wants.ts';
import { recordStage } from './record-stage.ts';
import { closeStage, roleStage } from './role-stages.ts';
import { command, note } from './steps.ts';

type Input = ProfileInput<unknown>;

const because = 'the cluster is rewound';

export { because as rewound };

/** Publishes this host's rewind status, for the agent that requested it and for those that wait for this host. */
export const publishRewind = ({ state }: Facts): Published => {
  const ready = readyToRewindNote().whole(state);
  return rewindReport.write({ rewinds: true, readyFor: ready?.incarnation });
};

/** What this incarnation starts from, if a rewind has created it. */
export const beginOfRewind = ({ state, members }: Pick<Facts, 'state' | 'members'>): string | undefined => {
  const rewind = rewoundNote().whole(state);
  return rewind?.incarnation === lastKnown(members)?.value.incarnation ? rewind?.begin : undefined;
};

/** Undefined once no peer reports a writable server. */
export const primaryStopWants = ({ service }: Input, facts: Facts): readonly Want[] | undefined => {
  const writable = facts.peers
    .filter(({ status }) => serverReport.anyAge(status, service).readOnly === false)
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
    rewindReport.anyAge(peerStatus({ peers }, id), service).readyFor === incarnation;
  return list === undefined
    ? ['the member list']
    : countedMembers(list)
        .map(({ id }) => id)
        .filter((id) => !isReady(id));
};

/** Enters the next incarnation. The service's notes are cleared, because they name epochs, whose numbers start again. */
const enterWants = ({ service }: Input, { state }: Facts, rewind: Rewind): readonly Want[] => {
  const notes = { ...clearNotesOf(state, service), ...rewoundNote().write(rewind) };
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
  const isOfThisRewind = (noted: Rewind | undefined): boolean => noted?.incarnation === rewind.incarnation;
  if (facts.arbiter !== undefined && !isOfThisRewind(arbiterRewoundNote().whole(facts.state)))
    return [waitFor('local', 'Orchestrator is stopped', ['its stage'], because)];
  if (!isOfThisRewind(readyToRewindNote().whole(facts.state)))
    return [
      note(service, 'ready', { notes: readyToRewindNote().write(rewind) }, because),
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

/**
 * The stages of a rewind, which replace all other stages of the service. Undefined unless a rewind is requested. `fenceWants`: what the
 * roles' loop does first, for a server that is still writable.
 */
export const stagesOfRewind = (
  input: Input,
  facts: Facts,
  dataIncarnation: string | undefined,
  asideWants: () => readonly Want[] | undefined,
  fenceWants: () => readonly Want[] = () => [],
): readonly DesiredStage[] | undefined => {
  const rewind = rewindIn(lastKnown(facts.roles)?.value);
  if (rewind === undefined) return undefined;
  const keeping = keepingWants(input, facts, rewind, dataIncarnation);
  const wants = keeping ?? asideWants() ?? readyWants(input, facts, rewind);
  const fence = keeping === undefined ? fenceWants() : [];
  const own = { ...ownStage(input, [], wants), dependsOn: [] };
  // Other services may depend on these.
  const waiting = [waitFor('barrier', 'the cluster has begun again', [input.service], because)];
  return [
    ...(fence.length === 0
      ? []
      : [{ ...own, name: closeStage(input.service), movesRoles: true as const, wants: fence }]),
    own,
    ...[recordStage, roleStage].map((nameOf) => ({ ...own, name: nameOf(input.service), wants: waiting })),
  ];
};
