/** The primary is lost while the replicas' own database stage cannot end. */
import { expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { cutOff, losses, shareLosses } from '../../support/failover/shared.ts';

shareLosses({ name: 'other-work', byAgents: true });

const file = '/etc/hostkeel/agent.yaml';

const configure = async (hosts: readonly Host[], yaml: string): Promise<void> => {
  for (const host of hosts) {
    await host.writeFile(file, yaml);
    await host.run(['systemctl', 'reload', '--no-block', 'hostkeel']);
  }
};

const dependingOn = (task: string) => (yaml: string) =>
  yaml.replace(
    '  mysql:\n',
    `  gate:\n    profile: service\n    options: { tasks: [{ name: open, command: "${task}" }] }\n  mysql:\n    depends_on: [gate]\n`,
  );

it.each([
  ['a task that it depends on hangs', dependingOn('until test -e /run/open; do sleep 1; done'), 'gate'],
  ['a task that it depends on fails', dependingOn('test -e /run/open'), 'gate'],
  [
    'the server refuses a setting',
    (yaml: string) => yaml.replace('      tags: true\n', '$&      settings: { binlog_row_image: some }\n'),
    'binlog_row_image',
  ],
])(
  'a replica becomes the primary while %s',
  async (what, change, named) => {
    const loss = await losses.begin();
    const { cluster, before, others, load } = loss;
    const yaml = await before.readFile(file);
    await configure(others, change(yaml));
    for (const host of others)
      await expect
        .poll(() => host.run(['journalctl', '-u', 'hostkeel', '--since=-1min']), { timeout: 60_000 })
        .toContain(named);
    await cutOff(loss);
    await load.untilAcknowledged(Date.now(), others);
    await cluster.bed.heal();
    for (const host of others) await host.writeFile('/run/open', '');
    await configure(others, yaml);
    await losses.end(what, loss);
    for (const host of others) await host.run(['rm', '/run/open']);
  },
  300_000,
);
