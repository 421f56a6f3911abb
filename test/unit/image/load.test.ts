import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadImage } from '../../../src/image/load.ts';
import { load, yaml } from './sample.ts';

/** What a person reads; the loader must refuse. */
const refused = async (text: string): Promise<string> => {
  const error: unknown = await load(text).then(
    () => 'it was taken',
    (e: unknown) => e,
  );
  expect(error).toMatchObject({ exit: 'config', remedy: expect.stringContaining('docs/images.md') });
  return error instanceof Error ? error.message : '';
};

describe('an image specification', () => {
  it('has its defaults filled in', async () => {
    expect(await load(yaml)).toMatchObject({
      image: 'orders',
      archives: [],
      data: [{ path: '/var/lib/server', owner: 'root', group: 'root', mode: 0o700 }],
      files: [{ owner: 'root', group: 'root', mode: 0o644 }],
      kernel: { sysctl: { 'vm.swappiness': '1' }, hugepages: 'never', noatime: [] },
    });
  });

  it('is taken as it is written', async () => {
    const sha256 = 'ab'.repeat(32);
    const written = `image: x
packages: [{ name: a, version: '1', url: 'https://e.org/a.deb', sha256: ${sha256} }]
archives: [{ url: 'file:///a.tgz', sha256: ${sha256}, path: /opt/a }]
directories: [{ path: /srv/a, owner: db, mode: '2750' }, { path: /srv/b, owner: db, group: ops }]
kernel: { open_files: 65536, noatime: [/data] }
`;
    expect(await load(written)).toMatchObject({
      packages: [{ name: 'a', version: '1', url: 'https://e.org/a.deb', sha256 }],
      archives: [{ url: 'file:///a.tgz', sha256, path: '/opt/a' }],
      directories: [
        { owner: 'db', group: 'db', mode: 0o2750 },
        { owner: 'db', group: 'ops', mode: 0o755 },
      ],
      kernel: { openFiles: 65_536, noatime: ['/data'] },
    });
  });

  it('shows every problem with file, line, column and what was probably meant', async () => {
    expect(await refused('image: x\npakages: []\nunits:\n  enabld: []\n  disabled: [mariadb]\n')).toBe(
      [
        'image specification image.yaml: 3 problems',
        '  image.yaml:2:1: pakages: unknown key, did you mean "packages"?',
        '  image.yaml:4:3: units.enabld: unknown key, did you mean "enabled"?',
        '  image.yaml:5:14: units.disabled[0]: expected a unit with its suffix, such as a.service, found the text "mariadb"',
      ].join('\n'),
    );
  });

  it.each([
    ["packages: [{ name: a, version: '1', url: 'https://e.org/a.deb' }]", 'url and sha256 belong together'],
    ["archives: [{ url: 'ftp://e.org/a', sha256: x, path: /a }]", 'an https, http or file URL'],
    ['files: [{ path: /a, content: x, mode: 644 }]', "permissions in quotes, such as '0755'"],
    ["files: [{ path: /a, content: x, mode: '0844' }]", "permissions in quotes, such as '0755'"],
    ['files: [{ path: /a, content: x, owner: Root }]', 'a user of lower case letters'],
    ["users: [{ name: 'a b', home: /a }]", 'a system user of lower case letters'],
    ["archives: [{ url: 'https://e.org/a', sha256: ABC, path: /a }]", 'a sha256 of 64 hexadecimal digits'],
    ['units: { enabled: ["a b.service"] }', 'a unit with its suffix'],
    ['kernel: { open_files: 10 }', '1024'],
    ['directories: [{ path: a }]', 'an absolute path'],
    ['units: { enabled: [a.service], disabled: [a.service] }', 'a.service is both enabled and disabled'],
    ['kernel: { sysctl: { "vm swappiness": 1 } }', 'the name of a setting'],
  ])('refuses %s', async (line, words) => {
    expect(await refused(`image: x\n${line}\n`)).toContain(words);
  });

  it.each(['app:c0rrect-horse', 'c0rrect-horse'])(
    'refuses a login in a URL, and does not repeat it',
    async (login) => {
      const archive = `{ url: 'https://${login}@e.org/a', sha256: ${'ab'.repeat(32)}, path: /a }`;
      const said = await refused(`image: x\narchives: [${archive}]\n`);
      expect(said).toContain('archives[0].url: has a login, which everybody on each host could read');
      expect(said).not.toContain('c0rrect');
    },
  );
});

const folder = join(import.meta.dirname, '../../../packer/images');

it.each(readdirSync(folder))('packer/images/%s is valid', async (name) => {
  const { image, units } = await loadImage(join(folder, name));
  expect(name.startsWith(image)).toBe(true);
  expect(units.enabled).toContain('hostkeel.service');
});
