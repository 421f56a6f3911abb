/** The pooler's unit and files. Pure. */
import { serviceFolders, unitPlaces } from '../../common/places.ts';
import type { Input } from '../options.ts';

export const program = '/usr/sbin/pgbouncer';

/** It runs as HAProxy's user, which opens its console to HAProxy. Only this group reads its passwords and its key. */
export const group = 'hostkeel-pooler';

export const poolerPlacesOf = (
  { service, config }: Input,
  folder = serviceFolders(service, config).settings,
) => {
  const { unitName, unitPath } = unitPlaces(`${service}.pooler`);
  return {
    unitName,
    unitPath,
    runtime: `/run/hostkeel-${service}.pooler`,
    files: {
      config: `${folder}/pgbouncer.ini`,
      users: `${folder}/pgbouncer.users`,
      rules: `${folder}/pgbouncer.hba`,
      certificate: `${folder}/pgbouncer.pem`,
      authority: `${folder}/authority.pem`,
      serverAuthority: `${folder}/server-authority.pem`,
      state: `${folder}/pooler.map`,
    },
  };
};
