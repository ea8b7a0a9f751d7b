/** The resources that the attempts of one slot have opened, such as connections. */

export class OpenResources {
  readonly #closers = new Set<() => Promise<void>>();

  /** For `AttemptHost.onResource`. */
  readonly add = (close: () => Promise<void>): void => {
    this.#closers.add(close);
  };

  get isEmpty(): boolean {
    return this.#closers.size === 0;
  }

  /** Closes all, and then throws the first error. */
  async close(): Promise<void> {
    const closing = [...this.#closers].map((close) => close());
    await Promise.allSettled(closing);
    await Promise.all(closing);
  }
}
