/** `mysql` and `orchestrator` of one configuration act by the same fencing and port. */
import { expect, it } from 'vitest';
import { loadConfig } from '../../../../src/config/load.ts';
import { ConfigProblems } from '../../../../src/config/problem.ts';
import { profiles } from '../../../../src/services/index.ts';
import { base, main, sourceOf } from '../../config/sample.ts';

const load = (servers: string, orchestrator: string): Promise<unknown> => {
  const text = `${base}services:
  db: { profile: mysql, options: {${servers}} }
  orchestrator: { profile: orchestrator, options: {${orchestrator}} }
`;
  return loadConfig(main, profiles, sourceOf({ [main]: text }));
};

const problems = async (servers: string, orchestrator: string): Promise<readonly string[]> => {
  const refusal: unknown = await load(servers, orchestrator).catch((error: unknown) => error);
  if (!(refusal instanceof ConfigProblems)) throw new Error('no problem was found');
  return refusal.problems.map(({ subject, message }) => `${subject}: ${message}`);
};

it('accepts options that equal MySQL’s, by default or explicitly', async () => {
  await expect(load('', '')).resolves.toBeDefined();
  await expect(
    load('fencing: strict, switchover: agents', 'fencing: strict, mysql_port: 3306'),
  ).resolves.toBeDefined();
  await expect(load('port: 3307', 'mysql_port: 3307')).resolves.toBeDefined();
});

it('refuses options that differ, and names both keys', async () => {
  expect(await problems('port: 3307', 'mysql_port: 3306')).toEqual([
    'services.orchestrator.options.mysql_port: is 3306, but services.db.options.port is 3307: write the same in both places',
  ]);
});

it('refuses the values that let Orchestrator make a server writable, and names the step', async () => {
  expect(await problems('fencing: fast, switchover: orchestrator', 'fencing: fast')).toEqual([
    expect.stringMatching(/^services.db.options.\w+: .*: remove this option/),
    expect.stringMatching(/^services.db.options.\w+: .*: remove this option/),
    expect.stringMatching(
      /^services.orchestrator.options.fencing: .*two writable servers: remove this option/,
    ),
  ]);
});
