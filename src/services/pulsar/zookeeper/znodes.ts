/** Reads several znodes in one session. Pure: builds the requests and parses the response. */
import type { LineAnswer, LineQuestion } from '../../../host/tcp/port.ts';
import { askSession, field, int, readSession, sized } from './session.ts';

/** The paths whose data is wanted, and those whose children are wanted. */
export interface ZnodePaths {
  readonly data: readonly string[];
  readonly children: readonly string[];
  /** The data is binary, and each character of it is one byte. */
  readonly binary?: true;
  /** The versions of the data are wanted too. */
  readonly versions?: true;
  /** So are the numbers of their children, whose list may be too long to read. */
  readonly counts?: true;
}

/** The results by path. A znode that does not exist is left out. */
export interface Znodes {
  readonly data: { readonly [path: string]: string };
  readonly children: { readonly [path: string]: readonly string[] };
  readonly versions?: { readonly [path: string]: number };
  readonly counts?: { readonly [path: string]: number };
}

export type ZnodesAnswer =
  { readonly kind: 'read'; readonly nodes: Znodes } | { readonly kind: 'none'; readonly because: string };

const operation = { data: 4, children: 8 } as const;
const noNode = -101;

const reading = (type: number, path: string): Buffer =>
  Buffer.concat([int(type), sized(Buffer.from(path)), Buffer.alloc(1)]);

export const requestsOf = ({ data, children }: ZnodePaths): readonly Buffer[] => [
  ...data.map((path) => reading(operation.data, path)),
  ...children.map((path) => reading(operation.children, path)),
];

export const askZnodes = (paths: ZnodePaths): Pick<LineQuestion, 'line' | 'encoding'> =>
  askSession(requestsOf(paths));

const namesIn = (bytes: Buffer): readonly string[] => {
  const names: string[] = [];
  for (let at = 4; names.length < bytes.readInt32BE(0);) {
    const name = field(bytes, at);
    names.push(name.toString());
    at += 4 + name.length;
  }
  return names;
};

/** The stat follows the data. Two zxids and two times come before the version. */
const versionIn = (body: Buffer): number => body.readInt32BE(4 + field(body, 0).length + 32);
/** Three versions, the owner and the data's length come before the number of children. */
const countIn = (body: Buffer): number => body.readInt32BE(4 + field(body, 0).length + 56);

export const readZnodes = (
  answer: LineAnswer,
  { data, children, binary, versions, counts }: ZnodePaths,
): ZnodesAnswer => {
  const read = readSession(answer, (replyTo): Znodes => {
    const bodyOf = (number: number): Buffer | undefined => {
      const { error, body } = replyTo(number);
      if (error !== 0 && error !== noNode) throw new RangeError(`it answers with error ${error}`);
      return error === 0 ? body : undefined;
    };
    const each = <T>(paths: readonly string[], before: number, take: (body: Buffer) => T) =>
      Object.fromEntries(
        paths.flatMap((path, i) => {
          const body = bodyOf(before + i + 1);
          return body === undefined ? [] : [[path, take(body)] as const];
        }),
      );
    return {
      data: each(data, 0, (body) => field(body, 0).toString(binary ? 'latin1' : 'utf8')),
      children: each(children, data.length, namesIn),
      ...(versions && { versions: each(data, 0, versionIn) }),
      ...(counts && { counts: each(data, 0, countIn) }),
    };
  });
  return read.kind === 'read' ? { kind: 'read', nodes: read.value } : read;
};
