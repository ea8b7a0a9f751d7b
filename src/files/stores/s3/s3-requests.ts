/**
 * Sends requests to S3 with a timeout and a bounded number of retries, and turns their errors into
 * messages that say what to do.
 */

import {
  REAL_RETRY_CLOCK,
  type RetryClock,
  type RetryPolicy,
  retrying,
} from "../../../base/backoff.ts";
import { type StallWatch, watched } from "../../../base/stall-watch.ts";
import { isAbsent, isTransient, withoutRequest } from "./s3-answer.ts";
import { type S3Library, s3Library } from "./s3-client.ts";
import { s3Error } from "./s3-error.ts";
import { s3Settings } from "./s3-settings.ts";
import type { S3Location } from "./s3-url.ts";

export interface S3RequestOptions {
  readonly role: "read" | "write";
  readonly policy?: RetryPolicy;
  readonly retryClock?: RetryClock;
  readonly signal?: AbortSignal;
}

/** The lowest upload speed that is expected on a slow connection. */
const UPLOAD_BYTES_PER_MS_MIN = 64;

type Sender<T> = (library: S3Library, watch: StallWatch) => Promise<T>;

/** It needs no `close`, because all requests of a thread share its connections. */
export class S3Requests {
  readonly #role: "read" | "write";
  readonly #policy: RetryPolicy;
  readonly #retryClock: RetryClock;
  readonly #signal: AbortSignal | undefined;

  constructor({ role, policy, retryClock, signal }: S3RequestOptions) {
    this.#role = role;
    this.#policy = policy ?? s3Settings().policy;
    this.#retryClock = retryClock ?? REAL_RETRY_CLOCK;
    this.#signal = signal;
  }

  /** Runs a call with the same retries and waits as all other requests. */
  async retry<T>(call: () => Promise<T>): Promise<T> {
    const bounds = { policy: this.#policy, retryClock: this.#retryClock, isTransient };
    return await retrying(
      async () => {
        try {
          return await call();
        } catch (thrown) {
          throw withoutRequest(thrown);
        }
      },
      this.#signal === undefined ? bounds : { ...bounds, signal: this.#signal },
    );
  }

  /** Like `call`, but returns undefined if the object does not exist. */
  async unlessAbsent<T>(action: string, send: Sender<T>): Promise<T | undefined> {
    try {
      return await this.call(action, send);
    } catch (error) {
      if (isAbsent((error as Error).cause)) return undefined;
      throw error;
    }
  }

  /**
   * Sends a request with retries. Each try fails after `stallMs` without progress. Throws a
   * `SheafError` whose cause is the `S3Refusal` or the other error of the last try.
   */
  async call<T>(action: string, send: Sender<T>, stallMs = s3Settings().stallMs): Promise<T> {
    const library = await s3Library();
    let tries = 0;
    try {
      return await this.retry(async () => {
        tries++;
        return await watched(stallMs, this.#signal, (watch) => send(library, watch));
      });
    } catch (thrown) {
      const { endpoint } = library;
      throw s3Error({ action, role: this.#role, endpoint, tries }, thrown);
    }
  }
}

/** The `stallMs` for a request with a body, which may take longer on a slow connection. */
export function sendingMs(body: Buffer): number {
  return s3Settings().stallMs + body.length / UPLOAD_BYTES_PER_MS_MIN;
}

/** The bucket and key, in the parameters of the library. */
export function bucketAndKey({ bucket, key }: S3Location): { Bucket: string; Key: string } {
  return { Bucket: bucket, Key: key };
}
