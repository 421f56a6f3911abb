/** The output of pg_basebackup --progress, as it writes it to a file. */
import { expect, it } from 'vitest';
import { showProgress } from '../../../../src/lib/quantity.ts';
import { parseFillOutput } from '../../../../src/services/postgresql/cluster/fill-output.ts';

const progress = '      0/4194304 kB (0%), 0/1 tablespace\n1048576/4194304 kB (25%), 0/1 tablespace\n';

it('gives the time left', () => {
  const { copied = { bytes: 0, total: 0 } } = parseFillOutput(progress);
  expect(showProgress(copied, 60_000)).toBe('1 GiB of 4 GiB, 3m left');
  expect(showProgress({ ...copied, bytes: 1_024 }, 7_000)).toBe('1 KiB of 4 GiB');
});

it('keeps the error that follows hours of progress', () => {
  const error = 'pg_basebackup: error: could not read COPY data';
  expect(parseFillOutput(`${progress.repeat(5_000)}${error}\n`).fillError).toBe(error);
});
