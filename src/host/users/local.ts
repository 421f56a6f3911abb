/** System users of this host: read from passwd, made by useradd outside the agent's sandbox. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { OperatorError } from '../../model/errors.ts';
import { parseNames } from '../files/owners.ts';
import { complaint, succeeded } from '../processes/failed.ts';
import type { Processes } from '../processes/port.ts';
import type { Users } from './port.ts';

/** useradd's exit code for a name in use. Something else, perhaps a package, created the user first, which is fine. */
const EXISTS = 9;

const useradd = (home: string): readonly string[] => [
  'useradd',
  '--system',
  '--user-group',
  '--no-create-home',
  '--home-dir',
  home,
  '--shell',
  '/usr/sbin/nologin',
];

export const localUsers = (root: string, processes: Processes): Users => ({
  async exists(names) {
    const text = await readFile(join(root, 'etc/passwd'), 'utf8').catch(() => '');
    const { byName } = parseNames(text);
    return new Set(names.filter((name) => byName.has(name)));
  },
  async create({ name, home }, ctx) {
    const argv = useradd(home);
    const options = { description: `hostkeel: create user ${name}`, unconfined: true } as const;
    const result =
      root === '/'
        ? await processes.runTransient([...argv, name], options, ctx)
        : await processes.run([...argv, '--prefix', root, name], {}, ctx);
    if (succeeded(result) || result.code === EXISTS) return;
    throw new OperatorError(
      'failed',
      `cannot create the user ${name}: ${complaint(result)}`,
      `create it by hand: useradd --system --home-dir ${home} ${name}`,
    );
  },
});
