/** Tells the lease guard how to fence and probe this host's server. */

import type { GuardOperations } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { GuardedView } from '../../../model/lease.ts';
import { lastKnown } from '../../../model/reading.ts';
import { guardedOf } from '../../common/replication/guarded.ts';
import { findUnconfigured, settle } from '../existing-server.ts';
import type { Observed } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import { dialectOf } from '../source/dialect.ts';
import { serverViewOf } from './desired/role-input.ts';
import { writeProbe } from './probe.ts';

const view = (
  { service, options }: Input,
  facts: Facts,
  observed: Observed,
  opened?: number,
): GuardedView => {
  const { unit, closing } = dialectOf(service, facts, observed);
  const server = lastKnown(observed.server)?.value;
  const probe = server?.standby ? undefined : writeProbe(options);
  return guardedOf(service, facts, serverViewOf(observed), opened, {
    unit,
    socket: options.socket,
    closing,
    ...(server?.semiSyncSource === true ? { semiSync: true } : {}),
    ...(probe === undefined ? {} : { probe }),
  });
};

export const guarded: GuardOperations<MysqlOptions, Observed> = {
  serverToGuard: view,
  readEffectiveOptions: settle,
  findUnmanagedServer: findUnconfigured,
};
