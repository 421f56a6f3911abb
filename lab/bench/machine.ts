/** The commit and the machine in one line, without the machine's name. */
import { cpus, loadavg, release, totalmem } from 'node:os';
import { headCommit } from '../../test/support/runner/changed.ts';

export const machineLine = (): string => {
  const all = cpus();
  const model = all[0]?.model.trim() || 'unknown processor';
  const gib = (totalmem() / 1024 ** 3).toFixed(0);
  const load = loadavg()[0]?.toFixed(1) ?? '?';
  const day = new Date().toISOString().slice(0, 10);
  // What follows the version names whoever built the kernel.
  const kernel = release().split('-')[0];
  return `Measured ${day} on commit ${headCommit()}: ${all.length} × ${model}, ${gib} GiB, Linux ${kernel}, Node ${process.versions.node}, load ${load}.`;
};
