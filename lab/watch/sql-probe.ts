/** Looks at one host's server through its socket, over one connection that stays open as long as it can. */
import { type Connection, type Driver, writableQuery } from '../database/index.ts';
import { closed, late, type SampleResult, sampleTimeoutMs } from './sample.ts';

const codeOf = (error: unknown): string =>
  error instanceof Error ? ((error as NodeJS.ErrnoException).code ?? error.message) : String(error);

/** Rejects with `late` in time, however the server hangs. */
const inTime = async <T>(work: Promise<T>, end: number): Promise<T> => {
  let timer: NodeJS.Timeout | undefined;
  const over = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(late), Math.max(1, end - performance.now()));
  });
  try {
    return await Promise.race([work, over]);
  } finally {
    clearTimeout(timer);
    work.catch(() => undefined);
  }
};

export class SqlProbe {
  #connection: { readonly pid: number; readonly to: Connection } | undefined;

  readonly #driver: Driver;

  constructor(driver: Driver) {
    this.#driver = driver;
  }

  /** `pid`: the host's PID 1, in whose root the socket lies. Never throws. */
  async look(pid: number): Promise<SampleResult> {
    const end = performance.now() + sampleTimeoutMs;
    try {
      const connection = await this.#open(pid, end);
      const rows = await inTime(connection.query(writableQuery(this.#driver)), end);
      return { state: 'answer', readOnly: rows.length === 0 };
    } catch (error) {
      this.drop();
      // The driver's own timeout may come first.
      return error === late || /timeout expired/.test(String(error)) ? late : closed(codeOf(error));
    }
  }

  drop(): void {
    this.#connection?.to.destroy();
    this.#connection = undefined;
  }

  async #open(pid: number, end: number): Promise<Connection> {
    if (this.#connection?.pid === pid) return this.#connection.to;
    this.drop();
    const connecting = this.#driver.connect({
      to: { root: `/proc/${pid}/root` },
      timeoutMs: sampleTimeoutMs,
    });
    // One that comes too late must not stay open beside the next.
    let given = true;
    connecting.then(
      (late) => {
        if (!given) late.destroy();
      },
      () => undefined,
    );
    try {
      const to = await inTime(connecting, end);
      this.#connection = { pid, to };
      return to;
    } catch (error) {
      given = false;
      throw error;
    }
  }
}
