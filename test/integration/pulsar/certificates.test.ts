/** Certificates of real servers expire, are replaced, and are renewed by the clock. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { reveal } from '../../../src/host/reveal.ts';
import { Secret } from '../../../src/model/secret.ts';
import { authorityCertificate, issue } from '../../../src/tls/authority.ts';
import { pulsarClient, startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import {
  configureAll,
  roll,
  securityFile,
  servers,
  setSecret,
  untilWritable,
} from '../../support/pulsar/secure.ts';

const minute = 60_000;
/** The files are of the agents' own authority, so that leaving them changes no authority. */
const seed = 'a'.repeat(32);

let distribution: string;
let lab: Lab;
let firstEnd: number;

const pathOf = (part: string): string => join(lab.host(1).dir, `${part}.pem`);

const supply = (until: number): void => {
  const authority = new Secret('lab/pulsar-tls', '1', seed);
  const names = lab.hosts.map(({ address }) => address);
  const { chain, key } = issue(authority, { service: 'pulsar', names, from: Date.now() - 5_000, until });
  writeFileSync(pathOf('authority'), authorityCertificate(authority));
  writeFileSync(pathOf('certificate'), chain);
  writeFileSync(pathOf('key'), reveal([key]));
};

beforeAll(async () => {
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1, 2]);
  for (const host of lab.hosts) host.isPatient = true;
  // Eight servers have to start, and the first test to pass, before that.
  firstEnd = Date.now() + 10 * minute;
  supply(firstEnd);
  const files = ['certificate', 'key', 'authority'].map((part) => [part, pathOf(part)]);
  configureAll(lab, servers, { tls: { plain: 'closed', certificates: Object.fromEntries(files) } });
  await wellAt(lab);
}, 600_000);
afterAll(() => lab.stop());

const client = (...command: readonly string[]) => pulsarClient(distribution, lab.host(1), ...command, 'kept');
const consume = async (count: number) =>
  (await client('consume', '-s', 'all', '-p', 'Earliest', '-n', String(count))).match(/content:\w+/g);

const eachServer = () =>
  lab.hosts.flatMap((host) =>
    servers.filter((name) => name in host.config.services).map((name) => ({ host, name })),
  );
const certificates = () =>
  eachServer().map(({ host, name }) => readFileSync(securityFile(host, name, 'certificate.pem'), 'utf8'));

/** Each server restarts once, with another certificate. Before each restart, all take writes. */
const renew = async (): Promise<void> => {
  const before = certificates();
  const { restarts, stops } = await roll(lab, () => untilWritable(lab.host(1)));
  expect(stops).toEqual([]);
  expect(restarts.toSorted()).toEqual(
    eachServer()
      .map(({ host, name }) => `${name} ${host.id}`)
      .toSorted(),
  );
  expect(certificates().filter((one) => before.includes(one))).toEqual([]);
  await untilWritable(lab.host(1));
};

it('serves with certificates from files', async () => {
  await client('produce', '-m', 'subscribed');
  expect(await consume(1)).toEqual(['content:subscribed']);
  await client('produce', '-m', 'before');
}, 200_000);

it('fails its checks once they have expired, as a client does, and restarts nothing', async () => {
  const starts = () => eachServer().map(({ host, name }) => host.service(name).starts);
  const before = starts();
  await sleep(firstEnd + 2_000 - Date.now());
  const stops = [...(await lab.host(1).pass()), ...(await lab.host(2).pass()), ...(await lab.host(3).pass())];
  expect(JSON.stringify(stops)).toContain(`${pathOf('certificate')} is valid only from`);
  const verdicts = await lab.host(1).check();
  expect(verdicts.filter(({ check }) => check === 'certificate').map(({ outcome }) => outcome)).toEqual(
    servers.map(() => 'fail'),
  );
  const whole = await lab.host(1).checkCluster();
  expect(whole.filter(({ outcome }) => outcome === 'fail')).not.toEqual([]);
  expect(whole.filter(({ check }) => check === 'certificates').map(({ outcome }) => outcome)).toEqual(
    servers.map(() => 'degraded'),
  );
  await expect(client('produce', '-m', 'never')).rejects.toThrow();
  expect(starts()).toEqual(before);
}, 800_000);

it('comes back without a turn when there are valid ones, and has its messages', async () => {
  supply(Date.now() + 600 * minute);
  await wellAt(lab);
  await untilWritable(lab.host(1));
  expect(await consume(1)).toEqual(['content:before']);
}, 600_000);

it('loads other certificates of the same authority by one restart in turn', async () => {
  setSecret(lab, { 'pulsar-tls': seed });
  configureAll(lab, servers, { tls: { plain: 'closed', lifetime: '1h' } });
  // One minute into a third of that lifetime, so that no renewal falls into this test.
  for (const host of lab.hosts) host.aheadMs = 21 * minute - (Date.now() % (20 * minute));
  await renew();
}, 900_000);

it('renews its own certificates after a third of their lifetime', async () => {
  await client('produce', '-m', 'renewed');
  for (const host of lab.hosts) host.aheadMs += 20 * minute;
  await renew();
  expect(await consume(1)).toEqual(['content:renewed']);
}, 900_000);
