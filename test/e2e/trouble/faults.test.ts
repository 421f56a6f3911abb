/** What goes wrong on a host ends in a message with a remedy and the right exit code, and heals with its cause. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { Bed, Host } from '../../../lab/bed/index.ts';
import { addAlone, layAlone } from '../../../lab/cluster/alone.ts';
import { agent, sentenceOf, until, untilConverged } from '../../../lab/cluster/look.ts';
import { type HostFaultCase, hostFaultCases } from '../../../lab/cluster/troubles.ts';

let bed: Bed;

beforeAll(async () => {
  bed = await layAlone({ name: 'faults', hosts: [] });
}, 300_000);

afterAll(async () => {
  await bed?.down();
}, 120_000);

const startAgent = (host: Host): Promise<string> =>
  host.run(['systemctl', 'start', '--no-block', 'hostkeel']);

const seenOf = async (host: Host, { untouched }: HostFaultCase): Promise<string> =>
  untouched === undefined ? '' : host.run(['sh', '-c', untouched]);

const sufferAndHeal = async (trouble: HostFaultCase): Promise<void> => {
  const host = await addAlone(bed, trouble.name, false);
  await host.boot();
  await trouble.bring(host);
  const before = await seenOf(host, trouble);

  const { code, stdout, stderr } = await agent(host, 'once');
  const said = `${stdout}${stderr}`;
  expect(said).toMatch(trouble.says);
  expect(said).toMatch(trouble.remedy);
  expect({ code, said }).toEqual({ code: trouble.code, said });

  await startAgent(host);
  await until(
    `${host.name}: the daemon says ${trouble.says}`,
    async () => trouble.says.test(await sentenceOf(host)),
    () => sentenceOf(host),
    60_000,
  );
  expect(await seenOf(host, trouble)).toBe(before);

  await trouble.heal(host);
  await untilConverged([host], 300_000);
  await bed.removeHost(host.name);
};

// Some at once, so that many waits cost little time.
vi.setConfig({ maxConcurrency: 3 });

describe('a host with', () => {
  it.concurrent.each(hostFaultCases)('$what says so, and heals without a human', sufferAndHeal, 480_000);
});
