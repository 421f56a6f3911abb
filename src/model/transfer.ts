/** Chooses how much of a machine a copy, a backup or a restore may use. Pure. */
import type { HostFacts } from './host.ts';

export type Machine = Pick<HostFacts, 'cpus' | 'memoryBytes'>;

/** `serving`: the host's server has clients or replicates meanwhile, as a donor does. `idle`: it waits for this data. */
export type HostUse = 'serving' | 'idle';

export interface TransferShare {
  /** The threads or processes of each tool. At least 1. */
  readonly workers: number;
  /** The threads of a tool that mostly waits for a disk or the network: one reads while another sends. At least 2. */
  readonly streams: number;
  /** For all buffers together. */
  readonly memoryBytes: number;
}

/** A serving host keeps half of its processors, and most of its memory is its server's. */
const shares = {
  serving: { cpus: 1 / 2, memory: 1 / 16 },
  idle: { cpus: 1, memory: 1 / 2 },
} as const;

/** A worker's buffers, its compressor's and its parts of an upload. */
const workerBytes = 64 * 1024 ** 2;
/** Each compresses over 200 MB/s, so these outrun a gp3 volume. */
const mostWorkers = 16;

export const transferShare = (machine: Machine, use: HostUse): TransferShare => {
  const memoryBytes = Math.floor(machine.memoryBytes * shares[use].memory);
  const fitting = Math.min(machine.cpus * shares[use].cpus, memoryBytes / workerBytes, mostWorkers);
  const workers = Math.max(1, Math.floor(fitting));
  return { workers, streams: Math.max(2, workers), memoryBytes };
};
