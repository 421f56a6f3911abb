import { describe, expect, it } from 'vitest';
import { transferShare } from '../../../src/model/transfer.ts';

const GiB = 1024 ** 3;

describe('the share of a machine for a copy, a backup or a restore', () => {
  it.each([
    { cpus: 1, gib: 0.5, serving: 1, idle: 1 },
    { cpus: 2, gib: 8, serving: 1, idle: 2 },
    { cpus: 8, gib: 64, serving: 4, idle: 8 },
    { cpus: 96, gib: 768, serving: 16, idle: 16 },
    { cpus: 16, gib: 1, serving: 1, idle: 8 },
  ])('$cpus processors and $gib GiB: $serving beside clients, $idle without', ({ cpus, gib, ...workers }) => {
    const machine = { cpus, memoryBytes: gib * GiB };
    expect(transferShare(machine, 'serving').workers).toBe(workers.serving);
    expect(transferShare(machine, 'idle').workers).toBe(workers.idle);
  });

  it('reads and sends at once even on the smallest machine', () => {
    expect(transferShare({ cpus: 1, memoryBytes: GiB }, 'serving').streams).toBe(2);
    expect(transferShare({ cpus: 16, memoryBytes: 64 * GiB }, 'serving').streams).toBe(8);
  });

  it("leaves a serving host's memory to its server", () => {
    expect(transferShare({ cpus: 4, memoryBytes: 16 * GiB }, 'serving').memoryBytes).toBe(GiB);
    expect(transferShare({ cpus: 4, memoryBytes: 16 * GiB }, 'idle').memoryBytes).toBe(8 * GiB);
  });
});
