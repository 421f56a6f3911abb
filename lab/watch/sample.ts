/** What the watcher sees of one host at one instant; times are monotonic ms, the same clock in every process. */

/** `primary`: what a load balancer is told at /primary. */
export type Target = 'sql' | 'raft' | 'primary';

export interface RaftSeen {
  readonly state: string;
  readonly leader: string;
  readonly peers: readonly string[];
  readonly quorum: boolean;
  /** Its own address in raft. */
  readonly self: string;
}

export interface Sample {
  readonly host: string;
  readonly target: Target;
  readonly asked: number;
  readonly answered: number;
  /** off: no power; closed: not listening, or an unusable answer; late: timed out, so the state is unknown. */
  readonly state: 'off' | 'closed' | 'late' | 'answer';
  readonly readOnly?: boolean;
  /** `/primary` answered 200. */
  readonly primary?: boolean;
  readonly raft?: RaftSeen;
  readonly because?: string;
}

/** The result of one probe. The prober adds host, target and times. */
export type SampleResult = Omit<Sample, 'host' | 'target' | 'asked' | 'answered'>;

export const off: SampleResult = { state: 'off' };
export const closed = (because: string): SampleResult => ({ state: 'closed', because });
export const late: SampleResult = { state: 'late' };

export interface WatchOptions {
  /** Between two polls of one server, ms. Default 50; raft and /primary are polled less often. */
  readonly intervalMs?: number;
  /** Polls /primary, too. Default false. */
  readonly primary?: boolean;
  /** Polls raft, too. Default true. */
  readonly raft?: boolean;
}

/** The host of this name belongs to no cluster, so its server may write beside the primary. It is not watched. */
export const outsideHost = 'outside';

export const defaultIntervalMs = 50;
/** Balancers poll about once a second, and each poll is work for the watched agent. */
export const primaryIntervalMs = 100;
/** Raft takes a second and more to change its leader. */
export const raftIntervalMs = 100;
/** The timeout of one probe, ms. */
export const sampleTimeoutMs = 400;

/** CLOCK_MONOTONIC in ms: comparable between processes, and no clock that is set moves it. */
export const mono = (): number => Number(process.hrtime.bigint()) / 1e6;
