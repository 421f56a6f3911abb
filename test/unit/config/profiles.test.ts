/** The real profiles, validated offline: what is said beside a reference, and beside a service that is wrong. */
import { expect, it } from 'vitest';
import { loadConfig } from '../../../src/config/load.ts';
import { ConfigProblems, showProblem } from '../../../src/config/problem.ts';
import { profiles } from '../../../src/services/index.ts';
import { base, main, sourceOf } from './sample.ts';

const pulsar = ['zookeeper', 'bookkeeper', 'broker', 'pulsar-client'];
const address = `'\${instance.address}'`;

/** All of `names` run, and `name` has these options. */
const problemsOf = async (names: readonly string[], name: string, options: string) => {
  const lines = names.map(
    (one) => `  ${one}: { profile: ${one}, options: ${one === name ? options : '{}'} }`,
  );
  try {
    await loadConfig(main, profiles, sourceOf({ [main]: `${base}services:\n${lines.join('\n')}\n` }));
    return [];
  } catch (error) {
    if (error instanceof ConfigProblems) return error.problems.map(showProblem);
    throw error;
  }
};

it.each([
  ['broker', 'advertisedAddress', pulsar],
  ['bookkeeper', 'advertisedAddress', pulsar],
  ['zookeeper', 'dataDir', pulsar],
  ['pulsar-client', 'webServiceUrl', pulsar],
  ['mysql', 'server_id', ['mysql', 'orchestrator']],
  ['orchestrator', 'HTTPAdvertise', ['mysql', 'orchestrator']],
  ['postgresql', 'data_directory', ['postgresql']],
])('refuses the managed setting of %s %s, also as a reference', async (name, key, names) => {
  expect(await problemsOf(names, name, `{ settings: { ${key}: ${address} } }`)).toEqual([
    expect.stringMatching(new RegExp(`services.${name}.options.settings.${key}: .*managed by the agent`)),
  ]);
});

it('leaves the value of another setting to the host', async () => {
  expect(await problemsOf(pulsar, 'broker', `{ settings: { internalListenerName: ${address} } }`)).toEqual(
    [],
  );
});

it.each([
  ['broker', 'port'],
  ['broker', 'prot'],
  ['zookeeper', 'client_port'],
])('reports the wrong option of %s %s only there', async (name, key) => {
  expect(await problemsOf(pulsar, name, `{ ${key}: many }`)).toEqual([
    expect.stringContaining(`services.${name}.options.${key}: `),
  ]);
});
