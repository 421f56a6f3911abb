/** What the front door knows beyond moto: lifecycle, desired sizes, forgotten instances, page sizes. */
import type {
  Account,
  IamPolicy,
  LifecycleOptions,
  LifecycleRecord,
  LifecycleState,
  User,
} from '../types.ts';
import type { Element } from './xml.ts';

export interface LifecycleEntry extends LifecycleOptions {
  readonly instance: string;
  readonly state: LifecycleState;
  readonly heartbeats: number;
  /** Unix ms at which a waiting hook takes its default result. */
  readonly until?: number;
  /** Its termination was completed: the group does not show it, EC2 says terminated. */
  readonly gone?: boolean;
}

export interface SavedState {
  readonly lifecycle: readonly LifecycleEntry[];
  readonly desired: Readonly<Record<string, number>>;
  readonly forgotten: readonly string[];
  readonly synthetic: Readonly<Record<string, number>>;
  readonly images?: Readonly<Record<string, string>>;
  readonly hostedZones?: Readonly<Record<string, readonly Element[]>>;
}

export class DoorState {
  readonly lifecycle = new Map<string, LifecycleEntry>();
  readonly desired = new Map<string, number>();
  readonly forgotten = new Set<string>();
  /** Group name → number of instances. */
  readonly synthetic = new Map<string, number>();
  /** Action → items on a page, where a test wants them smaller than AWS's. */
  readonly pageSizes = new Map<string, number>();
  /** Instance → zone, where it is another than that of its subnet. */
  readonly zones = new Map<string, string>();
  /** Instance → image, where its root volume was replaced. */
  readonly images = new Map<string, string>();
  /** Id → its record sets, in Route 53's order. */
  readonly hostedZones = new Map<string, readonly Element[]>();
  /** By access key. */
  readonly users = new Map<string, User>();
  /** `parameter:version` → the ARN of who wrote it. */
  readonly authors = new Map<string, string>();
  account: Account = {};
  /** What the hosts may do; undefined: everything. */
  policy: IamPolicy | undefined;

  save(): SavedState {
    return {
      lifecycle: [...this.lifecycle.values()],
      desired: Object.fromEntries(this.desired),
      forgotten: [...this.forgotten],
      synthetic: Object.fromEntries(this.synthetic),
      images: Object.fromEntries(this.images),
      hostedZones: Object.fromEntries(this.hostedZones),
    };
  }

  load(saved: SavedState): void {
    this.clear();
    for (const entry of saved.lifecycle) this.lifecycle.set(entry.instance, entry);
    for (const [group, count] of Object.entries(saved.desired)) this.desired.set(group, count);
    for (const [id, sets] of Object.entries(saved.hostedZones ?? {})) this.hostedZones.set(id, sets);
    for (const [id, image] of Object.entries(saved.images ?? {})) this.images.set(id, image);
    for (const id of saved.forgotten) this.forgotten.add(id);
    for (const [group, size] of Object.entries(saved.synthetic)) this.synthetic.set(group, size);
  }

  clear(): void {
    for (const part of [
      this.lifecycle,
      this.desired,
      this.forgotten,
      this.synthetic,
      this.pageSizes,
      this.zones,
      this.images,
      this.hostedZones,
      this.users,
      this.authors,
    ])
      part.clear();
    this.policy = undefined;
    this.account = {};
  }

  setLifecycle(instance: string, state: LifecycleState | undefined, options: LifecycleOptions = {}): void {
    if (state === undefined) {
      this.lifecycle.delete(instance);
      return;
    }
    const waiting = state.endsWith(':Wait');
    const timeout = options.heartbeatTimeout ?? 3600;
    this.lifecycle.set(instance, {
      instance,
      state,
      heartbeats: 0,
      ...(waiting && {
        hook: options.hook ?? 'hook',
        heartbeatTimeout: timeout,
        until: Date.now() + timeout * 1000,
      }),
      ...(options.defaultResult && { defaultResult: options.defaultResult }),
    });
  }

  /** The hook's wait ends. A launch that continues is what moto says; everything else is gone. */
  complete(instance: string, result: 'CONTINUE' | 'ABANDON'): void {
    const entry = this.lifecycle.get(instance);
    if (entry?.state === 'Pending:Wait' && result === 'CONTINUE') this.lifecycle.delete(instance);
    else if (entry)
      this.lifecycle.set(instance, {
        instance,
        state: 'Terminated',
        heartbeats: entry.heartbeats,
        gone: true,
      });
  }

  heartbeat(entry: LifecycleEntry): void {
    const until = Date.now() + (entry.heartbeatTimeout ?? 3600) * 1000;
    this.lifecycle.set(entry.instance, { ...entry, heartbeats: entry.heartbeats + 1, until });
  }

  /** Hooks whose time ran out take their default result (AWS's default: ABANDON). */
  expire(): void {
    for (const { instance, until, defaultResult = 'ABANDON' } of [...this.lifecycle.values()]) {
      if (until !== undefined && until <= Date.now()) this.complete(instance, defaultResult);
    }
  }

  record(instance: string): LifecycleRecord | undefined {
    this.expire();
    const entry = this.lifecycle.get(instance);
    if (entry === undefined) return undefined;
    const { state, heartbeats, hook } = entry;
    return { instance, state, heartbeats, ...(hook !== undefined && { hook }) };
  }
}
