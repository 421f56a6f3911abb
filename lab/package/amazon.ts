/** What Amazon Linux 2023 offers a package, as one package that says so: its own rpm then judges our dependencies. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../bed/run.ts';

const upTo = (prefix: string, last: number): readonly string[] =>
  Array.from({ length: last + 1 }, (_, n) => `${prefix}${n}`);

/** glibc 2.34 and the libraries of gcc 11.4, with the versions of their symbols. */
const glibc = ['GLIBC_2.2.5', 'GLIBC_2.3.2', 'GLIBC_2.3.3', 'GLIBC_2.3.4', ...upTo('GLIBC_2.', 34)];
const libraries: { readonly [library: string]: readonly string[] } = {
  'libc.so.6': glibc,
  'libm.so.6': glibc,
  'libdl.so.2': glibc,
  'libpthread.so.0': glibc,
  'ld-linux-x86-64.so.2': glibc,
  'libstdc++.so.6': ['GLIBCXX_3.4', ...upTo('GLIBCXX_3.4.', 29), 'CXXABI_1.3', ...upTo('CXXABI_1.3.', 13)],
  'libgcc_s.so.1': [
    'GCC_3.0',
    'GCC_3.3',
    'GCC_3.3.1',
    'GCC_3.4',
    'GCC_4.0.0',
    'GCC_4.2.0',
    'GCC_4.3.0',
    'GCC_7.0.0',
  ],
  'libatomic.so.1': ['LIBATOMIC_1.0', 'LIBATOMIC_1.1', 'LIBATOMIC_1.2'],
};

const provided = [
  '/bin/sh',
  '/bin/bash',
  'bash = 5.2.15',
  'iproute = 6.10.0',
  'nftables = 1.0.4',
  'systemd = 252',
  'rtld(GNU_HASH)',
  ...Object.entries(libraries).flatMap(([library, versions]) =>
    ['', ...versions].map((version) => `${library}(${version})(64bit)`),
  ),
];

const spec = `Name: amazon-linux
Version: 2023
Release: 1
Summary: stands for what the distribution has
License: none
BuildArch: noarch
${provided.map((one) => `Provides: ${one}`).join('\n')}
%description
For tests.
%files
`;

/** The path of the package. */
export const amazonLinux = async (folder: string): Promise<string> => {
  const work = join(folder, 'amazon');
  mkdirSync(work, { recursive: true });
  writeFileSync(join(work, 'amazon.spec'), spec);
  await must(['rpmbuild', '-bb', '--define', `_topdir ${work}`, join(work, 'amazon.spec')]);
  return join(work, 'RPMS/noarch/amazon-linux-2023-1.noarch.rpm');
};
