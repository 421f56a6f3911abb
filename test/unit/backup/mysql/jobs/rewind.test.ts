/** What `agent rewind` refuses before it archives or orders anything. */
import { expect, it, onTestFinished } from 'vitest';
import { planFor } from '../../../../../src/backup/mysql/jobs/rewind.ts';
import { makePaths } from '../../../../../src/config/paths.ts';
import { testHost } from '../../../../support/builders/host.ts';

it('refuses a cluster with a source, which would become writable beside it', async () => {
  const host = testHost();
  onTestFinished(() => host.remove());
  await host.configure(
    'services: { mysql: { profile: mysql, options: { source: { hosts: [127.0.0.9] } } } }',
  );
  const paths = makePaths({ config: host.config, root: host.root }, {});
  const { signal } = new AbortController();
  await expect(
    planFor({ paths, env: {}, signal, id: undefined, to: 'latest', doing: () => undefined }),
  ).rejects.toThrow('a rewind would make this cluster writable beside its source');
});
