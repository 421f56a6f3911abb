/** Polls this host's server between passes: the one that a service reports, or else whatever runs on this agent's data. */

import type { BoundService } from '../../engine/profile/bind.ts';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import { type PolledServer, WritableWatch, type WritableWatchDeps } from '../../guard/writable-watch.ts';
import { withDeadline } from '../../lib/deadline.ts';
import { defaultTerms } from '../../model/lease.ts';
import { serverIn } from '../../protocol/terms/server-report.ts';
import { takeoverGraceMs } from '../../protocol/terms/types.ts';
import { profiles } from '../../services/index.ts';
import type { Opened } from './open.ts';

type Seen = Omit<PolledServer, 'since' | 'mono'>;

const { deadlineMs } = defaultTerms;
/** Polling interval, ms. Each poll is a login, and a server that is made writable from outside has longer than this to claim. */
const pollMs = 1_000;

/** The same for a primary that the agents replace at once: this poll is what notices its crash. */
const electingPollMs = 300;

const brief = () => ({ signal: AbortSignal.timeout(deadlineMs), deadlineMs });

const pollManaged = async (
  services: readonly BoundService[],
  ports: ServicePorts,
): Promise<Seen | undefined> => {
  for (const { name, isWritable } of services) {
    const open = await isWritable(ports, brief()).catch(() => undefined);
    if (open !== undefined) return { service: name, open };
  }
  return undefined;
};

/** Polls for a writable server that no service manages. One poll at a time: on a dead disk each would hang, and hold a thread. */
const unmanagedPoller = (ports: ServicePorts): (() => Promise<Seen | undefined>) => {
  let polling: Promise<Seen | undefined> | undefined;
  const poll = async (): Promise<Seen | undefined> => {
    const found = await Promise.all(profiles.map((p) => p.findUnmanagedServer(ports, brief())));
    const unmanaged = found.find((one) => one !== undefined);
    return unmanaged && { service: unmanaged.service, open: true, unmanaged };
  };
  return async () => {
    polling ??= poll().finally(() => {
      polling = undefined;
    });
    const now = polling;
    return withDeadline(brief(), () => now).catch(() => undefined);
  };
};

/**
 * An agent that cannot assemble its configuration still guards a writable server. It starts doing so after the time in which an
 * inherited lease expires.
 */
export const watchOf = ({ adapters, agent }: Opened, wake: WritableWatchDeps['wake']): WritableWatch => {
  const { clock } = adapters;
  const pollUnmanaged = unmanagedPoller(adapters);
  const from = clock.now().mono + takeoverGraceMs;
  return new WritableWatch({
    clock,
    pollMs,
    openPollMs: () => {
      const { elects, goesFirst } = serverIn(agent.status?.services);
      return elects === 'first' || goesFirst ? electingPollMs : undefined;
    },
    wake,
    ask: async () => {
      const services = agent.assembled?.services;
      const isManaged = services?.some((s) => s.guards === true) ?? clock.now().mono < from;
      return isManaged ? pollManaged(services ?? [], adapters) : pollUnmanaged();
    },
    lastPass: (service) => {
      const { facts } = agent;
      const open = facts?.writability?.[service]?.open;
      return facts === undefined || open === undefined ? undefined : { open, mono: facts.at.mono };
    },
  });
};
