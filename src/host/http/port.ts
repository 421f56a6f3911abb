/** The ports for HTTP requests and for downloads. */

import type { Agent } from 'node:http';
import type { CallContext } from '../../model/call.ts';
import type { Text } from '../../model/secret.ts';

export interface HttpRequest {
  readonly method: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'DELETE';
  readonly url: string;
  /** What an error's message says instead of the URL. */
  readonly shownAs?: string;
  /** Connects through a proxy. Not with `repeats`. */
  readonly proxy?: Agent;
  /** Path of a unix socket to ask instead of the URL's host. */
  readonly socket?: string;
  readonly headers?: { readonly [name: string]: string };
  /** Headers whose values may hold secrets. */
  readonly secretHeaders?: { readonly [name: string]: Text };
  /** For https: the certificates of this PEM file instead of Node's, for the URL's name or any; or no verification. */
  readonly trust?: { readonly file: string; readonly anyName?: boolean } | 'anyone';
  /** For https without `trust`: PEM files whose certificates count beside Node's. Missing ones are skipped. */
  readonly alsoTrusts?: readonly string[];
  /** `user:password` for HTTP basic. */
  readonly auth?: Text;
  /** A bearer token, instead of `auth`. */
  readonly bearer?: Text;
  readonly body?: string;
  /** Bytes; a longer answer is an error. */
  readonly maxBytes?: number;
  /** The request is frequent and idempotent, so it may reuse a connection. Only over TCP. */
  readonly repeats?: boolean;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: { readonly [name: string]: string };
  readonly body: string;
}

/** A download with a different sha256 is deleted, and the call fails with an OperatorError. */
export interface Download {
  readonly url: string;
  readonly sha256: string;
  /** The file to create. It is world-readable. */
  readonly to: string;
  readonly maxBytes?: number;
}

export type Downloads = (download: Download, ctx: CallContext) => Promise<void>;

/** Every HTTP status is returned as an answer. A request without an answer is a ProviderError (unreachable, timeout). */
export interface Http {
  request(request: HttpRequest, ctx: CallContext): Promise<HttpAnswer>;
}
