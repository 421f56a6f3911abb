/** What the scenarios of broken premises do as an operator would: read status, type its remedy, and read the verdict. */
import { expect, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { agent } from '../../../lab/cluster/look.ts';
import { failoversOutputOf } from '../../../lab/cluster/timeline.ts';
import type { Overview, OverviewPremise } from '../../../src/model/overview.ts';
import type { LossVerdict } from '../../../src/protocol/record/verdict.ts';
import { patiently } from '../postgresql/cluster.ts';

export const statusOn = async (host: Host): Promise<Overview & { readonly code: number | null }> => {
  const { stdout, code } = await agent(host, 'status', '--format', 'json');
  return { ...JSON.parse(stdout).cluster, code };
};

export const untilBroken = (host: Host, name: string): Promise<OverviewPremise> =>
  vi.waitFor(async () => {
    const { brokenPremises = [], sentence } = await statusOn(host);
    const found = brokenPremises.find((one) => one.name === name);
    if (found === undefined) throw new Error(`${name} is not named: ${sentence}`);
    return found;
  }, patiently);

export const untilMended = (host: Host, name: string): Promise<void> =>
  expect
    .poll(async () => (await statusOn(host)).brokenPremises?.map((one) => one.name) ?? [], patiently)
    .not.toContain(name);

/** Types a remedy that was shown on `here`, on the host that it names. */
export const typeRemedy = async (remedy: string, here: Host, hosts: readonly Host[]): Promise<void> => {
  const [, where, command = remedy] = /^on (\S+): (.*)$/s.exec(remedy) ?? [];
  const host =
    where === undefined ? here : hosts.find(({ name, address }) => [name, address].includes(where));
  if (host === undefined) throw new Error(`the remedy names no known host: ${remedy}`);
  await host.run(['sh', '-c', command], { cwd: '/', timeoutMs: 300_000 });
};

export const lastVerdictOn = async (host: Host): Promise<LossVerdict | undefined> =>
  (await failoversOutputOf(host)).failovers.findLast(({ verdict }) => verdict)?.verdict;
