/** Facts about this machine. */
export interface HostFacts {
  readonly machineId: string;
  readonly bootId: string;
  readonly hostname: string;
  /** min(MemTotal, cgroup limit, configured limit), in bytes. */
  readonly memoryBytes: number;
  readonly cpus: number;
  readonly distribution: { readonly id: string; readonly version: string };
}
