/** How the bench calculates the rates of copies, backups and restores. */
import { expect, it } from 'vitest';
import { type HostCost, type Pass, rateOf, ratesResult } from '../../../../lab/bench/rates/results.ts';
import { budgetTable } from '../../../../lab/bench/report.ts';

const cost = (read: number, written: number, thread = 0): HostCost => ({
  cpuSeconds: 2 * thread,
  threads: { tool: thread },
  disks: [{ read, written }],
});

/** Each job takes 10 s and then 9 s for each GB. The backup also writes the data on the disk that it reads. */
const pass = (gigabytes: number, fromDisk = 1): Pass => {
  const bytes = gigabytes * 1e9;
  const seconds = 10 + 9 * gigabytes;
  const taking = cost(0, bytes, 2 * gigabytes);
  return {
    bytes,
    donor: 'a',
    recipient: 'b',
    limited: {
      copy: { seconds, hosts: { a: cost(bytes * fromDisk, 0, gigabytes / 2), b: taking } },
      backup: { seconds, hosts: { a: cost(bytes, bytes), b: cost(0, 0) } },
      restore: { seconds, hosts: { a: cost(0, 0), b: taking } },
    },
    byAgent: [8 + 2.2 * gigabytes],
    byHand: [1 + 2 * gigabytes],
  };
};

const rates = { empty: pass(0), filled: pass(2) };

it('leaves out the cost of a start, and counts reads and writes together as EBS does', () => {
  expect(rateOf(rates, 'copy')).toBeCloseTo(1e9 / 9);
  expect(rateOf(rates, 'backup')).toBeCloseTo(62.5e6);
  const table = budgetTable(ratesResult(rates, 'a tool').budgets);
  expect(table).toContain("| a copy: of the disk's rate | 89 % | at least 85 % | met |");
  expect(table).toContain("| a backup: of the disk's rate | 50 % | at least 85 % | **not met** |");
  expect(table).toContain('| 1.10 × | 1.20 × | met |');
});

it('names what bounds each side on a fast disk', () => {
  const { text } = ratesResult(rates, 'a tool');
  expect(text).toContain("| a copy's donor | 1.00 | 0.00 | 1.0 | 0.5 (`tool`) | the disk, at 1000 MB/s |");
  expect(text).toContain('| a restore | 0.00 | 1.00 | 4.0 | 2.0 (`tool`) | that thread, at 500 MB/s |');
});

it('judges no run whose data came from memory', () => {
  const { text, budgets } = ratesResult({ ...rates, filled: pass(2, 0.5) }, 'a tool');
  expect(budgets).toEqual([]);
  expect(text).toContain("a copy's donor has read part of the data from memory");
});
