/** Builds what tells the keeper of the guard's lease. */
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { GuardDeps } from '../../guard/guard.ts';
import { encodeMandate } from '../../guard/keeper/mandate-line.ts';
import { KeeperProcess } from '../../guard/keeper/process.ts';
import type { RenewalDeps } from '../../guard/renewal.ts';
import { isRenewable } from '../../guard/restart-renewal.ts';
import { startCompanion } from '../../host/processes/companion.ts';
import type { Log } from '../../model/log.ts';
import { lastKnown } from '../../model/reading.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { peerPortOf } from '../../providers/peers/index.ts';
import type { Opened } from './open.ts';

/** It is idle nearly all the time. */
const nodeOptions = ['--disable-warning=ExperimentalWarning', '--max-semi-space-size=1', '--v8-pool-size=1'];

export const keeperOf = (
  { adapters: { clock }, agent }: Opened,
  log: Log,
  { runtime, environment }: { readonly runtime: string; readonly environment: RenewalDeps['environment'] },
): GuardDeps['tellKeeper'] => {
  const { NOTIFY_SOCKET, MALLOC_ARENA_MAX } = environment;
  const program = join(dirname(realpathSync(process.argv[1] ?? '.')), 'keeper.mjs');
  const keeper = new KeeperProcess({
    clock,
    log,
    start: (onLost) =>
      startCompanion([...nodeOptions, program, runtime], { NOTIFY_SOCKET, MALLOC_ARENA_MAX }, onLost),
  });
  const lineOf: (...told: Parameters<GuardDeps['tellKeeper']>) => string | undefined = (lease, isWanted) => {
    const { latest, assembled } = agent;
    if (!isRenewable(lease) || latest === undefined || assembled === undefined) return undefined;
    const record = lastKnown(latest.roles)?.value;
    const list = record && newestVoters(record);
    const self = lastKnown(latest.identity)?.value.instance;
    const incarnation = lastKnown(latest.members)?.value.incarnation;
    // A single voter has nobody to ask, and no successor.
    if (list === undefined || list.members.length < 2 || !self || !incarnation) return undefined;
    const { config } = assembled;
    const electorate = { cluster: config.cluster.name, incarnation, self, list, port: peerPortOf(config) };
    const mandate = { at: clock.now().mono, lease, ...(isWanted && { electorate }) };
    return encodeMandate(mandate, lastKnown(latest.secrets)?.value);
  };
  return (lease, isWanted) => keeper.tell(lineOf(lease, isWanted));
};
