/** What a member keeps from its own users, and from web sites. The metadata service is the emulator's, in the bed's network. */
import { expect } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { metadataAddress } from '../../../../lab/bed/netns.ts';
import type { Cluster } from '../../../../lab/cluster/cluster.ts';
import { sql } from '../../../../lab/cluster/look.ts';
import { driverOf } from '../../../../lab/database/index.ts';
import { patiently, rolesOf } from '../../../support/postgresql/cluster.ts';

/** Prints the status of the answer, or `refused`. Its arguments are the address, the port, and the lines of the request. */
const ask = `#!/bin/bash
exec 3<>"/dev/tcp/$1/$2" || { echo refused; exit; }
printf '%s\\r\\n' "\${@:3}" '' >&3
read -r _ status _ <&3
echo "$status"
`;

const statusOf = async (host: Host, user: string, ...args: readonly string[]): Promise<string> => {
  await host.writeFile('/opt/ask', ask, { mode: 0o755 });
  return (await host.run(['runuser', '-u', user, '--', '/opt/ask', ...args], { cwd: '/' })).trim();
};

const forToken = [
  metadataAddress,
  '80',
  'PUT /latest/api/token HTTP/1.0',
  'X-aws-ec2-metadata-token-ttl-seconds: 1',
];

export const refusesTheRoleTo = async (hosts: readonly Host[], users: readonly string[]): Promise<void> => {
  for (const host of hosts) {
    for (const user of users)
      await expect
        .poll(() => statusOf(host, user, ...forToken), { ...patiently, message: user })
        .toBe('refused');
    expect(await statusOf(host, 'root', ...forToken)).toBe('200');
  }
};

export const keepsTheRoleFromUsers = async ({ hosts }: Cluster): Promise<void> => {
  const [primary] = await rolesOf(hosts);
  const { name: account } = driverOf(primary);
  await refusesTheRoleTo(hosts, ['nobody', 'haproxy', account === 'mysql' ? 'mysql' : 'postgres']);
  if (account !== 'postgresql') return;
  const program = ['/opt/ask', ...forToken].map((word) => `"${word}"`).join(' ');
  expect(await sql(primary, `CREATE TEMP TABLE t (a text); COPY t FROM PROGRAM '${program}'; TABLE t`)).toBe(
    'refused',
  );
};

export const answersNoForeignName = async ({ hosts }: Cluster): Promise<void> => {
  const [primary] = await rolesOf(hosts);
  const answered = async (address: string, port: string, path: string) => {
    const under = (name: string) =>
      statusOf(primary, 'nobody', address, port, `GET ${path} HTTP/1.0`, `Host: ${name}:${port}`);
    return `${path} ${await under(address)} ${await under('shop.example')}`;
  };
  for (const path of ['/', '/status', '/overview', '/peers', '/epochs', '/explain', '/metrics', '/primary'])
    expect(await answered('127.0.0.1', '8700', path)).toBe(`${path} 200 403`);
  expect(await answered(primary.address, '8701', '/primary')).toBe('/primary 200 403');
};
