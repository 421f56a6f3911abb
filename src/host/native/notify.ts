/** Native sd_notify(3). Node has no unix datagrams, and a spawned systemd-notify is not the process systemd expects. */
import { libc } from './libc.ts';

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const SOCK_CLOEXEC = 0o2000000;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;
/** sizeof(sun_path) in unix(7). */
const PATH_MAX_BYTES = 108;

/** struct sockaddr_un. `@name` is the abstract namespace: a zero byte, and no zero at the end. */
export const unixAddress = (socket: string): Buffer => {
  const abstract = socket.startsWith('@');
  const path = Buffer.from(abstract ? `\0${socket.slice(1)}` : `${socket}\0`, 'utf8');
  if (path.length > PATH_MAX_BYTES)
    throw new Error(`the socket name ${socket} is longer than unix(7) allows`);
  const family = Buffer.alloc(2);
  family.writeUInt16LE(AF_UNIX);
  return Buffer.concat([family, path]);
};

const send = (address: Buffer, message: string): boolean => {
  const fd = libc().socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return false;
  try {
    const body = Buffer.from(message, 'utf8');
    const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
    return libc().sendto(fd, body, BigInt(body.length), flags, address, address.length) >= 0n;
  } finally {
    libc().close(fd);
  }
};

/** Restarts the watchdog with this timeout. Zero would turn it off. */
export const watchdogLine = (ms: number): string => `WATCHDOG_USEC=${Math.max(1, Math.round(ms * 1_000))}`;

/**
 * Sends lines such as `READY=1` to the service manager; does nothing without a NOTIFY_SOCKET. Newlines
 * inside a line would be read as lines of their own and become spaces. Returns false if they were not sent, as when the queue of a
 * stalled systemd is full. That is no reason to end: the process may be all that still guards a server.
 */
export const notifier = (socket: string | undefined): ((lines: readonly string[]) => boolean) => {
  if (socket === undefined || socket === '') return () => true;
  const address = unixAddress(socket);
  return (lines) => send(address, lines.map((line) => line.replaceAll('\n', ' ')).join('\n'));
};
