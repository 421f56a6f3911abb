/** What a test may ask of the bed: real systemd hosts in a network namespace of their own. */
import type { ChildProcess } from 'node:child_process';

/** File system layers, the uppermost first; each is a read-only directory. */
export interface Image {
  readonly name: string;
  readonly layers: readonly string[];
  /** Its systemd refuses legacy cgroups (systemd 256 and later). */
  readonly unified?: boolean;
}

export interface HostSpec {
  /** At most 11 letters, digits, dashes: it names the network interface too. */
  readonly name: string;
  /** Default: the next free one from 10.77.0.11 on. */
  readonly address?: string;
  /** Limit of the host's cgroup in MiB. Default 1024. */
  readonly memoryMb?: number;
  /** It gets a cgroup for processor time too. Others have none, because it changes their share of a busy machine. */
  readonly cpuGroup?: true;
  /** Its systemd enforces IPAddressDeny= on its own units, which takes bpf(2). */
  readonly ipFilters?: true;
  /** Block devices of this machine, by the path at which the host has them. */
  readonly devices?: Readonly<Record<string, string>>;
  readonly instanceId?: string;
  /** Default: the bed's. */
  readonly image?: Image;
}

export interface NewRoot {
  /** What EC2 calls it. */
  readonly imageId: string;
  /** Default: the bed's. */
  readonly image?: Image | undefined;
}

export interface BedOptions {
  /** Lower-case letters, digits, dashes; namespace is `hk-<name>`. */
  readonly name: string;
  readonly image: Image;
  /** true: the bed outlives the process that made it, until `bed down`. */
  readonly detached?: boolean;
}

export interface ExecOptions {
  /** Beside PATH, HOME and LANG. */
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly cwd?: string;
  /** ms until the command and its children are killed; the result then has code 124. Default 180 000. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /** Gets stdout and stderr as they arrive. */
  readonly onOutput?: (chunk: Buffer) => void;
}

export interface ExecResult {
  /** 128 + n when ended by signal n; 124 when it took longer than timeoutMs. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface SpawnOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** Output is appended here; default is to pipe it. */
  readonly logFile?: string;
  /** true: the caller's own terminal. */
  readonly inherit?: boolean;
}

export interface WriteOptions {
  /** Default 0644. */
  readonly mode?: number;
  /** `user:group` of the host. Default root:root. */
  readonly owner?: string;
}

/** running: systemd finished its start; reachable: it takes commands and has its address. */
export type BootUntil = 'running' | 'reachable' | 'started';

/** A power loss ends `slow` and `stall`. */
export interface Disk {
  /** Where the host has it. */
  readonly path: string;
  /** Limits reads and writes. What stays in the page cache is not held up. */
  slow(bytesPerSecond: number, operationsPerSecond?: number): Promise<void>;
  /** Every write waits. */
  stall(): Promise<void>;
  /** No block is left, or only this share of them. */
  fill(freeRatio?: number): Promise<void>;
  /** Ends all three. */
  mend(): Promise<void>;
}

export interface Host {
  readonly name: string;
  readonly address: string;
  readonly memoryMb: number;
  readonly instanceId: string | undefined;
  /** The merged root seen from outside. Do not follow absolute symlinks in it. */
  readonly root: string;
  /** PID of the host's PID 1, or undefined when it is off. */
  leaderPid(): number | undefined;
  /** Default until: reachable. Rejects with the end of its console when it does not get there in 60 s. */
  boot(until?: BootUntil): Promise<void>;
  /** Orderly, as by the power button. */
  powerOff(): Promise<void>;
  /** The wire is cut first, then everything is killed. Its disks keep only what was synced, and its journal. */
  pullPlug(): Promise<void>;
  exec(argv: readonly string[], options?: ExecOptions): Promise<ExecResult>;
  /** stdout of a command that must succeed; rejects with its stderr otherwise. */
  run(argv: readonly string[], options?: ExecOptions): Promise<string>;
  spawn(argv: readonly string[], options?: SpawnOptions): ChildProcess;
  /** Works with the host on or off. */
  readFile(path: string): Promise<string>;
  /** Creates parents, and syncs. Works with the host on or off. */
  writeFile(path: string, content: string, options?: WriteOptions): Promise<void>;
  /** Wants-link for the next boot (or daemon-reload), as an image would have it. */
  enable(unit: string): Promise<void>;
  /** Takes that link away. */
  disable(unit: string): Promise<void>;
  /** Journal of one unit or all, oldest first. */
  journal(unit?: string): Promise<string>;
  /** The link goes down; addresses and routes stay. */
  cutWire(): Promise<void>;
  mendWire(): Promise<void>;
  /** The whole host stands still, as a paused virtual machine. */
  freeze(): Promise<void>;
  thaw(): Promise<void>;
  /** For a host that is off: a volume of its own at `path`, with its present content. Default 4096 MiB. */
  attachDisk(path: string, sizeMb?: number): Promise<void>;
  /** The one on which `path` lies: an attached one, or else the root's. */
  disk(path: string): Disk;
  /** All of them, the root's first. */
  disks(): readonly Disk[];
  /** A disk of its own of this size under `path`, with its present content; gone at power-off. */
  mountSmall(path: string, sizeMb: number): Promise<void>;
  mountReadOnly(path: string): Promise<void>;
  /** Undoes mountSmall or mountReadOnly; what was written to the small disk is lost. */
  unmount(path: string): Promise<void>;
}

/** A host's name or address, `bridge` for what lives beside the hosts (AWS, metadata, the test). */
export type Endpoint = string;

export interface Bed {
  readonly name: string;
  /** Bridge address 10.77.0.1: where servers in the namespace listen. */
  readonly address: string;
  readonly namespace: string;
  /** For logs and sockets of what belongs to this bed; gone with it. */
  readonly directory: string;
  /** What its hosts are made from, unless they have their own. */
  readonly image: Image;
  readonly hosts: readonly Host[];
  host(name: string): Host;
  /** Laid out, not booted. */
  addHost(spec: HostSpec): Promise<Host>;
  /** Killed and its disk thrown away; name and address are free again. */
  removeHost(name: string): Promise<void>;
  /**
   * For a host that is off: a blank root, without /var/lib/hostkeel and with a new machine-id. It keeps its address, its other disks
   * and what it has from its launch, such as the agent's file.
   */
  replaceRoot(name: string, root: NewRoot): Promise<void>;
  bootAll(until?: BootUntil): Promise<void>;
  /** Beside the hosts, in the bed's network; ended with the bed, or by the sweep when that was killed. */
  spawnInNamespace(argv: readonly string[], options?: SpawnOptions): ChildProcess;
  execInNamespace(argv: readonly string[], options?: ExecOptions): Promise<ExecResult>;
  /** Packets between each of `a` and each of `b` vanish without an answer, until healed. */
  partition(a: readonly Endpoint[], b: readonly Endpoint[]): Promise<void>;
  /** The host, powered off, as an image for others of this bed; it goes on from there itself. */
  capture(host: string): Promise<Image>;
  /** Ends the partitions of this endpoint, or all. */
  heal(endpoint?: Endpoint): Promise<void>;
  /**
   * Keeps all hosts (powered off first) and the caller's blob under a key, beside the image they came from.
   * The hosts stay off and go on from there.
   */
  save(key: string, blob?: string): Promise<void>;
  /** Lays out the saved hosts in this still empty bed; undefined when there is no such state for this image. */
  restore(key: string): Promise<{ readonly blob: string } | undefined>;
  down(): Promise<void>;
}
