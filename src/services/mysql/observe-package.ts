/** What a package of MySQL brings besides the program: data of its own making, and a unit of another name. */
import type { CallContext } from '../../model/call.ts';
import type { ServicePorts } from '../profile.ts';
import { packageUnit } from './desired/package.ts';
import type { Observed } from './observed.ts';
import { isUntouched } from './untouched.ts';

/** Undefined where there is none, or it is masked. MariaDB's is a link to its own unit. */
const otherUnit = async ({ files, units }: ServicePorts, ctx: CallContext) => {
  if ((await files.inspect(`/usr/lib/systemd/system/${packageUnit}`)).type !== 'file') return undefined;
  const [state] = await units.states([packageUnit], ctx);
  return state?.load === 'masked' ? undefined : state;
};

/** Never rejects: what is not seen is looked for in the next pass. */
export const observePackage = async (
  ports: ServicePorts,
  path: string,
  { dialect, unit, datadir }: Pick<Observed, 'dialect' | 'unit' | 'datadir'>,
  ctx: CallContext,
): Promise<Pick<Observed, 'otherUnit' | 'untouched'>> => {
  if (dialect !== 'mysql') return {};
  const other = await otherUnit(ports, ctx).catch(() => undefined);
  const isStoppable = unit.kind === 'known' && unit.value.active === 'active';
  const untouched =
    datadir.kind === 'known' && (await isUntouched(ports.files, path, datadir.value, isStoppable));
  return { ...(other === undefined ? {} : { otherUnit: other }), ...(untouched ? { untouched } : {}) };
};
