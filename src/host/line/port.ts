import type { CallContext } from '../../model/call.ts';
import type { Text } from '../../model/secret.ts';

export interface LineQuestion {
  readonly host: string;
  readonly port: number;
  /**
   * Sent before `line` on the same connection, without waiting: `['AUTH ', password, '\r\n']`. Its secrets go as UTF-8. The
   * answer begins with what the service says to it. A refusal may quote the login, so show no such answer to anybody.
   */
  readonly login?: Text;
  /** Sent as it is, with no end of line added. */
  readonly line: string;
  /** Bytes of the longest answer; 64 KiB when absent. */
  readonly maxBytes?: number;
  /** `latin1`: each character is one byte, there and back, for a service that speaks no text. */
  readonly encoding?: 'utf8' | 'latin1';
  /**
   * The answer is one packet, its length in four bytes before it, and the service keeps the connection open: `answer` comes
   * with its last byte.
   */
  readonly packet?: true;
}

/** How far it came. Each kind has another cause and another remedy, so none of them is an exception. */
export type LineAnswer =
  /** All that came until the other side closed; at least one byte. */
  | { readonly kind: 'answer'; readonly text: string }
  /** Nothing listens. */
  | { readonly kind: 'refused' }
  /** No way there: no route, no such name. */
  | { readonly kind: 'unreachable'; readonly because: string }
  /** No connection within the deadline: dropped on the way, or the queue of a process that stands still is full. */
  | { readonly kind: 'unconnected'; readonly afterMs: number }
  /** Connected by the kernel, and the process said nothing within the deadline. */
  | { readonly kind: 'silent'; readonly afterMs: number }
  /** It began to answer and had not closed within the deadline. */
  | { readonly kind: 'unfinished'; readonly afterMs: number; readonly text: string }
  /** Closed or reset without a byte. */
  | { readonly kind: 'closed' }
  /** Reset in the middle: what came may not be all. */
  | { readonly kind: 'dropped'; readonly text: string }
  | { readonly kind: 'too-long'; readonly maxBytes: number; readonly text: string };

/** Asks a service one line on a connection of its own. Rejects only when the caller aborts, with its reason. */
export interface Lines {
  ask(question: LineQuestion, ctx: CallContext): Promise<LineAnswer>;
}

export const defaultMaxBytes: number = 64 * 1024;
