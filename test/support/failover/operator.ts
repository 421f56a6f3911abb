/** What an operator does to the keys of a cluster, and for its clients. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import { agent, until } from '../../../lab/cluster/look.ts';
import { allowOperator, allowOwn } from '../../../lab/cluster/policy.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';

/** The file that the ledger's clients trust. */
export const authorityOf = ({ bed }: Cluster): string => join(bed.directory, 'authority.pem');

/** Gives the clients what `agent authority` prints now, and returns its certificates. */
export const handOutAuthority = async (cluster: Cluster): Promise<readonly string[]> => {
  const text = await (await primaryHostOf(cluster.hosts)).run(['agent', 'authority']);
  writeFileSync(`${authorityOf(cluster)}.new`, text);
  renameSync(`${authorityOf(cluster)}.new`, authorityOf(cluster));
  return text.match(/-----BEGIN[^-]+-----[^-]+/g) ?? [];
};

/** The emulator has one policy for all callers, so the hosts have the operator's rights meanwhile. */
export const agentKeys = async (
  { aws, hosts }: Cluster,
  args: readonly string[],
  code = 0,
): Promise<void> => {
  await allowOperator(aws, hosts, 'keys');
  const argv = ['agent', 'keys', ...args, '--timeout', '7m'];
  const said = await (await primaryHostOf(hosts)).exec(argv, { timeoutMs: 480_000 });
  await allowOwn(aws, hosts);
  expect(said.code, `${said.stdout}${said.stderr}`).toBe(code);
};

/** Waits for a state of the cluster, and shows its status if that does not come. */
export const untilCluster = ({ hosts }: Cluster, what: string, isSo: () => Promise<boolean>): Promise<void> =>
  until(
    what,
    isSo,
    async () =>
      (await Promise.all(hosts.map((host) => agent(host, 'status')))).map(({ stdout }) => stdout).join('\n'),
    300_000,
    1_000,
  );
