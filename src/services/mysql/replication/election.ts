/** What this host's server adds to the agents' election (the election rule in docs/internals/protocol.md). Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { pauseInForce } from '../../../model/state.ts';
import { highestClaim } from '../../../protocol/record/epochs.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { openingNote } from '../../common/replication/notes.ts';
import { declinedOrder } from '../../common/replication/switchover.ts';
import { dialects } from '../dialect/index.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { gtidsOf } from './durability.ts';
import { electsOf } from './failover-option.ts';

export const declinedBy = (
  { service }: Input,
  facts: Facts,
  { server, dialect }: Observed,
): string | undefined =>
  server.kind === 'known'
    ? declinedOrder(service, facts, server.value, gtidsOf(dialects[dialect]))
    : undefined;

/** Whether another party set read_only after the agent made the server writable, or the agent is paused. */
const isHeld = ({ service }: Input, facts: Facts, { unit, server }: Observed): boolean => {
  const { epoch, start, phase } = openingNote(service).read(facts.state);
  const record = lastKnown(facts.roles)?.value;
  const isSame =
    epoch === (record && highestClaim(record)?.epoch) && start === lastKnown(unit)?.value.invocation;
  return (
    (isSame && phase === 'open' && !lastKnown(server)?.value.standby) ||
    pauseInForce(facts.state.pause, facts.at) !== undefined
  );
};

export const publishElection = (input: Input, facts: Facts, observed: Observed): Published => {
  const elects = electsOf(input, lastKnown(facts.roles)?.value);
  if (elects === undefined) return {};
  const { server, unit } = observed;
  const castsNoVote = elects === 'backstop' && input.options.failover === 'orchestrator-only';
  const part = {
    elects,
    castsNoVote: castsNoVote || undefined,
    switchesOver: elects === 'backstop' || undefined,
    goesFirst:
      (elects === 'backstop' && !castsNoVote && input.options.failover_first !== 'orchestrator') || undefined,
  };
  if (server.kind === 'unknown') {
    const isDown = unit.kind === 'known' && !['active', 'reloading'].includes(unit.value.active);
    return serverReport.write({
      ...part,
      down: isDown || undefined,
      full: observed.connectionsFull || undefined,
    });
  }
  const { readOnly, replication } = server.value;
  return serverReport.write({
    ...part,
    port: input.options.port,
    streams: replication?.io === 'running' || undefined,
    held: (readOnly && isHeld(input, facts, observed)) || undefined,
    leased: (readOnly && facts.lease?.kind === 'held') || undefined,
    declined: declinedBy(input, facts, observed),
  });
};
