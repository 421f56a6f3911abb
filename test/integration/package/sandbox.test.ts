/** That the agent's unit has no right too many: without any one of them something that it does fails. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Bed, Host } from '../../../lab/bed/index.ts';
import { layAlone, serviceDropIn, withoutDropIn } from '../../../lab/cluster/alone.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';

const folder = '/usr/local/orchestrator/conf';

/** What is taken from the unit, what the agent then has to put right, and how it fails. */
const rights = [
  {
    right: 'CAP_CHOWN',
    less: 'CapabilityBoundingSet=~CAP_CHOWN',
    damage: `chown root ${folder}`,
    says: /orchestrator\/conf: not permitted/,
  },
  {
    right: 'CAP_FOWNER',
    less: 'CapabilityBoundingSet=~CAP_FOWNER',
    damage: `chmod 0700 ${folder}`,
    says: /orchestrator\/conf: not permitted/,
  },
  {
    right: 'CAP_DAC_OVERRIDE',
    less: 'CapabilityBoundingSet=~CAP_DAC_OVERRIDE',
    damage: `rm ${folder}/orchestrator.conf.json`,
    says: /EACCES/,
  },
  {
    right: 'the right to write in /usr/local',
    less: 'ReadWritePaths=',
    damage: `rm ${folder}/orchestrator.conf.json`,
    says: /EROFS/,
  },
] as const;

let bed: Bed;
let host: Host;
beforeAll(async () => {
  bed = await layAlone({ name: 'it-sandbox', hosts: ['alpha'] });
  host = bed.host('alpha');
  await host.boot();
  await untilConverged([host]);
}, 600_000);
afterAll(async () => bed?.down());

/** By the agent that runs now. */
const said = (): Promise<string> =>
  host.run([
    'sh',
    '-c',
    'journalctl -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID hostkeel)',
  ]);

describe('the agent in its sandbox', () => {
  it('has exactly the rights that are tried here, and CAP_KILL and CAP_NET_ADMIN for a fence', async () => {
    const shown = ['CapabilityBoundingSet', 'ReadWritePaths'].map((name) => `--property=${name}`);
    expect(await host.run(['systemctl', 'show', 'hostkeel.service', ...shown])).toBe(
      'CapabilityBoundingSet=cap_chown cap_dac_override cap_fowner cap_kill cap_net_admin\nReadWritePaths=/usr/local\n',
    );
  });

  it.each(rights)('needs $right', async ({ less, damage, says }) => {
    await host.run(['systemctl', 'stop', 'hostkeel.service']);
    await host.run(['sh', '-c', damage]);
    await serviceDropIn(host, 'less', [less]);
    await host.run(['systemctl', 'daemon-reload']);
    await host.run(['systemctl', 'start', '--no-block', 'hostkeel.service']);
    await expect.poll(said, { timeout: 30_000 }).toMatch(says);
    await withoutDropIn(host, 'less');
    await untilConverged([host]);
  });
});
