/**
 * posix_spawn(3) on Linux. Node forks, which copies the page tables of this process and makes it fault on each page that it
 * writes afterwards. That takes several times as long as the start of a small program.
 */
import { getRawPointer } from 'node:ffi';
import { library } from './libc.ts';

const signatures = {
  posix_spawn: { arguments: ['buffer', 'string', 'buffer', 'buffer', 'buffer', 'buffer'], return: 'i32' },
  posix_spawn_file_actions_init: { arguments: ['buffer'], return: 'i32' },
  posix_spawn_file_actions_destroy: { arguments: ['buffer'], return: 'i32' },
  posix_spawn_file_actions_adddup2: { arguments: ['buffer', 'i32', 'i32'], return: 'i32' },
  posix_spawn_file_actions_addopen: { arguments: ['buffer', 'i32', 'string', 'i32', 'u32'], return: 'i32' },
  posix_spawn_file_actions_addchdir_np: { arguments: ['buffer', 'string'], return: 'i32' },
  posix_spawnattr_init: { arguments: ['buffer'], return: 'i32' },
  posix_spawnattr_setflags: { arguments: ['buffer', 'i32'], return: 'i32' },
  posix_spawnattr_setsigdefault: { arguments: ['buffer', 'buffer'], return: 'i32' },
} as const;

const POSIX_SPAWN_SETSIGDEF = 0x04;
const POSIX_SPAWN_SETSIGMASK = 0x08;
const POSIX_SPAWN_SETSID = 0x80;
const O_RDWR = 2;
/** More than the 336 bytes of posix_spawnattr_t, and the 80 of posix_spawn_file_actions_t. */
const STRUCT_BYTES = 512;
const SIGSET_BYTES = 128;

export interface Launch {
  readonly program: string;
  /** No word holds a zero byte. */
  readonly argv: readonly string[];
  readonly env: { readonly [name: string]: string };
  readonly directory: string;
  /** They become 0, 1, 2 of the child, and are higher than that here. Undefined is /dev/null. */
  readonly descriptors: readonly (number | undefined)[];
}

/** A list of pointers that ends with NULL, and behind it the strings that they point to. */
const vectorOf = (words: readonly string[]): Buffer => {
  const sizes = words.map((word) => Buffer.byteLength(word) + 1);
  let at = 8 * (words.length + 1);
  // V8 keeps a small buffer in its own heap, where it may move.
  const vector = Buffer.from(new ArrayBuffer(sizes.reduce((sum, size) => sum + size, at)));
  const base = getRawPointer(vector);
  for (const [n, word] of words.entries()) {
    vector.writeBigUInt64LE(base + BigInt(at), 8 * n);
    at += vector.write(word, at) + 1;
  }
  return vector;
};

const load = () => {
  const c = library().lib.getFunctions(signatures);
  const [attributes, actions, pid] = [
    Buffer.alloc(STRUCT_BYTES),
    Buffer.alloc(STRUCT_BYTES),
    Buffer.alloc(4),
  ];
  c.posix_spawnattr_init(attributes);
  c.posix_spawnattr_setflags(attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSID);
  c.posix_spawnattr_setsigdefault(attributes, Buffer.alloc(SIGSET_BYTES, 0xff));
  return ({ program, argv, env, directory, descriptors }: Launch): number | undefined => {
    const environment = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    c.posix_spawn_file_actions_init(actions);
    const errors = [
      ...descriptors.map((from, to) =>
        from === undefined
          ? c.posix_spawn_file_actions_addopen(actions, to, '/dev/null', O_RDWR, 0)
          : c.posix_spawn_file_actions_adddup2(actions, from, to),
      ),
      c.posix_spawn_file_actions_addchdir_np(actions, directory),
    ];
    const isStarted =
      errors.every((error) => error === 0) &&
      c.posix_spawn(pid, program, actions, attributes, vectorOf(argv), vectorOf(environment)) === 0;
    c.posix_spawn_file_actions_destroy(actions);
    return isStarted ? pid.readInt32LE() : undefined;
  };
};

const perhaps = (): ReturnType<typeof load> => {
  try {
    return process.platform === 'linux' ? load() : () => undefined;
  } catch {
    return () => undefined;
  }
};

let loaded: ReturnType<typeof load> | undefined;

/**
 * Starts a program in a session of its own, with every signal at its default, and returns its pid. The caller reaps it.
 * Undefined if it was not started, also because the C library is too old.
 */
export const posixSpawn = (launch: Launch): number | undefined => {
  loaded ??= perhaps();
  return loaded(launch);
};
