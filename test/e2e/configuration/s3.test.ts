/** A host takes a configuration that is too large for Parameter Store from a real S3 server. Each test builds on the one before. */
import { beforeAll, expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage, withAgent } from '../../../lab/bed/index.ts';
import { showAwsToAllUnits, showAwsToLogins } from '../../../lab/cluster/cluster.ts';
import { agent, untilAnswered } from '../../../lab/cluster/look.ts';
import { startMinioBeside, tlsS3 } from '../../../lab/s3/beside-hosts.ts';
import { login } from '../../../lab/s3/minio.ts';

const fixture = useBed('stored-s3', async () => withAgent(await baseImage()), [{ name: 'shop' }]);
const host = () => fixture.bed.host('shop');
const store = 's3://config/shop.yaml';

const identity = (): string => `cluster:
  { name: shop, provider: static, incarnation: first, expected: 1, members: [{ id: shop, address: ${host().address} }] }
roles: { provider: file, path: /var/lib/hostkeel/roles }
configuration: { store: "${store}" }
`;

const apply = async (greeting: string, ...more: readonly string[]) => {
  const rest = `secrets: { provider: file, credentials: /etc/hostkeel/secrets.json }
timing: { restart_interval: 1s }
services:
  web:
    profile: service
    options:
      files: { large.txt: ${'x'.repeat(20_000)} }
      command: sh
      args: [-c, 'echo ${greeting}; exec sleep 10000']
`;
  await host().writeFile('/root/shop.yaml', identity() + rest);
  return agent(host(), 'config', 'apply', '/root/shop.yaml', '--yes', ...more);
};

const greetings = async () => (await host().journal('hostkeel-web.service')).match(/hello|welcome/g);

beforeAll(async () => {
  const { bed } = fixture;
  await startMinioBeside(bed, host(), 'config');
  const versioning = await bed.execInNamespace([
    ...['curl', '-fsSk', '--noproxy', '*', '-X', 'PUT', '--aws-sigv4', 'aws:amz:us-east-1:s3'],
    ...['--user', Object.values(login).join(':'), '-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD'],
    ...['--data', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'],
    `https://${bed.address}:9000/config?versioning=`,
  ]);
  expect(versioning).toMatchObject({ code: 0, stderr: '' });
  const environment = {
    ...login,
    AWS_REGION: 'us-east-1',
    AWS_ENDPOINT_URL_S3: tlsS3.endpoint,
    NODE_EXTRA_CA_CERTS: tlsS3.caFile,
  };
  await showAwsToAllUnits(host(), { environment });
  await showAwsToLogins(host(), { environment });
  await host().writeFile('/etc/hostkeel/agent.yaml', identity());
  await host().writeFile('/etc/hostkeel/secrets.json', '{"peer": "0123456789abcdef0123456789abcdef"}');
  await host().run(['sh', '-c', 'chmod 600 /etc/hostkeel/secrets.json && systemctl daemon-reexec']);
});

it('the doctor names an empty store, and the host starts once that has a version', async () => {
  expect(await agent(host(), 'doctor')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('holds nothing'),
  });
  expect(await apply('hello', '--store', store)).toMatchObject({ code: 0, stderr: '' });
  await host().run(['systemctl', 'restart', '--no-block', 'hostkeel']);
  await untilAnswered(host(), ['config', 'history'], 0, 'passed');
  expect(await greetings()).toEqual(['hello']);
});

it('a change and its rollback each restart the service', async () => {
  expect(await apply('welcome')).toMatchObject({ code: 0 });
  expect(await agent(host(), 'config', 'rollback', '--yes')).toMatchObject({ code: 0 });
  expect(await greetings()).toEqual(['hello', 'welcome', 'hello']);
});

it('a preview runs no command of the file', async () => {
  const waiting = `      wait_for: [{ command: [touch, /srv/ran] }]\n      checks: [{ command: [touch, /srv/ran] }]\n`;
  await host().writeFile('/root/other.yaml', (await host().run(['agent', 'config', 'get'])) + waiting);
  expect(await agent(host(), 'config', 'apply', '/root/other.yaml')).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('cost:'),
  });
  expect(await host().run(['ls', '/srv'])).not.toContain('ran');
});
