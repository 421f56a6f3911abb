/** Sets and deletes znodes in one session. */
import type { Lines } from '../../../host/tcp/port.ts';
import { batches } from '../../../lib/batches.ts';
import { ProviderError } from '../../../model/errors.ts';
import { nameOfServer, type Server } from './servers.ts';
import { askSession, int, readSession, sized } from './session.ts';

export interface ZnodeChange {
  readonly path: string;
  /** Without it, the znode is deleted. */
  readonly data?: Buffer;
  /** Only if the znode still has this version. */
  readonly version?: number | undefined;
}

/** Returns false if a znode had another version. One that is gone, or has children and so stays, is no failure. */
export type ChangeZnodes = (changes: readonly ZnodeChange[]) => Promise<boolean>;

const operation = { delete: 2, setData: 5 };
const codes = { ok: 0, noNode: -101, badVersion: -103, notEmpty: -111 };
const perSession = 500;

const requestOf = ({ path, data, version = -1 }: ZnodeChange): Buffer =>
  Buffer.concat([
    int(data === undefined ? operation.delete : operation.setData),
    sized(Buffer.from(path)),
    ...(data === undefined ? [] : [sized(data)]),
    int(version),
  ]);

export const zookeeperError = (server: Server, because: string): ProviderError =>
  new ProviderError(
    'unreachable',
    `ZooKeeper at ${nameOfServer(server)}: ${because}`,
    'run the same command again',
  );

export const changesAt =
  (lines: Lines, server: Server, signal: AbortSignal): ChangeZnodes =>
  async (changes) => {
    let isDone = true;
    for (const some of batches(changes, perSession)) {
      const answer = await lines.ask(
        { ...server, ...askSession(some.map(requestOf)) },
        { signal, deadlineMs: 20_000 },
      );
      const read = readSession(answer, (replyTo) =>
        some.map(({ path }, at) => {
          const { error } = replyTo(at + 1);
          if (!Object.values(codes).includes(error)) throw new RangeError(`error ${error} for ${path}`);
          return error;
        }),
      );
      if (read.kind === 'none') throw zookeeperError(server, read.because);
      isDone &&= !read.value.includes(codes.badVersion);
    }
    return isDone;
  };
