/**
 * Gives a child real pipes for its output. Node's own are sockets, and Linux refuses to open a socket as /dev/stdout or
 * /dev/stderr, which is where programs in containers are told to write their logs.
 */
import type { ChildProcess } from 'node:child_process';
import { closeSync, fchmodSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { makePipe } from '../native/pipe.ts';

export type Outlets = readonly ('pipe' | number)[];

interface Opened {
  readonly child: ChildProcess;
  /** stdout and stderr. Empty if the child could not be started. */
  readonly streams: readonly Readable[];
}

export const withOutlets = (start: (outlets: Outlets) => ChildProcess): Opened => {
  if (process.platform !== 'linux') {
    const child = start(['pipe', 'pipe']);
    return { child, streams: [child.stdout, child.stderr].flatMap((stream) => stream ?? []) };
  }
  const pipes: ReturnType<typeof makePipe>[] = [];
  let streams: readonly Readable[] = [];
  try {
    while (pipes.length < 2) pipes.push(makePipe());
    // The program may run as another user. Only who may inspect its process can reach the pipe.
    for (const { write } of pipes) fchmodSync(write, 0o622);
    const child = start(pipes.map(({ write }) => write));
    if (child.pid !== undefined)
      streams = pipes.map(({ read }) => new Socket({ fd: read, readable: true, writable: false }));
    return { child, streams };
  } finally {
    for (const { read, write } of pipes) {
      closeSync(write);
      if (streams.length === 0) closeSync(read);
    }
  }
};
