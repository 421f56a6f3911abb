/** The primary's server is removed from its host's configuration. It stays guarded, and two servers are never writable. */
import { describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { sentenceOf, sql, statusOf, until } from '../../../../lab/cluster/look.ts';
import { cutOff, losses } from '../../../support/failover/shared.ts';

const main = '/etc/hostkeel/agent.yaml';
const fragment = '/etc/hostkeel/conf.d/50-orders.yaml';

const systemctl = (host: Host, ...args: readonly string[]): Promise<string> =>
  host.run(['systemctl', ...args]);

/** What stands above the services. */
const withoutServices = (yaml: string): string => yaml.slice(0, yaml.indexOf('services:'));

describe('a primary whose configuration loses its service', () => {
  it('keeps the service at a reload, says why, and is fenced before a successor is writable when its host is cut off', async () => {
    const loss = await losses.begin();
    const { before, others, cluster, load } = loss;
    const yaml = await before.readFile(main);
    await before.writeFile(fragment, 'services:\n  # nothing yet\n');
    await before.writeFile(main, withoutServices(yaml));
    await systemctl(before, 'reload', 'hostkeel');
    await until(
      'the reload is refused',
      async () => /agent switchover --yes/.test((await statusOf(before))?.refusedConfiguration ?? ''),
      () => sentenceOf(before),
    );
    expect((await statusOf(before))?.roles.lease).toMatchObject({ held: true });
    // An empty `services:` beside the whole file takes nothing away.
    await before.writeFile(main, yaml);
    await systemctl(before, 'reload', 'hostkeel');
    await until(
      'the reload is taken up',
      async () => (await statusOf(before))?.refusedConfiguration === undefined,
      () => sentenceOf(before),
    );
    const at = Date.now();
    await load.untilAcknowledged(at, [before]);
    await cutOff(loss);
    await load.untilAcknowledged(at, others);
    await cluster.bed.heal();
    await losses.end('cut off after a reload without its service', loss);
  }, 300_000);

  it('is fenced by an agent that starts with that configuration, before a successor is writable', async () => {
    const loss = await losses.begin();
    const { before, others, cluster, load } = loss;
    const yaml = await before.readFile(main);
    await before.writeFile(main, withoutServices(yaml));
    await systemctl(before, 'restart', '--no-block', 'hostkeel');
    await until(
      'the server is closed',
      async () => (await sql(before, 'SELECT @@read_only')).trim() === '1',
      () => sentenceOf(before),
    );
    // Making it writable by hand does not last either.
    await until(
      'somebody opens it',
      async () => (await sql(before, 'SET GLOBAL read_only = 0')) === '',
      () => sentenceOf(before),
    );
    const at = Date.now();
    await cutOff(loss);
    await load.untilAcknowledged(at, others);
    expect((await sql(before, 'SELECT @@read_only')).trim()).toBe('1');
    await before.writeFile(main, yaml);
    await cluster.bed.heal();
    await systemctl(before, 'restart', '--no-block', 'hostkeel');
    await losses.end('closed by an agent without its service', loss);
  }, 300_000);
});
