/** Who a bookie is: the identity of its data, and so never an address, which the next instance has too. Pure. */
import type { Marker } from '../common/marker.ts';
import type { BookieVolume } from './observed.ts';

export const bookieIdOf = ({ volume }: Pick<Marker, 'volume'>): string => `bookie-${volume.slice(0, 12)}`;

/** By the first volume; undefined while that has no identity. */
export const bookieOn = (volumes: readonly BookieVolume[]): string | undefined => {
  const marker = volumes[0]?.marker;
  return marker?.kind === 'ok' ? bookieIdOf(marker.value) : undefined;
};
