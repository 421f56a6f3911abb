/** `npm run bed -- up --cluster --server pulsar` leaves a secure cluster, on which the commands that it prints work. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { attachBed, sweepBed } from '../../../lab/bed/index.ts';
import { untilNoticed, untilSurvives } from '../../../lab/pulsar/waits.ts';
import { longMs, outputOf } from '../../support/pulsar/scripts.ts';

const name = 'bed-pulsar';
const bed = (words: string): Promise<string> => outputOf(`npm run -s bed -- ${words} --name ${name}`);
afterAll(() => sweepBed(name), 120_000);

it(
  'refuses strangers, and keeps a message while a host with a full disk is replaced',
  async () => {
    const said = await bed('up --cluster --server pulsar');
    console.log(said);
    const [produce = '', consume = '', authority = '', token = ''] = said.match(/^ {2}npm run .*/gm) ?? [];
    expect(await outputOf(produce)).toContain('1 messages successfully produced');
    expect(await outputOf(authority)).toMatch(/^-----BEGIN CERTIFICATE-----/);
    expect(await outputOf(token)).toMatch(/^[\w-]+\.[\w-]+\.[\w-]+\n$/);

    const { host, execInNamespace, directory } = attachBed(name);
    const witness = host('orders-1');
    const victim = host('orders-3');
    const ask = `fetch('https://${witness.address}:8443/admin/v2/tenants').then(({ status }) => console.log(status))`;
    const env = { NODE_EXTRA_CA_CERTS: join(directory, 'ca.pem') };
    writeFileSync(env.NODE_EXTRA_CA_CERTS, await witness.run(['agent', 'authority']));
    expect(await execInNamespace([process.execPath, '-e', ask], { env })).toMatchObject({ stdout: '401\n' });

    expect(await bed('fault orders-3 full')).toContain('has a full disk at /ledgers');
    await untilNoticed(witness, victim, {});
    expect(await bed('replace orders-3 --same-address')).toContain(
      `orders-4 has booted at ${victim.address}`,
    );
    await untilSurvives(witness, {});
    // On a broker's own host, a reverse lookup gives the client a name to verify.
    const own = consume
      .replace('orders-1', 'orders-4')
      .replace(' consume', ` --url pulsar+ssl://${victim.address}:6651$&`);
    expect(await outputOf(own)).toContain('content:hello');
  },
  longMs,
);
