/** Who asks the metadata service: instances by source address. */

/** What AWS has announced to an instance. Times are Unix ms. */
export interface Announced {
  readonly spot?: { readonly action: 'terminate' | 'stop' | 'hibernate'; readonly time: number };
  readonly events?: readonly {
    readonly code: string;
    readonly time: number;
    readonly state?: 'active' | 'completed' | 'canceled';
  }[];
}

/** What the instances of tests are launched from. */
export const launchImage = 'ami-0d1a6e8f2b7c94a02';

export interface InstanceIdentity {
  readonly id: string;
  readonly address: string;
  readonly source: string;
  readonly zone: string;
  /** Default: `launchImage`. */
  readonly image?: string;
  readonly targetState: string;
  readonly announced?: Announced;
  readonly tagsShown: boolean;
  /** The tags at launch, used when the current ones cannot be read. */
  readonly tags: Readonly<Record<string, string>>;
}

export class Identities {
  readonly #byId = new Map<string, InstanceIdentity>();
  /** Whom 127.0.0.1 stands for. */
  #self: string | undefined;

  set(identity: InstanceIdentity): void {
    this.#byId.set(identity.id, identity);
    this.#self ??= identity.id;
  }

  get(id: string): InstanceIdentity {
    const found = this.#byId.get(id);
    if (found === undefined) throw new Error(`no instance ${id} in the metadata service`);
    return found;
  }

  remove(id: string): void {
    this.#byId.delete(id);
    if (this.#self === id) this.#self = undefined;
  }

  become(id: string): void {
    this.#self = this.get(id).id;
  }

  all(): readonly InstanceIdentity[] {
    return [...this.#byId.values()];
  }

  clear(): void {
    this.#byId.clear();
    this.#self = undefined;
  }

  /** By the address that was called (127.0.0.N stands for one instance), else by the caller's. */
  find(remote: string, local: string): InstanceIdentity | undefined {
    const all = this.all();
    const known = all.find((i) => i.source === local) ?? all.find((i) => i.source === remote);
    return known ?? (remote === '127.0.0.1' && this.#self ? this.#byId.get(this.#self) : undefined);
  }
}
