/** A PostgreSQL service as its backups see it. Pure. */
import { markerName } from '../../common/marker.ts';
import type { Input } from '../options.ts';
import { account, placesOf } from '../places.ts';
import type { Backed } from './options.ts';

export const serverOf = (input: Input): Backed['server'] => {
  const { data: datadir, socket: socketDirectory, port } = placesOf(input);
  return { user: account, datadir, socketDirectory, port, marker: markerName, bin: input.options.bin };
};

/** The service with its backup settings; undefined without the option `backup`. */
export const backedOf = (input: Input): Backed | undefined => {
  const { service, config, options } = input;
  const { backup } = options;
  return (
    backup && {
      service,
      config,
      backup,
      isMember: Boolean(options.replication),
      server: serverOf(input),
    }
  );
};
