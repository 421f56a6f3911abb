/** The view of a cluster whose Orchestrator could not replace the primary, so that the agents would elect. Pure. */

import type { Block } from '../../model/drill.ts';
import { known } from '../../model/reading.ts';
import { rejoinRaft } from '../../model/remedies.ts';
import { agentsGoFirst } from '../../protocol/arbiter/election.ts';
import { serverReport, serviceOf } from '../../protocol/terms/server-report.ts';
import { switchoverSnapshotOf } from '../switchover/decide.ts';
import {
  publishedOf,
  type SwitchoverInput,
  type SwitchoverSnapshot,
  statusesOf,
  viewOfAgents,
} from '../switchover/snapshot.ts';
import { withoutArbiter } from './blocks.ts';
import type { Backstop, DrillSnapshot } from './world.ts';

type SnapshotOrRefusal = DrillSnapshot | Exclude<ReturnType<typeof switchoverSnapshotOf>, SwitchoverSnapshot>;

/** Every voter's agent that answers must take part (the election rule in docs/internals/protocol.md). */
const backsUp = (input: SwitchoverInput, service: string): boolean =>
  serverReport.anyAge(input.own, service).elects === 'backstop' &&
  [...statusesOf(input).values()].every((status) => {
    const { server, elects, castsNoVote } = serverReport.anyAge(status, service);
    return server === undefined || (elects !== undefined && !castsNoVote);
  });

/** Whether the agents would elect without waiting for Orchestrator, if the primary's host were lost. */
export const skipsArbiter = (snapshot: SwitchoverSnapshot): boolean => {
  const { top, list, writer } = snapshot;
  const replicas = list.members.filter(({ instance }) => instance !== writer.instance);
  return agentsGoFirst(
    top,
    replicas.map(({ instance }) => publishedOf(snapshot, instance)),
  );
};

const byAgents = (
  input: SwitchoverInput,
  service: string,
  backstop: Omit<Backstop, 'goFirst'>,
): SnapshotOrRefusal => {
  const { facts } = input;
  const arbiter = known(viewOfAgents(facts, statusesOf(input), service), facts.at);
  const snapshot = switchoverSnapshotOf({ ...input, facts: { ...facts, arbiter } });
  return 'kind' in snapshot
    ? snapshot
    : { ...snapshot, byAgents: true, backstop: { ...backstop, goFirst: skipsArbiter(snapshot) } };
};

/** The snapshot from which the primary's loss is simulated. `down`: what else is known to keep Orchestrator from a recovery. */
export const lossSnapshotOf = (input: SwitchoverInput, down?: Block): SnapshotOrRefusal => {
  const snapshot = switchoverSnapshotOf(input);
  const service = serviceOf(input.own);
  const { arbiter } = input.facts;
  if (service === undefined || !backsUp(input, service)) return snapshot;
  if (arbiter?.kind === 'unknown') {
    const unreachable = {
      because: `Orchestrator: ${arbiter.because}`,
      remedy: rejoinRaft,
    };
    return byAgents(input, service, { reason: down ?? unreachable });
  }
  if ('kind' in snapshot) return snapshot;
  const reason = withoutArbiter(snapshot) ?? down;
  return reason === undefined ? snapshot : byAgents(input, service, { reason, arbiter: snapshot });
};

export const electedLate = ({ reason, goFirst }: Backstop): Block => ({
  ...reason,
  because: `${goFirst ? 'the agents would elect without Orchestrator' : "a failover would be slower, by the agents' election"}: ${reason.because}`,
});
