/** What the packages hold, and that Debian's own judge finds no error in them. */

import { globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { top } from '../../../lab/bed/paths.ts';
import { must, run } from '../../../lab/bed/run.ts';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { makePackages, packageOf } from '../../../lab/package/packages.ts';
import { sha256Of } from '../../../packaging/checksums.ts';
import { docsFolder } from '../../../src/model/remedies.ts';
import { expectGolden } from '../../golden/golden.ts';

/** 150 MB are unpacked. */
const slow = { timeoutMs: 300_000 } as const;

let folder = '';
let deb = '';
beforeAll(async () => {
  await ensurePackages(['rpm']);
  folder = folderInMemory('hostkeel-contents-');
  deb = await packageOf({ format: 'deb', processor: 'x64', compressed: true });
  await must(['dpkg-deb', '--extract', deb, join(folder, 'root')], slow);
}, 900_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The name of the program changes with each edit, and is the last line. The docs have a test of their own. */
const steady = (lines: readonly string[]): string => {
  const shown = lines
    .filter((line) => !/^d.*\/hostkeel\/docs\/\w/.test(line))
    .map((line) => line.trimEnd().replace(/program-\w+\.js$/, 'program-*.js'))
    .map((line) => line.replace(/(?<=\/hostkeel\/docs\/).+$/, '*'));
  const isProgram = (line: string): number => Number(line.endsWith('program-*.js'));
  return `${[...new Set(shown)].toSorted((a, b) => isProgram(a) - isProgram(b)).join('\n')}\n`;
};

/** Mode, owner and path. */
const inDeb = async (file: string): Promise<string> => {
  const lines = (await must(['dpkg-deb', '--contents', file], slow)).trim().split('\n');
  return steady(
    lines.map((line) => {
      const [mode, owner, , , , ...path] = line.split(/\s+/);
      return `${mode} ${owner} ${path.join(' ')}`;
    }),
  );
};

/** The same, then what rpm takes it for (`cn`: a configuration that is never replaced), or where a link leads. */
const inRpm = async (file: string): Promise<string> => {
  const format =
    '[%{FILEMODES:perms} %{FILEUSERNAME}/%{FILEGROUPNAME} %{FILENAMES} %{FILEFLAGS:fflags}%{FILELINKTOS}\n]';
  return steady(
    (await must(['rpm', '--query', '--package', '--queryformat', format, file])).trim().split('\n'),
  );
};

const installed = (path: string): string => readFileSync(join(folder, 'root', path), 'utf8');

it('a later build of the same release sorts above an earlier one, for apt and for dnf', async () => {
  const env = { SOURCE_DATE_EPOCH: String(Date.UTC(2026, 0, 1) / 1_000) };
  const [oldDeb = '', oldRpm = ''] = await makePackages(
    top,
    ['deb', 'rpm'],
    { processor: 'x64' },
    join(folder, 'old'),
    env,
  );
  const ofDeb = async (file: string) => (await must(['dpkg-deb', '--field', file, 'Version'])).trim();
  await must(['dpkg', '--compare-versions', await ofDeb(deb), 'gt', await ofDeb(oldDeb)]);
  const ofRpm = (file: string) => must(['rpm', '--query', '--package', '--queryformat', '%{EVR}', file]);
  const rpm = await packageOf({ format: 'rpm', processor: 'x64', compressed: true });
  const comparison = `%{lua: print(rpm.vercmp("${await ofRpm(rpm)}", "${await ofRpm(oldRpm)}"))}`;
  expect(await must(['rpm', '--eval', comparison])).toBe('1\n');
}, 600_000);

describe('the Debian package', () => {
  it('holds these files with these modes, and nothing else', async () => {
    expectGolden('package/deb', 0, 'txt', await inDeb(deb));
  });

  it('has no error in the eyes of lintian', async () => {
    await ensurePackages(['lintian']);
    // It only advises on the spelling in programs, and would read all of Node's for that.
    const argv = ['lintian', '--fail-on', 'error', '--dont-check-part', 'binaries/spelling', deb];
    const { code, stdout } = await run(argv, { timeoutMs: 300_000 });
    expect(stdout).not.toMatch(/^E:/m);
    expect(code).toBe(0);
  }, 300_000);

  it('brings an example that is a valid configuration', async () => {
    const agent = join(folder, 'root/usr/lib/hostkeel/agent');
    const example = join(folder, 'root/etc/hostkeel/agent.yaml.example');
    expect(await must([agent, 'config', 'validate', '--config', example])).toMatch(
      /^valid: 1 file, 2 services/,
    );
  });

  it('has the schema, the completions and the manual page of the program that it installs', async () => {
    const agent = join(folder, 'root/usr/lib/hostkeel/agent');
    expect(installed('usr/share/hostkeel/agent.schema.json')).toBe(await must([agent, 'config', 'schema']));
    const bash = 'usr/share/bash-completion/completions/agent';
    expect(installed(bash)).toBe(await must([agent, 'completion', 'bash']));
    const page = await must(['zcat', join(folder, 'root/usr/share/man/man1/agent.1.gz')]);
    expect(page).toContain('.SS "agent switchover"');
  });

  it('has every page of the documentation where messages say that it is', () => {
    const pages = globSync('**/*.md', { cwd: join(top, 'docs') });
    expect(pages).toContain('images.md');
    for (const page of pages)
      expect(installed(join(docsFolder, page))).toBe(readFileSync(join(top, 'docs', page), 'utf8'));
  });

  it('has the Node that has built it, and its bill has that checksum', () => {
    const sum = sha256Of(process.execPath);
    expect(sha256Of(join(folder, 'root/usr/lib/hostkeel/node'))).toBe(sum);
    expect(installed('usr/share/hostkeel/sbom.cdx.json')).toContain(sum);
  });

  it('names everything that is in it, with its terms, and beside it, too', () => {
    const text = installed('usr/share/hostkeel/sbom.cdx.json');
    expect(readFileSync(`${deb}.cdx.json`, 'utf8')).toBe(text);
    const bill = JSON.parse(text) as {
      readonly components: readonly { readonly name: string; readonly version: string }[];
    };
    const terms = installed('usr/share/hostkeel/licences.txt');
    expect(bill.components.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['@aws-sdk/client-ssm', 'mysql2', 'yaml', 'zod', 'node']),
    );
    // The terms of these two are in Node's text.
    expect(
      bill.components.flatMap(({ name, version }) => (terms.includes(`${name} ${version} (`) ? [] : [name])),
    ).toEqual(['openssl', 'v8']);
  });
});

describe('the package for Amazon Linux', () => {
  it('holds these files with these modes, and nothing else', async () => {
    expectGolden(
      'package/rpm',
      0,
      'txt',
      await inRpm(await packageOf({ format: 'rpm', processor: 'x64', compressed: true })),
    );
  }, 600_000);
});

it('the packages for ARM hold the same files, and a Node for that processor', async () => {
  const arm = await packageOf({ format: 'deb', processor: 'arm64', compressed: true });
  const rpm = await packageOf({ format: 'rpm', processor: 'arm64', compressed: true });
  expectGolden('package/deb', 0, 'txt', await inDeb(arm));
  expectGolden('package/rpm', 0, 'txt', await inRpm(rpm));
  // Asked for by the programs in it.
  expect(await must(['rpm', '--query', '--package', '--requires', rpm])).toContain('ld-linux-aarch64.so.1');
  expect(await must(['rpm', '--query', '--package', '--queryformat', '%{ARCH}', rpm])).toBe('aarch64');
  await must(['dpkg-deb', '--extract', arm, join(folder, 'arm')], slow);
  // e_machine of the ELF header: 183 is AArch64.
  const header = readFileSync(join(folder, 'arm/usr/lib/hostkeel/node')).subarray(0, 20);
  expect(header.readUInt16LE(18)).toBe(183);
  expect(await must(['dpkg-deb', '--field', arm, 'Architecture'])).toBe('arm64\n');
}, 600_000);
