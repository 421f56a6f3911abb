/** What a part of the bench is made of, and what it answers. */
import type { Host } from '../bed/index.ts';
import type { Cluster } from '../cluster/cluster.ts';

export interface Budget {
  readonly what: string;
  /** In `unit`; the smaller the better. */
  readonly measured: number;
  readonly allowed: number;
  readonly unit: string;
  /** The larger the better, and `allowed` is the least. */
  readonly isLeast?: true;
}

export interface Result {
  /** Markdown: a heading of level 3 with its tables and remarks. */
  readonly text: string;
  readonly budgets: readonly Budget[];
}

export interface Options {
  /** Rounds of each comparison. */
  readonly rounds: number;
  /** s that a daemon and its peer idle before they are weighed. */
  readonly idleSeconds: number;
  /** s for which the calls of a group at rest are counted. */
  readonly restSeconds: number;
  /** Failovers of each kind. */
  readonly failovers: number;
  /** Switchovers under the pools, and the clusters on which they run; all if empty. */
  readonly switchovers: number;
  readonly clusters: readonly string[];
  /** No further switchover begins this long after the start on a cluster. Also how long a primary is saturated. */
  readonly minutes: number;
  /** The sizes of the data, the smallest first. */
  readonly gigabytes: readonly number[];
  /** The size of the data whose rates are measured. */
  readonly ratesGigabytes: number;
}

/** Where it is measured: on this machine, on a converged host of its own, in a converged cluster of three. */
export interface Part {
  readonly name: string;
  readonly title: string;
  readonly about: string;
  readonly here?: (options: Options) => Promise<readonly Result[]>;
  readonly alone?: (host: Host, options: Options) => Promise<readonly Result[]>;
  readonly grouped?: (cluster: Cluster, options: Options) => Promise<readonly Result[]>;
}
