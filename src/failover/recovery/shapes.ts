/** What a value of Orchestrator's environment may look like. Pure. */

/** Orchestrator leaves a placeholder without a value as it is. */
export const isPlaceholder = (value: string): boolean => /^\{[A-Za-z]+\}$/.test(value);

/** Control characters would move a terminal's cursor; a lone surrogate or U+FFFD is what bytes that are not UTF-8 have become. */
const unprintable = /[\u0000-\u001f\u007f-\u009f\ufffd]|[\ud800-\udfff]/u;

export const isPrintable = (value: string): boolean => !unprintable.test(value);

/** `?` for whatever is not printable, and not longer than `length`. */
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

/** `host:port` as one value: so take-master passes both of its hosts. */
export const hostAndPort = (value: string): Endpoint | undefined => {
  const at = value.lastIndexOf(':');
  const host = value.slice(0, Math.max(at, 0));
  const port = portOf(value.slice(at + 1));
  return isHost(host) && port !== undefined ? { host, port } : undefined;
};
