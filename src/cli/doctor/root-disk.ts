/** Tests whether a service's data would begin on the root disk while a volume is not mounted. */
import type { BoundService } from '../../engine/profile/bind.ts';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import { rootDiskRefusal } from '../../engine/profile/root-disk.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Probe } from './doctor.ts';

/** Only what is wrong gets a line. */
export const rootDiskProbes = async (
  config: AgentConfig,
  services: readonly BoundService[],
  ports: ServicePorts,
): Promise<readonly Probe[]> => {
  const probes = services.map(async ({ name, places }): Promise<readonly Probe[]> => {
    const refusal = places && (await rootDiskRefusal(config, places, ports));
    if (refusal === undefined) return [];
    const { because: found, remedy } = refusal;
    return [
      { subject: `volume of ${name}`, needs: [], ask: async () => ({ outcome: 'bad', found, remedy }) },
    ];
  });
  return (await Promise.all(probes)).flat();
};
