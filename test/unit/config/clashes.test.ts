/** Two services with one file, unit, data directory or port are refused at the line, with both names. */
import { expect, it } from 'vitest';
import { problemsOf } from './plain.ts';

const two = (first: string, second: string, more = ''): string => `${more}services:
  one:
    profile: plain
    options: ${first}
  two:
    profile: plain
    options:
      ${second}
`;

const cluster = `cluster: { name: c, provider: aws-asg }
secrets: { provider: file, credentials: /s.json }
roles: { provider: ssm }
`;

it.each([
  ['{ port: 80 }', 'port: 80', '8:13: services.two.options.port', 'port 80'],
  ['{ files: { /a: x } }', 'files: { /a: y }', '8:16: services.two.options.files["/a"]', 'file /a'],
  ['{ unit: a.service }', 'unit: a.service', '8:13: services.two.options.unit', 'unit a.service'],
  ['{ data: /d }', 'data: /d', '8:13: services.two.options.data', 'data directory /d'],
])('refuses %s beside %s', async (first, second, place, what) => {
  expect(await problemsOf(two(first, second))).toEqual([
    `/agent.yaml:${place}: services one and two both have ${what}: give one of them another`,
  ]);
});

it('takes services that share nothing', async () => {
  expect(await problemsOf(two('{ port: 80, files: { /a: x } }', '{ port: 81, files: { /b: x } }'))).toEqual(
    [],
  );
});

it("refuses the agent's ports, and that for peers only in a cluster", async () => {
  const own = (more: string) => problemsOf(two('{ port: 8700 }', 'port: 8701', more));
  expect(await own('')).toEqual([
    expect.stringContaining('one and the agent (api.listen) both have port 8700'),
  ]);
  expect((await own(cluster))[1]).toContain('two and the agent (api.peer_listen) both have port 8701');
});

it("refuses MySQL's default port where it is written, and leaves two services of a cluster alone", async () => {
  const text = `${cluster}services:
  web: { profile: plain, options: { port: 3306 } }
  db: { profile: mysql }
  other: { profile: mysql }
`;
  expect(await problemsOf(text)).toEqual([
    expect.stringMatching(/:5:43: .*services web and db both have port 3306/),
    expect.stringMatching(/:5:43: .*services web and other both have port 3306/),
  ]);
});
