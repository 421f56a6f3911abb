/** Keeps a connection for readings that follow each other. A login costs more than the questions, and most on PostgreSQL. */

/** How long a connection stays open without use, ms. */
const idleMs = 2_000;

interface Kept<C> {
  readonly connection: C;
  /** By `performance.now`. */
  readonly until: number;
}

export interface Connector<C> {
  open(signal: AbortSignal): Promise<C>;
  /** In order if that is possible at once. Never throws. */
  close(connection: C): void;
}

export class KeptConnections<C> {
  readonly #idle = new Map<string, Kept<C> & { readonly timer: NodeJS.Timeout }>();
  readonly #lifeMs: number;

  /** `lifeMs` counts from the login. By default, a server that takes no new connection is still noticed within seconds. */
  constructor(lifeMs = idleMs) {
    this.#lifeMs = lifeMs;
  }

  /** `read` must change nothing: if it fails on a kept connection, it is repeated on a new one. A failure or an abort closes the connection. */
  async use<T>(
    name: string,
    connector: Connector<C>,
    signal: AbortSignal,
    read: (connection: C) => Promise<T>,
  ): Promise<T> {
    const idle = this.#idle.get(name);
    this.#idle.delete(name);
    clearTimeout(idle?.timer);
    const kept = idle ?? {
      until: performance.now() + this.#lifeMs,
      connection: await connector.open(signal),
    };
    const close = (): void => connector.close(kept.connection);
    signal.addEventListener('abort', close, { once: true });
    try {
      signal.throwIfAborted();
      const result = await read(kept.connection);
      signal.throwIfAborted();
      this.#keep(name, kept, close);
      return result;
    } catch (error) {
      close();
      if (idle === undefined || signal.aborted) throw error;
    } finally {
      signal.removeEventListener('abort', close);
    }
    return this.use(name, connector, signal, read);
  }

  #keep(name: string, kept: Kept<C>, close: () => void): void {
    const leftMs = Math.min(idleMs, kept.until - performance.now());
    if (leftMs <= 0 || this.#idle.has(name)) {
      close();
      return;
    }
    const timer = setTimeout(() => {
      this.#idle.delete(name);
      close();
    }, leftMs);
    this.#idle.set(name, { ...kept, timer });
  }
}
