/** Which PgBouncer this host has, and whether that carries prepared statements. */
import type { ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { preparedProblem } from './pgbouncer.ts';
import { program } from './places.ts';

type Ports = Pick<ServicePorts, 'processes'> & {
  readonly files: Pick<ServicePorts['files'], 'exists' | 'bytes'>;
};

/** Undefined if it is not installed. */
export const installedVersion = async (
  { files, processes }: Ports,
  ctx: CallContext,
): Promise<string | undefined> => {
  if (!(await files.exists(program))) return undefined;
  const { stdout, stderr } = await processes.run([program, '--version'], {}, ctx);
  const version = /^PgBouncer (\d+\.\d+)/.exec(stdout)?.[1];
  if (version === undefined) throw new Error(`${program} --version names no version: ${stderr}`);
  return version;
};

/** Of the distributions whose package is too old, by code name. */
const packaged = new Map([
  ['bookworm', '1.18'],
  ['jammy', '1.16'],
]);

/** Before its installation, it is the distribution's version that counts. */
export const versionAdvice = async (ports: Ports, ctx: CallContext): Promise<string | undefined> => {
  // It is a link.
  const release = await ports.files.bytes('/etc/os-release').then(String, () => '');
  const version =
    (await installedVersion(ports, ctx).catch(() => undefined)) ??
    packaged.get(/^VERSION_CODENAME="?(\w+)/m.exec(release)?.[1] ?? '');
  return version && preparedProblem(version);
};
