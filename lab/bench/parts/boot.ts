/** What the agent's care costs at a boot, beside a server that systemd starts. */
import { type Host, step } from '../../bed/index.ts';
import { pairwise } from '../measure.ts';
import type { Part, Result } from '../part.ts';
import { succeeds, timedReboot } from '../reboot.ts';
import { spreadCells, spreadHead } from '../spread.ts';
import { tableOf } from '../table.ts';

const pairs = 5;

const boot = async (host: Host, unit: 'hostkeel' | 'mariadb', query: string): Promise<number> => {
  // A running agent would disable the server's unit again.
  await host.run(['systemctl', 'stop', 'hostkeel.service'], { timeoutMs: 120_000 });
  await host.run(['systemctl', 'disable', 'hostkeel.service', 'mariadb.service']);
  await host.run(['systemctl', 'enable', `${unit}.service`]);
  return timedReboot([host], () => succeeds(host, `mariadb -N -B -e '${query}' | grep -qx 0`));
};

const measure = async (host: Host): Promise<readonly Result[]> => {
  const alone: number[] = [];
  const agent: number[] = [];
  for (let i = 1; i <= pairs; i += 1) {
    const nth = `${i} of ${pairs}`;
    alone.push(await step(`boot by systemd ${nth}`, () => boot(host, 'mariadb', 'SELECT 0')));
    agent.push(await step(`boot by the agent ${nth}`, () => boot(host, 'hostkeel', 'SELECT @@read_only')));
  }
  const rows = [
    ['systemd starts the server: it answers, read-only', ...spreadCells(alone), '1.00'],
    ['the agent starts the server: it is writable', ...spreadCells(agent), pairwise(agent, alone).toFixed(2)],
  ];
  return [{ text: tableOf(['s', ...spreadHead, 'ratio'], rows), budgets: [] }];
};

export const booting: Part = {
  name: 'boot',
  title: 'From the boot to a server that takes writes',
  about:
    "A cluster of one, with its data. The agent's share is the time to identify the host, read the role record, check the data and make the server writable.",
  alone: measure,
};
