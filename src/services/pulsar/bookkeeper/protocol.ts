/** Requests and responses of a bookie's client protocol, version 3 (BookkeeperProtocol.proto). Pure. */

import { packetOf } from '../../common/canary.ts';
import { decodeMessage, encodeMessage, type Field } from '../protobuf.ts';

export const statuses = {
  ok: 0,
  noLedger: 402,
  noEntry: 403,
  io: 501,
  unauthorised: 502,
  fenced: 504,
  readOnly: 505,
} as const;

/** The number of each operation, and of the field that has its request and its response. */
const operations = { read: [1, 100], add: [2, 101], info: [8, 105], startTls: [9, 106] } as const;

const requestOf = (operation: keyof typeof operations, ...fields: readonly Field[]): Buffer => {
  const [number, field] = operations[operation];
  const header = encodeMessage([1, 3], [2, number], [3, 1]);
  return packetOf(encodeMessage([1, header], [field, encodeMessage(...fields)]));
};

export interface Entry {
  readonly ledger: bigint;
  readonly entry: bigint;
}

/** Part of every question to a bookie. */
export const toBookie = { service: 'bookkeeper', startTls: requestOf('startTls') } as const;

/** Asks for total and free space. */
export const infoRequest = (): Buffer => requestOf('info', [1, 3]);

export const readRequest = ({ ledger, entry }: Entry): Buffer => requestOf('read', [1, ledger], [2, entry]);

/** `key`: the same for all entries of a ledger. */
export const addRequest = ({ ledger, entry }: Entry, key: string, body: Buffer): Buffer =>
  requestOf('add', [1, ledger], [2, entry], [3, key], [4, body]);

/** Parses a response without its length prefix. `body` is the entry that was read. Throws a RangeError if it is malformed. */
export const responseIn = (packet: Buffer): { readonly status: number; readonly body: Buffer } => {
  const response = decodeMessage(packet);
  const status = response.integer(2);
  if (status === undefined) throw new RangeError('it has no status');
  return { status: Number(status), body: decodeMessage(response.bytes(operations.read[1])).bytes(4) };
};

/** For a single request, whose response is the answer. */
export const asking = (request: Buffer) =>
  ({ ...toBookie, line: request.toString('latin1'), encoding: 'latin1', packet: true }) as const;

export const responseOf = (answer: { readonly text: string }) =>
  responseIn(Buffer.from(answer.text, 'latin1').subarray(4));

export const describeStatus = (status: number): string =>
  ({
    [statuses.noLedger]: 'no such ledger',
    [statuses.noEntry]: 'no such entry',
    [statuses.io]: 'an I/O error',
    [statuses.fenced]: 'a fenced ledger',
  })[status] ?? `status ${status}`;
