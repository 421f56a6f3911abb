/** PostgreSQL's start page, from an empty account to an empty one, on hosts that boot from Terraform's user data. */
import { dirname } from 'node:path';
import { expect } from 'vitest';
import { withPrograms } from '../../../lab/bed/index.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { baked, forClusters } from '../../../lab/image/baked.ts';
import { postgresqlSourceImage } from '../../../lab/image/source.ts';
import { stepsWith } from '../../support/journey/steps.ts';
import { psql } from '../../support/journey/tunnel.ts';
import { beginPage } from '../../support/start/on-hosts.ts';

const page = beginPage('postgresql/start', async () => {
  const source = await postgresqlSourceImage();
  const { image } = await baked({ image: 'postgresql', distribution: 'debian-13', source });
  return withPrograms(await forClusters(image));
});
const step = stepsWith(async () => undefined, 1_800_000);
const onAll = (query: string, database?: string) =>
  Promise.all(page.hosts().map((host) => sql(host, query, database)));

step('makes three hosts, with their data on volumes', async () => {
  await page.type(`PATH=$PATH:${dirname(await psql())}`);
  expect(await page.followTo('2.')).toContain('orders: 3 of 3 hosts are in service');
  for (const host of page.hosts())
    expect(await host.run(['findmnt', '-no', 'FSTYPE', '/var/lib/hostkeel-db'])).toBe('ext4\n');
});

step('shows a healthy cluster, in which one user writes and the other reads', async () => {
  const said = await page.followTo('3.');
  expect(said).toContain('orders is healthy.');
  expect(said).toMatch(/^ +42$/m);
});

step('changes a setting on the same hosts', async () => {
  await page.followTo('4.');
  expect(page.hosts().map(({ name }) => name)).toEqual(['host1', 'host2', 'host3']);
  expect(await onAll('SHOW max_connections')).toEqual(['300', '300', '300']);
  expect(await onAll('TABLE hello', 'shop')).toEqual(['42', '42', '42']);
});

step('leaves nothing', async () => {
  await page.followTo('5.', 'orders\n');
  await page.expectNothingLeft();
});
