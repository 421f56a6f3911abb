/** An event in the inbox wakes the loop, however often the directory comes and goes. */
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { InboxWatch } from '../../../../../src/operations/hooks/inbox/watch.ts';

let folder = '';
let woken = 0;
let watch: InboxWatch;
const inbox = () => join(folder, 'inbox');
/** As the hook writes: first under a name that begins with a dot. */
const drop = (name: string): void => {
  writeFileSync(join(inbox(), `.${name}.tmp`), '{}');
  renameSync(join(inbox(), `.${name}.tmp`), join(inbox(), name));
};

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-inbox-'));
  woken = 0;
  watch = new InboxWatch(inbox(), () => {
    woken += 1;
  });
});
afterEach(() => {
  watch.close();
  rmSync(folder, { recursive: true, force: true });
});

it('an event wakes', async () => {
  mkdirSync(inbox());
  watch.ensure();
  drop('1-1-a.json');
  await expect.poll(() => woken).toBeGreaterThan(0);
});

it('a half-written one does not', async () => {
  mkdirSync(inbox());
  watch.ensure();
  writeFileSync(join(inbox(), '.1-1-a.json.tmp'), '{');
  drop('2-1-a.json');
  await expect.poll(() => woken).toBeGreaterThan(0);
  const whole = woken;
  writeFileSync(join(inbox(), '.3-1-a.json.tmp'), '{');
  writeFileSync(join(folder, 'beside'), '');
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(woken).toBe(whole);
});

it('a directory that is not there yet is looked for again', async () => {
  watch.ensure();
  mkdirSync(inbox());
  watch.ensure();
  drop('1-1-a.json');
  await expect.poll(() => woken).toBeGreaterThan(0);
});

it('a directory that was removed and made again is watched again', async () => {
  mkdirSync(inbox());
  watch.ensure();
  rmSync(inbox(), { recursive: true });
  mkdirSync(inbox());
  watch.ensure();
  await new Promise((resolve) => setTimeout(resolve, 50));
  woken = 0;
  drop('1-1-a.json');
  await expect.poll(() => woken).toBeGreaterThan(0);
});

it('a closed watch wakes nothing', async () => {
  mkdirSync(inbox());
  watch.ensure();
  watch.close();
  drop('1-1-a.json');
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(woken).toBe(0);
});
