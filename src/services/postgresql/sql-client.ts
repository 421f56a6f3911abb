/** The session of `agent sql`: the superuser over the socket, in the application's database. */
import type { Profile } from '../../engine/profile/profile.ts';
import { withoutTimeouts } from '../../model/postgresql-session.ts';
import { findBinaries } from './observe.ts';
import { databaseOf, type PostgresqlOptions, superuser } from './options.ts';
import { placesOf, socketOf } from './places.ts';

export const sqlClient: NonNullable<Profile<PostgresqlOptions, unknown>['sqlClient']> = async (
  input,
  ports,
  ctx,
) => {
  const { data, socket, port, as } = placesOf(input);
  const major = await ports.files.read(`${data}/PG_VERSION`);
  if (major === undefined) return undefined;
  const { binaries } = await findBinaries(input, Number(major), ports, ctx);
  return (
    binaries && {
      server: { kind: 'postgresql', socket: socketOf(input) },
      argv: [`${binaries.bin}/psql`, `--host=${socket}`, `--port=${port}`, `--username=${superuser}`],
      // An inherited PGHOSTADDR would lead to another server.
      env: { PGDATABASE: databaseOf(input), PGHOSTADDR: '' },
      pgOptions: withoutTimeouts(Number(major)),
      executeOption: '--command',
      ...as,
    }
  );
};
