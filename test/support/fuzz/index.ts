/** Fuzzes the parsers of what arrives over the network. docs/internals/fuzzing.md lists them. */
import * as fc from 'fast-check';
import { backupTargets } from './backups.ts';
import { clusterTargets } from './cluster.ts';
import { damaged } from './damage.ts';
import { peerTargets } from './peers.ts';
import { pulsarTargets } from './pulsar.ts';
import { serviceTargets } from './services.ts';
import { bytesOf, type Target, type Targets } from './target.ts';

export const targets: Targets = {
  ...clusterTargets,
  ...peerTargets,
  ...backupTargets,
  ...serviceTargets,
  ...pulsarTargets,
};

export interface Run {
  readonly runs: number;
  /** Default: fast-check's global seed. */
  readonly seed?: number;
  /** See `damaged`. */
  readonly growth?: number;
  /** The processor time that one input may take. */
  readonly limitMs?: number;
}

const shown = (input: Buffer): string =>
  `${input.length} bytes: ${JSON.stringify(input.toString('latin1').replaceAll(/(.{1,24}?)\1{20,}/gs, '$1$1…')).slice(0, 2_000)}`;

/** Returns how many inputs the parser accepted. Rejects with the first input that shows a fault. */
export const fuzz = async (
  { samples, read, refusal }: Target,
  { runs, growth = 256, limitMs = Number.POSITIVE_INFINITY, ...seeded }: Run,
): Promise<number> => {
  const valid = samples.map(bytesOf);
  // Damage to a sample that is refused anyway would reach little of the parser.
  for (const sample of valid)
    if (!(await read(sample))) throw new Error(`a sample is refused, ${shown(sample)}`);
  let accepted = 0;
  const inputs = fc.oneof(...valid.map((sample) => damaged(sample, growth)));
  for (const input of await fc.sample(inputs, { numRuns: runs, ...seeded })) {
    const before = process.threadCpuUsage();
    try {
      if (await read(input)) accepted += 1;
    } catch (cause) {
      if (refusal === undefined || !(cause instanceof refusal))
        throw new Error(`${cause}, for ${shown(input)}`, { cause });
    }
    const ms = Math.round(process.threadCpuUsage(before).user / 1000);
    if (ms > limitMs) throw new Error(`${ms} ms for ${shown(input)}`);
  }
  return accepted;
};
