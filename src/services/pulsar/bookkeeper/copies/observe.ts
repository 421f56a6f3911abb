/** Observes where the cluster's ledgers are, and a kept volume's bookie on this host. */
import type { BaseFacts, ServicePorts } from '../../../../engine/profile/profile.ts';
import { withDeadline } from '../../../../lib/deadline.ts';
import type { CallContext } from '../../../../model/call.ts';
import type { Reached } from '../../zookeeper/reach.ts';
import { type KeptBookie, observeKept } from '../kept/observe.ts';
import { registryOf } from '../registry.ts';
import { type Count, Counter } from './counter.ts';
import { znodesAt } from './ledgers.ts';

export interface ObservedCopies {
  /** Absent until the first census has ended. */
  readonly count?: Count;
  readonly kept?: KeptBookie;
}

interface Subject {
  /** This host's bookie. */
  readonly id: string | undefined;
  readonly zookeeper: Reached;
  /** The text of its settings file. */
  readonly settings: string;
  readonly forPlan: boolean;
}

/** How long an observation waits for a census, ms. A later one gets its result. */
const waitMs = { plan: 150, check: 1_000 };

/** By this host's bookie. */
const counters = new Map<string | undefined, Counter>();

export const observeCopies = async (
  { id, zookeeper: { nodes, from }, settings, forPlan }: Subject,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<ObservedCopies> => {
  if (nodes === undefined || from === undefined) return {};
  const registry = registryOf(nodes);
  const counter = counters.getOrInsertComputed(id, () => new Counter());
  const read = znodesAt(ports.lines, from, new AbortController().signal);
  const census = counter.refresh(registry, read);
  void census.then(() => counter.sizes.measure(registry, read, ports.lines));
  const deadlineMs = waitMs[forPlan ? 'plan' : 'check'];
  const [kept] = await Promise.all([
    observeKept(settings, base, ports, ctx),
    withDeadline({ ...ctx, deadlineMs }, () => census).catch(() => undefined),
  ]);
  const count = counter.count(registry);
  return { ...(count && { count }), ...(kept && { kept }) };
};
