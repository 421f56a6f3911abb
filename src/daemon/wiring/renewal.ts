/** Builds both sides of the renewal during a restart: the agent that waits for the renewer, and the renewer's requests. */

import { tmpfsLease } from '../../guard/lease-file/tmpfs.ts';
import { type RenewalDeps, requestRenewal } from '../../guard/renewal.ts';
import {
  type RenewerDeps,
  type RestartDeps,
  renewingUnit,
  withoutVote,
} from '../../guard/restart-renewal.ts';
import { systemctlBy } from '../../host/units/systemctl.ts';
import { messageOf } from '../../lib/message.ts';
import { defaultTerms } from '../../model/lease.ts';
import type { Log } from '../../model/log.ts';
import type { Opened } from './open.ts';

/** The renewer's TimeoutStartSec=, ms. It leaves the agent a third of its TimeoutStopSec=. */
const startMs = 20_000;
/** Timeout for reading the members, the secret and the role record if the agent has left no copies, ms. */
const readMs = 10_000;

const within = (deadlineMs: number) => ({ signal: AbortSignal.timeout(deadlineMs), deadlineMs });

export const restartOf = ({ adapters }: Opened, log: Log, runtime: string): RestartDeps => ({
  file: tmpfsLease(runtime),
  restarts: async () => {
    const argv = ['list-jobs', '--no-legend', '--', 'hostkeel.service'];
    return /\brestart\b/.test(await systemctlBy(adapters.processes)(argv, within(3_000)));
  },
  startRenewer: async () => {
    const { result } = await adapters.units.start(renewingUnit, within(startMs));
    if (result !== 'done') throw new Error(`the start of ${renewingUnit} ended with ${result}`);
  },
  failed: (error) =>
    log.warn(
      { remedy: `journalctl -u ${renewingUnit}` },
      `the lease is not renewed until the next agent runs: ${messageOf(error)}`,
    ),
});

/** Reads what a renewal needs, and returns the function that requests one. Changes nothing on the host. */
export const renewalRequesterOf = async (
  { adapters: { clock }, agent, state }: Opened,
  environment: RenewalDeps['environment'],
  signal: AbortSignal,
): Promise<RenewerDeps['prove']> => {
  const { collector, config, ports, services } = await agent.assembly(signal);
  const fresh = { membersMs: 0, secretsMs: 0, rolesMs: 0 };
  const { latest } = collector;
  const ground =
    latest.secrets.kind === 'known' && latest.roles.kind === 'known'
      ? latest
      : await collector.base(state.now(), fresh, false, { signal, deadlineMs: readMs });
  const deps = {
    clock,
    state: () => withoutVote(state.now()),
    cluster: config.cluster.name,
    witnesses: ports,
    environment,
  };
  return async (guarded) =>
    services.some(({ name, guards }) => guards === true && name === guarded.service)
      ? requestRenewal(guarded, ground, deps, defaultTerms.deadlineMs)
      : { kind: 'none', because: `the configuration has no service ${guarded.service} on this host` };
};
