/** When data may not begin beside a volume that is not mounted. */
import { expect, it } from 'vitest';
import { rootDiskRefusal } from '../../../../src/engine/profile/root-disk.ts';
import type { AgentConfig } from '../../../../src/model/config.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../support/fakes/files.ts';

const refusalWith = async (file?: string, marker?: string, host: AgentConfig['host'] = {}) => {
  const files = new FakeFiles(new FakeClock());
  for (const path of ['/data', '/data/current']) files.put(path, '', { type: 'directory' });
  if (file !== undefined) files.put(file, 'a');
  const places = { directories: ['/data'], ...(marker && { marker }) };
  const unmountedVolumes = async () => ['/dev/nvme1n1 (200 GiB)'];
  return (await rootDiskRefusal({ host }, places, { files, unmountedVolumes }))?.because;
};

it('refuses empty folders, and names the volume', async () => {
  expect(await refusalWith()).toContain('/dev/nvme1n1');
});

it('leaves data alone that is there already', async () => {
  expect(await refusalWith('/data/current/VERSION')).toBeUndefined();
  expect(await refusalWith('/data/.marker', '/data/.marker')).toBeUndefined();
});

it("does not take a package's own database for data", async () => {
  expect(await refusalWith('/data/ibdata1', '/data/.marker')).toContain('/dev/nvme1n1');
});

it('lets a host with a spare disk go on', async () => {
  expect(await refusalWith(undefined, undefined, { dataOnRoot: true })).toBeUndefined();
});
