/** waitid(2) on Linux, for children that Node does not know. */
import { libc } from './libc.ts';

const P_ALL = 0;
const P_PID = 1;
const WNOHANG = 1;
const WEXITED = 4;
const WNOWAIT = 0x1000000;
const CLD_EXITED = 1;
/** Offsets in siginfo_t on 64-bit machines. */
const SI_CODE = 8;
const SI_PID = 16;
const SI_STATUS = 24;

const info = Buffer.alloc(128);

/** A child that has exited. It is not reaped. */
export const nextZombie = (): number | undefined => {
  info.fill(0);
  libc().waitid(P_ALL, 0, info, WEXITED | WNOHANG | WNOWAIT);
  return info.readInt32LE(SI_PID) || undefined;
};

/** `status` is its exit code, or the signal that ended it. Undefined while it runs. */
export const reap = (pid: number): { readonly isSignal: boolean; readonly status: number } | undefined => {
  info.fill(0);
  libc().waitid(P_PID, pid, info, WEXITED | WNOHANG);
  if (info.readInt32LE(SI_PID) === 0) return undefined;
  return { isSignal: info.readInt32LE(SI_CODE) !== CLD_EXITED, status: info.readInt32LE(SI_STATUS) };
};
