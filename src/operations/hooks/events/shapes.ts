/** Validates and parses the values that Orchestrator passes to a hook. Pure. */

/** Orchestrator passes a placeholder on literally if it has no value for it. */
export const isPlaceholder = (value: string): boolean => /^\{[A-Za-z]+\}$/.test(value);

/** Control characters would move a terminal's cursor. A lone surrogate or U+FFFD comes from bytes that are not UTF-8. */
const unprintable = /[\u0000-\u001f\u007f-\u009f\ufffd]|[\ud800-\udfff]/u;

export const isPrintable = (value: string): boolean => !unprintable.test(value);

/** Cuts the text to `length`, and replaces unprintable characters with `?`. */
export const printable = (value: string, length: number): string =>
  value.slice(0, length).replaceAll(new RegExp(unprintable, 'gu'), '?');

export interface Endpoint {
  readonly host: string;
  /** Absent where Orchestrator names none. */
  readonly port?: number;
}

const hostShape = /^[A-Za-z0-9._:-]{1,255}$/;

export const isHost = (value: string): boolean => hostShape.test(value);

/** 1–65535, or undefined. */
export const portOf = (value: string): number | undefined => {
  const port = /^\d{1,5}$/.test(value) ? Number(value) : 0;
  return port >= 1 && port <= 65_535 ? port : undefined;
};

/** Parses `host:port`, the form in which the `take-master` hook gets both of its hosts. */
export const hostAndPort = (value: string): Endpoint | undefined => {
  const at = value.lastIndexOf(':');
  const host = value.slice(0, Math.max(at, 0));
  const port = portOf(value.slice(at + 1));
  return isHost(host) && port !== undefined ? { host, port } : undefined;
};
