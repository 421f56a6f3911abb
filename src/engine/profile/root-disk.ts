/**
 * Decides whether a service's data may begin in its places. On the root disk it would fill that disk, be lost with it, and vanish
 * below its volume once that is mounted.
 */
import type { AgentConfig } from '../../model/config.ts';
import type { DataPlaces } from '../../model/root-replacement.ts';
import type { RefuseWant } from '../../model/want.ts';
import type { ServicePorts } from './ports.ts';

type Ports = Pick<ServicePorts, 'files' | 'unmountedVolumes'>;

/** Whether there is a file within three levels. */
const holdsFiles = async (files: Ports['files'], directory: string, depth = 3): Promise<boolean> => {
  const entries = (await files.exists(directory)) ? await files.entries(directory) : [];
  if (entries.some(({ type }) => type !== 'directory')) return true;
  for (const { path } of depth > 1 ? entries : []) if (await holdsFiles(files, path, depth - 1)) return true;
  return false;
};

/** Undefined if data may be made in these places, or is there already. */
export const rootDiskRefusal = async (
  { host, foreground }: Pick<AgentConfig, 'host' | 'foreground'>,
  { directories, marker }: DataPlaces,
  { files, unmountedVolumes }: Ports,
): Promise<RefuseWant | undefined> => {
  if (host.dataOnRoot || foreground !== undefined || unmountedVolumes === undefined) return undefined;
  for (const directory of directories) {
    // What cannot be read is the profile's to report.
    const hasData = await (marker ? files.exists(marker) : holdsFiles(files, directory)).catch(() => true);
    const volumes = hasData ? [] : await unmountedVolumes(directory);
    if (volumes.length > 0)
      return {
        kind: 'refuse',
        exit: 'refused',
        because: `no data is made in ${directory} while a volume is not mounted: ${volumes.join('; ')}`,
        remedy: 'mount the volume; if the data belongs on the root disk, write host.data_on_root: true',
      };
  }
  return undefined;
};
