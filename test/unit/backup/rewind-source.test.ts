/** A cluster that follows a source is not rewound. */
import { expect, it, onTestFinished } from 'vitest';
import { checkClusterCanRewind } from '../../../src/backup/rewind-order.ts';
import { makePaths } from '../../../src/config/paths.ts';
import { testHost } from '../../support/builders/host.ts';

it('refuses while PostgreSQL has the option source', async () => {
  const host = testHost();
  onTestFinished(() => host.remove());
  await host.configure(
    'services: { db: { profile: postgresql, options: { replication: true, settings: { wal_level: logical }, source: { hosts: [127.0.0.2] } } } }',
  );
  const options = { paths: makePaths(host, {}), env: {}, signal: new AbortController().signal };
  await expect(checkClusterCanRewind(options)).rejects.toMatchObject({
    exit: 'refused',
    message: expect.stringContaining('the option source is set'),
  });
});
