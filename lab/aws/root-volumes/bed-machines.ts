/** The hosts of a bed as the machines whose roots EC2 replaces. */
import { attachBed } from '../../bed/bed.ts';
import type { InstanceIdentity } from '../metadata/identities.ts';
import type { Machine } from './tasks.ts';

export const machineIn = (name: string, { id, address }: InstanceIdentity): Machine | undefined => {
  const bed = attachBed(name);
  const host = bed.hosts.find((one) => one.address === address && (one.instanceId ?? id) === id);
  return (
    host && {
      stop: (powerLoss) => (powerLoss ? host.pullPlug() : host.powerOff()),
      replaceRoot: (imageId, image) => bed.replaceRoot(host.name, { imageId, image }),
      start: () => host.boot('started'),
    }
  );
};
