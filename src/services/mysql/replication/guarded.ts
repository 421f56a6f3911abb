/** Tells the lease guard how to fence and probe this host's server. */

import type { GuardOperations } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import type { GateRule, GuardedView } from '../../../model/lease.ts';
import { lastKnown } from '../../../model/reading.ts';
import { guardedOf } from '../../common/replication/guarded.ts';
import { findUnconfigured, settle } from '../existing-server.ts';
import type { Observed } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import { variableName } from '../settings/reserved.ts';
import { dialectOf } from '../source/dialect.ts';
import { serverViewOf } from './desired/role-input.ts';
import { writeProbe } from './probe.ts';

/** The port of MySQL's X protocol, if the option `settings` turns that on. */
const xPortsOf = ({ settings }: MysqlOptions): readonly number[] => {
  const values = new Map(Object.entries(settings).map(([key, value]) => [variableName(key), String(value)]));
  return /^(off|false|0)$/i.test(values.get('mysqlx') ?? 'off')
    ? []
    : [Number(values.get('mysqlx_port') ?? 33_060)];
};

/** A running server keeps its port until it restarts. */
const gateRuleOf = (options: MysqlOptions, { server, lockout }: Observed): GateRule => {
  const { port, adminPort } = lastKnown(server)?.value.connections ?? {};
  return {
    ports: [port || options.port, ...xPortsOf(options)],
    ...(adminPort && { adminPort: adminPort.port }),
    replicas: lockout?.replicas ?? [],
  };
};

const view = (
  { service, options }: Input,
  facts: Facts,
  observed: Observed,
  opened?: number,
): GuardedView => {
  const { unit, closing } = dialectOf(service, facts, observed);
  const server = lastKnown(observed.server)?.value;
  const probe = server?.standby ? undefined : writeProbe(options);
  const means = {
    unit,
    socket: options.socket,
    closing,
    ...(server?.semiSyncSource === true ? { semiSync: true as const } : {}),
    ...(probe === undefined ? {} : { probe }),
  };
  return guardedOf(service, facts, serverViewOf(observed), opened, means, gateRuleOf(options, observed));
};

export const guarded: GuardOperations<MysqlOptions, Observed> = {
  serverToGuard: view,
  readEffectiveOptions: settle,
  findUnmanagedServer: findUnconfigured,
};
