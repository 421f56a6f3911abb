/** The options for TLS and tokens, as `agent config validate` judges them. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { loadConfig } from '../../../../../src/config/load.ts';
import { profiles } from '../../../../../src/services/index.ts';
import { goalOf } from '../../../../../src/services/pulsar/security/goal.ts';
import { main, sourceOf } from '../../../config/sample.ts';

const firstExample = (page: string): string =>
  /```yaml\n([\s\S]*?)```/.exec(
    readFileSync(join(import.meta.dirname, '../../../../../docs', page), 'utf8'),
  )?.[1] ?? '';

const load = (fragment: string) =>
  loadConfig(
    main,
    profiles,
    sourceOf({ [main]: firstExample('pulsar/setup.md'), [join(dirname(main), 'conf.d/tls.yaml')]: fragment }),
  );

const withOptions = (options: { readonly [service: string]: object }) =>
  load(
    JSON.stringify({
      services: Object.fromEntries(
        Object.entries(options).map(([name, one]) => [name, { profile: name, options: one }]),
      ),
    }),
  );

it('closes everything if the options are empty', async () => {
  const tls = {};
  const { config, warnings } = await withOptions({
    zookeeper: { tls },
    bookkeeper: { tls },
    broker: { tls, tokens: {} },
  });
  expect(warnings).toEqual([]);
  expect(goalOf(config, 'broker').posture).toEqual({
    accepts: { broker: 'secure', tokens: 'secure' },
    speaks: ['zookeeper', 'bookkeeper', 'broker'],
  });
});

const tls = { plain: 'open' };
const tokens = { anonymous: 'allowed' };

it('lets brokers have TLS alone, with names from references, and leaves settings of their own to those without the options', async () => {
  const { config } = await withOptions({
    broker: { tls: { ...tls, names: ['$' + '{instance.address}', '*.example'] } },
  });
  expect(goalOf(config, 'broker').posture.speaks).toEqual(['broker']);
  await withOptions({ broker: { settings: { brokerServicePortTls: 6651, authenticationEnabled: true } } });
});

it.each([
  [{ broker: { tls: { plain: 'shut' } } }, /plain.*open.*closed/],
  [{ broker: { tls: true } }, /tls/],
  [{ broker: { tokens: { anonymous: 'no' } } }, /anonymous.*allowed.*refused/],
  [{ zookeeper: { tls } }, /bookkeeper.*tls: is missing: zookeeper has it/],
  [
    { bookkeeper: { tls }, broker: { tls: { ...tls, certificates: 'secret' } } },
    /must be own as for bookkeeper/,
  ],
  [{ broker: { tls: { ...tls, certificates: 'letsencrypt' } } }, /certificates.*own.*secret/],
  [
    { broker: { tls: { ...tls, certificates: { certificate: '/a', key: '/b' } } } },
    /certificates.*authority/,
  ],
  [{ broker: { tls: { ...tls, certificates: 'secret', lifetime: '30d' } } }, /are for certificates: own/],
  [{ broker: { tls: { ...tls, names: ['10.0.0.256'] } } }, /a host name or an IPv4 address/],
  [{ broker: { tokens, settings: { functionsWorkerEnabled: true } } }, /cannot go with tls or tokens/],
  [{ broker: { tls, tls_port: 8080 } }, /both are 8080/],
  [{ broker: { tls, settings: { webServicePortTls: 443 } } }, /webServicePortTls: is managed/],
  [{ broker: { tokens, settings: { anonymousUserRole: 'x' } } }, /anonymousUserRole: is managed/],
  [{ broker: { tokens: { ...tokens, super_users: ['a,b'] } } }, /the name of a role/],
  [{ broker: { tls }, 'pulsar-client': { tls: {} } }, /is for the option brokers/],
])('refuses %j', async (options, words) => {
  await expect(withOptions(options)).rejects.toThrow(words);
});
