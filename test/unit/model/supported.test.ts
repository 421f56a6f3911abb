/** The doctor, the manual's table and the clusters that are tested name the same servers. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { testedServers, untestedOf } from '../../../src/model/supported.ts';
import { type Combination, plan } from '../../e2e/supported/scenarios/plan.ts';

it('names each untested part of a host', () => {
  const debian = { distribution: { id: 'debian', version: '13' }, processor: 'x64' };
  expect(untestedOf({ ...debian, servers: ['postgresql-17'] })).toEqual([]);
  expect(untestedOf({ ...debian, servers: ['postgresql-17', 'percona-8.4'] })).toEqual(['percona-8.4']);
  expect(
    untestedOf({
      servers: ['postgresql-16'],
      distribution: { id: 'amzn', version: '2023' },
      processor: 'arm64',
    }),
  ).toEqual(['postgresql-16', 'amzn 2023', 'arm64']);
});

it('calls a server tested if the table and the plan have it', () => {
  const rows = [...readFileSync('docs/supported.md', 'utf8').matchAll(/^\| (\w+) ([\d.]+)\b.*\| yes \|$/gm)];
  expect(rows.map(([, name, series]) => `${name}-${series}`.toLowerCase())).toEqual(testedServers);
  expect([...Object.keys(plan), 'pulsar-4.0']).toEqual(testedServers);
});

it('plans a cluster for any two choices', () => {
  const clusters = Object.entries(plan).flatMap(([series, all]: [string, readonly Combination[]]) =>
    all.map(({ store, hosts, orchestrator }) => [
      series,
      store,
      `${hosts}`,
      orchestrator ? 'with' : 'without',
    ]),
  );
  const choices = [Object.keys(plan), ['ssm', 'dynamodb'], ['3', '5'], ['with', 'without']];
  const pairs = choices.flatMap((ones, at) =>
    ones.flatMap((one) => choices.slice(at + 1).flatMap((others) => others.map((other) => [one, other]))),
  );
  const missing = pairs.filter(
    (pair) => !clusters.some((cluster) => pair.every((one) => cluster.includes(one))),
  );
  expect(missing).toEqual([15, 17, 18].map((major) => [`postgresql-${major}`, 'with']));
});
