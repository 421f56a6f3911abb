/** What the daemon says of its host's image: once for each result, and nothing while there is none. */
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ImageCheck, imageBuiltAt } from '../../../../src/daemon/status/image.ts';
import { imageSamples } from '../../../../src/daemon/status/metrics.ts';
import { metricsText } from '../../../../src/status/reports/metrics.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hostkeel-launched-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const findings = [{ subject: '/usr/bin/x', found: 'it is changed since its package was installed' }];
const report = (found: typeof findings): string =>
  JSON.stringify({ schema: 'hostkeel/image-verify/1', image: 'orders', findings: found });

it('logs each result once, and ignores a half-written file', () => {
  const path = join(folder, 'image.json');
  const said: string[] = [];
  const log = (level: string) => (_: object, message: string) => void said.push(`${level} ${message}`);
  const launched = new ImageCheck(path, {
    debug: log('debug'),
    info: log('info'),
    warn: log('warn'),
    error: log('error'),
  });
  const write = (text: string): void => {
    writeFileSync(path, text);
    launched.logResult();
    launched.logResult();
  };
  launched.logResult();
  expect(launched.read()).toBeUndefined();
  write('');
  write(report(findings).slice(0, 40));
  expect(launched.read()).toBeUndefined();
  write(report(findings));
  expect(launched.read()).toMatchObject({ image: 'orders', findings });
  write(report([]));
  expect(said).toEqual([
    'warn this host differs from its image orders: 1 difference; see agent image verify',
    'info this host matches its image orders',
  ]);
});

it("takes the time of the build from the image's record, and has none without", () => {
  const metrics = (): string => metricsText(imageSamples(undefined, imageBuiltAt(folder)));
  expect(metrics()).toBe('');
  const record = join(folder, 'etc/hostkeel/image.json');
  mkdirSync(join(record, '..'), { recursive: true });
  writeFileSync(record, '{"v":1,"sealed":true,"packages":{}}');
  utimesSync(record, 1_790_000_000, 1_790_000_000);
  expect(metrics()).toContain('hostkeel_image_built_timestamp_seconds 1790000000\n');
  utimesSync(record, 0, 0);
  expect(metrics()).toBe('');
});

it('exports the number of differences as a metric', () => {
  const image = { schema: 'hostkeel/image-verify/1', image: 'orders', findings } as const;
  expect(metricsText(imageSamples(image, undefined))).toContain(
    'hostkeel_image_differences{image="orders"} 1\n',
  );
  expect(metricsText(imageSamples(undefined, undefined))).toBe('');
});
