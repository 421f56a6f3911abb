/** What an operator's commands ask of AWS. Each call retries by itself, and rejects with a ProviderError. */
import type { Secret } from '../model/secret.ts';

export interface Instance {
  readonly id: string;
  /** EC2's state: `pending`, `running`, `stopping`, `stopped`, `shutting-down`, `terminated`. */
  readonly state: string;
  readonly address: string | undefined;
  readonly zone: string | undefined;
  readonly image: string | undefined;
  readonly isWindows?: boolean;
  readonly tags: ReadonlyMap<string, string>;
}

export interface Image {
  readonly id: string;
  readonly name: string;
  /** ISO 8601, like `deprecated`. */
  readonly created: string;
  readonly state: string;
  readonly architecture: string;
  readonly owner: string;
  readonly region: string;
  readonly tags: { readonly [key: string]: string };
  readonly deprecated?: string;
}

/** EC2's filters: all must hold, and one value of each. */
export type Filters = readonly { readonly name: string; readonly values: readonly string[] }[];

export interface ImageQuery {
  readonly name: string;
  /** Empty: any owner that lets this account launch the image. */
  readonly owners: readonly string[];
  readonly region: string;
}

export interface Order {
  /** For `sh`. */
  readonly script: string;
  /** After so many seconds the host kills the script's process group. */
  readonly seconds: number;
  /** Shown in Run Command's history. */
  readonly comment: string;
}

/** Runs a document of the account instead of a script. */
export interface DocumentOrder extends Pick<Order, 'comment'> {
  readonly document: string;
  readonly parameters: { [name: string]: string[] };
}

export interface Invocation {
  readonly instance: string;
  /** `running` is SSM's `InProgress`, which it also says while it tries to reach the host. */
  readonly state: 'pending' | 'running' | 'ended' | 'undelivered' | 'lost' | 'timed-out' | 'cancelled';
  /** SSM's own name for the state. */
  readonly detail: string;
  readonly code: number | undefined;
  /** The first 2,500 characters. */
  readonly output: string;
}

export interface Bucket {
  put(key: string, bytes: Buffer): Promise<void>;
  get(key: string): Promise<Buffer>;
  remove(key: string): Promise<void>;
  /** An address that needs no credentials, for a quarter of an hour. */
  presign(method: 'GET' | 'PUT', key: string): Promise<string>;
}

/** A session of Session Manager, in the forms that its plugin takes. */
export interface Forwarding {
  readonly request: string;
  /** It holds the session's token. */
  readonly response: string;
  readonly endpoint: string;
  end(): Promise<void>;
}

export interface Group {
  readonly name: string;
  readonly desired: number;
  /** `state`: its lifecycle state, such as `InService`. */
  readonly instances: readonly { readonly id: string; readonly state: string }[];
  readonly suspended: readonly string[];
  readonly tags: ReadonlyMap<string, string>;
  /** What it would launch now; undefined if that is not one image of a launch template. */
  readonly image: string | undefined;
  readonly isRefreshing: boolean;
}

/** What EC2 compares when it replaces a root volume. */
export interface Root {
  readonly architecture: string;
  readonly gib: number;
}

export interface RootTask {
  readonly id: string;
  /** `pending`, `in-progress`, `succeeded`, `failing`, `failed`, `failing-detached` or `failed-detached`. */
  readonly state: string;
  readonly image: string | undefined;
}

/** What `agent fleet image` asks of EC2 and Auto Scaling. */
export interface Roots {
  group(name: string): Promise<Group | undefined>;
  /** Without a value, the tag is deleted. Instances do not inherit it. */
  tagGroup(name: string, key: string, value: string | undefined): Promise<void>;
  suspend(name: string, processes: readonly string[]): Promise<void>;
  resume(name: string, processes: readonly string[]): Promise<void>;
  image(id: string): Promise<(Image & Root) | undefined>;
  rootOf(instance: string): Promise<Root>;
  /** Reboots the instance onto a new root volume, and deletes the old one. Returns the task's id. */
  replace(instance: string, image: string): Promise<string>;
  /** Throws as `replace` would for a lack of rights, and changes nothing. */
  rehearse(instance: string, image: string): Promise<void>;
  newestTask(instance: string): Promise<RootTask | undefined>;
}

export interface Cloud {
  readonly region: string;
  identity(): Promise<{ readonly account: string; readonly arn: string }>;
  regions(): Promise<readonly string[]>;
  instances(filters: Filters): Promise<readonly Instance[]>;
  images(query: ImageQuery): Promise<readonly Image[]>;
  /** The PingStatus of each instance that SSM knows. */
  pings(ids: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Sends a script to at most 50 instances, and returns the command's id. Undefined if SSM refuses all because one is unreachable. */
  send(
    ids: readonly string[],
    order: Order | DocumentOrder,
    deliverySeconds: number,
  ): Promise<string | undefined>;
  invocations(command: string): Promise<readonly Invocation[]>;
  /** The first 24,000 characters of stdout, and 8,000 of stderr. */
  output(command: string, id: string): Promise<{ readonly stdout: string; readonly stderr: string }>;
  cancel(command: string, ids: readonly string[]): Promise<void>;
  roots(): Promise<Roots>;
  bucket(name: string, folder: string): Promise<Bucket>;
  /** Starts a session whose connections the instance makes to that address and port. */
  forward(id: string, address: string, port: number): Promise<Forwarding>;
  /** The current text of a secret of Secrets Manager. */
  secret(name: string): Promise<Secret>;
}

/** What one operation works with. */
export interface Fleet {
  readonly cloud: Cloud;
  /** Cancels what runs on the hosts. */
  readonly signal: AbortSignal;
  /** For how long a command may wait for its host. */
  readonly deliveryMs: number;
  readonly bucket?: Bucket | undefined;
}
