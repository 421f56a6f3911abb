import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { testHost } from '../../support/builders/host.ts';

const run = async (notify: string, ...argv: readonly string[]) => {
  const host = testHost();
  onTestFinished(() => host.remove());
  writeFileSync(host.config, `services: {}\nnotify: ${notify}\n`);
  const { code, stdout, stderr } = await host.agent(argv);
  return { code, said: stdout + stderr };
};

it.each([
  ['{ webhook: "https://hooks.example.com/T0ken" }', 'belongs in the key "notify-webhook"'],
  ['https://hooks.example.com/T0ken', 'expected { sns: ARN }'],
  ['{ sns: alerts }', 'expected the ARN of a topic'],
  ['{ sns: "arn:aws:sns:eu-west-1:123456789012:*" }', 'expected the ARN of a topic'],
  ['{ webhook: true }', 'add secrets:'],
])('notify: %s is refused with its place', async (notify, expected) => {
  const { code, said } = await run(notify, 'config', 'validate');
  expect(said).toContain(expected);
  expect(said).toMatch(/yaml:2:\d+/);
  expect(said).not.toContain('T0ken');
  expect(code).toBe(78);
});

it('warns without a receiver', async () => {
  expect(await run('{}', 'config', 'validate')).toEqual({
    code: 0,
    said: expect.stringContaining('nothing is sent'),
  });
});

it('the policy allows that one topic', async () => {
  const notify = `{ sns: "arn:aws:sns:\${instance.region}:123456789012:alerts" }`;
  const { said } = await run(notify, 'iam-policy', '--set', 'instance.region=eu-west-1');
  expect(JSON.parse(said).Statement).toMatchObject([
    { Action: ['sns:Publish'], Resource: 'arn:aws:sns:eu-west-1:123456789012:alerts' },
    { Sid: 'EncryptNotifications' },
  ]);
});
