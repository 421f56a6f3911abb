/** What a test may say about images and the replacement of root volumes, and what it sees of that. */
import type { Image } from '../../bed/types.ts';

export type TaskState =
  'pending' | 'in-progress' | 'succeeded' | 'failing' | 'failed' | 'failing-detached' | 'failed-detached';

export interface ImageSpec {
  readonly tags?: Readonly<Record<string, string>>;
  /** Default x86_64, as the instances have. */
  readonly architecture?: 'x86_64' | 'arm64';
  /** Default hvm, as the instances have. */
  readonly virtualization?: 'hvm' | 'paravirtual';
  /** Default 16, as Packer makes it. An instance is launched with 8. */
  readonly rootSizeGib?: number;
  /** What a host of the bed boots from it. Default: the bed's image. */
  readonly content?: Image;
}

/** How one task goes. Without a plan it succeeds, after an orderly shutdown. */
export interface TaskPlan {
  /** Default: the next task of any instance. */
  readonly instance?: string;
  /** AWS promises a reboot, not that the operating system gets to shut down. */
  readonly powerLoss?: boolean;
  /** `failed`: the host boots from its old root. `failed-detached`: it stays off. */
  readonly outcome?: 'succeeded' | 'failed' | 'failed-detached';
  /** It stays in each of these until `release`. In `pending` the host is untouched; in the others it is off, with its old root. */
  readonly holdAt?: readonly TaskState[];
}

export interface Task {
  readonly id: string;
  readonly instance: string;
  readonly image: string;
  readonly state: TaskState;
  /** It waits for `release`. */
  readonly isHeld: boolean;
  /** The instance was down while its group could have replaced it: neither HealthCheck nor ReplaceUnhealthy was suspended. */
  readonly wasExposed: boolean;
  readonly deletesOldRoot: boolean;
  readonly tags: Readonly<Record<string, string>>;
  /** Unix ms. */
  readonly startedAt: number;
  readonly completedAt?: number;
}

export interface RootVolumes {
  /** Answers its id. */
  registerImage(spec?: ImageSpec): Promise<string>;
  /** Each plan is used once, in the order given. */
  plan(plan: TaskPlan): Promise<void>;
  /** Oldest first. */
  tasks(): Promise<readonly Task[]>;
  /** Resolves when a task is held. */
  untilHeld(timeoutMs?: number): Promise<Task>;
  /** Lets all held tasks go on. */
  release(): Promise<void>;
}
