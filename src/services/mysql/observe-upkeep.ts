/** Observes what no change of primary depends on: the server's contents, its backups, its package and its host. */

import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { CallContext } from '../../model/call.ts';
import { lastKnown } from '../../model/reading.ts';
import { earlierIn } from '../common/observe.ts';
import { observeClient } from './accounts/client.ts';
import { observeLacking } from './backup/lacking.ts';
import { observeLeftCopy, observeLogs, observeTimers } from './backup/observe.ts';
import { arbiterUsers } from './contents/arbiter-right.ts';
import { observeContents } from './contents/observe.ts';
import { observeLeftOut } from './datadir/clones.ts';
import { observeAdoption } from './datadir/observe-adoption.ts';
import type { Dialect } from './dialect/dialect.ts';
import { observeConfinement, observePackage } from './observe-host.ts';
import { markerOf, type Observed } from './observed.ts';
import type { Input } from './options.ts';

const fields = [
  'clientMeets',
  'confinedBy',
  'contents',
  'hasBackupTimer',
  'hasLogTimer',
  'hasProofTimer',
  'lacking',
  'leftCopy',
  'leftOut',
  'oldLogs',
  'otherUnit',
  'ownLogs',
  'unfitLines',
  'untouched',
] as const satisfies readonly (keyof Observed)[];

type Upkeep = Pick<Observed, (typeof fields)[number]>;

/** The last whole observation, if a pass of the roles may take from it: this start of a member's server has answered it. */
export const earlierOf = (base: BaseFacts, unit: Observed['unit']): Observed | undefined => {
  const earlier = earlierIn<Observed>(base);
  if (earlier?.server.kind !== 'known' || unit.kind !== 'known') return undefined;
  const isSameStart =
    unit.value.active === 'active' && unit.value.invocation === lastKnown(earlier.unit)?.value.invocation;
  return markerOf(earlier)?.decided && isSameStart ? earlier : undefined;
};

export const upkeepIn = (observed: Observed): Upkeep =>
  Object.fromEntries(fields.filter((name) => name in observed).map((name) => [name, observed[name]]));

/** Never throws. */
export const observeUpkeep = async (
  input: Input,
  base: BaseFacts,
  ports: ServicePorts,
  {
    dialect,
    unit,
    datadir,
    server,
  }: Pick<Observed, 'unit' | 'datadir' | 'server'> & { readonly dialect: Dialect },
  ctx: CallContext,
): Promise<Upkeep> => {
  const { options } = input;
  const { files } = ports;
  const state = server.kind === 'known' ? server.value : undefined;
  // A server that is shutting down answers no queries, but may still be writing a copy.
  const asksCopy =
    dialect.name === 'mysql' && !(unit.kind === 'known' && unit.value.active === 'deactivating');
  const asksTables = dialect.name === 'mysql' && state?.clones === true;
  const [leftOut, leftCopy, client, adoption, ofPackage, timers, confinement] = await Promise.all([
    asksTables ? observeLeftOut(ports.sql, options.socket, base.at, ctx) : undefined,
    asksCopy ? observeLeftCopy(ports, options.socket, base.host.bootId, ctx) : undefined,
    observeClient(files),
    observeAdoption(files, options, dialect, datadir),
    observePackage(ports, options.datadir, { dialect: dialect.name, unit, datadir }, ctx),
    observeTimers(files),
    observeConfinement(files, dialect),
  ]);
  return {
    ...(leftOut !== undefined && { leftOut }),
    ...(leftCopy !== undefined && { leftCopy }),
    ...client,
    ...adoption,
    ...ofPackage,
    ...timers,
    ...confinement,
    ...(state && {
      lacking: await observeLacking(input, base, ports),
      ...(await observeContents(
        input,
        ports,
        { dialect, server: state, arbiterUsers: arbiterUsers(base, state) },
        ctx,
      )),
      ...(await observeLogs(ports, dialect, options.socket, state, datadir, base.at.wall, ctx)),
    }),
  };
};
