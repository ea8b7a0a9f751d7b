/**
 * A queue of messages that wait to be sent over a stream, in order. It is bounded, so that a peer
 * that does not read cannot fill the memory of this process.
 */

import { assert } from "../../base/assert.ts";

/** It can be iterated once, by one consumer. */
export class OutgoingQueue<T> implements AsyncIterable<T> {
  readonly #max: number;
  readonly #items: T[] = [];
  #hasEnded = false;
  #hasConsumer = false;
  #wake: (() => void) | undefined;

  constructor(max: number) {
    this.#max = max;
  }

  /** Adds an item. Returns false, and drops the item, if the queue is full or has ended. */
  push(item: T): boolean {
    if (this.#hasEnded || this.#items.length >= this.#max) return false;
    this.#items.push(item);
    this.#wakeUp();
    return true;
  }

  /** Ends the stream after the items that are in the queue. */
  end(): void {
    this.#hasEnded = true;
    this.#wakeUp();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T> {
    assert(!this.#hasConsumer, "a queue has one consumer");
    this.#hasConsumer = true;
    try {
      for (;;) {
        while (this.#items.length > 0) yield this.#items.shift()!;
        if (this.#hasEnded) return;
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    } finally {
      // The consumer has stopped, so later items are refused.
      this.#hasEnded = true;
    }
  }

  #wakeUp(): void {
    this.#wake?.();
    this.#wake = undefined;
  }
}
