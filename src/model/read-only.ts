/** Whether a server's `read_only` lets clients write: a number, and from MariaDB 12 on a text. A server that does not say is not open. */
export const meansOpen = (readOnly: unknown): boolean => /^(0|OFF)$/.test(String(readOnly));
