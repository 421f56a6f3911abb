/** The former names that validation refuses, each at its line. */
import { expect, it } from 'vitest';
import { loadConfig } from '../../../src/config/load.ts';
import { profiles } from '../../../src/services/index.ts';
import { main, sourceOf } from './sample.ts';

const load = (...services: readonly string[]) =>
  loadConfig(main, profiles, sourceOf({ [main]: `services:\n  ${services.join('\n  ')}\n` }));
const named = (name: string, former: string, profile = 'service'): string =>
  `${name}: { profile: ${profile}, formerly: [${former}], options: { ${profile === 'service' ? 'command: app' : 'database: shop'} } }`;

it.each([
  [[named('shop', 'shop')], /:2:.*shop is still the name of a service/],
  [[named('shop', 'web'), named('blog', 'web')], /:3:.*web is a former name of shop too/],
  [[named('data', 'db', 'postgresql')], /:2:.*can be renamed.*keep the name db/],
  [[named('shop', '../web')], /:2:.*a service name is/],
])('refuses %j', async (services, message) => {
  await expect(load(...services)).rejects.toThrow(message);
});

it('takes several former names', async () => {
  expect((await load(named('shop', 'web, www'))).config.services['shop']?.formerly).toEqual(['web', 'www']);
});
