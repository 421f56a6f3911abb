/** The gate passes a server's traffic only while a timer runs that began before the renewal was requested. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { FakeKernel } from '../../support/fakes/gate.ts';
import { observe, port } from './observe.ts';

const expected: Awaited<ReturnType<typeof observe>> = {
  'no rule is read at first': true,
  'a timer alone shuts nothing': true,
  'a rule without a renewal': false,
  'the rule is read': { ports: [port], adminPort: 6_000, replicas: [] },
  'a renewal': true,
  'a round without a renewal': true,
  'a renewal that is written late': false,
  "the keeper's renewal": true,
  "a late one of the agent beside the keeper's": true,
  'a fence': false,
  'a flushed ruleset': true,
  'the next round': false,
  'a lifted gate': true,
  'no port is read then': [],
};

let real: { readonly steps: unknown; readonly sockets: unknown; readonly refusals: unknown };

beforeAll(async () => {
  await ensurePackages(['iproute2', 'nftables']);
  const program = [process.execPath, join(import.meta.dirname, 'in-kernel.ts')];
  const argv = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...program];
  real = JSON.parse((await promisify(execFile)('unshare', argv, { timeout: 90_000 })).stdout);
}, 300_000);

it('does so in memory', async () => {
  const kernel = new FakeKernel(systemClock());
  const passes = async () => kernel.passes(port);
  expect(
    await observe({ gate: (writer) => kernel.gate(writer), passes, flush: () => kernel.flush() }),
  ).toEqual(expected);
});

it('does so in the kernel', () => {
  expect(real.steps).toEqual(expected);
});

it('lets a replica go on, and gives each client a reset instead of the answer that was held back', () => {
  expect(real.sockets).toEqual({
    replicaGoesOn: true,
    areGone: true,
    told: ['ECONNRESET', 'ECONNRESET'],
    replicaIsSpared: true,
  });
});

it('refuses the connections to a lost server only for the time of the work', () => {
  expect(real.refusals).toEqual(['ECONNREFUSED', 'connected', 'ECONNREFUSED', 'connected']);
});

it('writes one line to the journal of a process without CAP_NET_ADMIN, however often that asks', async () => {
  const source = join(import.meta.dirname, '../../../src/host/nftables/libnftables.ts');
  const script = `const nftables = (await import(process.argv[1])).libnftables();
    for (let i = 0; i < 5; i++) try { nftables.run('list tables'); } catch ({ message }) { console.log(message); }`;
  const node = [process.execPath, '--no-warnings', '--input-type=module', '-e', script, source];
  const argv = ['--net', 'setpriv', '--bounding-set=-net_admin', '--inh-caps=-net_admin', ...node];
  const { stdout, stderr } = await promisify(execFile)('unshare', argv);
  expect(stdout.match(/Operation not permitted/g)).toHaveLength(5);
  expect(stderr.trimEnd().split('\n')).toHaveLength(1);
});
