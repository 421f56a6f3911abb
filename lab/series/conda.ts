/** Oracle's MySQL as conda-forge builds it, for the series that Debian does not have. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../bed/cache.ts';
import { must } from '../bed/run.ts';

export type MysqlRelease = '8.0.33' | '8.4.0' | '8.4.2';

/** The prefix, with bin/mysqld and the clients. They find their libraries wherever it is moved. */
export const condaMysql = async (release: MysqlRelease): Promise<string> => {
  const wanted = [`mysql-server=${release}`, `mysql-client=${release}`];
  const directory = await cached({
    name: 'conda-mysql',
    inputs: { wanted },
    build: async (to) => {
      const into = ['-p', join(to, 'env'), '--override-channels', '-c', 'conda-forge'];
      const env = { MAMBA_ROOT_PREFIX: join(to, 'mamba') };
      await must(['micromamba', 'create', '-y', '-q', ...into, ...wanted], { env, timeoutMs: 900_000 });
      rmSync(env.MAMBA_ROOT_PREFIX, { recursive: true, force: true });
    },
  });
  return join(directory, 'env');
};
