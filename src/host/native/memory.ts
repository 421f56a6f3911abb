/** Gives the system back the memory that this process no longer uses. */
import { library } from './libc.ts';
import { setV8Flags } from './v8-flags.ts';

const signatures = {
  /** node::LowMemoryNotification() */
  _ZN4node21LowMemoryNotificationEv: { arguments: [], return: 'void' },
  malloc_trim: { arguments: ['u64'], return: 'i32' },
} as const;

const load = () => {
  try {
    return library().lib.getFunctions(signatures);
  } catch {
    return undefined;
  }
};

/**
 * Stops this process for some tens of ms. Call it seldom: V8 must not collect in a call that it has optimized. Without these
 * functions, V8 does much the same once it has idled for a while.
 */
export const giveMemoryBack = (): void => {
  const native = load();
  if (native === undefined) return;
  // Most bytecode has served only the start. What is needed again is compiled again.
  setV8Flags('--stress-flush-code');
  native._ZN4node21LowMemoryNotificationEv();
  setV8Flags('--no-stress-flush-code');
  native.malloc_trim(0n);
};
