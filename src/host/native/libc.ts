/** The few C functions that Node lacks, from the C library that the process has loaded anyway. */
import { dlopen, getInt32 } from 'node:ffi';

const signatures = {
  clock_gettime: { arguments: ['i32', 'buffer'], return: 'i32' },
  flock: { arguments: ['i32', 'i32'], return: 'i32' },
  socket: { arguments: ['i32', 'i32', 'i32'], return: 'i32' },
  sendto: { arguments: ['i32', 'buffer', 'u64', 'i32', 'buffer', 'u32'], return: 'i64' },
  close: { arguments: ['i32'], return: 'i32' },
  waitid: { arguments: ['i32', 'u32', 'buffer', 'i32'], return: 'i32' },
} as const;

/** `agent up` also runs on macOS, where some names and numbers differ. */
export const isMac = process.platform === 'darwin';

const errnoSignature = { arguments: [], return: 'pointer' } as const;

const load = () => {
  const { lib, functions } = dlopen(null, signatures);
  return { lib, functions, errnoAt: lib.getFunction(isMac ? '__error' : '__errno_location', errnoSignature) };
};

let loaded: ReturnType<typeof load> | undefined;

/** Loaded at the first use: not every command needs it. */
export const library = () => {
  loaded ??= load();
  return loaded;
};

export const libc = () => library().functions;

/** The error number of the call just made. Valid only before anything else is called. */
export const errno = (): number => getInt32(library().errnoAt());
