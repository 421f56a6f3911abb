/** The commands that do not apply to PostgreSQL. */
import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { testHost } from '../../../support/builders/host.ts';

it.for([
  ['upgrade --yes', 'postgresql/upgrades.md'],
  ['upgrade --check', 'set the option backup'],
  ['cutover', 'agent switchover'],
  ['compare', 'pg_amcheck'],
] as const)('refuses agent %s, and says what to do instead', async ([line, remedy]) => {
  const host = testHost();
  onTestFinished(() => host.remove());
  writeFileSync(
    host.config,
    'secrets: { provider: file, credentials: /secret.json }\nservices: { db: { profile: postgresql } }\n',
  );
  expect(await host.agent(line.split(' '))).toMatchObject({
    code: 4,
    stderr: expect.stringContaining(remedy),
  });
});
