/** What keeps the hosts of the shipped images safe: whoever takes it out of a specification or a template has to say so here. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadImage } from '../../../src/image/load.ts';
import { type InstalledServer, imageTagsOf } from '../../../src/model/image-tags.ts';

const packer = join(import.meta.dirname, '../../../packer');

const everywhere = {
  sysctl: { 'vm.swappiness': '1', 'net.ipv4.tcp_keepalive_time': '120' },
  hugepages: 'madvise',
};

const server = {
  // No package of Orchestrator makes it.
  users: [{ name: 'orchestrator' }],
  data: [
    { path: '/var/lib/mysql', owner: 'mysql' },
    { path: '/var/lib/orchestrator', owner: 'orchestrator', mode: 0o750 },
  ],
  kernel: { ...everywhere, openFiles: 65_536, noatime: ['/var/lib/mysql'] },
};

const pulsar = {
  data: [
    { path: '/var/lib/zookeeper', owner: 'pulsar', mode: 0o750 },
    { path: '/var/lib/bookkeeper', owner: 'pulsar', mode: 0o750 },
  ],
  kernel: {
    sysctl: { ...everywhere.sysctl, 'vm.max_map_count': '262144' },
    hugepages: 'madvise',
    openFiles: 131_072,
    noatime: ['/var/lib/zookeeper', '/var/lib/bookkeeper'],
  },
};

const mariadb = {
  ...server,
  files: [
    {
      path: '/etc/mysql/mariadb.conf.d/60-baked.cnf',
      content: '[mysqld]\nread_only = 1\nskip_slave_start = 1\n',
    },
  ],
  units: {
    disabled: [
      'mariadb.service',
      'mariadb.socket',
      'orchestrator.service',
      'haproxy.service',
      'prometheus-mysqld-exporter.service',
    ],
  },
};

const pulsarOnDebian = {
  ...pulsar,
  files: [{ content: 'Unattended-Upgrade::Package-Blacklist { "openjdk-"; };\n' }],
};

/** Each server's file is one that it reads by itself, whoever starts it. */
const safety: { readonly [file: string]: object } = {
  'agent.al2023.yaml': { kernel: everywhere },
  'agent.debian-12.yaml': { kernel: everywhere },
  'mysql-orchestrator.al2023.yaml': {
    ...server,
    packages: [
      { name: 'mysql-community-server' },
      { name: 'percona-orchestrator' },
      { name: 'haproxy' },
      { name: 'nftables' },
    ],
    files: [{ path: '/etc/mysql/my.cnf', content: '[mysqld]\nread_only = 1\nskip_replica_start = 1\n' }],
    units: { disabled: ['mysqld.service', 'orchestrator.service', 'haproxy.service'] },
  },
  'agent.debian-13.yaml': { kernel: everywhere },
  'mariadb.debian-13.yaml': {
    ...mariadb,
    users: [],
    data: server.data.slice(0, 1),
    units: {
      disabled: [
        'mariadb.service',
        'mariadb.socket',
        'haproxy.service',
        'prometheus-mysqld-exporter.service',
      ],
    },
  },
  'mysql-orchestrator.debian-12.yaml': mariadb,
  'mysql-orchestrator.debian-13.yaml': mariadb,
  'mysql-orchestrator.percona.debian-12.yaml': {
    ...server,
    files: [
      {
        path: '/etc/mysql/mysql.conf.d/zz-baked.cnf',
        content: '[mysqld]\nread_only = 1\nskip_replica_start = 1\n',
      },
    ],
    units: {
      disabled: [
        'mysql.service',
        'orchestrator.service',
        'haproxy.service',
        'prometheus-mysqld-exporter.service',
      ],
    },
  },
  'postgresql.debian-13.yaml': {
    data: ['/var/lib/hostkeel-db', '/var/lib/postgresql', '/etc/postgresql', '/etc/ssl/private'].map(
      (path) => ({ path }),
    ),
    units: {
      disabled: [
        'postgresql.service',
        'haproxy.service',
        'pgbouncer.service',
        'prometheus-postgres-exporter.service',
      ],
    },
    kernel: { ...everywhere, noatime: ['/var/lib/hostkeel-db'] },
  },
  'pulsar-base.al2023.yaml': pulsar,
  'pulsar-base.debian-12.yaml': pulsarOnDebian,
  'pulsar-base.debian-13.yaml': pulsarOnDebian,
};

it.each(readdirSync(join(packer, 'images')))('%s bakes in what keeps its hosts safe', async (file) => {
  expect(Object.keys(safety)).toContain(file);
  expect(await loadImage(join(packer, 'images', file))).toMatchObject(safety[file] ?? {});
});

it.each(readdirSync(join(packer, 'images')))('%s declares the series that it installs', async (file) => {
  const path = join(packer, 'images', file);
  const { packages, archives } = await loadImage(path);
  const pinned = [
    ...packages.map(({ name, version }) => [
      /^(postgresql)-\d+$|^(mariadb|mysql|percona)-.*server$/.exec(name)?.slice(1).join(''),
      version.replace(/^\d+:/, ''),
    ]),
    ...archives.map(({ url }) => /(pulsar)-([\d.]+)/.exec(url)?.slice(1) ?? []),
  ].flatMap(([product, version]) => (product ? [{ product, version } as InstalledServer] : []));
  expect(readFileSync(path, 'utf8')).toContain(`\ntags: { server: ${imageTagsOf(pinned, '').server}, `);
});

it('docs/images.md names every variable of the template', () => {
  const template = readFileSync(join(packer, 'hostkeel.pkr.hcl'), 'utf8');
  const docs = readFileSync(join(packer, '../docs/images.md'), 'utf8');
  const rows = docs.split('\n').filter((line) => line.startsWith('| `'));
  const names = [...template.matchAll(/^variable "(\w+)"/gm)].map(([, name]) => `\`${name}\``);
  expect(names).toContain('`region`');
  expect(names.filter((name) => !rows.some((row) => row.split('|')[1]?.includes(name)))).toEqual([]);
});

it.each(['source.pkr.hcl', 'packer-1.6/source.pkr.hcl'])('%s encrypts the disk', (file) => {
  expect(readFileSync(join(packer, file), 'utf8')).toMatch(
    /launch_block_device_mappings \{[^}]*\n +encrypted += true\n/,
  );
});

it('a current Packer demands IMDSv2, of the machine and in the image', () => {
  const text = readFileSync(join(packer, 'source.pkr.hcl'), 'utf8');
  expect(text).toMatch(/^ +imds_support += "v2.0"$/m);
  expect(text).toMatch(/^ +http_tokens += "required"$/m);
});
