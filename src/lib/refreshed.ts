/** Keeps the result of a reading that no caller should wait for. */

export class Refreshed<T> {
  #value: T | undefined;
  #due = Number.NEGATIVE_INFINITY;

  /** The last result, if any. Starts `read` if that is due; a failure keeps the last result. `now` and `everyMs`: monotonic ms. */
  get(now: number, everyMs: number, read: () => Promise<T>): T | undefined {
    if (now < this.#due) return this.#value;
    this.#due = Number.POSITIVE_INFINITY;
    void read()
      .then((value) => {
        this.#value = value;
      })
      .catch(() => undefined)
      .finally(() => {
        this.#due = now + everyMs;
      });
    return this.#value;
  }
}
