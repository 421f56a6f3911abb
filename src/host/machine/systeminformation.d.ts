/** Types for the memory module of systeminformation. Only that one is loaded; the package's index loads twenty. */
declare module 'systeminformation/lib/memory.js' {
  import type { Systeminformation } from 'systeminformation';

  const memory: { mem(): Promise<Systeminformation.MemData> };
  export default memory;
}
