/** `npm run release` gives the same bytes twice, and the start pages can begin with its files. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { top } from '../../../lab/bed/paths.ts';
import { must, run } from '../../../lab/bed/run.ts';
import { nodeMirror } from '../../../lab/package/node-mirror.ts';
import { stepOf, stepsOfPage } from '../../../lab/trial/page.ts';
import { version } from '../../../packaging/programs.ts';
import { userEnvironment } from '../../support/user-shell.ts';

const timeoutMs = 1_800_000;
const room = mkdtempSync(join(tmpdir(), 'hostkeel-release-'));
const one = join(room, 'one');
const other = join(room, 'deeper/other');
const release = join(one, 'packages/release');
const env = { ...userEnvironment, NODEJS_ORG_MIRROR: await nodeMirror(), top, one, other, release };
const typed = (commands: string, cwd = room) => ['bash', '-ec', `cd '${cwd}'\n${commands}`];
const type = (commands: string, cwd?: string) => must(typed(commands, cwd), { env, timeoutMs });

beforeAll(() => ensurePackages(['rpm']));

// A commit of the files as they are now. npm's packages are large, so they are linked where they can be.
beforeAll(() =>
  type(`mkdir "$one"
    git -C "$top" ls-files -zco --exclude-standard | tar -C "$top" --null --ignore-failed-read -T - -cf - | tar -C "$one" -xf -
    cd "$one"; git init -q; git add .; git -c user.name=reader -c user.email=reader@example.com commit -qm copy
    (umask 077; git clone -q "$one" "$other")
    for to in "$one" "$other"; do cp -al "$top/node_modules" "$to" || cp -a "$top/node_modules" "$to"; done`),
);
afterAll(() => rmSync(room, { recursive: true, force: true }));

it('refuses a checkout that differs from its commit, and an unknown format', async () => {
  writeFileSync(join(one, 'docs/draft.md'), '');
  const refused = await run(typed('npm run release', one), { env, timeoutMs });
  expect(refused).toMatchObject({ code: 4, stderr: expect.stringContaining('docs/draft.md') });
  rmSync(join(one, 'docs/draft.md'));
  expect(await run(typed('npm run package -- --arch amd64', one), { env, timeoutMs })).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('--arch amd64: choose from x64, arm64'),
  });
  expect(existsSync(join(one, 'packages'))).toBe(false);
});

it("without the other processor's Node, there is no release, and packages only for this machine", {
  timeout: timeoutMs,
}, async () => {
  const offline = (commands: string) =>
    run(typed(commands, one), { env: { ...env, NODEJS_ORG_MIRROR: room }, timeoutMs });
  const remedy = expect.stringContaining('Remedy: set NODEJS_ORG_MIRROR');
  expect(await offline('npm run release')).toMatchObject({ code: 69, stderr: remedy });
  const out = join(room, 'offline');
  expect(await offline(`npm run package -- --format deb --uncompressed --out '${out}'`)).toMatchObject({
    code: 0,
    stderr: remedy,
  });
  expect(readdirSync(out).filter((name) => name.endsWith('.deb'))).toHaveLength(1);
});

it('makes the packages for both processors, their bills, the tarball and the checksums', {
  timeout: timeoutMs,
}, async () => {
  await type(stepOf('install', 'Making a release').commands, one);
  const listed = [...(await type('sha256sum --check SHA256SUMS', release)).matchAll(/^(.*): OK$/gm)].map(
    ([, name]) => name,
  );
  expect(readdirSync(release).toSorted()).toEqual(['SHA256SUMS', ...listed]);
  const packages = ['.aarch64.rpm', '.x86_64.rpm', '_amd64.deb', '_arm64.deb'];
  for (const end of ['.tgz', ...packages, ...packages.map((name) => `${name}.cdx.json`)])
    expect(
      listed.filter((name) => name?.endsWith(end)),
      end,
    ).toHaveLength(1);
});

it('gives the same bytes later, in another folder and time zone, and with another umask', {
  timeout: timeoutMs,
}, async () => {
  await type('umask 077; TZ=Asia/Kolkata npm run release', other);
  const sums = (checkout: string) => readFileSync(join(checkout, 'packages/release/SHA256SUMS'), 'utf8');
  expect(sums(other)).toBe(sums(one));
});

it('gives a reader who builds nothing the command agent, and the package that the start pages name', async () => {
  const reader = join(room, 'reader');
  await type(`git clone -q "$one" '${reader}'`);
  const validate = 'agent config validate --config packaging/files/agent.yaml.example';
  const said = await type(`${stepOf('install', 'Using a release').commands}\n${validate}`, reader);
  expect(said).toContain(`${version}`);
  expect(said).toContain(process.versions.node);
  expect(said).toMatch(/^valid: /m);
  for (const page of ['mysql/start', 'postgresql/start', 'pulsar/start']) {
    const commands = stepsOfPage(page).map((step) => step.commands);
    const [path = 'none'] = /packages\/hostkeel[^"]*/.exec(commands.join()) ?? [];
    expect(
      [path, `${path}.cdx.json`].map((file) => existsSync(join(reader, file))),
      page,
    ).toEqual([true, true]);
  }
});
