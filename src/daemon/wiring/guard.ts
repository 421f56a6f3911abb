/** Builds the guard of this host's server: how it learns what a pass saw, renews the lease, and fences the server. */

import { isDeepStrictEqual } from 'node:util';
import type { BoundService } from '../../engine/profile/bind.ts';
import { serverKiller } from '../../guard/fence/kill.ts';
import { lastReadingBy } from '../../guard/fence/last-reading.ts';
import { fenceServer } from '../../guard/fence/server.ts';
import { sqlFence } from '../../guard/fence/sql.ts';
import { withStopFence } from '../../guard/fence/stop.ts';
import { systemGate } from '../../guard/gate/system.ts';
import { Guard, type GuardDeps, type LatestPass } from '../../guard/guard.ts';
import { tmpfsLease } from '../../guard/lease-file/tmpfs.ts';
import { type RenewalDeps, requestRenewal } from '../../guard/renewal.ts';
import type { PolledServer } from '../../guard/writable-watch.ts';
import { Prober, type ProberDeps } from '../../guard/write-probe.ts';
import { markFenced } from '../../host/events/fence-marks.ts';
import type { Facts } from '../../model/facts.ts';
import type { FencedRecord, GuardedView } from '../../model/lease.ts';
import { defaultTerms } from '../../model/lease.ts';
import type { Log } from '../../model/log.ts';
import { withNotes } from '../../model/note.ts';
import type { AgentState } from '../../model/state.ts';
import { keeperOf } from './keeper.ts';
import type { Opened } from './open.ts';
import { watchOf } from './watch.ts';

interface GuardedAgent {
  readonly facts: Facts | undefined;
  readonly assembled: { readonly services: readonly BoundService[] } | undefined;
}

const unmanagedReason = 'the configuration in force has no service for it on this host';

/** The server to guard. A service that a reload has just added is not observed yet, so its server may be writable. */
const viewIn = (facts: Facts, services: readonly BoundService[]): GuardedView => {
  const views = services.map((s) =>
    s.guards === true && facts.observed[s.name] === undefined ? 'unknown' : s.serverToGuard(facts),
  );
  return views.find((one) => one !== undefined);
};

const guards = ({ guards }: BoundService): boolean => guards === true;

/** What the newest pass saw, updated by `seen`, which is a newer poll of the server. */
export const presentIn = (
  agent: GuardedAgent,
  seen: () => PolledServer | undefined,
): (() => LatestPass | undefined) => {
  let last: { readonly facts: Facts; readonly services: unknown; readonly present: LatestPass } | undefined;
  return () => {
    const { facts, assembled } = agent;
    const now = seen();
    if (now?.unmanaged !== undefined)
      return { mono: now.mono, guarded: now.unmanaged, unmanaged: unmanagedReason };
    if (facts === undefined || assembled === undefined) return undefined;
    const { services } = assembled;
    if (last?.facts !== facts || last.services !== services) {
      const present = { mono: facts.at.mono, guarded: viewIn(facts, services) };
      const unmanaged = services.some(guards) ? {} : { unmanaged: unmanagedReason };
      last = { facts, services, present: { ...present, ...unmanaged } };
    }
    if (now?.open !== true || facts.observed[now.service] === undefined) return last.present;
    const guarded = services.find((s) => s.name === now.service)?.serverToGuard(facts, now.since);
    return { mono: now.mono, guarded };
  };
};

/** Records in the state that the server was fenced. Replaces only the note of the activation that the fencing ended. */
export const withFencedNote =
  ({ note, since, because }: FencedRecord) =>
  (state: AgentState): AgentState =>
    isDeepStrictEqual(state.notes[note.key], note.instead)
      ? withNotes(state, { [note.key]: { ...note.value, since, because } })
      : state;

export const guardOf = (
  opened: Opened,
  log: Log,
  { runtime, environment }: { readonly runtime: string; readonly environment: RenewalDeps['environment'] },
): ((hooks: Pick<GuardDeps, 'wake' | 'leaseChanged'> & Pick<ProberDeps, 'resigned'>) => Guard) => {
  const { adapters, state, agent, proofs } = opened;
  const { clock, sql, units, processes } = adapters;
  const fencingPorts = {
    clock,
    fence: withStopFence(sqlFence(sql), adapters, (server) =>
      markFenced(runtime, server, { by: 'stop', cause: 'fence' }),
    ),
    kill: serverKiller(units, processes, lastReadingBy(adapters), (server) =>
      markFenced(runtime, server, { by: 'kill', cause: 'fence' }),
    ),
  };
  const terms = defaultTerms;
  const file = tmpfsLease(runtime);
  return ({ resigned, ...hooks }) => {
    const watch = watchOf(opened, hooks.wake);
    const guard = new Guard({
      clock,
      log,
      terms,
      pid: process.pid,
      file,
      gate: systemGate('agent', adapters),
      present: presentIn(agent, () => watch.seen),
      watch,
      probe: new Prober({ clock, sql, log, resigned }),
      prove: async (guarded) => {
        const { latest, assembled } = agent;
        if (latest === undefined || assembled === undefined)
          return { kind: 'none', because: 'this agent has not read the list of voters yet' };
        const cluster = assembled.config.cluster.name;
        // This host is a voter itself.
        proofs.gave(guarded.epoch, clock.now().mono);
        const deps = { clock, state: state.now, cluster, witnesses: assembled.ports, environment };
        // Uses `latest`, because an inherited lease may expire before the first pass ends.
        return requestRenewal(guarded, latest, deps, terms.deadlineMs);
      },
      fenceServer: (guarded, withinMs) => fenceServer(guarded, fencingPorts, withinMs),
      noteClosed: async (closed) => {
        await state.update(withFencedNote(closed));
        file.removeClosed();
      },
      tellKeeper: keeperOf(opened, log, { runtime, environment }),
      ...hooks,
    });
    agent.onFacts(() => guard.noticePass());
    return guard;
  };
};
