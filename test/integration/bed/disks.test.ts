/** A host's disks forget what was not synced when it loses power, and can be slow, stalled or full. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { baseImage, type Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';

const fixture = useBed('it-disks', baseImage);
const shared = mkdtempSync(join(tmpdir(), 'hostkeel-disks-'));
let host: Host;

const sh = (script: string, timeoutMs = 60_000) => host.exec(['sh', '-ec', script], { timeoutMs });
const write = (folder: string, mb = 1) => `dd if=/dev/zero of=${folder}/file bs=1M count=${mb} conv=fsync`;

beforeAll(async () => {
  host = await fixture.bed.addHost({ name: 'alpha' });
  await host.writeFile('/srv/data/old', 'from before the disk\n');
  await host.attachDisk('/srv/data', 256);
  mkdirSync(join(host.root, 'srv/shared'));
  await must(['mount', '--bind', shared, join(host.root, 'srv/shared')]);
  await host.boot('running');
  // A host that boots later has the first one's mounts in its namespace.
  await (await fixture.bed.addHost({ name: 'beta' })).boot();
});
afterAll(() => rmSync(shared, { recursive: true }));

describe.each([
  ['the root', '/var/lib', '/srv/data'],
  ['an attached disk', '/srv/data', '/var/lib'],
])('%s', (_name, folder, other) => {
  it('keeps what was synced through a power loss, and nothing else', async () => {
    const script = `cd ${folder}; echo synced >log; sync log .; echo unsynced >>log; echo unsynced >new`;
    expect(await sh(script)).toMatchObject({ code: 0 });
    await host.pullPlug();
    await host.boot();
    expect((await sh(`cd ${folder}; cat log new`)).stdout).toBe('synced\n');
  });

  it('is full alone, until it is mended', async () => {
    await sh(`rm -f ${folder}/file; sync -f ${folder}`);
    await host.disk(folder).fill();
    expect((await sh(write(folder, 8))).stderr).toContain('No space left on device');
    expect(await sh(write(other))).toMatchObject({ code: 0 });
    await host.disk(folder).mend();
    expect(await sh(`${write(folder, 8)}; rm ${folder}/file`)).toMatchObject({ code: 0 });
  });

  it.each([
    ['stalled', () => host.disk(folder).stall()],
    ['slow', () => host.disk(folder).slow(100_000)],
  ])('holds a write while it is %s, and the other disk does not', async (_how, begin) => {
    await begin();
    let isDone = false;
    const held = sh(write(folder, 8), 120_000).finally(() => {
      isDone = true;
    });
    expect(await sh(`${write(other, 16)}; sleep 1`)).toMatchObject({ code: 0 });
    expect(isDone).toBe(false);
    await host.disk(folder).mend();
    expect(await held).toMatchObject({ code: 0 });
  });
});

it('a power loss ends a stall, and spares the journal, older content and what is shared', async () => {
  await sh('echo shared >/srv/shared/file; echo last words | systemd-cat -t probe');
  await expect.poll(() => host.journal()).toContain('last words');
  await host.disk('/srv/data').stall();
  const held = sh(write('/srv/data'));
  await expect.poll(async () => (await sh('pgrep -x dd')).code).toBe(0);
  await host.pullPlug();
  expect((await held).code).not.toBe(0);
  await host.boot();
  expect(await sh(`${write('/srv/data')}; cat /srv/data/old /srv/shared/file`)).toMatchObject({
    code: 0,
    stdout: 'from before the disk\nshared\n',
  });
  expect(await host.journal()).toContain('last words');
});

it('a host that was captured keeps that layer through a power loss', async () => {
  const beta = fixture.bed.host('beta');
  await beta.writeFile('/root/early', 'from before the capture\n');
  await fixture.bed.capture('beta');
  await beta.boot();
  await beta.pullPlug();
  expect(await beta.readFile('/root/early')).toBe('from before the capture\n');
});
